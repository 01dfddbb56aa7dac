// Remembers the HTTP answers whose meaning the client has taken from their bodies. A verdict that
// rests on such words shows the body, and names the key that settles its meaning. It also
// notes which ambiguous writes are read later, for the trial.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/program/clients/transport.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

// The name of the runs that find the harmless signs (body_signs.h), as the line of progress has it.
inline constexpr const char* kAnswersTrial = "a trial of the answers to writes";

class GuessedBodies {
 public:
  explicit GuessedBodies(const ProgramRun& run) : run_(run) {}

  // Call it with each reply. The first ambiguous one becomes an Observation.
  void note(const Request& request, const Reply& reply);
  // Returns a clause for Violated::remedy, or "" if no guess has led to the violation.
  std::string advice_on(const Violated& violated) const;
  // See Coverage::harmless_signs.
  const std::vector<std::uint64_t>& harmless_signs() const { return harmless_signs_; }
  // Returns whether there are `signs`, and all of them are among harmless_signs().
  bool are_harmless(const std::vector<std::uint64_t>& signs) const;

 private:
  void note_read(const Request& read, const std::string& text);
  std::string shown(const std::string& text) const;

  const ProgramRun run_;
  std::map<std::uint32_t, std::string> advice_;  // by the number of a read that found no value
  std::string unconfirmed_;  // the last answer that left a write unknown, unless one has succeeded
  // The signs of each ambiguous write that no read has found yet, by its key and value, or its job.
  std::map<std::pair<std::string, std::string>, std::vector<std::uint64_t>> unread_;
  std::vector<std::uint64_t> harmless_signs_;
  std::set<std::vector<std::uint64_t>> seen_ids_;  // signs that may be in a random id
};

}  // namespace quorate::sim::program
