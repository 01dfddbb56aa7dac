#include "core/protocol/doubt.h"

#include "core/protocol/links.h"

namespace quorate {

Doubt::Doubt(const NodeConfig& config, const Loss& loss, bool has_records)
    : loss_(loss),
      elects_(config.elects()),
      has_seen_records_(has_records),
      has_seen_generation_(has_records),
      peer_silence_(config.peer_silence) {
  if (!lasts() || !(elects_ ? loss.promises : config.is_leader())) return;
  for (std::uint32_t n = 1; n <= config.members; ++n)
    if (NodeId(n) != config.id) unheard_ |= Links::bit(NodeId(n));
}

Fact Doubt::wait() const {
  return {FactKind::doubt_lasts, NodeId(), Lsn(), unheard_, may_be_first_start() ? 1U : 0U};
}

void Doubt::start(Time now, Lsn last, Deadlines& deadlines, Effects& out) const {
  out.note(FactKind::doubt_begun, NodeId(), last, static_cast<std::uint64_t>(loss_.records));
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

void Doubt::remind(Deadlines& deadlines, Effects& out) const {
  deadlines.clear(DeadlineName::doubt);
  out.facts.push_back(wait());
}

void Doubt::end(DoubtEnd why, Deadlines& deadlines, Effects& out) {
  if (!lasts()) return;
  out.note(FactKind::doubt_ended, NodeId(), Lsn(), static_cast<std::uint64_t>(why),
           static_cast<std::uint64_t>(loss_.records));
  deadlines.clear(DeadlineName::doubt);
  *this = {};
}

}  // namespace quorate
