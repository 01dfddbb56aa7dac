// How the seeds of a user's test share the checkpoints that follow its imports.
//
// The runs of one Python checkpoint share the seed of hash(), the time of day, and random data from
// an import. So the bound on the failure rate counts them as one run.
#pragma once

#include <cstdint>

namespace quorate::sim {

// The seeds of a block take turns at this many checkpoints. So a seed for which
// Coverage::repeats_imports is set has the checkpoint of the seed that is lower by this number.
inline constexpr std::uint64_t kCheckpointsPerBlock = 8;

}  // namespace quorate::sim
