// Checks a listed fault against the roles of its cluster.
#pragma once

#include <optional>

#include "sim/harness/spec/topology.h"

namespace quorate::sim {

struct Objection {
  std::string_view key;  // the key of the fault that is wrong
  std::string cause;
};

// Returns why the roles forbid `fault`, or nothing if they allow it or there are no roles. Requires
// that the fault's node names are valid.
std::optional<Objection> objection_to(const FaultEntry& fault, const Topology& topology);

}  // namespace quorate::sim
