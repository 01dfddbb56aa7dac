// Every fault at every moment of one run of replicas under test.
#pragma once

#include <quorate/test.h>

#include <cstdint>
#include <optional>

#include "sim/search/explore.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

struct ExploredReplicas {
  std::uint64_t moments = 0;  // of the run as it is
  std::uint64_t runs = 0;
  std::optional<Explored::Broken> broken;
};

// As explore() of quorate's own nodes, in one process. If a replica ends that, the run that it was
// in is what broke.
ExploredReplicas explore_replicas(const Testing& testing, const Scenario& scenario,
                                  std::uint64_t seed, int faults);

}  // namespace quorate::sim
