// Counts the requests that wait at a node. Admitting too many wastes memory, and admitting too few
// costs a round trip for each pipelined write. Neither shows in the answers.
//
// S23: At most `max_waits` requests wait at a fixed leader, or at a follower that has forwarded
// them. Well below that, a fixed leader does not hold up a write.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/store/check/store_check.h"
#include "sim/store/nodes/store_manners.h"

namespace quorate::sim {

class AlwaysTakesItsShare : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_takes_its_share", "S23", kAnyLeader,
      "a node keeps at most max_waits requests waiting, and does not hold up a pipeline of writes"};

  void on(const event::Started& started) {
    forwards_[started.node] = 0;
    if (started.node == kLeader) settled_ = Lsn(UINT64_MAX);  // nothing waits until it serves
  }
  void on(const event::Decided<FactKind::forward_ended>& fact) { --forwards_[fact.node]; }
  void on(const event::Decided<FactKind::forwarded>& fact) {
    waits_for(fact.node, ++forwards_[fact.node]);
  }

  // The remaining handlers are for a fixed leader, whose records name their requests.
  void on(const event::Decided<FactKind::serving>& fact) { settled_ = fact.lsn; }
  void on(const event::Decided<FactKind::quorum_reached>& fact) {
    settled_ = std::max(settled_, fact.lsn);
  }
  void on(const event::Decided<FactKind::wait_timed_out>& fact) {
    settled_ = std::max(settled_, fact.lsn);
  }
  void on(const event::Decided<FactKind::appended>& fact) const {
    if (evidence().is(kFixedLeader) && fact.node == kLeader && fact.lsn > settled_)
      waits_for(kLeader, fact.lsn.value() - settled_.value());
  }

  void on(const event::Reached& reached) {
    if (!evidence().is(kFixedLeader)) return;
    const Request& request = *reached.exchange.request;
    const std::uint64_t client = std::uint64_t{1} << request.client;
    if (!reached.exchange.was_behind) may_be_held_up_ &= ~client;
    if (!request.is_write() || kStoreValues.is_too_long(request) || reached.exchange.may_be_unread)
      may_be_held_up_ |= client;
  }
  void on(const event::RequestLogged& logged) const {
    if (logged.line.node.is_none()) return;  // A restarted leader has fetched it from a follower.
    const Exchange& write = logged.exchange;
    if (write.reached_at == now() || (may_be_held_up_ >> write.request->client & 1) != 0) return;
    if (evidence().backlog.since(write.settled_before) < cluster_config().max_waits / 2)
      near_miss("{} was written {} us after it arrived, although only writes were before it",
                logged.record.lsn, (now() - write.reached_at).us());
  }

 private:
  void waits_for(NodeId node, std::uint64_t requests) const {
    if (requests > cluster_config().max_waits)
      near_miss("{} requests wait at {}, more than max_waits", requests, node);
  }

  PerPeer<std::uint64_t> forwards_{};
  Lsn settled_;                       // every write after this LSN is still waiting
  std::uint64_t may_be_held_up_ = 0;  // a bit per client
};

}  // namespace quorate::sim
