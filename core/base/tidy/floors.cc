#include "core/base/tidy/checks.h"

#include <array>
#include <sstream>

namespace quorate::tidy {

namespace {

struct Floor {
  std::string_view folder;
  int rank;
};

// Two of one rank are siblings, and do not include each other.
constexpr std::array kFloors{
    Floor{"core/base/", 0},            // ids, time, checks, bytes
    Floor{"core/log/", 1},             // what lasts
    Floor{"sim/json/", 1},             // JSON, read strictly and written
    Floor{"core/wire/", 2},            // what travels
    Floor{"core/protocol/", 3},        // what decides
    Floor{"core/env/", 4},             // Clock, Socket, Disk; the driver
    Floor{"core/posix/", 5},           // the real world; no simulated code includes it
    Floor{"core/replica/", 6},         // replication code of others
    Floor{"reports/", 7},              // the shape of a result; its writers
    Floor{"sim/spec/", 7},             // a scenario as plain data
    Floor{"sim/linear/", 8},           // is a history linearizable
    Floor{"sim/process/", 8},          // foreign code in processes of its own
    Floor{"sim/world/", 8},            // a cluster as one value
    Floor{"sim/fault/", 9},            // what goes wrong
    Floor{"sim/client/", 9},           // who writes
    Floor{"sim/check/", 10},           // who judges
    Floor{"sim/store/mistakes/", 10},  // the core with one decision wrong
    Floor{"sim/scenario/", 11},        // what is played
    Floor{"sim/search/", 12},          // run, shrink, explore, bench
    Floor{"sim/history/", 12},         // stored histories
    Floor{"sim/commands/", 13},        // what command lines share
    Floor{"sim/sweep/", 14},           // many seeds, on many machines
    Floor{"sim/store/real/", 14},      // clusters of real processes
    Floor{"sim/guest/", 15},           // replicas of others under test
    Floor{"sim/cli/", 15},             // the executable
};

const Floor* floor_of(std::string_view path) {
  for (const Floor& floor : kFloors)
    if (path.starts_with(floor.folder)) return &floor;
  return nullptr;
}

bool may_include(std::string_view from, std::string_view to) {
  const Floor* mine = floor_of(from);
  const Floor* theirs = floor_of(to);
  if (mine == nullptr || theirs == nullptr) return false;
  if (mine == theirs) return true;
  if (theirs->folder == "core/posix/")
    return mine->folder == "sim/cli/" || mine->folder == "sim/store/real/" ||
           from == "core/replica/serve.cc";
  return theirs->rank < mine->rank;
}

}  // namespace

Findings include_findings(std::string_view path, const std::string& text) {
  Findings findings;
  std::istringstream lines(code_of(text, Literals::keep));
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    std::erase_if(line, is_space);
    if (!line.starts_with("#include\"")) continue;
    const std::string to = line.substr(9, line.find('"', 9) - 9);
    if (floor_of(to) == nullptr) {
      findings.push_back(place(path, number) + "\"" + to +
                         "\" is not in a known folder; name it from the root: \"core/base/ids.h\"");
    } else if (!may_include(path, to)) {
      findings.push_back(place(path, number) + "includes \"" + to +
                         "\", which is no floor below it; move what is shared to a lower floor");
    }
  }
  return findings;
}

}  // namespace quorate::tidy
