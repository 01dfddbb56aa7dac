// What the nodes and clients have printed in a run, with one entry for each distinct line.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "sim/harness/run/run_event.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Lines from one node or client count as equal if they differ only in numbers and in names of
// nodes. To bound memory, the oldest lines are dropped when there are too many.
class DistinctLines {
 public:
  struct Line {
    RunEvent event;           // the start of the latest series of identical occurrences
    std::uint64_t first = 0;  // the numbers of the events of its first and last occurrence
    std::uint64_t last = 0;
    std::uint64_t count = 0;

    // Returns " (3 times)", or " (3 such lines)" if their numbers differ, or nothing for one line.
    std::string count_text() const;
  };

  explicit DistinctLines(const Scenario& scenario) : names_(scenario.cluster.names) {}

  // Returns a text that is the same for all lines that count as equal.
  std::string shape_of(std::string line) const;
  void add(const RunEvent& event);
  // Returns the lines by their last occurrence, the latest first. add() invalidates them.
  std::vector<const Line*> latest_first() const;

 private:
  std::vector<std::string> names_;  // those that the scenario gives its nodes
  std::map<std::tuple<Party, Party, std::string>, Line> lines_;  // by party, peer and words
};

}  // namespace quorate::sim
