// The faults that affect individual messages of a Replica: late, repeated and lost ones (`drop`),
// and those to and from a frozen node (`freeze`). Faults of bytes and connections are in
// sim/harness/world.
//
// A second vote in one term does harm only if a rival candidate of that term still asks for it, and
// has not heard of the winner. `freeze` preserves such a candidate by pausing it. Its vote request
// is delivered to the other nodes repeatedly, across their restarts and snapshots, and it receives
// all their answers before it sees that time has passed.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/replica/late_post.h"
#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

class MessageFaults {
 public:
  // Resets the state for a new run. `world` must outlive the run.
  void begin(World& world);
  void change_dice(std::uint64_t by);
  LatePost& post_of(NodeId node) { return nodes_[node].post; }

  // Call it when the node has just been paused for `lasts`.
  void freeze(NodeId node, Duration lasts);
  // Ends the freeze. Call it when the node's process ends.
  void thaw(NodeId node) { nodes_[node].frozen_until = Time(); }

  // Called before a message is sent. Returns true if the message must not enter the network.
  bool diverts(NodeId from, NodeId to, std::string_view message);
  // Called when a message arrives. Returns why it is not delivered now, or null if it is.
  const char* withholds(NodeId from, NodeId to, std::string_view message);

 private:
  struct Node {
    LatePost post;
    std::uint64_t drawn = 0;
    Time frozen_until;
    // When the frozen node's messages begin to be repeated. By then the other nodes have usually
    // elected a leader.
    Time repeated_from;
    Duration longest_gap;
  };

  std::uint64_t draw(NodeId node, std::uint64_t bound);
  void post(NodeId from, NodeId to, std::string_view message, Time at);

  World* world_ = nullptr;
  PerPeer<Node> nodes_;
  // Until `muted_until_`, seven in eight messages from leaders of terms after `muted_after_` are
  // lost.
  Time muted_until_;
  Generation muted_after_;
};

}  // namespace quorate::sim
