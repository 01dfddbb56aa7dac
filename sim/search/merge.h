// Joins the results of a sweep's shards into the result of the whole sweep.
#pragma once

#include <string>
#include <vector>

#include "reports/sweep_result.h"

namespace quorate::sim {

struct ShardResult {
  std::string file;  // for messages
  reports::SweepResult result;
};

// A shard that is absent or was interrupted is listed in `shards.missing`. Requires at least one
// part. Throws BadInput if two of them belong to different sweeps or hold the same shard.
reports::SweepResult merge(const std::vector<ShardResult>& parts);

}  // namespace quorate::sim
