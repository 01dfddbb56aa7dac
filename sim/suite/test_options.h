// What the command line of `quorate test` says about its runs.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sim/suite/lone_command.h"
#include "sim/suite/test_timing.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim::program {

// Of virtual time. A run that takes longer has no verdict.
inline constexpr Duration kUsualTimeLimit = milliseconds(3'600'000);

struct TestOptions {
  bool is_whole = false;                    // the command is one test
  bool runs_together = true;                // beside the single tests
  FaultKindSet without = 0;                 // the kinds of holds that are not drawn
  std::optional<Duration> time_limit = {};  // the user's, beyond which a test fails
  std::uint64_t memory_mib = LoneCommand().memory_mib;
  OpenFilesLimit open_files = OpenFilesLimit::of_caller();
  std::string date = {};  // of new runs
  Demands demands = {};
  WorkerSettings workers = {};  // for runs beside the sweep's
  std::string pack = {};        // the file from which the test is loaded, if any

  // These are for a single run.
  std::string files_to = {};
  std::function<void(int, std::string_view)> on_output = {};
  bool is_debugged = false;
};

}  // namespace quorate::sim::program
