// Notices where a scenario's default of `doubt_timeout_ms`, which is 0, has spared a node a wait
// that a real node would have had (core/protocol/doubt.h).
#pragma once

#include <string>

#include "core/env/start.h"
#include "core/protocol/facts.h"
#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

class SkippedWaits {
 public:
  void started(const Start& start);
  // Whether decided() needs the node's turns: from a start in doubt until the node takes part.
  bool watches(NodeId node) const { return contains(watched_, node); }
  [[gnu::noinline]] void decided(const World& world, const NodeConfig& config, const Facts& facts);

  // Returns a sentence on one such wait, or an empty string. It names no node, so that a
  // sweep counts the runs of all seeds together.
  std::string remark() const;

 private:
  struct Life {
    Lsn last;  // of the log at the start
    Generation generation;
    NodeSet heard = 0;
    bool asks = false;  // it asks its peers for their logs in any case
  };

  int absent_peers(const World& world, NodeId node) const;

  NodeSet watched_ = 0;
  PerPeer<Life> lives_{};
  const char* wait_ = nullptr;
};

}  // namespace quorate::sim
