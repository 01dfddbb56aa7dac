#include "core/protocol/adoption.h"

#include <algorithm>

#include "core/protocol/well_formed.h"

namespace quorate {

void Adoption::ask(NodeState& node, Time now, Effects& out) {
  out.note(FactKind::adoption_begun, best_.node, best_.last, best_.generation.value());
  ask_after(node, now, node.log.wal().last_of_generation(best_.generation, best_.last), out);
}

void Adoption::ask_after(NodeState& node, Time now, Lsn prev, Effects& out) {
  node.send(best_.node, Fetch{prev, node.log.wal().generation_at(prev)}, now, out);
}

bool Adoption::given(NodeState& node, Time now, const PeerSaid& event, const Give& give,
                     Effects& out) {
  const Wal& wal = node.log.wal();
  if (event.peer != best_.node || give.prev_lsn > wal.last_lsn()) return false;
  if (!give.agrees) {
    ask_after(node, now, wal.last_of_generation(give.prev_generation, give.prev_lsn), out);
    return false;
  }
  if (give.prev_generation != wal.generation_at(give.prev_lsn)) return false;
  agreed_ = std::max(agreed_, give.prev_lsn);
  ByteSpan records = event.records;
  for (std::uint32_t n = 0; n < give.records; ++n) {
    const RecordScan scan = scan_record(records);
    if (scan.status != RecordStatus::whole && is_unknown_record(records)) {
      out.note(Unknown::record, event.peer);
      return false;
    }
    if (scan.status != RecordStatus::whole || !is_data(scan.record.op)) break;
    if (scan.record.lsn > node.log.last().next()) break;
    if (!take(node, scan.record, records.first(scan.size), out)) return false;
    agreed_ = scan.record.lsn;
    records = records.subspan(scan.size);
  }
  return has(node, now, agreed_, give.records > 0, out);
}

bool Adoption::has(NodeState& node, Time now, Lsn lsn, bool asks_on, Effects& out) {
  agreed_ = lsn;
  if (agreed_ < best_.last) {
    if (asks_on) ask_after(node, now, agreed_, out);
    return false;
  }
  out.note(FactKind::adopted, best_.node, node.log.last());
  return true;
}

bool Adoption::offered(NodeState& node, Time now, const PeerSaid& event, const Chunk& chunk,
                       Effects& out) {
  if (event.peer != best_.node || !chunk.for_adoption) return false;
  if (intake_.take(node, now, event, chunk, out) == SnapshotIntake::Came::goes_on) return false;
  return has(node, now, std::max(agreed_, chunk.id.lsn), true, out);
}

bool Adoption::take(NodeState& node, const RecordView& record, ByteSpan encoded, Effects& out) {
  if (record.lsn <= node.log.wal().base()) return true;
  if (record.lsn <= node.log.last()) {
    if (node.log.wal().generation_at(record.lsn) == record.generation) return true;
    if (!node.may_replace_after(record.lsn.prev(), best_.node, out)) return false;
    node.cut(record.lsn.prev(), out);
  }
  if (!continues(node.log.wal(), record, node.log.generation())) return false;
  node.log.append_shipped(record, encoded);
  out.note(FactKind::appended, NodeId(), record.lsn, record.generation.value());
  return true;
}

}  // namespace quorate
