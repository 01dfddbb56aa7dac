#include "core/protocol/leader.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/founding.h"

namespace quorate {

namespace {

void answer_now(const ClientRequest& event, const WriteResult& with, Effects& out) {
  out.reply({event.client, event.sequence, with.kind, with.count, 0, 0});
}

// Is a record of that request in the log, and not applied yet?
bool is_under_way(const ReplicatedLog& log, const Once& once) {
  for (Lsn lsn = log.applied().next(); lsn <= log.last(); lsn = lsn.next()) {
    const RecordView record = log.wal().record(lsn);
    if (record.client == once.client && record.sequence == once.sequence) return true;
  }
  return false;
}

// Is it a set, and has another client's newest unapplied record for its key the same value?
[[gnu::cold, gnu::noinline]] bool repeats_unapplied(const ReplicatedLog& log,
                                                    const ClientRequest& write) {
  for (Lsn lsn = log.last(); write.kind == OperationKind::set && lsn > log.applied();
       lsn = lsn.prev()) {
    const RecordView record = log.wal().record(lsn);
    if (record.key == write.key)
      return record.op == Op::set && record.value == write.value &&
             record.client != write.once.client;
  }
  return false;
}

}  // namespace

Leader::Leader(const NodeConfig& config) : self_(config.id) {
  progress_.reserve(config.members);
  for (std::uint32_t n = 1; n <= config.members; ++n)
    if (NodeId(n) != self_) progress_.emplace_back().node = NodeId(n);
}

// ---- start: restore, take a generation, wait for the quorum, serve

void Leader::start(NodeState& node, Time now, Effects& out) {
  const Wal& wal = node.log.wal();
  const bool damaged = !wal.restore_until().is_none();
  if (damaged && node.rules->restores_after_damage()) {
    out.note(FactKind::restore_begun, NodeId(), wal.last_lsn(), wal.restore_until().value());
    restore_.emplace(wal.end());
    return;
  }
  // Where nothing but notes was damaged, nothing is to be given back.
  if (damaged || wal.is_damaged()) node.log.cut(wal.last_lsn(), Lsn(), true);
  if (node.doubt.lasts())
    restore_.emplace(ByteCount());
  else
    begin_generation(node, now, out);
}

void Leader::continue_restore(NodeState& node, Time now, Effects& out) {
  if (restore_ && restore_->proceed(node, now, progress_, needed(node), out))
    begin_generation(node, now, out);
}

// A follower is in a later generation, of which it has no records: this leader took it, and lost it
// with its tail before a quorum knew. That follower obeys only a still later one, which all learn
// as they reconnect.
void Leader::overtake(NodeState& node, Generation generation, Effects& out) {
  announced_ = false;
  generation_start_ = node.log.last();
  node.log.enter(generation.next());
  out.note(FactKind::generation_entered, NodeId(), node.log.last(), node.log.generation().value());
  for (Progress& follower : progress_) {
    follower.match = Lsn();
    if (follower.state != Progress::State::absent) out.hang_up(follower.node);
  }
}

void Leader::begin_generation(NodeState& node, Time now, Effects& out) {
  generation_start_ = node.log.last();
  const Generation next =
      restore_ ? restore_->unused_generation(node) : node.log.generation().next();
  needs_acceptance_ = restore_ || !node.log.generation().is_none();
  restore_.reset();
  node.seeks_origin = false;
  if (node.rules->takes_new_generation() || node.log.generation().is_none()) {
    node.log.enter(next);
    out.note(FactKind::generation_entered, NodeId(), node.log.last(), next.value());
  }
  if (!node.rules->waits_for_durable_generation() || node.log.generation_is_durable())
    announce(node, now, out);
}

void Leader::lead(NodeState& node, Time now, const BestLog& best, Effects& out) {
  leadership_.begin(node, now);
  for (Progress& follower : progress_)
    if (node.links.is_connected(follower.node)) follower.state = Progress::State::probing;
  const bool adopts = node.config.election == ElectionRule::adopt && best.node != self_ &&
                      node.rules->adopts_best_log();
  if (!adopts) return take_office(node, now, out);
  adoption_.emplace(best);
  adoption_->ask(node, now, out);
  node.deadlines.set(DeadlineName::election, now + node.config.election_timeout);
}

void Leader::take_office(NodeState& node, Time now, Effects& out) {
  adoption_.reset();
  node.deadlines.clear(DeadlineName::election);
  generation_start_ = node.log.last();
  const ClusterIdentity proposed =
      node.config.has_identity()
          ? draw_identity(node.config.identity_seed + node.log.generation().value(),
                          node.log.last().is_none())
          : ClusterIdentity();
  const Lsn first = append_first_entry(node.log, proposed);
  out.note(FactKind::appended, NodeId(), first, node.log.generation().value());
  announce(node, now, out);
}

void Leader::step_down(NodeState& node, Effects& out) {
  if (serving_ && !node.rules->keeps_beyond_mark_at_step_down())
    node.cut(node.high_water_mark, Lsn(), out);
  if (!node.rules->answers_at_step_down()) return;
  leadership_.refuse_all(ReplyKind::not_leader, out);
  pending_.give_up(out);
}

void Leader::announce(NodeState& node, Time now, Effects& out) {
  announced_ = true;
  for (Progress& follower : progress_)
    if (follower.state != Progress::State::absent) greet(node, now, follower, out);
  advance(node, out);
}

void Leader::greet(NodeState& node, Time now, Progress& follower, Effects& out) {
  const Wal& wal = node.log.wal();
  if (!node.config.elects())
    node.send(follower.node,
              Hello{node.config.cluster, node.log.durable(), wal.generation_at(node.log.durable()),
                    restore_.has_value()},
              now, out);
  if (restore_) return;
  // Where may our logs agree? Not beyond the end, in our log, of the last generation it has heard
  // of.
  // Of one that was connected before we were elected we have heard nothing yet.
  const Lsn agreed = node.config.elects() && !follower.has_said_hello
                         ? generation_start_
                         : wal.last_of_generation(follower.hello_generation,
                                                  std::min(follower.hello_last, wal.last_lsn()));
  follower.next = node.rules->ship_after(agreed, follower, wal.last_lsn()).next();
  if (follower.has_said_hello)
    follower.match = node.rules->match_after_hello(follower.match, follower.hello_last);
  follower.state = Progress::State::probing;
  follower.asked = false;
}

void Leader::connected(NodeState& node, Time now, const PeerConnected& event, Effects& out) {
  Progress& follower = progress(event.peer);
  follower.state = Progress::State::probing;
  follower.asked = false;
  follower.shipped = Lsn();
  follower.has_said_hello = true;
  follower.hello_last = event.hello.last_lsn;
  follower.hello_generation = event.hello.last_generation;
  follower.generation = event.generation;
  follower.restoring = event.hello.restoring;
  if (adoption_ && adoption_->source() == event.peer) adoption_->ask(node, now, out);
  if (restore_) {
    greet(node, now, follower, out);
    continue_restore(node, now, out);
  } else if (const Generation ours = node.log.generation();
             event.generation > ours && event.hello.last_generation <= ours) {
    overtake(node, event.generation, out);
  } else if (announced_) {
    greet(node, now, follower, out);
    follower.asked = !node.rules->probes_on_connect();
    leadership_.connected(node, now, event.peer, out);
  }
}

void Leader::gone(NodeState& node, Time now, NodeId peer, Effects& out) {
  progress(peer).state = Progress::State::absent;
  continue_restore(node, now, out);
}

void Leader::synced(NodeState& node, Time now, Effects& out) {
  const bool has_log = !restore_ && !adoption_;
  if (!announced_ && has_log && node.log.generation_is_durable()) announce(node, now, out);
  if (node.doubt.lasts() && announced_ && node.log.durable() >= first_awaited(node))
    node.doubt.end(DoubtEnd::caught_up, node.deadlines, out);
  advance(node, out);
}

// ---- when time has passed

void Leader::expire(NodeState& node, Time now, Effects& out) {
  ClientId timed_out;
  while (const auto wait =
             pending_.expire_first(*node.rules, node.high_water_mark, now,
                                   node.config.write_timeout, node.woken_last, timed_out, out)) {
    timed_out = wait->client;
    out.note(FactKind::wait_timed_out, NodeId(), wait->lsn,
             static_cast<std::uint64_t>(acks_for(node, wait->lsn)),
             static_cast<std::uint64_t>(needed(node)));
    if (node.rules->keeps_after_timeout() || wait->lsn > node.log.last()) continue;
    node.log.cut(wait->lsn.prev(), Lsn(), true);
    for (Progress& follower : progress_)
      follower.next = std::min(follower.next, node.log.last().next());
  }
}

void Leader::heartbeat(NodeState& node, Time now, Effects& out) {
  if (node.config.elects()) return leadership_.beat(node, now, out);
  const std::uint32_t due = node.links.due_for_heartbeat(now, node.deadlines);
  for (const Progress& follower : progress_)
    if ((due & Links::bit(follower.node)) != 0 && (announced_ || restore_))
      node.send(follower.node, Heartbeat{node.high_water_mark}, now, out);
}

void Leader::deadline(NodeState& node, Time now, Effects& out) {
  expire(node, now, out);
  if (node.deadlines.due(DeadlineName::heartbeat, now)) heartbeat(node, now, out);
  if (node.config.elects()) {
    leadership_.expire(node, now, out);
    if (adoption_ && node.deadlines.due(DeadlineName::election, now)) is_over_ = StepDown::no_log;
    if (node.deadlines.due(DeadlineName::leadership, now) && !leadership_.has_majority(node, now) &&
        node.rules->steps_down_without_majority())
      is_over_ = StepDown::no_majority;
  }
  if (!node.deadlines.due(DeadlineName::no_space, now)) return;
  node.deadlines.clear(DeadlineName::no_space);
  for (Progress& follower : progress_) {
    if (follower.state != Progress::State::no_space) continue;
    if (now < follower.retry_at) {
      node.deadlines.bring_forward(DeadlineName::no_space, follower.retry_at);
      continue;
    }
    follower.state = Progress::State::probing;
    follower.asked = false;
  }
}

void Leader::append_refused(NodeState& node, Time now, ByteCount writes, Effects& out) {
  // Without its first entry it doesn't lead, and the log that it has taken over went with that.
  if (node.config.elects() && node.log.wal().last_generation() < node.log.generation())
    is_over_ = StepDown::disk_full;
  // Without room for its generation, or for what its followers give back, it can't lead at all.
  if (!announced_ && !node.config.elects()) out.halt = true;
  for (Progress& follower : progress_)
    follower.next = std::min(follower.next, node.log.last().next());
  // A ship that was withheld for its last records is owed from its first one on.
  for (const Send& send : out.sends) {
    const auto* ship = std::get_if<Ship>(&send.message.body);
    if (ship == nullptr || send.to_byte <= node.log.wal().end()) continue;
    Progress& follower = progress(send.to);
    follower.next = std::min(follower.next, ship->prev_lsn.next());
  }
  for (Progress& follower : progress_) {
    follower.asked = false;  // what asked may have been withheld with the refused bytes
    if (follower.state == Progress::State::installing) continue;  // an offer is not withheld
    follower.shipped =
        std::min(follower.shipped, std::max(follower.shipped_before, follower.next.prev()));
  }
  pending_.refuse_after(node.log.last(), out);
  if (node.config.elects() && serving_ && !writes.is_none() && node.rules->hands_over_when_full())
    handover_.ask(node, now, writes, out);
}

// ---- client requests

void Leader::request(NodeState& node, Time now, const ClientRequest& event, Effects& out) {
  if (!serving_) return out.refuse(event.client, event.sequence, {ReplyKind::loading, 0});
  const bool is_read = event.kind == OperationKind::get;
  if (is_read && (!node.config.elects() || leadership_.has_led_since(node, now, event.waited)))
    return node.read(event.client, event.sequence, event.key, out);
  if (!event.once.is_none() && answer_repeat(node, event, out)) return;
  const std::size_t waiting = pending_.size() + leadership_.waiting();
  if (node.rules->load(waiting, node.high_water_mark, node.log.last()) >= node.config.max_waits)
    return out.refuse(event.client, event.sequence, {ReplyKind::busy, 0});
  if (is_read) return leadership_.read(node, event, now);
  if (waiting > 0 && !node.rules->logs_repeated_value() && repeats_unapplied(node.log, event))
    return answer_now(event, {ReplyKind::ok, 0}, out);
  write(node, now, event, out);
}

// What the table says is committed, so it may be told at once, whoever leads by now. A write that
// is in the log and not committed yet is appended once more: whichever record is applied first
// takes effect, and both are answered alike.
bool Leader::answer_repeat(const NodeState& node, const ClientRequest& event, Effects& out) const {
  const Sessions& sessions = node.log.sessions();
  const Sessions::Session* const session = sessions.find(event.once.client);
  switch (sessions.judge(*node.rules, event.once, session)) {
    case OnceVerdict::applies: break;
    case OnceVerdict::repeats:
      out.note(FactKind::answered_again, NodeId(), session->lsn, 0, event.client.value());
      answer_now(event, node.rules->repeated_answer(session->result), out);
      return true;
    case OnceVerdict::older:
      out.refuse(event.client, event.sequence, {ReplyKind::old_sequence, 0});
      return true;
    case OnceVerdict::unknown:
      out.refuse(event.client, event.sequence,
                 {ReplyKind::no_session, sessions.dropped_up_to().value()});
      return true;
  }
  if (!node.rules->answers_uncommitted_repeat() || !is_under_way(node.log, event.once))
    return false;
  const bool counts = event.kind != OperationKind::set;
  answer_now(event, {counts ? ReplyKind::count : ReplyKind::ok, 1}, out);
  return true;
}

void Leader::write(NodeState& node, Time now, const ClientRequest& event, Effects& out) {
  const Op op = op_of(event.kind);
  Bytes cas;
  std::string_view value = event.value;
  if (event.kind == OperationKind::cas) {
    encode_cas({event.from, event.value}, cas);
    value = as_text(cas);
  }
  // Whose it is: see record_format.h.
  const std::uint64_t origin = origin_of(node.config.cluster) << kOriginAt;
  const Once whose =
      node.config.elects() ? event.once : Once{event.client, origin | event.sequence};
  const Lsn lsn = node.log.append(whose.client, whose.sequence, op, event.key, value);
  out.note(FactKind::appended, NodeId(), lsn, node.log.generation().value());
  pending_.push({lsn, node.began(now, event), event.client, event.sequence, op != Op::set});
}

bool Leader::answer_reads(NodeState& node, Effects& out) {
  constexpr std::size_t kMostValues = std::size_t{1} << 20;  // bytes, beside one more value
  const std::size_t confirmed = leadership_.confirmed_reads(node);
  std::size_t answered = 0;
  for (; answered < confirmed && out.values.size() < kMostValues; ++answered) {
    const Leadership::Read& waited = leadership_.reads()[answered];
    node.read(waited.client, waited.sequence, waited.key, out);
  }
  if (answered == 0) return confirmed == 0;
  leadership_.drop_first(answered);
  out.note(FactKind::reads_confirmed, NodeId(), node.high_water_mark, 0, answered);
  return answered == confirmed;
}

// ---- ships, at the end of each turn

bool Leader::window_is_open(const NodeState& node, const Progress& follower) const {
  const Wal& wal = node.log.wal();
  const auto end = [&wal](Lsn lsn) { return lsn > wal.base() ? wal.end_of(lsn) : wal.begin(); };
  const Lsn out = std::max(follower.next.prev(), follower.match);
  // What was dropped for a snapshot is still on its way, and nobody knows how much that was.
  if (follower.match < wal.base()) return false;
  return end(out) - end(follower.match) < node.config.window_bytes;
}

void Leader::ship(NodeState& node, Time now, Progress& follower, Effects& out) {
  if (follower.next <= node.log.wal().base()) return offer(node, now, follower, out);
  if (follower.state == Progress::State::probing) {
    if (!follower.asked) ship_run(node, now, follower, out);
    follower.asked = true;
  } else if (follower.state == Progress::State::streaming) {
    while (follower.next <= node.log.last() && window_is_open(node, follower))
      ship_run(node, now, follower, out);
  }
}

// What it lacks is in our log no more.
void Leader::offer(NodeState& node, Time now, Progress& follower, Effects& out) {
  using State = Progress::State;
  if (follower.state != State::probing && follower.state != State::streaming) return;
  if (!node.rules->offers_snapshot()) {  // a mistake: as if it had all that
    follower.next = node.log.wal().base().next();
    follower.asked = false;
    return;
  }
  offer_snapshot(node, now, follower.node, false, out);
  follower.state = State::installing;
  follower.asked_at = Lsn();  // the answer is one to the offer
  follower.shipped = std::max(follower.shipped, node.log.wal().snapshot().lsn);
}

Transfer Leader::transfer() const {
  if (adoption_ && adoption_->takes_snapshot()) return Transfer::incoming;
  for (const Progress& follower : progress_)
    if (follower.state == Progress::State::installing) return Transfer::outgoing;
  return Transfer::none;
}

void Leader::ship_run(NodeState& node, Time now, Progress& follower, Effects& out) {
  const Wal& wal = node.log.wal();
  const Lsn first = follower.next;
  const bool empty = first > wal.last_lsn();
  const Lsn last = empty ? first.prev() : wal.run_from(first, node.config.ship_bytes);
  const auto records = static_cast<std::uint32_t>(last.value() + 1 - first.value());
  const Ship ship{first.prev(),      wal.generation_at(first.prev()),
                  generation_start_, node.high_water_mark,
                  wal.last_lsn(),    records};
  if (empty)
    node.send(follower.node, ship, now, out);
  else
    node.send(follower.node, ship, now, out, wal.begin_of(first), wal.end_of(last));
  const bool again = first <= follower.shipped && !empty;
  out.note(again ? FactKind::reshipped : FactKind::shipped, follower.node, first, last.value(),
           static_cast<std::uint64_t>(needed(node)));
  follower.asked_at = first.prev();
  follower.next = last.next();
  follower.shipped = std::max(follower.shipped, last);
}

void Leader::ship_again_from(Progress& follower, Lsn lsn) {
  follower.next = lsn;
  follower.asked = false;
}

[[gnu::flatten]] void Leader::turn_ended(NodeState& node, Time now, Effects& out) {
  if (announced_)
    for (Progress& follower : progress_) {
      follower.shipped_before = follower.shipped;
      if (!has_all(node, follower)) ship(node, now, follower, out);
    }
  Time waits_until = Time::never();
  if (!pending_.empty()) {
    pending_.answer(*node.rules, node.high_water_mark, {}, out);
    waits_until = pending_.deadline(*node.rules, node.config.write_timeout, node.woken_last);
  }
  if (node.config.elects()) {
    if (leadership_.waiting() > 0) {
      leadership_.turn_ended(node, now, out);
      if (!answer_reads(node, out)) waits_until = now;  // the rest in a turn of its own
    }
    waits_until = std::min(waits_until, leadership_.reads_deadline(node));
  }
  node.deadlines.set(DeadlineName::quorum_wait, waits_until);
}

// ---- messages from followers

void Leader::message(NodeState& node, Time now, const PeerSaid& event, Effects& out) {
  const auto* said = std::get_if<Ack>(&event.message.body);
  if (said == nullptr) return other_message(node, now, event, out);
  ack(node, now, event, *said, out);
  if (node.config.elects()) leadership_.heard(event.peer, now);
}

void Leader::other_message(NodeState& node, Time now, const PeerSaid& event, Effects& out) {
  const ByteCount before = node.log.wal().end();
  if (const auto* give = std::get_if<Give>(&event.message.body)) {
    leadership_.heard(event.peer, now);
    if (restore_ && restore_->given(node, now, event, *give, out)) begin_generation(node, now, out);
    if (adoption_ && adoption_->given(node, now, event, *give, out)) take_office(node, now, out);
  } else if (const auto* chunk = std::get_if<Chunk>(&event.message.body)) {
    leadership_.heard(event.peer, now);
    if (adoption_ && adoption_->offered(node, now, event, *chunk, out)) take_office(node, now, out);
  } else if (const auto* want = std::get_if<Want>(&event.message.body)) {
    give_snapshot(node, now, event.peer, *want, false, out);
    Progress& follower = progress(event.peer);
    follower.shipped = std::max(follower.shipped, node.log.wal().snapshot().lsn);
    leadership_.heard(event.peer, now);
  } else if (const auto* confirmed = std::get_if<Confirmed>(&event.message.body)) {
    leadership_.heard(event.peer, now);
    leadership_.confirmed(node, event.peer, confirmed->round);
  } else if (const auto* room = std::get_if<HasRoom>(&event.message.body)) {
    if (handover_.answered(node, event.peer, *room)) is_over_ = StepDown::handed_over;
  }
  // However long the log is that it takes over: its time is over when nothing more of it comes.
  if (adoption_ && node.log.wal().end() > before)
    node.deadlines.set(DeadlineName::election, now + node.config.election_timeout);
}

void Leader::ack(NodeState& node, Time now, const PeerSaid& event, const Ack& ack, Effects& out) {
  if (!announced_) return;
  Progress& follower = progress(event.peer);
  const AckVerdict verdict =
      node.rules->judge_ack({ack, event.message.from, event.message.generation, event.peer,
                             node.log.generation(), follower});
  if (verdict == AckVerdict::counts)
    ack_success(node, follower, ack.lsn, out);
  else
    ack_failure(node, now, follower, ack.lsn, verdict, out);
}

void Leader::ack_failure(NodeState& node, Time now, Progress& follower, Lsn lsn, AckVerdict verdict,
                         Effects& out) {
  switch (verdict) {
    case AckVerdict::counts: break;
    case AckVerdict::crc_failure:
      out.note(FactKind::crc_failure_heard, follower.node, lsn);
      if (node.rules->reships_after_crc_failure()) ship_again_from(follower, lsn);
      break;
    case AckVerdict::mismatch:
      out.note(FactKind::mismatch_heard, follower.node, lsn);
      // A full disk stays full: its pause goes on.
      if (follower.state != Progress::State::no_space) follower.state = Progress::State::probing;
      ship_again_from(follower, agreed(node.log.wal(), follower, lsn).next());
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

Lsn Leader::agreed(const Wal& wal, const Progress& follower, Lsn answered) {
  const Lsn there = std::min(answered, wal.last_lsn());
  const Generation ours = wal.generation_at(there);
  if (answered != follower.asked_at || ours.is_none()) return there;
  // Its record there is of an older generation than ours, and so are all before it: ours of that
  // generation are passed over at once, and not one by one.
  const Lsn older = wal.last_of_generation(Generation(ours.value() - 1), there);
  return there > wal.base() ? std::max(older, wal.base()) : older;
}

void Leader::ack_success(NodeState& node, Progress& follower, Lsn lsn, Effects& out) {
  // During that pause, or before a probe has left, nothing is under way: no ack would close a gap.
  const bool owes_probe = follower.state == Progress::State::probing && !follower.asked;
  if (owes_probe || follower.state == Progress::State::no_space) follower.next = Lsn();
  if (follower.state != Progress::State::absent) follower.state = Progress::State::streaming;
  follower.asked_at = Lsn();
  follower.has_acked = true;
  if (lsn > follower.match) follower.repeats = 0;
  follower.match = std::max(follower.match, std::min(lsn, node.log.last()));
  follower.next = std::max(follower.next, follower.match.next());
  const auto acks = std::count_if(progress_.begin(), progress_.end(),
                                  [lsn](const Progress& one) { return one.match >= lsn; });
  out.note(FactKind::ack_counted, follower.node, lsn, 0, static_cast<std::uint64_t>(acks));
  advance(node, out);
}

// ---- the high-water mark, and what follows from it

Lsn Leader::on_quorum(const NodeState& node, int acks) const {
  HeldLsns held;
  for (const Progress& follower : progress_) held.add(node.rules->counted(follower));
  const Lsn last = node.log.last();
  if (!node.config.elects())
    return node.rules->limited_by_leader(std::min(held.by(acks, last), last), node.log.durable());
  held.add(node.rules->counts_itself(node.log.durable(), last));
  Lsn mark = std::min(held.by(acks + 1, last), last);
  if (mark > node.log.durable() && !node.rules->commits_without_own_copy())
    mark = node.log.durable();
  if (mark <= node.high_water_mark) return node.high_water_mark;
  const bool counts =
      node.rules->commits_by_count(node.log.wal().generation_at(mark), node.log.generation());
  return counts ? mark : node.high_water_mark;
}

int Leader::acks_for(const NodeState& node, Lsn lsn) const {
  int acks = 0;
  for (const Progress& follower : progress_)
    if (node.rules->counted(follower) >= lsn) ++acks;
  return acks;
}

void Leader::advance(NodeState& node, Effects& out) {
  if (!announced_) return;
  const int acks = needed(node);
  // Most acks come before the one that makes the quorum, or after it.
  const bool may_rise = acks_for(node, node.high_water_mark.next()) >= acks;
  const Lsn mark = may_rise ? on_quorum(node, acks) : node.high_water_mark;
  if (mark > node.high_water_mark) {
    node.high_water_mark = mark;
    out.note(FactKind::quorum_reached, NodeId(), mark,
             static_cast<std::uint64_t>(acks_for(node, mark)), static_cast<std::uint64_t>(acks));
  }
  const Lsn limit = node.rules->leader_applies(node.high_water_mark, node.log.last());
  if (node.log.applied() < limit) {
    // Once it serves, a read must see all that is committed. Until then a backlog can wait.
    if (!serving_ && !node.log.is_within_step(limit)) {
      node.has_long_work = true;
      return;
    }
    apply(node, limit, out);
  }
  if (serving_) return;
  const bool is_accepted =
      !needs_acceptance_ || std::ranges::count(progress_, true, &Progress::has_acked) >= acks;
  const bool has_quorum = is_accepted && node.high_water_mark >= first_awaited(node);
  if (!has_quorum && node.rules->waits_for_quorum_at_start()) return;
  serving_ = true;
  out.note(FactKind::serving, NodeId(), generation_start_);
}

void Leader::apply_backlog(NodeState& node, Effects& out) {
  if (serving_ || !announced_) return;
  const Lsn limit = node.rules->leader_applies(node.high_water_mark, node.log.last());
  if (node.log.applied() < limit) apply(node, node.log.end_of_step(limit), out);
  advance(node, out);
}

void Leader::apply(NodeState& node, Lsn limit, Effects& out) {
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

}  // namespace quorate
