// Decides when an elected leader whose disk is full steps down.
//
// Votes and a leader's first entry need disk space, too, and disks with the same log tend to fill
// up together. Stepping down unconditionally could leave a cluster that elects nobody and serves no
// reads. So the leader asks first, and steps down only if the followers that have space form a
// majority of all nodes.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>

#include "core/protocol/node_state.h"

namespace quorate {

class Handover {
 public:
  // Called when the disk has refused writes of `refused` bytes. Asks the connected followers
  // whether they have room, at most once per election timeout.
  void ask(NodeState& node, Time now, ByteCount refused, Effects& out) {
    constexpr ByteCount kForElection(4096);
    if (asked_ && now < *asked_ + node.config.election_timeout) return;
    asked_ = now;
    bytes_ = refused + kForElection;
    with_room_ = 0;
    for (std::uint32_t n = 1; n <= node.config.members; ++n)
      if (node.links.is_connected(NodeId(n))) node.send(NodeId(n), AskRoom{bytes_}, now, out);
  }
  // Records a follower's answer. Returns whether the leader should step down.
  bool answered(const NodeState& node, NodeId follower, const HasRoom& answer) {
    if (asked_ && answer.bytes >= bytes_) with_room_ |= Links::bit(follower);
    return std::popcount(with_room_) >= node.config.majority();
  }

 private:
  std::optional<Time> asked_;
  ByteCount bytes_;
  std::uint32_t with_room_ = 0;  // a bit for each follower, as in Links
};

}  // namespace quorate
