#include "core/protocol/leader.h"

#include <algorithm>

#include "core/protocol/founding.h"
#include "core/protocol/wrongly.h"

namespace quorate {

// ---- start: restore, take a generation, wait for the quorum, serve

void Leader::start(NodeState& node, Time now, Effects& out) {
  if (Restore::is_needed(node))
    restore_.emplace();
  else
    begin_generation(node, now, out);
}

void Leader::continue_restore(NodeState& node, Time now, Effects& out) {
  if (restore_ &&
      restore_->proceed(node, now, writes_.followers(), WritePath::acks_needed(node), out))
    begin_generation(node, now, out);
}

// A follower is in a later generation, of which it has no records: this leader took it, and lost it
// with its tail before a quorum knew. That follower obeys only a still later one, which all learn
// as they reconnect. Like a generation that begins with a start, it gets no write before a quorum
// has accepted it.
void Leader::overtake(NodeState& node, Generation generation, Effects& out) {
  announced_ = false;
  needs_acceptance_ = !node.planted(Bug::writes_while_overtaking);
  needs_entry_ = needs_entry_ && !writes_.is_open();
  generation_start_ = node.log.last();
  node.log.enter(generation.next());
  out.note(FactKind::generation_entered, NodeId(), node.log.last(), node.log.generation().value());
  for (Progress& follower : writes_.followers()) {
    follower.match = Lsn();
    follower.has_acked = false;
    if (follower.state != Progress::State::absent) out.hang_up(follower.node);
  }
}

void Leader::begin_generation(NodeState& node, Time now, Effects& out) {
  generation_start_ = node.log.last();
  const Generation next =
      restore_ ? restore_->unused_generation(node) : node.log.generation().next();
  needs_acceptance_ = restore_ || !node.log.generation().is_none();
  needs_entry_ = node.doubt.lasts() && node.log.last() > node.log.wal().base() &&
                 node.log.wal().last_generation().next() < next &&
                 !node.planted(Bug::serves_without_noop);
  restore_.reset();
  node.origin_search.close();
  if (!node.planted(Bug::keeps_generation) || node.log.generation().is_none()) {
    node.log.enter(next);
    out.note(FactKind::generation_entered, NodeId(), node.log.last(), next.value());
  }
  if (node.planted(Bug::speaks_before_generation_is_durable) || node.log.generation_is_durable())
    announce(node, now, out);
}

void Leader::lead(NodeState& node, Time now, const BestLog& best, Effects& out) {
  leadership_.begin(node, now);
  for (Progress& follower : writes_.followers())
    if (node.links.is_connected(follower.node)) follower.state = Progress::State::probing;
  const bool adopts = node.config.election == ElectionRule::adopt && best.node != node.config.id &&
                      !node.planted(Bug::adopts_nothing);
  if (!adopts) return take_office(node, now, out);
  adoption_.emplace(best);
  adoption_->ask(node, now, out);
  node.deadlines.set(DeadlineName::election, now + node.config.election_timeout);
}

void Leader::take_office(NodeState& node, Time now, Effects& out) {
  adoption_.reset();
  node.deadlines.clear(DeadlineName::election);
  generation_start_ = node.log.last();
  const ClusterIdentity proposed = draw_identity(
      node.config.identity_seed + node.log.generation().value(), node.log.last().is_none());
  const Lsn first = append_first_entry(node.log, proposed);
  out.note(FactKind::appended, NodeId(), first, node.log.generation().value());
  announce(node, now, out);
}

void Leader::step_down(NodeState& node, Effects& out) {
  if (is_serving() && node.planted(Bug::cuts_to_its_mark_at_step_down))
    node.cut(node.high_water_mark, out);
  if (node.planted(Bug::leaves_them_waiting)) return;
  leadership_.refuse_all(ReplyKind::not_leader, out);
  writes_.give_up(out);
}

void Leader::announce(NodeState& node, Time now, Effects& out) {
  announced_ = true;
  for (Progress& follower : writes_.followers())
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
  // A break before a cut brings older records back, so the log's length alone says too little. The
  // logs surely agree up to `agreed` only if that record is of the follower's last generation.
  const Lsn kept = wal.generation_at(agreed) == follower.hello_generation ? agreed : Lsn();
  if (follower.has_said_hello) follower.match = node.rules->match_after_hello(follower.match, kept);
  follower.state = Progress::State::probing;
  follower.asked = false;
}

void Leader::connected(NodeState& node, Time now, const PeerConnected& event, Effects& out) {
  Progress& follower = writes_.follower(event.peer);
  follower.state = Progress::State::probing;
  follower.asked = false;
  follower.shipped = Lsn();
  follower.take_hello(event.hello, event.generation);
  if (adoption_ && adoption_->source().is_lost(event))
    is_over_ = StepDown::no_log;
  else if (adoption_ && adoption_->source().node == event.peer)
    adoption_->ask(node, now, out);
  if (restore_) {
    greet(node, now, follower, out);
    continue_restore(node, now, out);
  } else if (const Generation ours = node.log.generation();
             event.generation > ours && event.hello.last_generation <= ours) {
    overtake(node, event.generation, out);
  } else if (announced_) {
    greet(node, now, follower, out);
    if (node.planted(Bug::ships_late_after_reconnect)) follower.asked = true;
    leadership_.connected(node, now, event.peer, out);
  }
}

void Leader::gone(NodeState& node, Time now, NodeId peer, Effects& out) {
  writes_.follower(peer).state = Progress::State::absent;
  continue_restore(node, now, out);
}

void Leader::synced(NodeState& node, Time now, Effects& out) {
  const bool has_log = !restore_ && !adoption_;
  if (!announced_ && has_log && node.log.generation_is_durable()) announce(node, now, out);
  if (node.doubt.lasts() && announced_ && node.log.durable() >= first_awaited(node))
    node.doubt.end(DoubtEnd::caught_up, node.deadlines, out);
  advance(node, out);
}

void Leader::advance(NodeState& node, Effects& out) {
  if (!announced_) return;
  writes_.commit(node, out);
  if (!is_serving()) serve_if_ready(node, out);
}

void Leader::apply_backlog(NodeState& node, Effects& out) {
  if (is_serving() || !announced_) return;
  writes_.apply_backlog(node, out);
  advance(node, out);
}

void Leader::serve_if_ready(NodeState& node, Effects& out) {
  if (writes_.has_backlog(node)) return;
  // With records and a mark that is still in doubt, a restart would need late followers as
  // witnesses, although they may be catching up by then.
  if (node.doubt.awaits_mark() && !node.log.has_begun()) return;
  const auto acks = std::ranges::count(writes_.followers(), true, &Progress::has_acked);
  const bool is_accepted = !needs_acceptance_ || acks >= WritePath::acks_needed(node);
  if (needs_entry_ && is_accepted && node.log.last() == generation_start_)
    WritePath::append_noop(node, out);
  const bool has_quorum = is_accepted && node.high_water_mark >= first_awaited(node);
  if (!has_quorum && !node.planted(Bug::serves_at_once)) return;
  QUORATE_INVARIANT(node, node.log.applied() >= generation_start_,
                    "a leader serves only when it has applied the log that it began with");
  needs_acceptance_ = false;
  writes_.open();
  out.note(FactKind::serving, NodeId(), needs_entry_ ? first_awaited(node) : generation_start_);
}

// ---- when time has passed

void Leader::heartbeat(NodeState& node, Time now, Effects& out) {
  if (node.config.elects()) return leadership_.beat(node, now, out);
  const std::uint32_t due = node.links.due_for_heartbeat(now, node.deadlines);
  for (const Progress& follower : writes_.followers())
    if ((due & Links::bit(follower.node)) != 0 && (announced_ || restore_))
      node.send(follower.node, Heartbeat{node.high_water_mark}, now, out);
}

void Leader::deadline(NodeState& node, Time now, Effects& out) {
  writes_.expire(node, now, out);
  if (node.deadlines.due(DeadlineName::heartbeat, now)) heartbeat(node, now, out);
  if (node.config.elects()) {
    leadership_.expire(node, now, out);
    if (adoption_ && node.deadlines.due(DeadlineName::election, now)) is_over_ = StepDown::no_log;
    if (node.deadlines.due(DeadlineName::leadership, now) && !leadership_.has_majority(node, now) &&
        !node.planted(Bug::leads_alone))
      is_over_ = StepDown::no_majority;
  }
  if (node.deadlines.due(DeadlineName::no_space, now)) writes_.retry_full_followers(node, now);
}

void Leader::append_refused(NodeState& node, Time now, ByteCount writes, Effects& out) {
  // Without its first entry it doesn't lead, and the log that it has taken over went with that.
  if (node.config.elects() && node.log.wal().last_generation() < node.log.generation())
    is_over_ = StepDown::disk_full;
  // Without room for its generation, or for what its followers give back, it can't lead at all.
  const bool lacks_entry = needs_entry_ && node.log.last() <= generation_start_;
  if ((!announced_ && !node.config.elects()) || lacks_entry) out.halt = true;
  writes_.append_refused(node, out);
  if (node.config.elects() && is_serving() && !writes.is_none() &&
      !node.planted(Bug::full_leader_stays))
    handover_.ask(node, now, writes, out);
}

// ---- client requests

void Leader::request(NodeState& node, Time now, const ClientRequest& event, Effects& out) {
  const bool is_read = event.kind == OperationKind::get;
  // A leader that overtakes has applied all that it has confirmed, so its reads need not wait.
  if (!(is_read ? writes_.is_open() : is_serving()))
    return out.refuse(event.client, event.sequence, {ReplyKind::loading, 0});
  if (is_read && (!node.config.elects() || leadership_.has_led_since(node, now, event.waited)))
    return node.read(event.client, event.sequence, event.key, out);
  if (!event.once.is_none() && answer_repeat(node, event, out)) return;
  const std::size_t waiting = writes_.waiting() + leadership_.waiting();
  if (node.rules->load(waiting, node.high_water_mark, node.log.last()) >= node.config.max_waits)
    return out.refuse(event.client, event.sequence, {ReplyKind::busy, 0});
  if (is_read) return leadership_.read(node, event, now);
  if (node.planted(Bug::skips_repeated_value) && waiting > 0 &&
      wrongly::confirm_repeated_value(node.log, event, out))
    return;
  writes_.append(node, now, event, out);
}

// What the table says is committed, so it may be told at once, whoever leads by now. A write that
// is in the log and not committed yet is appended once more: whichever record is applied first
// takes effect, and both are answered alike.
bool Leader::answer_repeat(const NodeState& node, const ClientRequest& event, Effects& out) const {
  const Sessions& sessions = node.log.sessions();
  const Sessions::Session* const session = sessions.find(event.once.client);
  switch (sessions.judge(*node.rules, event.once, session)) {
    case OnceVerdict::applies: break;
    case OnceVerdict::repeats: {
      out.note(FactKind::answered_again, NodeId(), session->lsn, 0, event.client.value());
      const WriteResult first = node.rules->repeated_answer(session->result);
      out.reply({event.client, event.sequence, first.kind, first.count, 0, 0});
      return true;
    }
    case OnceVerdict::older:
      out.refuse(event.client, event.sequence, {ReplyKind::old_sequence, 0});
      return true;
    case OnceVerdict::unknown:
      out.refuse(event.client, event.sequence,
                 {ReplyKind::no_session, sessions.dropped_up_to().value()});
      return true;
  }
  return node.planted(Bug::answers_uncommitted_repeat) &&
         wrongly::confirm_retry(node.log, event, out);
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

// ---- the end of each turn

Transfer Leader::transfer() const {
  if (adoption_ && adoption_->takes_snapshot()) return Transfer::incoming;
  for (const Progress& follower : writes_.followers())
    if (follower.state == Progress::State::installing) return Transfer::outgoing;
  return Transfer::none;
}

[[gnu::flatten]] void Leader::turn_ended(NodeState& node, Time now, Effects& out) {
  if (announced_) writes_.ship(node, now, generation_start_, out);
  Time waits_until = writes_.end_turn(node, out);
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
  if (announced_) {
    writes_.ack(node, now, event, *said, out);
    if (!is_serving()) serve_if_ready(node, out);
  }
  if (node.config.elects()) leadership_.heard(event.peer, now);
}

void Leader::other_message(NodeState& node, Time now, const PeerSaid& event, Effects& out) {
  const ByteCount before = node.log.wal().end();
  if (const auto* give = std::get_if<Give>(&event.message.body)) {
    leadership_.heard(event.peer, now);
    if (restore_ && restore_->given(node, now, event, *give, out)) begin_generation(node, now, out);
    if (adoption_ && adoption_->given(node, now, event, *give, out)) take_office(node, now, out);
  } else if (const auto* hello = std::get_if<Hello>(&event.message.body)) {
    Progress& follower = writes_.follower(event.peer);
    if (!restore_ || !follower.restoring) return;
    // During an upgrade, an older follower says hello again when its repair has ended.
    follower.take_hello(*hello, event.message.generation);
    continue_restore(node, now, out);
  } else if (const auto* chunk = std::get_if<Chunk>(&event.message.body)) {
    leadership_.heard(event.peer, now);
    if (adoption_ && adoption_->offered(node, now, event, *chunk, out)) take_office(node, now, out);
  } else if (const auto* want = std::get_if<Want>(&event.message.body)) {
    give_snapshot(node, now, event.peer, *want, false, out);
    Progress& follower = writes_.follower(event.peer);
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

}  // namespace quorate
