#include "core/protocol/follower.h"

#include <algorithm>
#include <utility>

#include "core/protocol/election.h"
#include "core/protocol/well_formed.h"
#include "core/protocol/wrongly.h"

namespace quorate {

namespace {

// A leader serves once a quorum has the log that it began with, and an elected one's first entry.
bool is_from_serving_leader(const NodeState& node, const Ship& ship) {
  const Lsn needed = node.config.elects() ? ship.generation_start.next() : ship.generation_start;
  return ship.high_water_mark >= needed && !ship.high_water_mark.is_none();
}

// Returns up to where a node with an empty log must assume that records are committed. After a
// restart of all nodes the leader knows of no commit. But each generation begins with only one
// entry of its own, and takes a client's record only once that entry is committed.
Lsn assumed_commit(const Ship& ship, Generation generation) {
  const bool has_clients_record = ship.generation_start.value() >= generation.value();
  return std::max(ship.high_water_mark, has_clients_record ? ship.generation_start : Lsn());
}

// Whether the log has a record of another generation at this one's LSN.
bool conflicts_with(const Wal& wal, const RecordView& record) {
  return record.lsn > wal.base() && record.lsn <= wal.last_lsn() &&
         wal.generation_at(record.lsn) != record.generation;
}

}  // namespace

Hello Follower::hello(const NodeState& node) {
  const auto [generation, durable] = node.rank();
  const bool is_restoring = node.is_restoring();
  // A fixed leader takes the origin of an empty, intact log as a hint (origin_search.h).
  const bool may_hint = !node.config.elects() && !node.config.is_leader() && !is_restoring;
  return {may_hint ? node.config.cluster : node.binding_cluster(), durable, generation,
          is_restoring};
}

void Follower::connected(NodeState& node, Time now, const PeerConnected& event, Effects& out) {
  // An elected leader is who ships to us. This may be the last hello that we waited for.
  if (node.config.elects()) return send_withheld(node, now, out);
  leader_ = event.peer;
  leader_last_.reset();
  verified_ =
      Lsn();  // the leader asks anew, and counts only what it has shipped on this connection
  acked_ = Lsn();
  ack_owed_ = false;
  awaits_reship_ = false;
  if (event.hello.restoring || node.must_store_mark()) return;
  if (!in_generation(node, event.peer, event.generation, out)) out.hang_up(event.peer);
}

// It has let the leader's hello or its ships pass, and asks for them again.
void Follower::mark_stored(NodeState& node, Time now, Effects& out) {
  if (leader_.is_none()) return;
  if (!node.config.elects()) return out.hang_up(leader_);
  awaits_reship_ = true;
  send_ack(node, now, leader_, node.log.last(), AckStatus::mismatch, out);
}

bool Follower::may_take(NodeState& node, NodeId leader, Lsn committed, Effects& out) {
  const Lsn needed = std::min(committed, leader_last_.value_or(committed));
  if (node.config.elects() && needed > node.log.last()) node.fall_behind(leader, needed, out);
  if (node.is_restoring()) wants_to_stand_ = false;  // It may have been waiting for room.
  return !node.must_store_mark();
}

void Follower::gone(NodeId peer) {
  if (peer != leader_) return;
  leader_ = NodeId();
  ack_owed_ = false;
}

bool Follower::in_generation(NodeState& node, NodeId peer, Generation generation, Effects& out) {
  if (generation == node.log.generation()) return true;
  if (generation < node.log.generation()) {
    out.note(FactKind::stale_refused, peer, Lsn(), generation.value(),
             node.log.generation().value());
    return false;
  }
  node.log.enter(generation);
  verified_ = Lsn();
  out.note(FactKind::generation_entered, NodeId(), node.log.last(), generation.value());
  return true;
}

void Follower::message(NodeState& node, Time now, const PeerSaid& event, Effects& out) {
  if (const auto* ship = std::get_if<Ship>(&event.message.body))
    return shipped(node, now, event, *ship, out);
  other_message(node, now, event, out);
}

void Follower::other_message(NodeState& node, Time now, const PeerSaid& event, Effects& out) {
  if (std::holds_alternative<Heartbeat>(event.message.body)) {
    // A leader beats only when it has nothing under way: so it has not understood what we miss. Of
    // an elected one that is seen by what it asks; heartbeats are those of the other followers.
    if (awaits_reship_ && !node.config.elects())
      send_ack(node, now, event.peer, node.log.last(), AckStatus::mismatch, out);
  } else if (const auto* asked = std::get_if<Confirm>(&event.message.body)) {
    follow(node, now, event.peer, out);
    confirm(node, now, event.peer, *asked, out);
  } else if (const auto* fetch = std::get_if<Fetch>(&event.message.body)) {
    if (node.config.elects()) follow(node, now, event.peer, out);
    give(node, now, event.peer, *fetch, out);
  } else if (const auto* chunk = std::get_if<Chunk>(&event.message.body)) {
    take_chunk(node, now, event, *chunk, out);
  } else if (const auto* want = std::get_if<Want>(&event.message.body)) {
    give_snapshot(node, now, event.peer, *want, true, out);
  } else if (const auto* ask = std::get_if<AskRoom>(&event.message.body)) {
    const bool may_vote = !node.doubt.lasts() && !node.log.awaits_durable_snapshot();
    stall_.asked_for_room(node);
    if (may_vote) out.room_queries.push_back({event.peer, ask->bytes});
  }
}

// ---- ships

void Follower::shipped(NodeState& node, Time now, const PeerSaid& event, const Ship& ship,
                       Effects& out) {
  if (node.config.elects()) follow(node, now, event.peer, out);
  if (node.doubt.lasts()) [[unlikely]] {
    const Lsn committed = node.log.last().is_none() ? assumed_commit(ship, event.message.generation)
                                                    : ship.high_water_mark;
    if (!may_take(node, event.peer, committed, out)) return;
  }
  if (!node.config.elects() && !in_generation(node, event.peer, event.message.generation, out))
    return out.hang_up(event.peer);
  ship_came_ = now;
  if (node.doubt.lasts() && !leader_last_) leader_last_ = ship.last_lsn;
  if (node.doubt.lasts() && is_from_serving_leader(node, ship)) copies_serving_leader_ = true;
  if (!prev_matches(node, now, event.peer, ship, out)) return;
  awaits_reship_ = false;
  verified_ = std::max(verified_, std::min(ship.prev_lsn, node.log.last()));
  const bool all_taken = take_records(node, now, event, ship, out);
  // What an older generation left behind the leader's start is not in the leader's log.
  const Lsn start = ship.generation_start;
  if (all_taken && node.log.last() > start && !node.config.elects() &&
      start >= node.high_water_mark && !node.planted(Bug::keeps_older_tail) &&
      node.log.wal().generation_at(start.next()) < node.log.generation())
    cut(node, start, out);
  if (node.config.elects()) learn_mark(node, ship.high_water_mark, out);
  if (!all_taken) return;
  ack_owed_ = true;
  acknowledge(node, now, out);
}

bool Follower::prev_matches(NodeState& node, Time now, NodeId leader, const Ship& ship,
                            Effects& out) {
  const Wal& wal = node.log.wal();
  const bool there = ship.prev_lsn <= wal.last_lsn();
  // What a snapshot stands for is committed: every leader has it.
  const bool same = there && (ship.prev_lsn < wal.base() ||
                              wal.generation_at(ship.prev_lsn) == ship.prev_generation);
  if (node.rules->prev_matches(there, same)) return true;
  if (there || !awaits_reship_) mismatch(node, now, leader, ship, there, out);
  return false;
}

void Follower::mismatch(NodeState& node, Time now, NodeId leader, const Ship& ship, bool there,
                        Effects& out) {
  const Wal& wal = node.log.wal();
  out.note(FactKind::ship_mismatched, leader, ship.prev_lsn);
  // Try where our log can agree: at its end, or where its part of that generation ends. If that is
  // the very place, our record there is of an older one: the leader knows where those end in its
  // own log.
  const Lsn hint =
      there ? wal.last_of_generation(ship.prev_generation, ship.prev_lsn) : wal.last_lsn();
  if (node.planted(Bug::cuts_to_its_mark_at_mismatch) && there &&
      node.high_water_mark < wal.last_lsn())
    cut(node, node.high_water_mark, out);
  awaits_reship_ = true;
  send_ack(node, now, leader, hint, AckStatus::mismatch, out);
}

bool Follower::take_records(NodeState& node, Time now, const PeerSaid& event, const Ship& ship,
                            Effects& out) {
  ByteSpan rest = event.records;
  Lsn expected = ship.prev_lsn;
  for (std::uint32_t n = 0; n < ship.records; ++n) {
    expected = expected.next();
    const RecordScan scan = scan_record(rest, node.rules->checks_record());
    if (scan.status != RecordStatus::whole) {
      refuse_record(node, now, event.peer, expected, rest, out);
      return false;
    }
    // Even a longer log may lack committed records, which shows only at the first conflict.
    if (node.doubt.lasts() && node.config.elects() && expected <= ship.high_water_mark &&
        expected <= leader_last_ && conflicts_with(node.log.wal(), scan.record)) [[unlikely]] {
      node.fall_behind(event.peer, expected, out);
      if (!may_take(node, event.peer, ship.high_water_mark, out)) return false;
    }
    if (!take(node, event.peer, scan.record, rest.first(scan.size), out)) return false;
    rest = rest.subspan(scan.size);
  }
  return true;
}

// One of a newer release would only come again at once. It is asked for with the next heartbeat.
void Follower::refuse_record(NodeState& node, Time now, NodeId leader, Lsn lsn, ByteSpan bytes,
                             Effects& out) {
  awaits_reship_ = true;
  if (is_unknown_record(bytes)) return out.note(Unknown::record, leader);
  out.note(FactKind::record_damaged, leader, lsn);
  send_ack(node, now, leader, lsn, AckStatus::crc_failure, out);
}

bool Follower::take(NodeState& node, NodeId leader, const RecordView& record, ByteSpan encoded,
                    Effects& out) {
  if (record.lsn <= node.log.last() && is_data(record.op) && has(node, leader, record, out))
    return true;
  if (!continues(node.log.wal(), record, node.log.generation())) {
    // A sound frame of our leader never says this.
    out.hang_up(leader);
    return false;
  }
  node.log.append_shipped(record, encoded);
  verified_ = std::max(verified_, record.lsn);
  out.note(FactKind::appended, NodeId(), record.lsn, record.generation.value());
  return true;
}

bool Follower::has(NodeState& node, NodeId leader, const RecordView& record, Effects& out) {
  const bool conflicts = conflicts_with(node.log.wal(), record);
  if (conflicts ? !node.planted(Bug::keeps_conflicting)
                : record.lsn > node.high_water_mark && node.planted(Bug::cuts_at_repeated_record)) {
    if (node.may_replace_after(record.lsn.prev(), leader, out)) cut(node, record.lsn.prev(), out);
    return false;
  }
  out.note(FactKind::ship_repeated, leader, record.lsn);
  if (node.planted(Bug::applies_repeated)) wrongly::apply_again(node, record, out);
  verified_ = std::max(verified_, record.lsn);
  return true;
}

void Follower::cut(NodeState& node, Lsn keep, Effects& out) {
  node.cut(keep, out);
  verified_ = std::min(verified_, keep);
  acked_ = std::min(acked_, keep);
}

void Follower::give(NodeState& node, Time now, NodeId leader, const Fetch& fetch, Effects& out) {
  const Wal& wal = node.log.wal();
  const Lsn durable = node.log.durable();
  const bool there = fetch.prev_lsn <= durable;
  if (fetch.prev_lsn < wal.base()) return offer_snapshot(node, now, leader, true, out);
  Give answer{fetch.prev_lsn, fetch.prev_generation, durable, false, 0};
  if (!there || wal.generation_at(fetch.prev_lsn) != fetch.prev_generation) {
    answer.prev_lsn =
        wal.last_of_generation(fetch.prev_generation, there ? fetch.prev_lsn.prev() : durable);
    answer.prev_generation = wal.generation_at(answer.prev_lsn);
    node.send(leader, answer, now, out);
    return;
  }
  answer.agrees = true;
  if (fetch.prev_lsn == durable) {
    node.send(leader, answer, now, out);
    return;
  }
  const Lsn first = fetch.prev_lsn.next();
  const Lsn last = std::min(wal.run_from(first, node.config.ship_bytes), durable);
  answer.records = static_cast<std::uint32_t>(last.value() - fetch.prev_lsn.value());
  node.send(leader, answer, now, out, wal.begin_of(first), wal.end_of(last));
}

// ---- acks

Lsn Follower::may_ack(const NodeState& node) const {
  return node.rules->may_ack(verified_, node.log.durable(), node.log.last());
}

void Follower::acknowledge(NodeState& node, Time now, Effects& out) {
  if (leader_.is_none() || node.log.awaits_durable_snapshot() || !node.log.generation_is_durable())
    return;
  if (node.doubt.lasts()) [[unlikely]] {
    if (node.awaits_hellos()) return;
    if (leader_last_ && may_ack(node) >= *leader_last_)
      node.doubt.end(DoubtEnd::caught_up, node.deadlines, out);
  }
  const Lsn lsn = may_ack(node);
  const bool answers = ack_owed_ && lsn >= verified_;
  if (lsn <= acked_ && !answers) return;
  QUORATE_INVARIANT(node, lsn <= node.log.durable(), "no ack precedes its sync");
  QUORATE_INVARIANT(node, lsn <= verified_, "only the leader's records are acknowledged");
  acked_ = lsn;
  if (answers) ack_owed_ = false;
  send_ack(node, now, leader_, lsn, AckStatus::success, out);
}

void Follower::send_withheld(NodeState& node, Time now, Effects& out) {
  if (leader_.is_none() || node.awaits_hellos()) return;
  if (const auto round = std::exchange(withheld_round_, {}))
    node.send(leader_, Confirmed{*round}, now, out);
  acknowledge(node, now, out);
}

void Follower::send_ack(NodeState& node, Time now, NodeId leader, Lsn lsn, AckStatus status,
                        Effects& out) {
  out.note(FactKind::ack_sent, leader, lsn, static_cast<std::uint64_t>(status));
  node.send(leader, Ack{lsn, status}, now, out);
}

void Follower::synced(NodeState& node, Time now, Effects& out) {
  apply(node, out);
  acknowledge(node, now, out);
}

void Follower::apply_backlog(NodeState& node, Effects& out) {
  const Lsn limit = may_apply(node);
  if (node.log.applied() < limit) apply(node, node.log.end_of_step(limit), out);
  if (node.log.applied() < limit) node.has_long_work = true;
}

void Follower::apply(NodeState& node, Lsn limit, Effects& out) {
  while (node.log.applied() < limit) {
    const Applied applied = node.log.apply_next(!node.planted(Bug::leader_alone_keeps_sessions));
    out.note(FactKind::applied, NodeId(), node.log.applied());
    if (applied.verdict != OnceVerdict::applies)
      out.note(FactKind::had_no_effect, NodeId(), node.log.applied(),
               static_cast<std::uint64_t>(applied.verdict));
  }
}

void Follower::append_refused(NodeState& node, Time now, bool generation_lost, Effects& out) {
  const Lsn last = node.log.last();
  // A cut that the disk refused is undone: what was verified behind it is not what is there.
  verified_ = Lsn();
  intake_.stop();
  ack_owed_ = false;
  awaits_reship_ = true;
  if (leader_.is_none()) return;
  if (generation_lost)  // what we'd say would be of the older one
    out.hang_up(leader_);
  else
    send_ack(node, now, leader_, last.next(), AckStatus::no_space, out);
}

void Follower::deadline(NodeState& node, Time now, Effects& out) {
  if (node.config.elects()) return look_for_leader(node, now);
  if (!node.deadlines.due(DeadlineName::heartbeat, now)) return;
  const std::uint32_t due = node.links.due_for_heartbeat(now, node.deadlines);
  if (!leader_.is_none() && (due & Links::bit(leader_)) != 0)
    node.send(leader_, Heartbeat{}, now, out);
}

// ---- under an elected leader

void Follower::await_leader(NodeState& node, Time now) {
  patience_ = draw_election_timeout(node);
  heard_ = now;
  node.deadlines.set(DeadlineName::election, now + patience_);
}

bool Follower::lets_others_stand(NodeState& node, Time now) {
  constexpr int kMostPasses = 3;
  if (passes_ == kMostPasses) return false;
  ++passes_;
  wants_to_stand_ = false;
  await_leader(node, now);
  return true;
}

void Follower::generation_entered() {
  has_heard_ = false;
  copies_serving_leader_ = false;
  leader_ = NodeId();
  verified_ = Lsn();
  ack_owed_ = false;
  awaits_reship_ = false;
  intake_.stop();
}

void Follower::look_for_leader(NodeState& node, Time now) {
  if (!node.deadlines.due(DeadlineName::election, now)) return;
  if (now < heard_ + patience_)
    return node.deadlines.set(DeadlineName::election, heard_ + patience_);
  // Who doesn't know what its own log has lost, can't say how good it is.
  if (node.is_restoring() || node.awaits_hellos()) return await_leader(node, now);
  wants_to_stand_ = true;
}

void Follower::follow(NodeState& node, Time now, NodeId leader, Effects& out) {
  heard_ = now;
  has_heard_ = true;
  if (leader == leader_) return;
  leader_ = leader;
  leader_last_.reset();
  withheld_round_.reset();
  passes_ = 0;
  stall_ = {};
  verified_ = Lsn();
  acked_ = Lsn();
  ack_owed_ = false;
  awaits_reship_ = false;
  ship_came_ = now;
  intake_.stop();
  out.note(FactKind::leader_found, leader, Lsn(), node.log.generation().value());
}

void Follower::confirm(NodeState& node, Time now, NodeId leader, const Confirm& asked,
                       Effects& out) {
  learn_mark(node, asked.high_water_mark, out);
  if (node.awaits_hellos()) [[unlikely]]
    withheld_round_ = asked.round;
  else
    node.send(leader, Confirmed{asked.round}, now, out);
  if (intake_.is_under_way()) return intake_.ask_if_idle(node, now, leader, out);
  // No ship for so long: the leader has not understood what we miss. And who stood in vain has
  // forgotten how far its log was verified: it is to be shown again, even if nothing is known to be
  // committed yet. The leader may wait for just that ack. And only a ship can end a doubt.
  const bool lacks = awaits_reship_ || verified_.is_none() || asked.high_water_mark > verified_ ||
                     (node.doubt.lasts() && !leader_last_);
  if (!lacks || now < ship_came_ + node.config.heartbeat) return;
  ship_came_ = now;
  send_ack(node, now, leader, node.log.last(), AckStatus::mismatch, out);
}

void Follower::take_chunk(NodeState& node, Time now, const PeerSaid& event, const Chunk& chunk,
                          Effects& out) {
  if (chunk.for_adoption) return;  // we have won an election and stepped down since
  follow(node, now, event.peer, out);
  if (node.doubt.lasts() && !may_take(node, event.peer, chunk.id.lsn, out)) return;
  copies_serving_leader_ = true;
  switch (intake_.take(node, now, event, chunk, out)) {
    case SnapshotIntake::Came::goes_on: return;
    case SnapshotIntake::Came::not_needed:
      return send_ack(node, now, event.peer, chunk.id.lsn, AckStatus::mismatch, out);
    case SnapshotIntake::Came::installed: break;
  }
  awaits_reship_ = false;
  verified_ = chunk.id.lsn;
  ack_owed_ = true;
  acknowledge(node, now, out);
}

void Follower::learn_mark(NodeState& node, Lsn said, Effects& out) {
  const Lsn mark = node.rules->follower_mark(said, verified_, node.log.last());
  if (mark > node.high_water_mark) {
    node.high_water_mark = mark;
    out.note(FactKind::mark_learned, NodeId(), mark);
  }
  apply(node, out);
}

}  // namespace quorate
