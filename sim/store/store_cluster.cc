#include "sim/store/store_cluster.h"

#include <algorithm>
#include <utility>

#include "core/base/check_hook.h"
#include "sim/harness/run/recorder.h"
#include "sim/harness/run/trace.h"
#include "sim/store/nodes/lesson.h"
#include "sim/store/nodes/store_manners.h"
#include "sim/store/nodes/store_words.h"
#include "sim/store/short_timeouts.h"
#include "sim/store/store_kind.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/call_site.h"
#include "sim/support/workers/own_stack.h"

namespace quorate::sim {

namespace {

OwnStack stack_of_broken_invariant;

// What a message shows, needs no words where it leaves.
bool is_shown_by_message(const Fact& fact) {
  return fact.kind == FactKind::shipped || fact.kind == FactKind::reshipped ||
         fact.kind == FactKind::ack_sent;
}

// Whether the node would log the fact as a warning. A story prefers these to its routine.
bool is_trouble(FactKind kind) {
  using enum FactKind;
  return kind == damage_found || kind == doubt_lasts || kind == foreign_cluster ||
         kind == commit_disputed || kind == stepped_down;
}

// Whether a picture can tell the story without the fact: it is the work on each record, or an arrow
// or a later fact implies it. That a node serves is the outcome of its election, if it had one.
bool is_detail(const Fact& fact, Profile profile) {
  using enum FactKind;
  if (fact.kind == serving && profile == Profile::replicated_log) return false;
  constexpr FactKind kDetails[] = {
      appended,      synced,     applied,     ack_counted, write_answered,   mark_learned,
      vote_counted,  vote_given, adopted,     serving,     reads_confirmed,  generation_entered,
      peer_silent,   peer_gone,  doubt_begun, doubt_ended, identity_settled, crc_failure_heard,
      mismatch_heard};
  return std::ranges::contains(kDetails, fact.kind) || (fact.kind == stood && fact.b == 0);
}

// What the picture shows by itself, or with another fact of the same turn.
bool is_plain_to_see(const Fact& fact, const Facts& turn) {
  if (fact.kind == FactKind::peer_connected) return true;
  if (fact.kind != FactKind::ack_counted) return false;
  return fact.lsn.is_none() || std::any_of(turn.begin(), turn.end(), [](const Fact& other) {
           return other.kind == FactKind::quorum_reached;  // which has the number of acks
         });
}

std::string caption_of(const Fact& fact, const Facts& turn, const std::string& text) {
  if (is_plain_to_see(fact, turn)) return {};
  if (fact.kind != FactKind::ack_counted) return text;
  // Its arrow shows whose ack it is.
  return reports::counted(fact.b, "ack") + " for LSN=" + std::to_string(fact.lsn.value());
}

RunEvent::LinkChange link_change_in(const Fact& fact) {
  using enum RunEvent::LinkChange;
  if (fact.peer.is_none()) return none;
  switch (fact.kind) {
    case FactKind::peer_connected: return connected;
    case FactKind::peer_silent:
    case FactKind::peer_gone: return closed;
    default: return none;
  }
}

// Marks what an elected leader does with the record of a request. Clients of a fixed leader have no
// sessions, and send each request only once.
void set_stage(const Fact& fact, const Facts& turn, const Node& node, const Recorder& recorder,
               RunEvent& note) {
  using enum RunEvent::Stage;
  const auto is_skip = [&fact](const Fact& other) {
    return other.kind == FactKind::had_no_effect && other.lsn == fact.lsn;
  };
  RunEvent::Stage stage = none;
  if (fact.kind == FactKind::appended) stage = logged;
  if (fact.kind == FactKind::applied && std::ranges::none_of(turn, is_skip)) stage = applied;
  if (fact.kind == FactKind::had_no_effect) stage = skipped;
  const Wal& wal = node.log().wal();
  if (stage == none || !node.config().elects() || !node.is_serving()) return;
  if (fact.lsn <= wal.base() || fact.lsn > wal.last_lsn()) return;
  const RecordView record = wal.record(fact.lsn);
  note.staged_request = recorder.request_of(record.client, record.sequence);
  if (note.staged_request != 0) note.stage = stage;
}

std::string standing_of(const Node& node) {
  const ReplicatedLog& log = node.log();
  const bool knows_mark = node.config().elects() || node.leads();
  return std::string(node.leads()    ? "leader"
                     : node.stands() ? "candidate"
                                     : "follower") +
         " in generation " + std::to_string(log.generation().value()) + ", log up to " +
         lsn_text(log.last()) + ", durable " + lsn_text(log.durable()) +
         (knows_mark ? ", committed " + lsn_text(node.high_water_mark()) : "") +
         (node.doubt().lasts() && node.wait().a != 0
              ? "; " + narrate(node.wait(), node.config().profile)
              : "");
}

}  // namespace

Servers& StoreCluster::prepare(const Scenario& scenario, WorldSettings& settings) {
  settings_ = draw_store_settings(scenario, settings.nodes, settings.seed);
  settings_.defers_assertions = kind_.reports_assertions();
  servers_.reset(settings_, kind_.rules(), checker_, settings);
  return servers_;
}

Checker& StoreCluster::begin(const RunContext& run) {
  run_ = run;
  servers_.before_call = nullptr;
  if (run.recorder != nullptr) servers_.before_call = [this] { run_.recorder->add_causes(); };
  faults_.reset();
  recorded_dials_.clear();
  campaigned_at_ = Time();
  before_invariant_throws = [] { record_stack(stack_of_broken_invariant); };
  checker_.begin(*run.world, servers_, run.plan->clients, run.plan->pipeline);
  if (settings_.base.is_none()) return checker_;
  const Bytes file = first_file(settings_.base);
  checker_.begin_with(file, settings_.base);
  for (const NodeId node : checker_.evidence().nodes) {
    SimDisk& disk = run.world->disk(node);
    disk.append(file);
    disk.durable = disk.size();
    servers_.folder(node).store_mark(
        {disk.durable, {}, checker_.evidence().logs[node].generation()});
  }
  return checker_;
}

void StoreCluster::equip(ClientsSettings& clients) {
  equip_for_store(clients, run_.scenario->elects);
  if (!run_.scenario->elects)
    clients.is_forming = [this] {
      const Node* const leader = running_node(*run_.world, kLeader);
      return run_.world->is_up(kLeader) && !servers_.has_restarted(kLeader) &&
             (leader == nullptr || !leader->is_serving());
    };
  stranger_.begin(*run_.world, servers_, milliseconds(run_.scenario->workload.visit_every_ms));
}

void StoreCluster::happened(const Happening& happening) {
  if (const VisitReport* report = stranger_.happened(happening)) checker_.visited(*report);
}

Violated StoreCluster::violation_by(const StoreServers::FailedAssertion& failed) const {
  return {.check = kInvariant,
          .clause = "",
          .sentence = "assertion failed in " + node_name(failed.node, settings_.node.profile) +
                      ": " + failed.text,
          .at = failed.at,
          .nodes = bit(failed.node)};
}

void StoreCluster::passed() {
  if (const auto& failed = servers_.failed_assertion())
    checker_.verdict().violate(violation_by(*failed));
}

// An exception is mostly the consequence of an earlier failed assertion, if there is one.
void StoreCluster::explain_exception(Violated& violated, bool is_assertion) {
  const NodeId node(call_site->node);
  call_site->leave();
  if (!node.is_none() && run_.world->is_up(node)) {
    servers_.collect_assertion(*run_.world, node);
    if (run_.recorder != nullptr) record_turn(node);
  }
  if (const auto& earlier = servers_.failed_assertion())
    violated = violation_by(*earlier);
  else if (node.is_none())
    violated.detail = is_assertion ? "this assertion of the simulator has failed" : "";
  else if (is_assertion)
    violated = violation_by({node, violated.sentence, violated.at});
  else
    violated.detail = "an exception in " + node_name(node, settings_.node.profile);
  // The assertion is often in a helper function, while the bug is in its caller.
  if (is_assertion && !servers_.failed_assertion())
    violated.throw_stack = stack_of_broken_invariant.in_files();
}

// A timer that never runs out leaves no event for the story.
FailureDetails StoreCluster::failure_details() const {
  const std::optional<Violated>& violated = checker_.verdict().violated();
  FailureDetails details;
  if (run_.recorder != nullptr && run_.scenario->elects && violated && violated->is_overdue() &&
      checker_.evidence().leader().is_none() &&
      violated->at - campaigned_at_ > 2 * settings_.node.election_timeout)
    details.waits.push_back(
        {"no node's election timer has started a campaign since " + ms_text(campaigned_at_.us())});
  return details;
}

std::string StoreCluster::unfinished_start() const {
  for (const NodeId id : checker_.evidence().nodes) {
    const Node* const node = running_node(*run_.world, id);
    if (node == nullptr || !node->doubt().lasts()) continue;
    const Fact wait = node->wait();
    if (static_cast<Wait>(wait.b) == Wait::first_start && wait.a != 0)
      return node_name(id, settings_.node.profile) + " " + narrate(wait, settings_.node.profile);
  }
  return {};
}

void StoreCluster::add_coverage(Coverage& to) const {
  const std::span<const std::uint64_t> counts = checker_.probes().counts();
  to.probe_counts.assign(counts.begin(), counts.end());
  const Scenario& scenario = *run_.scenario;
  if (scenario.random_faults.faults.empty())
    if (std::string wait = unfinished_start(); !wait.empty())
      to.observations[{Observation::Kind::remark, std::move(wait)}] = 1;
  // Such a run passes if its requests are over before the cluster has to serve.
  const AnswerCounts& answers = checker_.evidence().answers;
  if (answers.ok > 0 || !has_overdue_request(scenario, answers)) return;
  // A violation gets the same advice, and an expectation or a swarm may intend the failures.
  if (!checker_.verdict().sound()) return;
  if (scenario.expect != ExpectSpec() || !scenario.random_faults.faults.empty()) return;
  const auto expects_failure = [](const Operation& one) {
    using enum ExpectedOutcome;
    const auto outcome = one.expected.outcome;
    return outcome == timeout || outcome == error || outcome == lost;
  };
  if (std::ranges::any_of(scenario.workload.operations, expects_failure)) return;
  if (const std::string advice = advice_on_timeouts(scenario, Delays::with_faults); !advice.empty())
    to.observations[{Observation::Kind::remark, "no request has succeeded; " + advice}] = 1;
}

void StoreCluster::record_turn(NodeId node) {
  const Facts& turn = servers_.decided(*run_.world, node);
  const Node* const core = running_node(*run_.world, node);
  const Mistake* const mistake = turn.empty() ? nullptr : find_mistake(kind_.mistake());
  for (const Fact& fact : turn) {
    if (fact.kind == FactKind::stood) campaigned_at_ = run_.world->now();
    RunEvent note;
    note.text = narrate(fact, settings_.node.profile);
    note.caption = caption_of(fact, turn, note.text);
    if (is_shown_by_message(fact)) note.peer = fact.peer.value();
    note.is_detail = is_detail(fact, settings_.node.profile);
    note.lesson = lesson_of(fact.kind, mistake != nullptr ? mistake->about : "");
    note.is_alarming = is_trouble(fact.kind);
    note.link_change = link_change_in(fact);
    if (note.link_change != RunEvent::LinkChange::none) note.link_peer = fact.peer.value();
    if (core != nullptr) set_stage(fact, turn, *core, *run_.recorder, note);
    run_.recorder->note(node, std::move(note));
  }
  record_redials(node);
  if (const auto& failed = servers_.failed_assertion();
      failed && failed->node == node && failed->step == run_.world->happenings())
    run_.recorder->note_as(RunEvent::Salience::high, node, "assertion failed: " + failed->text);
  if (core != nullptr && !turn.empty() && !run_.world->is_cut_short(node))
    run_.recorder->state(node, standing_of(*core), /*is_shown=*/false);
}

// Of two nodes, the one with the higher id dials. Every run has each link's first dial.
void StoreCluster::record_redials(NodeId node) {
  for (NodeId peer(1); peer < node; peer = peer.next()) {
    const std::uint32_t dials = run_.world->link(node.value(), peer.value()).dials;
    if (std::exchange(recorded_dials_[{node, peer}], dials) == dials || dials == 1) continue;
    run_.recorder->note(node, {.at = {},
                               .detail = "dials " + name_of(peer.value(), *run_.scenario),
                               .salience = RunEvent::Salience::low,
                               .link_change = RunEvent::LinkChange::dialed,
                               .link_peer = peer.value()});
  }
}

std::size_t StoreCluster::message_size(ByteSpan bytes) const { return frame_size(bytes); }

MessageWords StoreCluster::message_words(NodeId /*from*/, NodeId /*to*/, ByteSpan message) {
  return frame_words(message);
}

std::string StoreCluster::asked_words(const Request& request, bool is_try) const {
  return is_try ? "" : asks_words(request);
}

std::string StoreCluster::ended_words(const Request& request, const Answer& answer,
                                      Duration took) const {
  return gets_words(request, answer, took);
}

}  // namespace quorate::sim
