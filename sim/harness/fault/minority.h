// Detects that a value which a client knows of is on the disks of less than a majority.
//
// Such a value is lost only if just the right nodes fail before it is copied again, which random
// faults rarely achieve. The nodes' file formats are unknown, so this merely searches for the
// value's bytes. The result may be wrong, so it only guides a fault. The checks decide the verdict.
#pragma once

#include <optional>
#include <string_view>

#include "sim/harness/world/voters.h"

namespace quorate::sim {

// Returns the nodes of `role` on which `value` is durable, if they are less than half of the
// voters. Returns nothing if no disk has the value even unsynced, since it may then be stored in
// another form.
inline std::optional<NodeSet> minority_that_holds(const World& world, NodeSet role,
                                                  std::string_view value) {
  NodeSet durable = 0;
  bool is_stored = false;
  for (const NodeId node : EachOf{role & world.nodes()}) {
    const Servers::Copy copy = world.servers().holds(world, node, value);
    is_stored = is_stored || copy != Servers::Copy::none;
    if (copy == Servers::Copy::durable) durable |= bit(node);
    // Fast path: without spare nodes, there is no need to ask which nodes vote.
    const bool is_most = 2 * std::popcount(durable) >= std::popcount(role & world.nodes());
    if (is_most && world.settings().spares == 0) return {};
  }
  if (!is_stored) return {};
  const NodeSet voters = Voters(world, role).current();
  if (2 * std::popcount(durable & voters) >= std::popcount(voters)) return {};
  return durable;
}

}  // namespace quorate::sim
