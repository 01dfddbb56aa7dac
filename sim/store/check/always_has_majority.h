// Times the answers that a leader gets. A leader that continues without a majority has a stale
// state.
//
// S17: A leader steps down if no majority has answered for `election_timeout_ms` +
// `peer_silence_ms` + 400 ms. The 400 ms allow for answers in flight and slow clocks.
#pragma once

#include <algorithm>
#include <functional>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysHasMajority : public Diagnostic {
 public:
  static constexpr About kAbout{"always_has_majority", "S17", kElectedLeader,
                                "a leader that no majority answers steps down"};

  void on(const event::Said& said) {
    if (said.leads() && now() > may_lead_until_[said.node]) count_answers(said.node);
    if (said.is(TappedKind::ack) || said.is(TappedKind::confirmed) || said.is(TappedKind::give) ||
        said.is(TappedKind::chunk) || said.votes()) {
      Time& last = answered_at_[said.peer][said.node];
      last = std::max(last, now() + world().slowed(said.node, said.peer));
    }
  }

  void on(const event::TurnOver& turn) {
    const Node* node = running_on(turn.node);
    if (node != nullptr && node->leads() && now() > may_lead_until_[turn.node])
      count_answers(turn.node);
  }

 private:
  // Answers may be delayed in transit, and the leader's clock may be slow.
  static constexpr Duration kAnswersTravel = milliseconds(400);

  [[gnu::noinline]] void count_answers(NodeId node) {
    const Node* leader = running_on(node);
    if (leader == nullptr || evidence().quorum == 1) return;
    PerPeer<Time> times = answered_at_[node];
    const auto completes_majority = times.begin() + (evidence().quorum - 2);
    std::nth_element(times.begin(), completes_majority, times.end(), std::greater());
    // A paused leader receives its answers only when it resumes. And its votes may have come one by
    // one, over a long time.
    const Time since =
        std::max({*completes_majority, world().paused_until(node), health().leading_since(node)});
    const Duration silence = leader->config().peer_silence + leader->config().election_timeout;
    may_lead_until_[node] = evidence().after(node, since, silence) + kAnswersTravel;
    if (now() > may_lead_until_[node])
      violate("{} still leads, but no majority has answered it for {} ms", node,
              silence.us() / 1000);
  }

  PerPeer<PerPeer<Time>> answered_at_{};  // by leader and peer
  PerPeer<Time> may_lead_until_{};        // a lower bound, from the last count_answers()
};

}  // namespace quorate::sim
