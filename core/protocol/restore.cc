#include "core/protocol/restore.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/log/record_format.h"
#include "core/protocol/well_formed.h"

namespace quorate {

int Restore::awaited_in_doubt(int followers, int acks) {
  // The most followers that can be in a damaged minority together with this leader.
  const int also_damaged = std::max(followers / 2 - 1, 0);
  return followers - acks + 1 + also_damaged;
}

bool Restore::has_heard_enough(const NodeState& node, int heard, int sound, int acks) const {
  const int witnesses = node.config.followers() - acks + 1;
  if (sound < witnesses && (is_damaged() || !node.doubt.is_explicable())) return false;
  if (!node.doubt.lasts()) return true;
  if (heard < acks) return false;  // it could not serve anyway
  const int all = node.config.followers();
  const int awaited = node.origin_search.is_undecided() ? all : awaited_in_doubt(all, acks);
  return heard >= awaited || node.doubt.has_timed_out();
}

bool Restore::is_ahead(const Progress& follower, const Wal& wal) const {
  // An intact log shows where its generation began. What an older one wrote beyond that is void.
  if (!is_damaged() && follower.hello_generation < wal.generation()) return false;
  return std::make_tuple(follower.hello_generation, follower.hello_last) >
         std::make_tuple(wal.last_generation(), wal.last_lsn());
}

bool Restore::proceed(NodeState& node, Time now, const std::vector<Progress>& followers, int acks,
                      Effects& out) {
  const Progress* best = nullptr;
  int heard = 0, sound = 0;
  for (const Progress& follower : followers) {
    if (follower.state == Progress::State::absent) continue;
    ++heard;
    heard_of_ = std::max(heard_of_, follower.generation);
    if (follower.restoring) continue;
    ++sound;
    if (best == nullptr || std::tie(best->hello_generation, best->hello_last) <
                               std::tie(follower.hello_generation, follower.hello_last))
      best = &follower;
  }
  if (!has_heard_enough(node, heard, sound, acks)) {
    source_ = NodeId();
    return false;
  }
  const Wal& wal = node.log.wal();
  const bool is_half_repaired = agreed_ && is_damaged();
  if (best == nullptr || (!is_half_repaired && !is_ahead(*best, wal))) return finish(node, out);
  if (source_ == best->node) return false;
  source_ = best->node;
  agreed_ = false;
  ask(node, now, wal.last_of_generation(best->hello_generation, best->hello_last), out);
  return false;
}

void Restore::ask(NodeState& node, Time now, Lsn prev, Effects& out) {
  node.send(source_, Fetch{prev, node.log.wal().generation_at(prev)}, now, out);
}

bool Restore::given(NodeState& node, Time now, const PeerSaid& event, const Give& give,
                    Effects& out) {
  if (event.peer != source_ || give.prev_lsn > node.log.last()) return false;
  const Wal& wal = node.log.wal();
  heard_of_ = std::max(heard_of_, event.message.generation);
  if (!give.agrees) {
    ask(node, now, wal.last_of_generation(give.prev_generation, give.prev_lsn), out);
    return false;
  }
  if (give.prev_generation != wal.generation_at(give.prev_lsn)) return false;
  const Lsn before = node.log.last();
  if (!std::exchange(agreed_, true) && (is_damaged() || give.prev_lsn < before)) {
    node.log.cut(give.prev_lsn, is_damaged() ? give.last_lsn : Lsn(),
                 !node.planted(Bug::keeps_state_after_cut));
    out.note(FactKind::log_cut, NodeId(), give.prev_lsn, before.value());
  }
  ByteSpan records = event.records;
  for (std::uint32_t n = 0; n < give.records; ++n) {
    const RecordScan scan = scan_record(records);
    if (scan.status != RecordStatus::whole && is_unknown_record(records)) {
      out.note(Unknown::record, event.peer);
      return false;
    }
    if (scan.status != RecordStatus::whole ||
        !continues(wal, scan.record, event.message.generation))
      break;
    node.log.append_shipped(scan.record, records.first(scan.size));
    records = records.subspan(scan.size);
  }
  if (node.log.last() >= give.last_lsn) return finish(node, out);
  ask(node, now, node.log.last(), out);
  return false;
}

bool Restore::finish(NodeState& node, Effects& out) {
  if (!is_damaged()) return true;
  // Nobody who could have made a quorum holds more: what is still missing was never OK'd.
  if (!agreed_) node.log.cut(node.log.last(), Lsn(), true);
  out.note(FactKind::restored, NodeId(), node.log.last());
  return true;
}

Generation Restore::unused_generation(const NodeState& node) const {
  const std::uint64_t hidden = damaged_bytes_.value() / record_format::kFixed;
  // A cluster's first generation may have records although no quorum knows of it.
  const Generation first(node.doubt.is_certain() ? 1 : 0);
  return Generation(std::max({first, heard_of_, node.log.generation()}).value() + hidden + 1);
}

}  // namespace quorate
