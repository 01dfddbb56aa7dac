#include "core/protocol/wrongly.h"

#include <algorithm>

namespace quorate::wrongly {

void forget_record(NodeState& node, Lsn lsn, std::span<Progress> followers) {
  if (lsn > node.log.last()) return;
  node.log.cut(lsn.prev(), true);
  for (Progress& follower : followers) follower.next = std::min(follower.next, lsn);
}

void pass_deadline_on(const QuorumWait& ended, PendingWrites& pending) {
  if (!pending.empty() && pending.oldest().client == ended.client)
    pending.oldest().began = ended.began;
}

void cut_to_mark(NodeState& node, Effects& out) {
  if (node.log.last() > node.high_water_mark) node.cut(node.high_water_mark, out);
}

void apply_again(NodeState& node, const RecordView& record, Effects& out) {
  node.log.apply_again(record);
  out.note(FactKind::applied, NodeId(), record.lsn);
}

bool confirm_retry(const ReplicatedLog& log, const ClientRequest& write, Effects& out) {
  for (Lsn lsn = log.applied().next(); lsn <= log.last(); lsn = lsn.next()) {
    const RecordView record = log.wal().record(lsn);
    if (record.client != write.once.client || record.sequence != write.once.sequence) continue;
    const ReplyKind kind = write.kind == OperationKind::set ? ReplyKind::ok : ReplyKind::count;
    out.reply({write.client, write.sequence, kind, 1, 0, 0});
    return true;
  }
  return false;
}

bool confirm_repeated_value(const ReplicatedLog& log, const ClientRequest& write, Effects& out) {
  if (write.kind != OperationKind::set) return false;
  for (Lsn lsn = log.last(); lsn > log.applied(); lsn = lsn.prev()) {
    const RecordView record = log.wal().record(lsn);
    if (record.key != write.key) continue;
    const bool repeats =
        record.op == Op::set && record.value == write.value && record.client != write.once.client;
    if (repeats) out.reply({write.client, write.sequence, ReplyKind::ok, 0, 0, 0});
    return repeats;
  }
  return false;
}

}  // namespace quorate::wrongly
