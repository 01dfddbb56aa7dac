// A recorded run of a failure, with the simplest faults that cause it. Real runs, scripts and
// reports follow this run.
//
// Fewer and simpler faults are easier to repeat, and to believe. If the run comes from a swarm,
// quorate first shrinks it for up to 20 seconds. Then it replaces each power loss by a kill, and
// removes each fault that holds threads, if the simulated run still fails in the same way.
#pragma once

#include <atomic>

#include "sim/harness/run/run_result.h"
#include "sim/harness/search/deadline.h"
#include "sim/program/program_kind.h"
#include "sim/program/recorded/recorded_run.h"

namespace quorate::sim::program {

// The options for repeating a failure with real processes.
struct ConfirmOptions {
  unsigned tries = 0;  // 0: three, and more until one confirms the failure or the time is up
  const std::atomic<bool>* interrupted = nullptr;
  std::function<void(const std::string&)> doing = [](const std::string&) {};
  std::function<void(const std::string&)> warn = [](const std::string&) {};
  Deadline deadline = {};  // after it, only the first try begins, unless `tries` is set

  bool is_interrupted() const { return interrupted != nullptr && *interrupted; }
};

struct PlainRun {
  Scenario scenario;  // with all that the seed draws written out; see pinned()
  System system;      // with the run's number of nodes and chosen settings
  RunResult result;   // with its events
  RecordedRun recorded;
};

// Shrinks the failure if it comes from a swarm. Then replaces each power loss by a kill, and
// removes each fault that holds threads, wherever the failure stays the same. Throws CannotRun.
PlainRun plain_run(const ProgramKind& kind, const Scenario& scenario, std::uint64_t seed,
                   const ConfirmOptions& options);

// Whether the system has stopped serving, and no process has ended by itself.
bool is_outage(const Violated& violated);

// If the failure is the end of a node's process, returns that end; otherwise null.
const RecordedRun::End* fatal_end_of(const PlainRun& run);

// Returns the log lines that indicate the run's failure: the last message of a node whose end is
// the failure, or else RecordedRun::alarms.
LogLines alarms_of(const PlainRun& run);

// Returns whether `one` is a try of one of the requests that contradict each other.
bool is_in_failure(const PlainRun& run, const RecordedRun::Try& one);

}  // namespace quorate::sim::program
