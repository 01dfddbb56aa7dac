// The simulator's own record of the generations that each node has backed. It is taken from the
// wires, and outlives the node's restarts and disks.
//
// A node *backs* a generation when it votes or stands in it, or acknowledges its leader. A later
// process of that node is bound by this *promise*, even if its disk has lost it, as long as the
// node can learn of that generation again. That takes a *witness*: another node that had the
// generation durably when the disk was damaged, and that has not lost it since.
#pragma once

#include <span>

#include "sim/harness/world/per_node.h"
#include "sim/store/check/disk_log.h"

namespace quorate::sim {

struct Promise {
  Generation generation;
  NodeId vote;  // none: the node has only acknowledged that generation's leader
};

class Promises {
 public:
  void backs(NodeId node, const Promise& promise) {
    Promise& newest = nodes_[node].newest;
    if (promise.generation > newest.generation) newest = promise;
  }
  void went_down(NodeId node) { nodes_[node].binding = nodes_[node].newest; }
  // Call it when `logs` show the damage. Requires that the victim's process has sent nothing yet.
  void damaged(NodeId victim, std::span<const NodeId> nodes, const PerPeer<DiskLog>& logs);

  // Returns the newest promise of the node's earlier processes that still binds it. Those of its
  // present process are left out, since its messages to different peers may leave in any order.
  const Promise& binding(NodeId node) const { return nodes_[node].binding; }

 private:
  struct OfNode {
    Promise newest;
    Promise binding;
    NodeSet witnesses = 0;
  };

  // Binds the node only to what `generation` shows, if that is less than it has promised.
  void release(NodeId node, Generation generation);

  PerPeer<OfNode> nodes_{};
};

}  // namespace quorate::sim
