// A failure on one screen: the few events of a run that show its cause.
//
// In JSON this is a failure's `short_story`. Its keys are `rows` (`at_us`, `who`, `what`, `event`,
// `fault`, `rank`), `nodes` (`name`, `state`, `value`, `last_line`), `conditions`, `differences`,
// `cause`, `replay` and `partly_shrunk`. A shrunk run also has `shrunk_to`, `scenario` and `seed`.
// The other keys are as in a violation.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/model/clue.h"
#include "reports/model/cycle.h"
#include "reports/model/difference.h"
#include "sim/support/endings/finding.h"

namespace quorate::reports {

struct ShortStory {
  struct Row {
    std::int64_t at_us = 0;
    std::string who;  // a node or a client; empty for a fault of several nodes
    std::string what;
    std::uint64_t event = 0;  // the event's number in the run
    bool is_fault = false;
    std::uint64_t rank = 0;   // a view that lacks room drops the rows with the highest ranks
    std::uint64_t fault = 0;  // if the row injects a fault: that fault's number, from 1
  };
  // A node at the time of the violation. A field is empty if its value is unknown.
  struct Node {
    std::string name;
    std::string state;           // "down", "leads in term 2"
    std::string value = {};      // "has c1.7 on disk"
    std::string last_line = {};  // the last line that it has printed, in quotes and with its count
    std::string status = {};     // its membership and its harm: "joining, had a disk error"
  };

  std::vector<Row> rows;      // in the order of their times
  std::string sentence = {};  // describes this run's violation
  std::string cause = {};     // "not synced"; empty if unknown
  std::string replay = {};    // the command that repeats this very run
  // These three are set only if the run is a shrunk one.
  std::string shrunk_to = {};  // "1 write and 1 fault"
  std::string scenario = {};   // a name that every command accepts
  std::uint64_t seed = 0;
  // The next six fields are as in Violation, but describe this run.
  std::vector<std::string> stack = {};
  Cycle cycle = {};
  std::vector<Clue> waits = {};
  std::vector<Clue> holds = {};
  sim::endings::Finding finding = {};
  std::string advice = {};

  std::vector<Node> nodes = {};
  bool is_partly_shrunk = false;             // a limit or an interrupt has ended the shrink
  std::vector<std::string> conditions = {};  // the run's unusual settings: "syncs take up to 9 ms"
  std::uint64_t faults = 0;                  // how many were injected before the violation
  std::uint64_t named_rows = 0;  // the first ranks: the sentence's events, and the faults
  std::string anomaly = {};      // set if the sentence names it more exactly than its group does
  Differences differences = {};  // as in ReplayResult, but of this run
};

}  // namespace quorate::reports
