#include "sim/store/check/store_evidence.h"

#include <algorithm>
#include <bit>

#include "core/protocol/cluster_number.h"

namespace quorate::sim {

void StoreEvidence::begin(const World& of, const StoreServers& of_store, std::uint32_t clients,
                          std::uint32_t pipeline) {
  static_cast<RunTotals&>(*this) = {};
  servers = &of_store;
  Evidence::begin(of, config().elects() ? kWithElections : kWithFixedLeader, registers);
  backlog = Backlog(config().write_timeout);
  const std::uint32_t members = of.node_count();
  for (const NodeId node : nodes) logs[node].clear();
  // By the lesson's and the book's words, not by the code under test.
  const bool of_followers =
      is(kFixedLeader) && members > 1 && config().quorum == QuorumRule::followers_majority;
  quorum = static_cast<int>(of_followers ? 1 + (members - 1) / 2 + 1 : members / 2 + 1);
  ledger.begin(members, is(kElectedLeader) ? StateMachine(sound_rules(), config().max_sessions)
                                           : StateMachine());
  lines.resize(clients);
  for (ClientLine& line : lines) {
    line.connect(NodeId(), 0);
    line.ring.assign(std::bit_ceil(pipeline), {});
  }
}

Lsn StoreEvidence::committed() const {
  if (is(kElectedLeader)) return ledger.committed();
  Lsn lsn = logs[kLeader].durable_lsn();
  while (!is_on_quorum(lsn)) lsn = lsn.prev();
  return lsn;
}

Lsn StoreEvidence::last_lsn() const {
  return leader().is_none() ? committed() : logs[leader()].last();
}

NodeSet StoreEvidence::with_loss(TailLoss loss) const {
  NodeSet found = 0;
  for (const NodeId node : nodes)
    if (servers->folder(node).mark().loss.records == loss) found |= bit(node);
  return found;
}

NodeSet StoreEvidence::lacking() const {
  NodeSet found = with_loss(TailLoss::certain);
  for (const NodeId node : nodes)
    if (bit_flipped != 0 && servers->folder(node).mark().loss.is_behind) found |= bit(node);
  return found;
}

NodeSet StoreEvidence::stuck_in_doubt(NodeSet gone) const {
  if (gone == 0 || !is(kElectedLeader)) return 0;
  NodeSet stuck = 0;
  for (const NodeId node : EachOf{world->nodes() & ~gone})
    if (servers->folder(node).mark().loss.promises) stuck |= bit(node);
  return stuck;
}

std::string_view StoreEvidence::why_beyond_budget(NodeSet gone) const {
  if (is(kFixedLeader)) {
    if (shut_out() != 0) return "the leader has had to guess its origin (N4)";
    if (!lacks_witnesses(gone)) return {};
    return bit_flipped == 0 ? kStuckInDoubt : "the leader has too few intact followers (N3)";
  }
  const NodeSet stuck = stuck_in_doubt(gone);
  if (stuck != 0 && !quorum_is_possible(gone | stuck)) return kStuckInDoubt;
  const NodeSet abstaining = lacking() & ~gone;
  if (abstaining == 0 ||
      quorum_is_possible(gone | abstaining | with_loss(TailLoss::unknown) | stuck))
    return {};
  return "no majority of intact nodes is left (N3)";
}

// B3 in sim/docs/store/guarantees.md.
bool StoreEvidence::lacks_witnesses(NodeSet gone) const {
  if (contains(with_loss(TailLoss::none) | gone, kLeader)) return false;
  NodeSet unfit = gone | lacking() | bit(kLeader);
  if (gone == 0 && unfit == bit(kLeader)) return quorum <= 1;
  const int minority = std::max((static_cast<int>(nodes.size()) - 1) / 2, 1);
  if (gone != 0 && std::popcount(gone) + minority >= quorum) return true;
  const bool may_be_new = bit_flipped == 0 && std::ranges::all_of(nodes, [this](NodeId node) {
                            return logs[node].last().is_none();
                          });
  for (const NodeId follower : EachOf{may_be_new ? 0 : world->nodes() & ~unfit}) {
    if (logs[follower].generation().is_none()) unfit |= bit(follower);
    if (gone != 0 && (differing_from(follower) & ~gone) != 0) return true;
  }
  return std::popcount(unfit) >= quorum;
}

NodeSet StoreEvidence::differing_from(NodeId node) const {
  const std::uint64_t own = origin_of(servers->folder(node).cluster());
  NodeSet differing = 0;
  for (const NodeId follower : std::span(nodes).subspan(1)) {
    const std::uint64_t other = origin_of(servers->folder(follower).cluster());
    if (own != 0 && other != 0 && other != own) differing |= bit(follower);
  }
  return differing;
}

NodeSet StoreEvidence::shut_out() const {
  if (!contains(bit_flipped, kLeader) || bit_flipped == bit(kLeader)) return 0;
  NodeSet bound = 0;
  for (const NodeId follower : EachOf{differing_from(kLeader)})
    if (!logs[follower].last().is_none()) bound |= bit(follower);
  return bound;
}

bool StoreEvidence::is_on_quorum(Lsn lsn) const {
  const DiskLog& log = logs[kLeader];
  if (lsn <= ledger.base()) return true;
  if (lsn > log.durable_lsn()) return false;
  return 1 + followers_holding(lsn, log.record(lsn).chain) >= quorum;
}

linear::StringValue StoreEvidence::value_at(std::string_view key, Lsn lsn) const {
  linear::StringValue value;
  for (const std::uint32_t index : ledger.writes_to(key)) {
    const Ledger::Entry& write = ledger.entry(index);
    if (write.lsn > lsn || !logs[kLeader].has(write.lsn, write.chain)) continue;
    const RecordView record = ledger.content(write);
    if (!is_update(record.op)) value = {};
    if (record.op == Op::incr) value.increment(record.value);
    if (record.op == Op::set || record.op == Op::append) value.append(record.value);
  }
  return value;
}

// From the newest write to the oldest: one that is not on a quorum may look like an older one that
// is.
StoreEvidence::Reading StoreEvidence::reading(std::string_view key, const RespReply& reply,
                                              Lsn from, Lsn before) const {
  Reading found;
  const std::span<const std::uint32_t> writes = ledger.writes_to(key);
  for (auto index = writes.rbegin(); index != writes.rend() && found.missed.is_none(); ++index) {
    const Ledger::Entry& write = ledger.entry(*index);
    if (!logs[kLeader].has(write.lsn, write.chain)) continue;
    const RecordView record = ledger.content(write);
    const bool is_shown = is_update(record.op) ? reply.kind == RespKind::bulk &&
                                                     value_at(key, write.lsn).equals(reply.text)
                                               : shows(reply, record);
    if (!before.is_none() && write.lsn >= before) {
      if (is_shown && reply.kind != RespKind::nil) found.too_late = write.lsn;
      continue;
    }
    if (is_shown && is_on_quorum(write.lsn)) return {true, write.lsn};
    if (is_shown) found.too_early = write.lsn;
    if (write.lsn <= from) found.missed = write.lsn;
  }
  found.is_right = found.missed.is_none() && reply.kind == RespKind::nil;
  return found;
}

bool is_record_of(const RecordView& record, const Request& request) {
  if (!request.is_write() || record.op != op_of(request.op) || record.key != request.key)
    return false;
  if (request.op == OperationKind::del) return record.value.empty();
  if (request.op != OperationKind::cas) return record.value == request.value;
  const std::optional<CasValue> cas = read_cas(record.value);
  return cas && cas->from == request.expected() && cas->to == request.value;
}

bool shows(const RespReply& reply, const RecordView& record) {
  if (record.op == Op::del) return reply.kind == RespKind::nil;
  const std::optional<CasValue> cas = record.op == Op::cas ? read_cas(record.value) : std::nullopt;
  return reply.kind == RespKind::bulk && reply.text == (cas ? cas->to : record.value);
}

}  // namespace quorate::sim
