#include "core/protocol/write_path.h"

#include <algorithm>

#include "core/protocol/cluster_number.h"
#include "core/protocol/snapshots.h"
#include "core/protocol/wrongly.h"

namespace quorate {

WritePath::WritePath(const NodeConfig& config) : self_(config.id) {
  followers_.reserve(config.members);
  for (std::uint32_t n = 1; n <= config.members; ++n)
    if (NodeId(n) != self_) followers_.emplace_back().node = NodeId(n);
}

// ---- 1. append

void WritePath::append(NodeState& node, Time now, const ClientRequest& write, Effects& out) {
  QUORATE_INVARIANT(node, is_open_, "only a leader that serves takes writes");
  const Op op = op_of(write.kind);
  Bytes cas;
  std::string_view value = write.value;
  if (write.kind == OperationKind::cas) {
    encode_cas({write.from, write.value}, cas);
    value = as_text(cas);
  }
  // The record names its session, or with a fixed leader its request (record_format.h).
  const std::uint64_t origin = origin_of(node.config.cluster) << kOriginAt;
  const Once writer =
      node.config.elects() ? write.once : Once{write.client, origin | write.sequence};
  const Lsn lsn = node.log.append(writer.client, writer.sequence, op, write.key, value);
  out.note(FactKind::appended, NodeId(), lsn, node.log.generation().value());
  pending_.push({lsn, node.began(now, write), write.client, write.sequence, op != Op::set});
}

void WritePath::append_noop(NodeState& node, Effects& out) {
  const std::uint64_t origin = origin_of(node.config.cluster) << kOriginAt;
  const Lsn lsn = node.log.append(ClientId(), origin, Op::noop, {}, {});
  out.note(FactKind::appended, NodeId(), lsn, node.log.generation().value());
}

// ---- 2. ship

void WritePath::ship(NodeState& node, Time now, Lsn generation_start, Effects& out) {
  for (Progress& follower : followers_) {
    follower.shipped_before = follower.shipped;
    if (follower.next <= node.log.wal().base()) {
      offer(node, now, follower, out);
    } else if (follower.state == Progress::State::streaming) {
      while (follower.next <= node.log.last() && window_is_open(node, follower))
        ship_frame(node, now, generation_start, follower, out);
    } else if (follower.state == Progress::State::probing && !follower.asked) {
      ship_frame(node, now, generation_start, follower, out);  // only one, until the logs agree
      follower.asked = true;
    }
  }
}

void WritePath::ship_frame(NodeState& node, Time now, Lsn generation_start, Progress& follower,
                           Effects& out) {
  const Wal& wal = node.log.wal();
  const Lsn first = follower.next;
  QUORATE_INVARIANT(node, node.log.generation_is_durable(),
                    "a generation is durable before its use");
  QUORATE_INVARIANT(node, first <= wal.last_lsn().next(), "shipping resumes within the log");
  const bool empty = first > wal.last_lsn();
  const Lsn last = empty ? first.prev() : wal.run_from(first, node.config.ship_bytes);
  const auto records = static_cast<std::uint32_t>(last.value() + 1 - first.value());
  const Ship ship{first.prev(),     wal.generation_at(first.prev()),
                  generation_start, node.high_water_mark,
                  wal.last_lsn(),   records};
  if (empty)
    node.send(follower.node, ship, now, out);
  else
    node.send(follower.node, ship, now, out, wal.begin_of(first), wal.end_of(last));
  const bool again = first <= follower.shipped && !empty;
  out.note(again ? FactKind::reshipped : FactKind::shipped, follower.node, first, last.value(),
           static_cast<std::uint64_t>(acks_needed(node)));
  follower.asked_at = first.prev();
  follower.next = last.next();
  follower.shipped = std::max(follower.shipped, last);
}

// Limits the bytes that are shipped to a follower, and not yet acknowledged.
bool WritePath::window_is_open(const NodeState& node, const Progress& follower) {
  const Wal& wal = node.log.wal();
  const auto end = [&wal](Lsn lsn) { return lsn > wal.base() ? wal.end_of(lsn) : wal.begin(); };
  const Lsn out = std::max(follower.next.prev(), follower.match);
  // Records that a snapshot has replaced are still in flight, and their size is no longer known.
  if (follower.match < wal.base()) return false;
  return end(out) - end(follower.match) < node.config.window_bytes;
}

// For a follower that lacks records which a snapshot has replaced.
void WritePath::offer(NodeState& node, Time now, Progress& follower, Effects& out) {
  using State = Progress::State;
  if (follower.state != State::probing && follower.state != State::streaming) return;
  if (node.planted(Bug::ships_what_is_left))
    return follower.ship_again_from(node.log.wal().base().next());
  offer_snapshot(node, now, follower.node, false, out);
  follower.state = State::installing;
  follower.asked_at = Lsn();  // the next ack answers the offer
  follower.shipped = std::max(follower.shipped, node.log.wal().snapshot().lsn);
}

// ---- 3. count the acks

void WritePath::ack(NodeState& node, Time now, const PeerSaid& event, const Ack& ack,
                    Effects& out) {
  Progress& sender = follower(event.peer);
  const AckVerdict verdict =
      node.rules->judge_ack({ack, event.message.from, event.message.generation, event.peer,
                             node.log.generation(), sender});
  if (verdict != AckVerdict::counts) return reject_ack(node, now, sender, ack.lsn, verdict, out);
  count_ack(node, sender, ack.lsn, out);
  commit(node, out);
}

// Only the highest acknowledged LSN of each follower is stored, so no follower can count twice.
void WritePath::count_ack(const NodeState& node, Progress& follower, Lsn lsn, Effects& out) {
  // Before a probe has left, or while the follower's disk is full, nothing is in flight. Shipping
  // then resumes right after this ack.
  const bool needs_probe = follower.state == Progress::State::probing && !follower.asked;
  if (needs_probe || follower.state == Progress::State::no_space) follower.next = Lsn();
  if (follower.state != Progress::State::absent) follower.state = Progress::State::streaming;
  follower.asked_at = Lsn();
  follower.has_acked = true;
  if (lsn > follower.match) follower.repeats = 0;
  follower.match = std::max(follower.match, std::min(lsn, node.log.last()));
  follower.next = std::max(follower.next, follower.match.next());
  const auto acks = std::count_if(followers_.begin(), followers_.end(),
                                  [lsn](const Progress& one) { return one.match >= lsn; });
  out.note(FactKind::ack_counted, follower.node, lsn, 0, static_cast<std::uint64_t>(acks));
}

void WritePath::reject_ack(NodeState& node, Time now, Progress& follower, Lsn lsn,
                           AckVerdict verdict, Effects& out) {
  switch (verdict) {
    case AckVerdict::counts: break;
    case AckVerdict::crc_failure:
      out.note(FactKind::crc_failure_heard, follower.node, lsn);
      if (!node.planted(Bug::ignores_crc_failure)) follower.ship_again_from(lsn);
      break;
    case AckVerdict::mismatch:
      out.note(FactKind::mismatch_heard, follower.node, lsn);
      // The pause for a full disk continues.
      if (follower.state != Progress::State::no_space) follower.state = Progress::State::probing;
      follower.ship_again_from(may_agree_at(node.log.wal(), follower, lsn).next());
      // A fixed leader sends no snapshots: all logs have the same base (a scenario's `first_lsn`).
      if (!node.config.elects() && follower.next <= node.log.wal().base())
        follower.ship_again_from(node.log.wal().base().next());
      break;
    case AckVerdict::no_space:
      out.note(FactKind::no_space_heard, follower.node, lsn);
      follower.state = Progress::State::no_space;
      follower.next = node.rules->resumes_after_full_disk(lsn, node.log.last());
      follower.retry_at = now + node.config.no_space_pause;
      node.deadlines.bring_forward(DeadlineName::no_space, follower.retry_at);
      break;
    case AckVerdict::duplicate:
      if (lsn == follower.match) ++follower.repeats;
      [[fallthrough]];
    case AckVerdict::stale_generation:
    case AckVerdict::foreign:
    case AckVerdict::never_shipped:
      out.note(
          FactKind::ack_refused, follower.node, lsn,
          static_cast<std::uint64_t>(verdict) - static_cast<std::uint64_t>(AckVerdict::duplicate));
      break;
  }
}

// Returns the last LSN at which the logs may agree, after the follower has reported a mismatch.
Lsn WritePath::may_agree_at(const Wal& wal, const Progress& follower, Lsn hint) {
  const Lsn there = std::min(hint, wal.last_lsn());
  const Generation ours = wal.generation_at(there);
  if (hint != follower.asked_at || ours.is_none()) return there;
  // The follower's records up to there are of older generations than the leader's record, so the
  // leader skips that whole generation at once.
  const Lsn older = wal.last_of_generation(Generation(ours.value() - 1), there);
  return there > wal.base() ? std::max(older, wal.base()) : older;
}

// ---- 4. commit, apply and answer

void WritePath::commit(NodeState& node, Effects& out) {
  const int acks = acks_needed(node);
  // Most acks come before the one that makes the quorum, or after it.
  const bool may_rise = acks_for(node, node.high_water_mark.next()) >= acks;
  const Lsn mark = may_rise ? on_quorum(node, acks) : node.high_water_mark;
  if (mark > node.high_water_mark) {
    const int holders = acks_for(node, mark);
    QUORATE_INVARIANT(node, holders >= acks, "a quorum has acknowledged what is committed");
    if (node.config.elects())
      QUORATE_INVARIANT(node, node.log.wal().generation_at(mark) == node.log.generation(),
                        "only a record of the leader's generation is committed by its acks");
    else
      QUORATE_INVARIANT(node, mark <= node.log.durable(),
                        "a fixed leader has synced what it commits");
    node.high_water_mark = mark;
    out.note(FactKind::quorum_reached, NodeId(), mark, static_cast<std::uint64_t>(holders),
             static_cast<std::uint64_t>(acks));
  }
  const Lsn limit = may_apply(node);
  if (node.log.applied() >= limit) return;
  // Once clients are served, a read must see all that is committed. Until then a backlog can wait.
  if (is_open_ || node.log.is_within_step(limit))
    apply(node, limit, out);
  else
    node.has_long_work = true;
}

int WritePath::acks_for(const NodeState& node, Lsn lsn) const {
  int acks = 0;
  for (const Progress& follower : followers_)
    if (node.rules->counted(follower) >= lsn) ++acks;
  return acks;
}

// Returns the highest committed LSN. A fixed leader needs `acks` followers and its own disk. An
// elected one needs any `acks` + 1 nodes, and a record of its own generation.
Lsn WritePath::on_quorum(const NodeState& node, int acks) const {
  HeldLsns held;
  for (const Progress& follower : followers_) held.add(node.rules->counted(follower));
  const Lsn last = node.log.last();
  if (!node.config.elects())
    return node.rules->limited_by_leader(std::min(held.by(acks, last), last), node.log.durable());
  held.add(node.rules->counts_itself(node.log.durable(), last));
  Lsn mark = std::min(held.by(acks + 1, last), last);
  if (node.planted(Bug::commit_waits_for_own_disk)) mark = std::min(mark, node.log.durable());
  if (mark <= node.high_water_mark) return node.high_water_mark;
  const bool counts =
      node.rules->commits_by_count(node.log.wal().generation_at(mark), node.log.generation());
  return counts ? mark : node.high_water_mark;
}

void WritePath::apply(NodeState& node, Lsn limit, Effects& out) {
  while (node.log.applied() < limit) {
    const Applied applied = node.log.apply_next();
    const Lsn lsn = node.log.applied();
    out.note(FactKind::applied, NodeId(), lsn);
    if (applied.verdict != OnceVerdict::applies)
      out.note(FactKind::had_no_effect, NodeId(), lsn, static_cast<std::uint64_t>(applied.verdict));
    pending_.applied(lsn, applied.result);
    pending_.answer(*node.rules, node.high_water_mark, lsn, out);
  }
}

void WritePath::apply_backlog(NodeState& node, Effects& out) {
  if (has_backlog(node)) apply(node, node.log.end_of_step(may_apply(node)), out);
}

// ---- 5. time out

// The deadline is a fixed instant: time already spent is never granted again, whoever wakes the
// waiter and why (capnproto #580, ClickHouse #109602). A quorum that has come by then still counts.
// The record stays in the log: a follower may have it, and it may be committed later.
void WritePath::expire(NodeState& node, Time now, Effects& out) {
  while (!pending_.empty()) {
    const QuorumWait wait = pending_.oldest();
    if (wait.lsn <= node.high_water_mark || now < node.deadline_of(wait.began)) return;
    pending_.drop_oldest();
    out.reply({wait.client, wait.sequence, node.rules->answer_at_deadline(), 0, 0, 0});
    out.note(FactKind::wait_timed_out, NodeId(), wait.lsn,
             static_cast<std::uint64_t>(acks_for(node, wait.lsn)),
             static_cast<std::uint64_t>(acks_needed(node)));
    if (node.planted(Bug::forgets_after_timeout))
      wrongly::forget_record(node, wait.lsn, followers_);
    if (node.planted(Bug::times_out_those_behind)) wrongly::pass_deadline_on(wait, pending_);
  }
}

Time WritePath::end_turn(const NodeState& node, Effects& out) {
  pending_.answer(*node.rules, node.high_water_mark, {}, out);
  return pending_.empty() ? Time::never() : node.deadline_of(pending_.oldest().began);
}

// ---- full disks

void WritePath::retry_full_followers(NodeState& node, Time now) {
  node.deadlines.clear(DeadlineName::no_space);
  for (Progress& follower : followers_) {
    if (follower.state != Progress::State::no_space) continue;
    if (now < follower.retry_at) {
      node.deadlines.bring_forward(DeadlineName::no_space, follower.retry_at);
      continue;
    }
    follower.state = Progress::State::probing;
    follower.asked = false;
  }
}

void WritePath::append_refused(NodeState& node, Effects& out) {
  const Lsn last = node.log.last();
  for (Progress& follower : followers_) follower.next = std::min(follower.next, last.next());
  // Without its first entry an elected leader may also lack the records that it has adopted.
  const bool is_in_office =
      !node.config.elects() || node.log.wal().last_generation() == node.log.generation();
  const auto is_void = [&](const Send& send) {
    const auto* ship = std::get_if<Ship>(&send.message.body);
    return ship != nullptr && (!is_in_office || Lsn(ship->prev_lsn.value() + ship->records) > last);
  };
  for (Send& send : out.sends) {
    auto* ship = std::get_if<Ship>(&send.message.body);
    if (ship == nullptr) continue;
    Progress& receiver = follower(send.to);
    if (is_void(send))  // its earlier records are shipped again
      receiver.next = std::min(receiver.next, ship->prev_lsn.next());
    else if (!node.planted(Bug::announces_refused_record))
      ship->last_lsn = last;
  }
  std::erase_if(out.sends, is_void);
  for (Progress& follower : followers_) {
    follower.asked = false;  // the probe may have been in such a frame
    if (follower.state == Progress::State::installing) continue;  // an offer is never dropped
    follower.shipped =
        std::min(follower.shipped, std::max(follower.shipped_before, follower.next.prev()));
  }
  pending_.refuse_after(last, out);
}

}  // namespace quorate
