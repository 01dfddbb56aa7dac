// What the command line of `quorate test` says about its runs.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "sim/suite/lone_command.h"
#include "sim/suite/test_timing.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim::program {

struct Test;         // test_program.h
struct TestResults;  // framework.h

// The default limit of virtual time. A run that takes longer has no verdict.
inline constexpr Duration kUsualTimeLimit = milliseconds(3'600'000);

struct TestOptions {
  bool is_whole = false;                    // the command is one test
  bool runs_together = true;                // the tests also run all together, not only one by one
  FaultKindSet without = 0;                 // the kinds of thread hold that are disabled
  std::optional<Duration> time_limit = {};  // set by the user; a test that exceeds it fails
  std::uint64_t memory_mib = LoneCommand().memory_mib;
  OpenFilesLimit open_files = OpenFilesLimit::of_caller();
  std::string date = {};  // the simulated date of new runs
  Demands demands = {};
  WorkerSettings workers = {};  // for auxiliary runs, such as the one that lists the tests
  std::string pack = {};        // the file from which the test is loaded, if any
  std::set<std::string> stored_tests = {};  // those that saved failures or --test refer to
  std::string named_test = {};              // set if no other test is needed

  // These are for a single run.
  std::string files_to = {};
  std::function<void(int, std::string_view)> on_output = {};
  bool is_debugged = false;
  // For the run that lists the tests: takes them from its results, and returns the new "(all
  // together)", which then is what has run.
  std::function<const Test&(const TestResults&)> on_results = {};
};

}  // namespace quorate::sim::program
