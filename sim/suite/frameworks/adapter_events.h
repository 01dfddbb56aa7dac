// What quorate's own adapters for Python and Node write: a line of JSON for each event.
//
//   {"event": "skipped", "test": "test_log.py::test_sync", "reason": "no disk"}
//
// The events are `listed`, `running`, `passed`, `failed` and `skipped`, and last `done`.
// "waited": "yes" sets TestResult::has_waited, and "selector" TestResult::selector.
#pragma once

#include "sim/suite/frameworks/framework.h"

namespace quorate::sim::program {

struct AdapterEvents {
  static constexpr const char* kFile = "events";

  explicit AdapterEvents(const Outputs& outputs);

  std::vector<ListedTest> listed;  // the selector of each is its number and its name, in JSON
  TestResults results;
};

}  // namespace quorate::sim::program
