// What a run has looked at, and what it has not: so that a sweep is never green for nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace quorate::sim {

struct Coverage {
  struct Requests {
    std::uint64_t asked = 0;
    std::uint64_t answered = 0;
  };

  std::uint64_t applied = 0;                     // calls of Host::applied()
  std::uint64_t faults = 0;                      // that struck while clients were asking
  std::uint64_t undecided = 0;                   // runs whose history took too long to judge
  std::uint64_t states = 0;                      // runs at whose end state() said something
  std::uint64_t leader_changes = 0;              // by leads()
  std::map<std::string, Requests> requests;      // by their first word
  std::map<std::string, std::uint64_t> reached;  // what Host::reached() has named

  void add(const Coverage& other) {
    applied += other.applied;
    faults += other.faults;
    undecided += other.undecided;
    states += other.states;
    leader_changes += other.leader_changes;
    for (const auto& [verb, one] : other.requests) {
      requests[verb].asked += one.asked;
      requests[verb].answered += one.answered;
    }
    for (const auto& [situation, count] : other.reached) reached[situation] += count;
  }
};

}  // namespace quorate::sim
