#include "core/protocol/restore.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/protocol/well_formed.h"

namespace quorate {

bool Restore::is_needed(const NodeState& node) {
  return node.doubt.lasts() || (node.rules->asks_followers() && node.config.members > 1);
}

bool Restore::has_heard_enough(const NodeState& node, const std::vector<Progress>& followers,
                               int acks) {
  int heard = 0, sound = 0, blank = 0;
  std::pair<Generation, Lsn> best_sound(node.log.wal().last_generation(), node.log.last()),
      best_rest;
  for (const Progress& follower : followers) {
    if (follower.state == Progress::State::absent) continue;
    ++heard;
    if (!follower.restoring) ++sound;
    if (!follower.restoring && follower.generation.is_none()) ++blank;
    auto& best = follower.restoring ? best_rest : best_sound;
    best = std::max(best, {follower.hello_generation, follower.hello_last});
  }
  if (heard < acks) return false;  // it could not serve anyway
  if (!node.doubt.lasts()) return true;
  // Records are written only after followers have joined, so all whole ones have new disks.
  const Loss& loss = node.doubt.loss();
  const bool had_records = loss.is_behind || !node.log.last().is_none();
  if (loss.lacks_records() && had_records && sound == blank) return false;
  const int all = node.config.followers(), witnesses = all - acks + 1;
  // What is left of a corrupted log may be the only copy of what a blank follower had.
  if (heard == all) return sound - (best_rest > best_sound ? blank : 0) >= witnesses;
  // In a cluster with records, a follower that has joined no generation may have a new disk.
  if (!node.doubt.may_be_first_start()) sound -= blank;
  return sound >= witnesses && heard >= node.rules->awaited_in_doubt(all, acks) &&
         !node.origin_search.is_undecided();
}

bool Restore::is_ahead(const Progress& follower, const NodeState& node) {
  const Wal& wal = node.log.wal();
  // An intact log shows where its generation began. What an older one wrote beyond that is void.
  // After a loss the generation may be from the mark, and the log may end long before it began.
  const bool is_intact = !node.doubt.lasts() || node.planted(Bug::trusts_promised_generation);
  if (is_intact && follower.hello_generation < wal.generation()) return false;
  return std::make_tuple(follower.hello_generation, follower.hello_last) >
         std::make_tuple(wal.last_generation(), wal.last_lsn());
}

bool Restore::proceed(NodeState& node, Time now, const std::vector<Progress>& followers, int acks,
                      Effects& out) {
  const Progress* best = nullptr;
  for (const Progress& follower : followers) {
    if (follower.state == Progress::State::absent) continue;
    heard_of_ = std::max(heard_of_, follower.generation);
    if (follower.restoring) continue;
    if (best == nullptr || std::tie(best->hello_generation, best->hello_last) <
                               std::tie(follower.hello_generation, follower.hello_last))
      best = &follower;
  }
  if (!has_heard_enough(node, followers, acks)) {
    source_ = NodeId();
    if (node.links.connected_count() == node.config.followers())
      out.note(FactKind::doubt_lasts, NodeId(), Lsn(), 0, static_cast<std::uint64_t>(Wait::rescue));
    return false;
  }
  const Wal& wal = node.log.wal();
  if (best == nullptr || !is_ahead(*best, node)) return true;
  if (node.doubt.lasts()) node.fall_behind(best->node, best->hello_last, out);
  if (source_ == best->node || node.must_store_mark()) return false;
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
  if (!std::exchange(agreed_, true) && give.prev_lsn < before) {
    node.log.cut(give.prev_lsn, !node.planted(Bug::keeps_state_after_cut));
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
  if (node.log.last() >= give.last_lsn) return true;
  ask(node, now, node.log.last(), out);
  return false;
}

Generation Restore::unused_generation(const NodeState& node) const {
  // A cluster's first generation may have records although no quorum knows of it.
  const Generation first(node.doubt.is_certain() ? 1 : 0);
  return std::max({first, heard_of_, node.log.generation()}).next();
}

}  // namespace quorate
