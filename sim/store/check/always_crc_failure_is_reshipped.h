// Waits for the retransmission that must follow a reported CRC failure, while that connection is
// open. A follower whose disk is full need not get one until the leader tries again.
//
// S8: If a follower reports a CRC failure, the leader ships that record again at once, as long as
// the connection is up and the leader runs.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/push.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysCrcFailureIsReshipped : public Diagnostic {
 public:
  static constexpr About kAbout{"always_crc_failure_is_reshipped", "S8", kFixedLeader,
                                "a record that arrived damaged is shipped again at once"};

  void on(const event::Decided<FactKind::crc_failure_heard>& fact) {
    // The leader goes back to the earliest record, and may need its ack before it ships more.
    std::erase_if(owed_, [&](const Records& owed) {
      return owed.to == fact.peer && owed.at == now() && owed.first > fact.lsn;
    });
    const Records damaged{fact.peer, fact.lsn, fact.lsn, now()};
    const auto has_it = [&](const Records& ship) { return ship.has(damaged); };
    if (!contains(full_, fact.peer) && now() >= half_open_until_[fact.peer] &&
        std::none_of(shipped_.begin(), shipped_.end(), has_it))
      owed_.push_back(damaged);
  }
  // The leader withholds a frame if its disk refuses one of the frame's records.
  // always_work_is_under_way bounds that wait.
  void on(const event::Decided<FactKind::disk_refused>& fact) {
    if (fact.node == kLeader) owed_.clear();
  }
  // The leader first has to find where its log and the follower's agree.
  void on(const event::Decided<FactKind::mismatch_heard>& fact) {
    std::erase_if(owed_,
                  [&](const Records& owed) { return owed.to == fact.peer && owed.at == now(); });
  }
  void on(const event::Decided<FactKind::no_space_heard>& fact) {
    forget(fact.peer);
    full_ |= bit(fact.peer);
  }
  void on(const event::Decided<FactKind::peer_connected>& fact) { forget(fact.peer); }
  void on(const event::Decided<FactKind::peer_gone>& fact) { forget(fact.peer); }
  void on(const event::WentDown& down) {
    half_open_until_[down.node] = now() + kHalfOpen;
    forget(down.node);
    if (down.node == kLeader) owed_.clear();
  }

  void on(const event::Said& said) {
    if (!said.is(TappedKind::ship) || said.frame.records == 0) return;
    const Lsn before = said.frame.lsn;
    push(shipped_, {said.peer, before.next(), Lsn(before.value() + said.frame.records), now()});
    full_ &= ~bit(said.peer);
    if (!owed_.empty())
      std::erase_if(owed_, [this](const Records& owed) { return shipped_.back().has(owed); });
  }

  void on(const event::TurnOver& turn) {
    if (turn.node != kLeader) return;
    shipped_.clear();
    for (const auto& [to, lsn, last, heard_at] : owed_) {
      const bool has_come =
          lsn <= log(kLeader).last() && log(to).holds(lsn, log(kLeader).record(lsn).chain);
      if (!has_come && now() > heard_at + kAtOnce && world().paused_until(kLeader) <= heard_at &&
          !is_backed_up(to))
        violate("{} reported that {} had arrived damaged, but the leader has not shipped it again",
                to, lsn);
    }
  }

 private:
  static constexpr Duration kAtOnce = milliseconds(10);  // a short write may delay the frame
  // The connection of a follower that went down may stay half-open at the leader for this long.
  static constexpr Duration kHalfOpen = milliseconds(1000);

  struct Records {
    NodeId to;
    Lsn first, last;
    Time at;
    bool has(const Records& other) const {
      return to == other.to && first <= other.first && other.last <= last;
    }
  };

  // Returns whether the socket to `follower` is full, which a single long record can cause.
  [[gnu::noinline]] bool is_backed_up(NodeId follower) const {
    return std::ranges::any_of(world().pipes(), [follower](const Pipe& pipe) {
      return pipe.in_use && pipe.ends[0] == follower.value() && pipe.open[1] &&
             pipe.to[0].writer_waits;
    });
  }

  void forget(NodeId peer) {
    std::erase_if(owed_, [peer](const Records& owed) { return owed.to == peer; });
    full_ &= ~bit(peer);
  }

  std::vector<Records> owed_;
  std::vector<Records> shipped_;  // the records shipped in this turn
  PerPeer<Time> half_open_until_{};
  NodeSet full_ = 0;  // the followers that reported a full disk, and were sent no records since
};

}  // namespace quorate::sim
