// One run as a result for the reports: its verdict, its story, and the commands that repeat it.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "reports/model/result.h"
#include "sim/harness/run/failure_details.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"
#include "sim/harness/run/trace.h"

namespace quorate::sim {

struct ReplayOptions {
  bool goes_on = false;  // after a violation
  bool history = false;  // what the clients asked and were told, for `quorate check`
  std::function<void(const std::string&)> on_line = {};  // gets the trace during the run
  TraceFilter filter = {};
  TimeWindow window = {};  // of the trace
};

// Code that is not trusted runs several times: if the runs differ, that is a violation.
reports::ReplayResult replay(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ReplayOptions& options = {});

// Like replay() for a run that has been made and has failed, but with one more run in place of
// three. Nothing: that run was different.
std::optional<reports::ReplayResult> retell(const NodeKind& kind, const Scenario& scenario,
                                            std::uint64_t seed, const RunResult& failed);

// Of a run that fails: those that repeat, explain and shrink it.
void set_commands(const NodeKind& kind, const std::string& file, std::uint64_t seed,
                  reports::ReplayResult& result);

// With the tier of its check and the title of its clause.
reports::Violation violation_of(const NodeKind& kind, const Violated& violated);

// That violation, and one for each of its further failures.
std::vector<reports::Violation> violations_of(const NodeKind& kind, const Violated& violated);

// Each with the innermost frames of its own code.
std::vector<reports::Clue> clues_of(const std::vector<ThreadWait>& waits);

// "/faults/0: crash"; of those after the scenario's own, "/random_faults: crash".
std::string place_of_fault(const Scenario& scenario, std::size_t index, FaultKind kind);

}  // namespace quorate::sim
