// Follows the acks that the leader has counted. always_ok_is_on_quorum checks that the count is
// right.
//
// S10: A write succeeds if the acks of a quorum reach the leader in time and the leader's own copy
// is durable. Other followers that are slow or permanently down do not delay it. An ack no longer
// counts once the follower's copy has been damaged (F12), or the leader has begun another
// generation (S27). An elected leader commits a record of its own generation as soon as the
// followers that have acknowledged it are a majority of all nodes, even if its own disk hangs.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysQuorumAnswers : public Diagnostic {
 public:
  static constexpr About kAbout{"always_quorum_answers", "S10", kAnyLeader,
                                "a write whose quorum the leader has heard of succeeds"};

  void on(const event::WentDown& down) {
    if (down.node == kLeader) counted_ = {};
  }
  void on(const event::Decided<FactKind::ack_counted>& fact) {
    if (evidence().is(kElectedLeader)) return must_commit(fact);
    counted_[fact.peer] = std::max(counted_[fact.peer], fact.lsn);
  }
  // A fixed leader that overtakes a follower's generation needs new acks (S27).
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    if (fact.node == kLeader) counted_ = {};
  }
  // A follower's hello says where its log ends. Any acknowledged records after that are lost.
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    if (fact.node == kLeader) counted_[fact.peer] = std::min(counted_[fact.peer], fact.lsn);
  }

  // Counts the acks that the leader had when the answer's first byte left. If the socket was full
  // until now, the answer may have been decided earlier, and is not checked.
  void on(const event::AnswerBegins& answer) {
    const Lsn lsn = answer.exchange.lsn;
    if (answer.line.partial.bytes()[0] != '-' || lsn.is_none() || lsn > log(kLeader).durable_lsn())
      return;
    if (answer.line.blocked_until == now() && answer.line.blocked_since != now()) return;
    const auto acks =
        std::count_if(counted_.begin(), counted_.end(), [lsn](Lsn acked) { return acked >= lsn; });
    if (1 + acks >= evidence().quorum) had_quorum_.push_back(lsn);
  }

  void on(const event::Answered& answered) {
    if (answered.outcome == Outcome::timeout && std::erase(had_quorum_, answered.exchange.lsn) > 0)
      violate("{} timed out although a quorum had acknowledged it", answered.exchange.lsn);
  }

 private:
  // A majority of followers is enough, whatever the leader's own disk does.
  void must_commit(const event::Decided<FactKind::ack_counted>& ack) const {
    if (static_cast<int>(ack.b) < evidence().quorum) return;
    const Node* leader = running_on(ack.node);
    if (ack.lsn > ledger().committed() || leader == nullptr || ack.lsn <= leader->high_water_mark())
      return;
    const DiskLog& own = log(ack.node);
    if (ack.lsn > own.last() || own.record(ack.lsn).generation != world().leads(ack.node)) return;
    violate(
        "{} has not committed {}, although {} followers, a majority of all nodes, have "
        "acknowledged it",
        ack.node, ack.lsn, ack.b);
  }

  PerPeer<Lsn> counted_{};
  std::vector<Lsn> had_quorum_;  // the writes that got an error although they had a quorum
};

}  // namespace quorate::sim
