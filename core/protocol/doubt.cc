// The state of a node's doubt. These rules complete the argument in sim/docs/store/recovery.md.
//
// Catching up:
// - A node stores that it is catching up before it takes anything from its leader. Otherwise a kill
//   between the two steps of a sync would leave a fragment whose mark knows nothing.
// - It ranks its log above an empty one, even while its own is empty, so that empty folders can't
//   begin a new cluster in its presence.
// - Only a leader that has its log can make a node catch up: a fixed one that has begun its
//   generation, or an elected one with a committed record that the node lacks. At a first start
//   there is no such record, so that start needs no further members.
//
// With a fixed leader, a follower with an unknown loss compares its last record with the last
// durable one in the leader's hello. If its own is no older, its doubt ends: the leader has just
// dropped its earlier acks, so no later commit rests on them. Otherwise it is catching up.
//
// With elections:
// - The doubt ends when the node has stored every record that its leader had when they connected.
// - A node with a certain loss refuses a vote, instead of abstaining, if what is left of its log is
//   newer than the candidate's, since that may be the only copy.
// - A node that has lost its promises may have forgotten a vote. So it refuses a candidate with an
//   older log if that generation already has records.
// - A voter's log is adopted only as it was at the vote, since a break can undo a truncation. If
//   its next hello shows another log, a candidate asks for all votes again, and a winner steps
//   down.
#include "core/protocol/doubt.h"

namespace quorate {

Doubt::Doubt(const NodeConfig& config, const Loss& loss, bool has_records)
    : loss_(loss),
      elects_(config.elects()),
      has_seen_records_(has_records || loss.is_behind),
      has_seen_generation_(has_seen_records_),
      peer_silence_(config.peer_silence) {
  for (std::uint32_t n = 1; n <= config.members; ++n)
    if (NodeId(n) != config.id) peers_ |= Links::bit(NodeId(n));
  if (lasts() && (elects_ ? loss.promises : config.is_leader())) unheard_ = peers_;
}

Fact Doubt::wait(const Links& links, NodeId leader) const {
  const auto fact = [](std::uint32_t awaited, Wait why) {
    return Fact{FactKind::doubt_lasts, NodeId(), Lsn(), awaited, static_cast<std::uint64_t>(why)};
  };
  if (const std::uint32_t source = leader.is_none() ? 0 : Links::bit(leader) & peers_;
      source != 0 && !awaits_hellos())
    return fact(source, is_certain() ? Wait::repair : Wait::catch_up);
  return fact(awaits_hellos() ? unheard_ : peers_ & ~links.connected_peers(),
              may_be_first_start() ? Wait::first_start : Wait::repair);
}

void Doubt::start(Time now, Lsn last, Deadlines& deadlines, Effects& out) const {
  out.note(FactKind::doubt_begun, NodeId(), last, static_cast<std::uint64_t>(loss_.records),
           loss_.is_behind ? 1 : 0);
  remind_later(now, deadlines);
}

void Doubt::connected(Time now, const PeerConnected& event, Deadlines& deadlines, Effects& out) {
  if ((unheard_ & Links::bit(event.peer)) == 0) return;
  unheard_ &= ~Links::bit(event.peer);
  has_seen_records_ |= !event.hello.last_lsn.is_none() || event.hello.restoring;
  has_seen_generation_ |= has_seen_records_ || !event.generation.is_none();
  if (elects_ && unheard_ == 0 && !has_seen_generation_ && !is_certain())
    return end(DoubtEnd::new_cluster, deadlines, out);
  remind_later(now, deadlines);
}

void Doubt::remind_later(Time now, Deadlines& deadlines) const {
  constexpr Duration kUsualRepair = milliseconds(5000);  // an election, and copying a log
  deadlines.set(DeadlineName::doubt, now + (unheard_ != 0 ? peer_silence_ : kUsualRepair));
}

void Doubt::fall_behind(NodeId source, Lsn last, Effects& out) {
  if (loss_.lacks_records()) return;
  loss_.is_behind = awaits_mark_ = has_seen_records_ = has_seen_generation_ = true;
  out.note(FactKind::fell_behind, source, last);
}

void Doubt::end(DoubtEnd why, Deadlines& deadlines, Effects& out) {
  if (!lasts()) return;
  out.note(FactKind::doubt_ended, NodeId(), Lsn(), static_cast<std::uint64_t>(why),
           static_cast<std::uint64_t>(loss_.records));
  deadlines.clear(DeadlineName::doubt);
  *this = {};
  awaits_mark_ = true;
}

}  // namespace quorate
