// Joins the results of a sweep's shards into the result of the whole sweep.
#pragma once

#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::sim {

struct ShardResult {
  std::string file;  // for messages
  reports::SweepResult result;
};

// A shard that is absent or was interrupted is listed in `shards.missing`. Requires at least one
// part. Throws BadInput if two of them belong to different sweeps or hold the same shard.
reports::SweepResult merge(const std::vector<ShardResult>& parts);

// Returns a difference such as "the commit is c1 in one and c2 in the other", or "" if both are
// parts of the same sweep.
std::string sweep_difference(const reports::SweepResult& one, const reports::SweepResult& other);

// Like sweep_difference(), but compares two sorted lists of known failures' files.
std::string known_difference(const std::vector<std::string>& one,
                             const std::vector<std::string>& other);

// Adds other runs of the same sweep. Leaves `shards` as it is.
void add_part(reports::SweepResult& sum, const reports::SweepResult& part);

}  // namespace quorate::sim
