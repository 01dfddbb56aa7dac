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
  bool goes_on = false;  // the run continues after a violation
  bool history = false;  // what the clients asked and were told, for `quorate check`
  std::function<void(const std::string&)> on_line = {};  // gets the trace during the run
  TraceFilter filter = {};
  TimeWindow window = {};  // the part of the run that is traced
};

// Unless kind.is_trusted(), the run is made several times, and any difference is a violation.
reports::ReplayResult replay(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ReplayOptions& options = {});

// Like replay(), for a run whose result `failed` is already known. Needs one run instead of three.
// Returns nothing if the new run differs from `failed`.
std::optional<reports::ReplayResult> retell(const NodeKind& kind, const Scenario& scenario,
                                            std::uint64_t seed, const RunResult& failed);

// Describes a failed run without repeating it. The result has its violations and commands, but
// none of the events that led there.
reports::ReplayResult outline_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                                 const RunResult& failed);

// Sets the commands in `result` that repeat, explain and shrink a failing run.
void set_commands(const NodeKind& kind, const std::string& file, std::uint64_t seed,
                  reports::ReplayResult& result);

// Converts a violation for the reports, adding the tier of its check and the title of its clause.
reports::Violation violation_of(const NodeKind& kind, const Violated& violated);

// Returns violation_of(violated), and one violation for each of its further failures.
std::vector<reports::Violation> violations_of(const NodeKind& kind, const Violated& violated);

// Returns a clue for each waiting thread, with its innermost frames outside of runtimes.
std::vector<reports::Clue> clues_of(const std::vector<ThreadWait>& waits);

// Names fault `index` for a report: "/faults/0: crash", or "/random_faults: crash" if it was drawn.
std::string place_of_fault(const Scenario& scenario, std::size_t index, FaultKind kind);

}  // namespace quorate::sim
