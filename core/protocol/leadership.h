// Does this leader still lead? Its rounds of confirmation, what rests on them, and when it gives
// up.
//
// A follower confirms a round if it still lives in the leader's generation when it is asked. A
// round that a majority has confirmed proves that nobody else had been elected when the round
// began: so a read that came before, and that sees all that was committed when it came, is
// linearizable (Raft thesis 6.4). Rounds are also the leader's heartbeat. From acks and
// confirmations the leader knows when it last heard from each follower; when a majority was last
// heard an election timeout ago, it steps down (6.2).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "core/protocol/begin_order.h"
#include "core/protocol/node_state.h"

namespace quorate {

class Leadership {
 public:
  // A read that waits until its round is confirmed.
  struct Read {
    ClientId client;
    std::uint64_t sequence = 0;
    std::string key;
    Time began;
    std::uint64_t round = 0;
    Time asked;  // when that round began: with the end of the turn that took the read
  };

  // The election has been won now, by votes of a majority.
  void begin(NodeState& node, Time now) {
    heard_.fill(now);
    asked_.fill(now);
    has_majority(node, now);
    node.deadlines.bring_forward(DeadlineName::heartbeat, now + node.config.heartbeat);
  }

  // That follower has answered us in our generation.
  void heard(NodeId follower, Time now) { heard_[place(follower)] = now; }
  void confirmed(const NodeState& node, NodeId follower, std::uint64_t round);

  void read(const NodeState& node, const ClientRequest& event, Time now);
  std::size_t waiting() const { return reads_.size(); }
  // Begins a round if a read waits for one.
  void turn_ended(NodeState& node, Time now, Effects& out);
  // A follower that connects has missed the rounds that reads are waiting for.
  void connected(NodeState& node, Time now, NodeId follower, Effects& out) {
    if (!reads_.empty() && !node.planted(Bug::confirms_late_after_reconnect))
      ask(node, now, follower, out);
  }
  // Those that wait, in the order of their coming, and how many of them may be answered now.
  const std::vector<Read>& reads() const { return reads_; }
  std::size_t confirmed_reads(const NodeState& node) const;
  // Requires that they are confirmed, and that there are some.
  void drop_first(std::size_t count) {
    proven_ = std::max(proven_, reads_[count - 1].asked);
    reads_.erase(reads_.begin(), reads_.begin() + static_cast<std::ptrdiff_t>(count));
  }
  // A read has its turn that came so long ago. Has a majority confirmed a round that began after
  // that? Then it needs none of its own.
  bool has_led_since(const NodeState& node, Time now, Duration waited) const {
    return now < proven_ + waited + node.rules->read_lease(node.config.election_timeout);
  }
  // Those whose time is over, or all: told that nothing was read.
  void expire(const NodeState& node, Time now, Effects& out);
  void refuse_all(ReplyKind why, Effects& out);
  Time reads_deadline(const NodeState& node) const {
    if (reads_.empty()) return Time::never();
    return reads_[order_.first(std::span<const Read>(reads_))].began + node.config.write_timeout;
  }

  // When the heartbeat is due: asks those that were not asked for so long, whatever else was sent
  // to them. The ack of a ship waits for a disk, and an answer to a forwarded request asks nothing.
  void beat(NodeState& node, Time now, Effects& out);

  // Has a majority been heard within an election timeout? Looks when the deadline has come, and
  // sets it anew.
  bool has_majority(NodeState& node, Time now);

 private:
  static std::size_t place(NodeId node) { return node.value() - 1; }
  void begin_round(NodeState& node, Time now, Effects& out);
  void ask(NodeState& node, Time now, NodeId peer, Effects& out);
  // Since when a majority has been heard. The leader hears itself `now`.
  Time majority_heard(const NodeState& node, Time now) const;

  std::array<Time, kMaxMembers> heard_{};
  std::array<Time, kMaxMembers> asked_{};
  std::array<std::uint64_t, kMaxMembers> confirmed_{};
  std::uint64_t begun_ = 0;
  std::vector<Read> reads_;  // in the order of their rounds
  // When the last round began that a majority has confirmed for a read.
  Time proven_{std::numeric_limits<std::int64_t>::min()};
  BeginOrder order_;
};

}  // namespace quorate
