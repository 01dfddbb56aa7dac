// Results of sweeps as files. Their format is that of `sweep --json`.
//
// A stored result may lack the counts of faults. Its report then has no line
// `injected`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/search/merge.h"
#include "sim/harness/search/shard.h"

namespace quorate::sim {

// Returns a name such as "shard-03-of-16.json".
std::string result_file_name(Shard shard);

// Parses a result. `kind` supplies the titles of the fault model's clauses. Throws ScenarioError
// with `name`, the position and the cause.
reports::SweepResult parse_result(const NodeKind& kind, std::string_view text,
                                  const std::string& name);

// Returns whether `file` contains the result of a sweep that ran to completion.
bool is_finished_result(const std::string& file);

// Reads these files, and the shard-*.json in these folders and below them. An empty file is left
// out: it is what `--json >FILE` leaves of a shard that died. Throws ScenarioError, or BadInput if
// there is no result at all.
std::vector<ShardResult> read_results(const NodeKind& kind, const std::vector<std::string>& paths);

}  // namespace quorate::sim
