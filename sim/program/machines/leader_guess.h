// Guesses which node of a role leads, from the traffic alone. A guess only aims faults and clients.
//
// A leader keeps sending unasked to a majority, while a follower answers, or forwards what a client
// has asked. A *beat* is a message that is sent to several nodes at once, or that ends a silence
// between two nodes and is neither an answer nor follows a client's request. The leader is the node
// whose recent beats reach a majority, and clearly outnumber those of any other node. It remains
// the leader while the cluster is silent. If another node beats as much, there is none.
//
// Where no node beats at all, as with a primary and one standby, the last one to confirm a write is
// the leader. So it is where no node forwards writes, unless the beats have shown the same node:
// followers that poll or gossip beat, too.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim::program {

class LeaderGuess {
 public:
  // Returns the nodes that get a node's messages now, and none if that node itself does not run.
  using Reach = std::function<NodeSet(NodeId)>;

  // `size`: the number of members. `window`: how long a beat counts; longer than a heartbeat's
  // interval, and shorter than an election's timeout.
  LeaderGuess(std::uint32_t size, Duration window, Reach reach, bool may_forward = true)
      : size_(size), window_(window), reach_(std::move(reach)), may_forward_(may_forward) {}

  NodeId leader() const { return against_beats_.value_or(leader_); }

  void asked_by_client(NodeId node, Time now) { nodes_[node].asked_at = now; }
  // REQUIRES: both nodes are of the role.
  void sent(NodeId from, NodeId to, Time now);
  void confirmed_write(NodeId node, Time now);
  void lost_processes(NodeId node);

 private:
  static constexpr Time kLongAgo{-1'000'000};

  struct Peer {
    Time sent_at = kLongAgo, beat_at = kLongAgo;
    bool owes_answer = false;  // to this node's last beat, or to a client's request
  };
  struct Node {
    Time asked_at = kLongAgo;
    PerNode<Peer> peers{};
  };
  struct Beat {
    Time at;
    NodeId from, to;
  };

  // Whether its beats have shown the leader, and it still reaches a majority.
  bool is_in_office() const;
  // Without `is_serving`, one round of beats is not enough, since it may be a vain candidate's.
  void choose(Time now, bool is_serving);

  std::uint32_t size_;
  Duration window_;
  Reach reach_;
  bool may_forward_;
  PerNode<Node> nodes_{};
  std::vector<Beat> beats_;  // the oldest first
  NodeId leader_;
  bool is_by_beats_ = false;
  std::optional<NodeId> against_beats_;  // the last one to confirm a write, if it outranks them
};

}  // namespace quorate::sim::program
