#include "core/protocol/node.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/well_formed.h"
#include "core/protocol/wrongly.h"

namespace quorate {

namespace {

// Returns the cluster's number with the origin that a fixed leader has put into the last record.
// That one counts, since a log may have been copied without the file that `cluster` came from.
std::uint64_t with_logged_origin(std::uint64_t cluster, const Wal& wal) {
  if (wal.last_lsn() <= wal.base()) return cluster;
  const std::uint64_t origin = origin_of(wal.record(wal.last_lsn()).sequence);
  return origin == 0 ? cluster : without_origin(cluster) | origin << kOriginAt;
}

}  // namespace

Node::Node(const NodeConfig& config, const Rules& rules, Wal wal, const WalRecovery& found)
    : state_(config, rules, std::move(wal)), found_(found), role_(Follower()) {
  QUORATE_CHECK(config.members >= 1 && config.members <= kMaxMembers, "a cluster of 1 to 32 nodes");
  QUORATE_CHECK(!config.id.is_none() && config.id.value() <= config.members,
                "a node is a member of its cluster");
  if (!config.elects())
    state_.config.cluster = with_logged_origin(config.cluster, state_.log.wal());
  state_.doubt = Doubt(config, found.loss, state_.log.has_begun());
  state_.started_damaged = state_.doubt.is_certain();
  if (config.is_leader() && Restore::is_needed(state_) && !state_.log.has_begun())
    state_.origin_search.open();
  if (config.is_leader()) role_.emplace<Leader>(config);
}

void Node::assert_invariants() {
  const ReplicatedLog& log = state_.log;
  const Lsn mark = state_.high_water_mark;
  QUORATE_INVARIANT(state_, log.durable() <= log.last(), "what is durable is in the log");
  QUORATE_INVARIANT(state_, mark <= log.last(), "what is committed is in the log");
  if (state_.config.elects() || leads())
    QUORATE_INVARIANT(state_, log.applied() <= mark, "only committed records are applied");
  else  // The follower of a fixed leader serves no reads, and never learns the mark.
    QUORATE_INVARIANT(state_, log.applied() <= log.durable(), "only durable records are applied");
  QUORATE_INVARIANT(state_, mark >= least_mark_, "the high-water mark never falls");
  QUORATE_INVARIANT(state_, log.generation() >= least_generation_, "the generation never falls");
  least_mark_ = mark;
  least_generation_ = log.generation();
}

bool Node::is_serving() const {
  const auto* leader = std::get_if<Leader>(&role_);
  return leader != nullptr && leader->is_serving();
}

bool Node::is_loading() const {
  if (leads() && !is_serving()) return true;
  if (state_.planted(Bug::ready_while_empty) && !state_.doubt.is_certain()) return false;
  return state_.doubt.lasts() || state_.doubt.awaits_mark() || state_.is_restoring();
}

bool Node::replaces_lost_records() const {
  if (!state_.doubt.lasts() || state_.planted(Bug::removes_only_copy)) return true;
  const auto* follower = std::get_if<Follower>(&role_);
  return follower != nullptr && follower->copies_serving_leader() && !state_.awaits_hellos();
}

NodeId Node::leader() const {
  if (leads()) return state_.config.id;
  if (!state_.config.elects()) return NodeConfig::leader();
  const auto* follower = std::get_if<Follower>(&role_);
  return follower == nullptr ? NodeId() : follower->leader();
}

void Node::start(Time now, Effects& out) {
  const Lsn last = state_.log.last();
  out.note(FactKind::started, NodeId(), last, state_.log.generation().value());
  if (found_.covered_break && !state_.planted(Bug::hides_covered_break))
    out.note(FactKind::covered_break, NodeId(), state_.log.wal().snapshot().lsn,
             found_.covered_break->value());
  if (found_.is_corrupt)
    out.note(FactKind::damage_found, NodeId(), last, found_.broken_at.value());
  else if (found_.torn())
    out.note(FactKind::torn_tail_cut, NodeId(), last, found_.torn_bytes.value());
  if (state_.doubt.lasts()) state_.doubt.start(now, last, state_.deadlines, out);
  if (state_.config.elects()) {
    start_elected(now, out);
  } else if (auto* leader = std::get_if<Leader>(&role_)) {
    leader->start(state_, now, out);
  } else {
    std::get<Follower>(role_).start(state_, out);
    state_.links.want(NodeConfig::leader(), now, state_.deadlines, out);
  }
  state_.woken_last = now;
}

void Node::on(Time now, const PeerConnected& event, Effects& out) {
  if (!is_well_formed(event.generation)) return out.hang_up(event.peer);
  state_.links.connected(event.peer, now, state_.deadlines);
  forwards_.gone(event.peer, out);  // by the connection before
  if (state_.config.is_leader()) learn_followers_origin(event, out);
  out.note(FactKind::peer_connected, event.peer, event.hello.last_lsn,
           event.hello.last_generation.value());
  if (state_.config.elects())
    greet(now, event, out);
  else if (!state_.config.is_leader())
    meet_fixed_leader(event.hello, out);
  if (state_.doubt.lasts()) state_.doubt.connected(now, event, state_.deadlines, out);
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->connected(state_, now, event, out);
  else if (auto* candidate = std::get_if<Candidate>(&role_))
    candidate->connected(state_, now, event, out);
  else
    std::get<Follower>(role_).connected(state_, now, event, out);
}

void Node::on(Time now, const PeerGone& event, Effects& out) {
  if (state_.links.is_connected(event.peer)) {
    out.note(FactKind::peer_gone, event.peer, Lsn());
    if (state_.doubt.lasts()) state_.doubt.remind_later(now, state_.deadlines);
  }
  state_.links.gone(event.peer, now, state_.deadlines);
  // A fixed leader that is still empty may have taken its origin from a follower's wrong folder.
  if (state_.config.is_leader() && state_.links.connected_count() == 0 && state_.doubt.lasts() &&
      state_.log.wal().end().is_none())
    state_.origin_search.open();
  forwards_.gone(event.peer, out);
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->gone(state_, now, event.peer, out);
  else if (auto* follower = std::get_if<Follower>(&role_))
    follower->gone(event.peer);
}

[[gnu::flatten]] void Node::on(Time now, const PeerSaid& event, Effects& out) {
  if (!is_well_formed(event.message, state_.config.elects())) return out.hang_up(event.peer);
  state_.links.heard(event.peer, now);
  if (state_.config.elects()) return hear(now, event, out);
  if (!state_.config.is_leader() && event.message.from != event.peer) {
    out.hang_up(event.peer);  // the leader judges such acks itself (rules.h)
    return;
  }
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->message(state_, now, event, out);
  else if (const auto* again = std::get_if<Hello>(&event.message.body)) [[unlikely]]
    meet_fixed_leader(*again, out);  // the leader has restored its log, and begun a generation
  else
    std::get<Follower>(role_).message(state_, now, event, out);
}

[[gnu::flatten]] void Node::on(Time now, const Synced& event, Effects& out) {
  if (state_.log.synced(event.up_to)) out.note(FactKind::synced, NodeId(), state_.log.durable());
  allow_for_sync(now);
  if (state_.doubt.awaits_mark() && event.has_loss) mark_stored(now, out);
  if (state_.config.elects()) voter_.synced(state_, now, out);
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->synced(state_, now, out);
  else if (auto* candidate = std::get_if<Candidate>(&role_))
    candidate->synced(state_, now, out);
  else
    std::get<Follower>(role_).synced(state_, now, out);
}

void Node::mark_stored(Time now, Effects& out) {
  const bool has_waited = state_.must_store_mark();
  state_.doubt.mark_stored();
  if (!has_waited) return;
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->continue_restore(state_, now, out);
  else
    std::get<Follower>(role_).mark_stored(state_, now, out);
}

void Node::on(Time, const SyncFailed&, Effects& out) {
  out.note(FactKind::sync_failed, NodeId(), state_.log.durable());
  out.halt = true;
}

// The disk takes back all that this turn has appended: records, cuts, snapshots, generations and
// votes. These are the conclusions that may rest on them, and what becomes of each:
// - the state and the high-water mark: taken back below;
// - the end of a doubt: only durable records decide that;
// - a vote that waits for its sync, a candidacy, an office without its first entry: given up;
// - how far the log equals the leader's, and a snapshot on its way: Follower::append_refused();
// - waiting writes, and each follower's position: WritePath::append_refused();
// - the hellos that a node in doubt has heard: they still count, since `relearned_` is kept;
// - the cluster's identity: open again if another founding record is back (identity_guard.h);
// - a fixed leader's origin, in a follower's hint: kept. At worst the hints then differ.
// And these are the turn's messages, which have not left yet:
// - a ship is dropped or corrected, so that it describes the log as it is now;
// - acks, votes, hellos and the answers to a fetch report only durable records;
// - a snapshot or a mark that it offers is committed, whether or not this node has stored it;
// - a refused generation in a message's head promises nothing. Nor does a confirmation in it, which
//   only says that this node has not gone beyond that generation.
void Node::on(Time now, const AppendRefused& event, Effects& out) {
  const Generation before = state_.log.generation();
  const Lsn applied = state_.log.applied();
  const SnapshotId snapshot = state_.log.wal().snapshot();
  const SnapshotWriter* const writer = state_.log.writer();
  SnapshotId lost =
      writer != nullptr && writer->written_to() > event.end ? writer->id() : SnapshotId();
  refused_ = state_.log.wal().end() - event.end;
  state_.log.forget_unwritten(event.end);
  if (state_.log.wal().snapshot() != snapshot) lost = snapshot;
  if (!lost.is_none()) put_off_snapshot(state_, now, lost, out);
  out.note(FactKind::disk_refused, NodeId(), state_.log.last().next());
  if (state_.log.applied() != applied)
    state_.state_rebuilt(std::min(applied, state_.log.last()), out);
  voter_.forget();
  allow_for_sync(now);
  const bool is_in_office = leads() && state_.log.wal().last_generation() == before;
  if (state_.config.elects() && !is_in_office) {
    // A cut or a snapshot that the disk refused is undone: what was learned to be committed with it
    // is not what is there.
    state_.high_water_mark = state_.log.applied();
    identity_.append_refused(state_);
  }
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->append_refused(state_, now, lost.is_none() ? refused_ : ByteCount(), out);
  else if (std::holds_alternative<Candidate>(role_))
    become_follower(now, out);  // without room for its generation, or its vote, it can't stand
  else
    std::get<Follower>(role_).append_refused(state_, now, state_.log.generation() < before, out);
  least_mark_ = state_.high_water_mark;
  least_generation_ = state_.log.generation();
}

void Node::on(Time now, const RoomChecked& event, Effects& out) {
  auto* follower = std::get_if<Follower>(&role_);
  if (event.query.asker != state_.config.id) {
    if (!event.has_room) return;
    if (follower != nullptr) follower->leader_is_full();
    return state_.send(event.query.asker, HasRoom{event.query.bytes}, now, out);
  }
  if (follower == nullptr || !follower->wants_to_stand()) return;
  if (event.has_room || !follower->lets_others_stand(state_, now)) refused_ = ByteCount();
}

void Node::on(Time now, const DeadlinePassed&, Effects& out) {
  // Looked at whenever the node wakes up: so it hardly ever does for this alone.
  state_.links.hang_up_silent(now, state_.deadlines, out);
  if (state_.deadlines.due(DeadlineName::redial, now))
    state_.links.redial(now, state_.deadlines, out);
  forwards_.expire(state_, now, out);
  if (state_.deadlines.due(DeadlineName::doubt, now)) doubt_deadline(out);
  if (state_.config.elects() && !leads()) beat(now, out);
  allow_for_sync(now);
  if (auto* leader = std::get_if<Leader>(&role_))
    leader->deadline(state_, now, out);
  else if (auto* candidate = std::get_if<Candidate>(&role_))
    candidate->deadline(state_, now, out);
  else
    std::get<Follower>(role_).deadline(state_, now, out);
}

void Node::doubt_deadline(Effects& out) {
  state_.deadlines.clear(DeadlineName::doubt);
  out.facts.push_back(wait());
  if (state_.planted(Bug::first_start_times_out) && state_.doubt.may_be_first_start())
    state_.doubt.end(DoubtEnd::new_cluster, state_.deadlines, out);
}

[[gnu::flatten]] void Node::on(Time now, const ClientRequest& event, Effects& out) {
  if (auto* leader = std::get_if<Leader>(&role_)) {
    leader->request(state_, now, event, out);
    return;
  }
  pass_on(now, event, out);
}

Transfer Node::transfer() const {
  if (const auto* leader = std::get_if<Leader>(&role_)) return leader->transfer();
  const auto* follower = std::get_if<Follower>(&role_);
  return follower != nullptr && follower->takes_snapshot() ? Transfer::incoming : Transfer::none;
}

// A driver may end a turn several times at one instant, so steps are spaced by the clock.
void Node::take_step(Time now, Effects& out) {
  constexpr Duration kStepInterval = milliseconds(1);
  if (now >= next_step_) {
    next_step_ = now + kStepInterval;
    state_.has_long_work = false;
    if (auto* leader = std::get_if<Leader>(&role_))
      leader->apply_backlog(state_, out);
    else if (auto* follower = std::get_if<Follower>(&role_))
      follower->apply_backlog(state_, out);
    continue_tending(state_, now, out);
  }
  state_.deadlines.set(DeadlineName::step, state_.has_long_work ? next_step_ : Time::never());
}

// ---- the origin of the log (cluster_number.h, origin_search.h)

bool Node::has_only_hint(const Hello& peer) const {
  return state_.config.is_leader() && peer.last_lsn.is_none() && !peer.restoring;
}

bool Node::is_foreign(const Hello& peer) const {
  return quorate::is_foreign(state_,
                             has_only_hint(peer) ? without_origin(peer.cluster) : peer.cluster);
}

bool Node::shares_origin(const Hello& peer) const {
  const std::uint64_t own = origin_of(state_.binding_cluster());
  return own == 0 || own == origin_of(peer.cluster);
}

void Node::learn_followers_origin(const PeerConnected& event, Effects& out) {
  OriginSearch& search = state_.origin_search;
  const bool was_open = search.is_open();
  std::uint64_t learned = event.hello.cluster;
  if (origin_of(learned) == 0) return;
  // No hint is newer than the leader's own generation. But if a crash has interrupted its restore,
  // it may have stored that generation without the origin that it had just learned.
  const bool knows_origin = !state_.log.generation().is_none() && !state_.doubt.lasts();
  if (!has_only_hint(event.hello))
    search.close();
  else if (was_open && !knows_origin)
    learned = search.take_hint(learned, event.generation);
  else
    return;
  if (std::exchange(state_.config.cluster, learned) == learned || !was_open) return;
  // The followers that came earlier were told another origin. During an upgrade, older ones may
  // learn it only as they connect.
  for (std::uint32_t n = 1; n <= state_.config.members; ++n)
    if (NodeId(n) != event.peer && state_.links.is_connected(NodeId(n))) out.hang_up(NodeId(n));
}

// The hello of a leader that has its log tells a follower with an unknown loss whether it lacks
// anything. A follower without records takes the origin of each generation that it joins. A leader
// that is still restoring its log has only proposed an origin, which must not replace that hint.
void Node::meet_fixed_leader(const Hello& leader, Effects& out) {
  if (leader.restoring || is_foreign(leader)) return;
  if (state_.doubt.lasts() && !state_.is_restoring()) {
    if (state_.rank() < std::pair(leader.last_generation, leader.last_lsn))
      state_.fall_behind(NodeConfig::leader(), leader.last_lsn, out);
    else
      state_.doubt.end(DoubtEnd::caught_up, state_.deadlines, out);
  }
  if (state_.must_store_mark()) return;
  if (origin_of(leader.cluster) != 0 || !state_.has_origin())
    state_.config.cluster = leader.cluster;
}

// ---- generations and roles (profile replicated_log)

void Node::start_elected(Time now, Effects& out) {
  identity_.start(state_, now, out);
  auto& follower = std::get<Follower>(role_);
  if (state_.planted(Bug::cuts_to_its_mark_at_start)) wrongly::cut_to_mark(state_, out);
  follower.start(state_, out);
  follower.await_leader(state_, now);
  for (std::uint32_t n = 1; n < state_.config.id.value(); ++n)
    state_.links.want(NodeId(n), now, state_.deadlines, out);
  if (state_.config.majority() == 1 && !state_.doubt.lasts())
    role_.emplace<Candidate>().stand(state_, now, out);
  change_role(now, out);
}

void Node::change_role(Time now, Effects& out) {
  if (auto* leader = std::get_if<Leader>(&role_)) {
    if (!leader->is_over()) return;
    out.note(FactKind::stepped_down, NodeId(), state_.log.last(), state_.log.generation().value(),
             static_cast<std::uint64_t>(*leader->is_over()));
    become_follower(now, out);
  } else if (auto* follower = std::get_if<Follower>(&role_)) {
    if (!follower->wants_to_stand()) return;
    if (!refused_.is_none()) return out.room_queries.push_back({state_.config.id, refused_});
    role_.emplace<Candidate>().stand(state_, now, out);
  }
  const auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || !candidate->has_won()) return;
  QUORATE_INVARIANT(state_, state_.log.generation_is_durable(), "a leader's generation is durable");
  QUORATE_INVARIANT(state_, state_.log.wal().voted_for() == state_.config.id,
                    "a leader has voted for itself");
  const BestLog best = candidate->best();
  out.note(FactKind::elected, NodeId(), state_.log.last(), state_.log.generation().value());
  state_.deadlines.clear(DeadlineName::election);
  role_ = Leader(state_.config);
  std::get<Leader>(role_).lead(state_, now, best, out);
}

void Node::become_follower(Time now, Effects& out) {
  if (auto* leader = std::get_if<Leader>(&role_)) leader->step_down(state_, out);
  state_.deadlines.clear(DeadlineName::quorum_wait);
  state_.deadlines.clear(DeadlineName::no_space);
  state_.deadlines.clear(DeadlineName::leadership);
  role_.emplace<Follower>().await_leader(state_, now);
}

void Node::enter(Time now, Generation generation, Effects& out) {
  state_.log.enter(generation);
  out.note(FactKind::generation_entered, NodeId(), state_.log.last(), generation.value());
  if (leads())
    out.note(FactKind::stepped_down, NodeId(), state_.log.last(), generation.value(),
             static_cast<std::uint64_t>(StepDown::newer_generation));
  auto* follower = std::get_if<Follower>(&role_);
  if (follower != nullptr)
    follower->generation_entered();
  else
    become_follower(now, out);
}

bool Node::is_current(Time now, NodeId peer, Generation generation, Effects& out) {
  const Generation ours = state_.log.generation();
  if (generation > ours) enter(now, generation, out);
  if (generation >= ours || state_.planted(Bug::believes_older_generation)) return true;
  out.note(FactKind::stale_refused, peer, Lsn(), generation.value(), ours.value());
  state_.send(peer, Heartbeat{}, now, out);  // whose head tells it our generation
  return false;
}

void Node::greet(Time now, const PeerConnected& event, Effects& out) {
  // Who was dialed answers the hello with its own.
  if (event.peer > state_.config.id) state_.send(event.peer, hello(), now, out);
  identity_.connected(state_, now, event.peer, out);
  if (state_.doubt.awaits_hellos() && !state_.planted(Bug::forgets_refused_generation))
    relearned_ = std::max(relearned_, event.generation);
  if (event.generation > state_.log.generation()) enter(now, event.generation, out);
}

// All are connected with all, and each shows that it is there.
void Node::beat(Time now, Effects& out) {
  if (!state_.deadlines.due(DeadlineName::heartbeat, now)) return;
  const std::uint32_t due = state_.links.due_for_heartbeat(now, state_.deadlines);
  for (std::uint32_t n = 1; n <= state_.config.members; ++n)
    if ((due & Links::bit(NodeId(n))) != 0) state_.send(NodeId(n), Heartbeat{}, now, out);
}

bool Node::hears_leader(Time now) const {
  if (leads()) return true;
  const auto* follower = std::get_if<Follower>(&role_);
  return follower != nullptr && follower->hears_leader(state_, now);
}

void Node::allow_for_sync(Time now) {
  if (state_.promised_at == Time::never()) return;
  const bool is_slow = awaits_slow_sync(state_, now);
  if (is_slow && !leads() && state_.config.stands_after == Duration())
    state_.deadlines.set(DeadlineName::election, now + draw_election_timeout(state_));
  if (state_.log.generation_is_durable() && !(is_slow && state_.planted(Bug::remembers_slow_sync)))
    state_.promised_at = Time::never();
}

void Node::hear(Time now, const PeerSaid& event, Effects& out) {
  if (event.message.from != event.peer) {
    out.hang_up(event.peer);
    return;
  }
  if (!identity_.admits(state_, event, out)) return;
  if (state_.log.generation() < relearned_) [[unlikely]]
    enter(now, std::max(relearned_, event.message.generation), out);
  const bool is_ours = event.message.generation == state_.log.generation();
  if (!is_ours && !is_current(now, event.peer, event.message.generation, out)) return;
  if (identity_.is_open()) drop_failed_founding(now, event.peer, out);
  const MessageBody& body = event.message.body;
  if (const auto* request = std::get_if<VoteRequest>(&body))
    return take_vote_request(now, event.peer, *request, out);
  if (const auto* forward = std::get_if<Forward>(&body))
    return take_forward(now, event, *forward, out);
  if (const auto* answer = std::get_if<Forwarded>(&body))
    return forwards_.answered(state_, event.peer, *answer, event.records, out);
  const bool is_leaders =
      std::holds_alternative<Ship>(body) || std::holds_alternative<Confirm>(body) ||
      std::holds_alternative<Fetch>(body) || std::holds_alternative<Chunk>(body);
  // Another has won the election that we stood for.
  if (is_leaders && stands()) become_follower(now, out);
  if (auto* leader = std::get_if<Leader>(&role_)) {
    leader->message(state_, now, event, out);
  } else if (auto* candidate = std::get_if<Candidate>(&role_)) {
    if (const auto* vote = std::get_if<Vote>(&body))
      candidate->voted(state_, now, event.peer, *vote, out);
  } else {
    std::get<Follower>(role_).message(state_, now, event, out);
  }
}

// Log matching would replace the record of a rival in the same cluster. But the record may be from
// another cluster, and then it could match by its LSN and generation, or win an election.
void Node::drop_failed_founding(Time now, NodeId peer, Effects& out) {
  const Lsn founding = identity_.failed_founding(state_, peer);
  if (founding.is_none()) return;
  if (leads())
    out.note(FactKind::stepped_down, NodeId(), state_.log.last(), state_.log.generation().value(),
             static_cast<std::uint64_t>(StepDown::failed_founding));
  become_follower(now, out);
  state_.cut(founding.prev(), out);
}

void Node::take_vote_request(Time now, NodeId candidate, const VoteRequest& request, Effects& out) {
  const bool has_voted = voter_.asked(state_, now, candidate, request, hears_leader(now), out);
  auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr) return;
  if (state_.rules->waits_anew_after_request(has_voted)) follower->await_leader(state_, now);
  if (!request.is_pre || candidate == follower->leader()) return;
  if (follower->has_stalled_leader(state_, now) && !state_.planted(Bug::follows_stalled_leader)) {
    out.note(FactKind::leader_stalled, follower->leader(), state_.high_water_mark);
    enter(now, state_.log.generation().next(), out);  // the leader steps down when it learns of it
  }
}

// ---- requests that the leader must answer

void Node::pass_on(Time now, const ClientRequest& event, Effects& out) {
  if (event.kind == OperationKind::get && forwards_.may_read_here(state_, now, event.waited))
    return state_.read(event.client, event.sequence, event.key, out);
  const NodeId to = leader();
  if (state_.config.elects() && !to.is_none() && state_.links.is_connected(to))
    return forwards_.forward(state_, now, to, event, out);
  out.refuse(event.client, event.sequence, {ReplyKind::not_leader, to.value()});
}

void Node::take_forward(Time now, const PeerSaid& event, const Forward& forward, Effects& out) {
  const RecordScan scan = scan_record(event.records, state_.rules->checks_record());
  if (scan.status != RecordStatus::whole) {
    if (is_unknown_record(event.records))
      out.note(Unknown::record, event.peer);
    else
      out.note(FactKind::record_damaged, event.peer, Lsn());
    return state_.send(event.peer, Forwarded{forward.ticket, ReplyKind::damaged, 0}, now, out);
  }
  auto request = request_of(scan.record, forward.is_read);
  if (!request || scan.size != event.records.size()) {
    out.hang_up(event.peer);  // a sound frame of a peer never says this
    return;
  }
  request->client = peer_client(event.peer, state_.links.nth(event.peer));
  request->sequence = forward.ticket;
  if (auto* leader = std::get_if<Leader>(&role_))
    return leader->request(state_, now, *request, out);
  state_.send(event.peer, Forwarded{forward.ticket, ReplyKind::not_leader, this->leader().value()},
              now, out);
}

// A step's replies, from `first` on, to whom a peer has asked for: they go back by its connection,
// if that is still the one.
void Node::hand_back(Time now, std::size_t first, Effects& out) {
  const auto begin = out.replies.begin() + static_cast<std::ptrdiff_t>(first);
  if (std::none_of(begin, out.replies.end(),
                   [](const Reply& reply) { return is_peers(reply.client); }))
    return;
  for (std::size_t i = first; i < out.replies.size(); ++i) {
    const Reply& reply = out.replies[i];
    if (!is_peers(reply.client)) continue;
    const NodeId peer = peer_of(reply.client);
    const bool has_reconnected = reply.client != peer_client(peer, state_.links.nth(peer));
    if (has_reconnected && !state_.planted(Bug::answers_an_earlier_life)) continue;
    const std::size_t payload = out.payloads.size();
    if (reply.kind == ReplyKind::value) {
      const std::string_view value =
          as_text(ByteSpan(out.values).subspan(reply.value_at, reply.value_size));
      encode_record({{}, {}, {}, 0, Op::set, {}, value}, out.payloads);
    }
    const bool has_read = reply.kind == ReplyKind::value || reply.kind == ReplyKind::nil;
    const std::uint64_t number = has_read ? state_.log.applied().value() : reply.count;
    state_.send_payload(peer, Forwarded{reply.sequence, reply.kind, number}, now, out, payload);
  }
  out.replies.erase(std::remove_if(begin, out.replies.end(),
                                   [](const Reply& reply) { return is_peers(reply.client); }),
                    out.replies.end());
}

}  // namespace quorate
