// Detects nodes that would keep a run from ever ending, before time or memory runs out.
//
// A run can't report its own death: the process that watches it does (sim/harness/run/runs.cc).
//
// A node is stuck in a loop of events if a timer fires 10,000 times at one instant; if it stops
// itself 1,000 times; if 50,000 messages are in flight and their number keeps growing; or if
// sockets stay full in both directions for 8 MB.
#pragma once

#include "sim/harness/check/check.h"

namespace quorate::sim {

class AlwaysAlive : public Check {
 public:
  static constexpr About kAbout{"always_alive", "", kAnyLeader,
                                "no call throws, aborts, crashes or runs for ever"};

  // Detects an endless series of zero-length timers. A node may use such timers to process its log
  // in small steps, so the limit grows with the number of requests.
  void on(const event::TurnOver& turn) const {
    const std::uint32_t times = world().timers_in_a_row(turn.node);
    if (times >= kMostTimers + kTimersPerRequest * requests_)
      give_up("the timer of {} is zero: it has fired {} times at one instant, and no time can pass",
              turn.node, times);
  }

  void on(const event::RequestBegan& began) {
    ++requests_;
    asked_bytes_ += began.request.key.size() + began.request.value.size();
  }

  // Detects a storm of messages, which keeps the sockets full in both directions. A backlog or a
  // snapshot fills only one direction, and ends. Programs have their own sockets, and never get
  // here.
  void on(const event::WroteToPeer& wrote) {
    std::uint64_t& flood = floods_[wrote.from][wrote.to];
    flood =
        is_full(wrote.from, wrote.to) && is_full(wrote.to, wrote.from) ? flood + wrote.bytes : 0;
    if (std::min(flood, floods_[wrote.to][wrote.from]) > kMostFlood + kCopies * asked_bytes_)
      give_up(
          "a storm of messages: {} and {} keep their sockets full in both directions, with {} "
          "MB so far",
          wrote.from, wrote.to, flood >> 20);
  }

  // Detects a node that keeps stopping itself. Each restart counts as a fault, so the checks of
  // liveness would wait for ever.
  void on(const event::NodeDown& down) {
    if (!down.has_halted || now() < world().disk(down.node).full_until) return;
    std::uint64_t& halts = halts_[down.node];
    if (++halts > kMostHalts + requests_)
      give_up("{} stops itself again and again: {} times, with room on its disk", down.node, halts);
  }

 private:
  static constexpr std::uint64_t kMostTimers = 10'000;
  static constexpr std::uint64_t kTimersPerRequest = 10;
  static constexpr std::uint64_t kMostFlood = 8 << 20;  // bytes
  static constexpr std::uint64_t kCopies = 16;  // further bytes allowed per byte of requests
  static constexpr std::uint64_t kMostHalts = 1000;
  static constexpr Duration kRecently = milliseconds(100);

  bool is_full(NodeId from, NodeId to) const {
    const Time full_at = world().link(from.value(), to.value()).full_at;
    return full_at > Time() && now() < full_at + kRecently;
  }
  void give_up(const char* sentence, auto... parts) const {
    violate(sentence, parts...);
    verdict().is_final = true;
  }

  std::uint64_t requests_ = 0;
  std::uint64_t asked_bytes_ = 0;
  PerPeer<PerPeer<std::uint64_t>> floods_{};  // bytes written since both directions have been full
  PerNode<std::uint64_t> halts_{};
};

}  // namespace quorate::sim
