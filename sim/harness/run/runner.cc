#include "sim/harness/run/runner.h"

#include <algorithm>
#include <stdexcept>

#include "sim/harness/run/run_again.h"
#include "sim/harness/run/sanitize.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/run/users_frames.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/node_names.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim {

namespace {

constexpr std::uint32_t kIdleAlarm = Faults::kAlarms - 1;  // only makes time pass

// Whether a pause ends just now, so that its node has yet to handle what arrived meanwhile.
bool is_resuming(const World& world) {
  if (world.next_at() > world.now() || world.now() == Time()) return false;
  for (const NodeId node : EachOf{world.nodes()})
    if (world.paused_until(node) == world.now()) return true;
  return false;
}

}  // namespace

RunResult aborted_by(const CannotRun& why, const NodeKind& kind) {
  using enum RunResult::Aborted::Blame;
  const bool is_faulty = dynamic_cast<const FaultySystem*>(&why) != nullptr;
  const bool spoils_all_runs =
      call_site->is_in_set_up || dynamic_cast<const CannotRunAny*>(&why) != nullptr;
  RunResult result =
      without_verdict(why.what(), is_faulty ? bad_input : limit_of_simulator, spoils_all_runs);
  result.failure_details.waits = why.waits;
  result.coverage.tests = why.tests;
  return sanitized(std::move(result), kind.traits().secrets);
}

template <class Act>
void Runner::guarded(Act act) {
  try {
    if (!kind_.shares_process()) return act();
  } catch (const CostlyPattern& costly) {
    throw FaultySystem(costly.what());
  }
  const auto report = [this](const std::exception& broken, bool is_assertion) {
    Violated violated{kInvariant, "", broken.what(), world_.now()};
    cluster_->explain_exception(violated, is_assertion);
    checker_->verdict().violate(std::move(violated));
  };
  try {
    act();
  } catch (const InvariantBroken& broken) {
    report(broken, /*is_assertion=*/true);
  } catch (const std::out_of_range& broken) {
    report(broken, /*is_assertion=*/false);
  } catch (const std::length_error& broken) {
    report(broken, /*is_assertion=*/false);
  }
}

bool Runner::begin(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
  given_ = &scenario;
  seed_ = seed;
  options_ = std::move(options);
  attempt_ = 0;
  events_told_ = 0;
  known_assertions_ = kind_.known_assertions();
  for (std::string& message : known_assertions_) message = secrets().revealed_in(message);
  return begin_attempt();
}

bool Runner::begin_attempt() {
  for (;;) {
    try {
      return is_running_ = set_up();
    } catch (const RunAgain&) {
      ++attempt_;
    }
  }
}

bool Runner::set_up() {
  scenario_ = &draw_plan(*given_, seed_, plan_);
  plan_restarts(plan_);
  if (options_.branch)
    for (const std::size_t fault : options_.branch->spared) plan_.faults.at(fault).is_spared = true;
  world_.reset(plan_.world, cluster_->prepare(*scenario_, plan_.world), plan_.clients);
  recorder_.reset();
  faults_.announce = nullptr;
  history_.reset();
  events_.clear();
  openings_.clear();
  moments_seen_.clear();
  if (options_.records_events) {
    const EventSink keep = [this](const RunEvent& event) {
      events_.push_back(sanitized(event, secrets()));
    };
    const EventSink tell = [this](const RunEvent& event) {
      if (event.number <= events_told_) return;
      events_told_ = event.number;
      options_.on_event(sanitized(event, secrets()));
    };
    recorder_.emplace(*scenario_, world_, *cluster_, options_.explains_messages,
                      options_.on_event ? tell : keep);
    if (options_.records_bytes) recorder_->keep_bytes();
    faults_.announce = [this](const PlannedFault& fault) { recorder_->injected(fault); };
  }
  if (options_.records_history) history_.emplace(world_);
  is_watched_ = options_.records_events || options_.lists_openings;
  call_site->is_in_set_up = true;
  checker_ = &cluster_->begin({scenario_, &plan_, &world_, recorder_ ? &*recorder_ : nullptr,
                               attempt_, options_.followed_value, options_.lists_build_ids,
                               known_assertions_, options_.lists_sites, options_.suite_ends_at_us});
  call_site->is_in_set_up = false;
  expectations_.reset();
  if (scenario_->expect != ExpectSpec())
    expectations_.emplace(kind_, *scenario_, *cluster_, *checker_);
  clients_done_ = has_continued_at_end_ = is_given_up_ = has_reached_end_ = false;
  workload_ended_at_ = Time::never();
  last_read_at_ = Time();
  broken_.clear();
  connections_awaited_after_ = Time();
  is_before_branch_ = options_.branch.has_value();
  if (is_before_branch_ && options_.branch->after < Time()) change_dice();
  guarded([this] { start_all(); });
  return checker_->verdict().sound() || continues_after_violation();
}

void Runner::plan_restarts(Plan& plan) const {
  constexpr std::int64_t kUsualMs = 1000;
  if (!scenario_->restart_all_after_ms && kind_.traits().any_majority_suffices) return;
  for (PlannedFault& fault : plan.faults)
    if (!fault.restart_after && row_of(fault.kind).takes("restart_after_ms"))
      fault.restart_after = milliseconds(scenario_->restart_all_after_ms.value_or(kUsualMs));
}

void Runner::give_up() {
  is_given_up_ = true;
  if (!kind_.is_trusted()) return;
  checker_->verdict().violate(kInvariant, "",
                              "the run has not ended after " + reports::grouped(kMostHappenings) +
                                  " events: the nodes loop, or the scenario is too large",
                              world_.now());
}

bool Runner::continues_after_violation() {
  const Violated violated = *checker_->verdict().violated();
  if (!options_.goes_on || violated.check == kInvariant || checker_->verdict().is_final)
    return false;
  checker_->verdict().clear();
  if (broken_.add(violated) && recorder_) recorder_->violated(violated);
  return true;
}

void Runner::start_all() {
  faults_.begin(world_, plan_.faults, *scenario_, cluster_->format_faults());
  for (std::uint32_t n = 1; n <= world_.node_count(); ++n) {
    world_.start(NodeId(n), *checker_);
    turns_over();
  }
  begin_clients();
  inject_fired();
  clients_done_at_ = world_.next_at();  // if they have nothing to ask
  if (recorder_) recorder_->step_ended({});
}

void Runner::begin_clients() {
  ClientsSettings settings;
  settings.spec = &scenario_->workload;
  settings.workload = checker_->evidence().workload;
  settings.clients = plan_.clients;
  settings.keys = plan_.keys;
  settings.first_key = plan_.first_key;
  settings.writes = plan_.writes;
  settings.value_bytes = plan_.value_bytes;
  settings.think = plan_.think;
  settings.burst = plan_.burst;
  settings.period = plan_.period;
  settings.overdue_writes = plan_.overdue_writes;
  settings.pipeline = plan_.pipeline;
  settings.write_timeout = milliseconds(scenario_->cluster.write_timeout_ms);
  cluster_->equip(settings);
  expected_.reset();
  const auto expects = [](const Operation& one) { return one.expected != ExpectedAnswer(); };
  if (std::ranges::any_of(settings.spec->operations, expects))
    expected_.emplace(world_, settings.spec->operations);
  clients_.begin(
      world_, settings,
      {checker_, recorder_ ? &*recorder_ : nullptr, history_ ? &*history_ : nullptr,
       expected_ ? &*expected_ : nullptr, expectations_ ? &*expectations_ : nullptr, listener_});
  clients_done_ = clients_.all_done();
}

RunResult Runner::run(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
  try {
    begin(scenario, seed, std::move(options));
  } catch (const CannotRun& why) {
    return sanitized(without_verdict(why.what()), secrets());
  }
  return finish();
}

void Runner::run_to_end() {
  constexpr std::uint64_t kStepsPerSignOfLife = 256;
  while (is_running_ && !is_given_up_ && reach_branch() && advance(kStepsPerSignOfLife)) {
    call_site->at_us = world_.now().us();
    is_given_up_ = world_.happenings() > options_.most_happenings || is_abandoned();
  }
  end();
}

// Which value to follow is known only afterwards. So runs that lose nothing pay nothing for it.
void Runner::add_cause_of_loss(Violated& violated) {
  if (!needs_fate(violated) || !cluster_->follows_values() || !options_.finds_cause_of_loss ||
      options_.goes_on || options_.records_events)
    return;
  RunOptions following{.records_events = true, .on_event = [](const RunEvent&) {}};
  following.branch = options_.branch;
  following.is_abandoned = options_.is_abandoned;
  following.followed_value = violated.missed_value;
  begin(*given_, seed_, std::move(following));
  run_to_end();
  apply_fate(cluster_->fate_of_value(), world_.node_count(), violated);
}

RunResult Runner::finish() {
  try {
    run_to_end();
    RunResult made = result();
    if (made.violated()) add_cause_of_loss(*made.violated());
    return made;
  } catch (const CannotRun& why) {
    RunResult none = aborted_by(why, kind_);
    none.ended_at = world_.now();
    if (!call_site->is_in_set_up) {
      none.faults = faults_.struck();
      none.failure_details.nodes = node_table();
      none.failure_details.differences = cluster_->differences();
    }
    return sanitized(std::move(none), secrets());
  }
}

bool Runner::is_abandoned() const {
  return options_.is_abandoned != nullptr && *options_.is_abandoned;
}

// ---- branches

bool Runner::pause_at(Time last) {
  while (is_running_ && world_.next_at() <= last && !is_abandoned()) {
    advance();
    call_site->at_us = world_.now().us();
  }
  return !is_abandoned();
}

RunResult Runner::finish_as(const Scenario& scenario, RunOptions options) {
  options_ = std::move(options);
  try {
    if (is_forked_) cluster_->forked();
    if (!turn_into(scenario)) begin(scenario, seed_, options_);
  } catch (const CannotRun& why) {
    return sanitized(without_verdict(why.what()), secrets());
  }
  return finish();
}

// False: it is not certain that the run has been the same so far.
bool Runner::turn_into(const Scenario& scenario) {
  if (scenario.faults != given_->faults) {
    Plan plan;
    draw_plan(scenario, seed_, plan);
    plan_restarts(plan);
    plan_.faults = std::move(plan.faults);
    faults_.replace_later(world_, plan_.faults, options_.branch->after);
    tell_end_of_faults();
  }
  given_ = &scenario;
  is_before_branch_ = true;
  return std::ranges::all_of(options_.branch->spared,
                             [this](std::size_t fault) { return faults_.spare(fault); });
}

bool Runner::reach_branch() {
  if (!is_before_branch_) return true;
  is_given_up_ = !pause_at(options_.branch->after) || is_given_up_;
  if (!is_running_ || is_given_up_) return false;
  change_dice();
  return true;
}

void Runner::change_dice() {
  is_before_branch_ = false;
  if (!options_.branch->later_seed) return;
  world_.change_dice(Choice(*options_.branch->later_seed));
  cluster_->reseeded();
}

// ---- steps

bool Runner::advance(std::uint64_t steps) {
  bool has_more = false;
  try {
    guarded([&] { has_more = take_steps(steps); });
  } catch (const RunAgain&) {
    ++attempt_;
    return begin_attempt();
  }
  return is_running_ = has_more;
}

bool Runner::take_steps(std::uint64_t steps) {
  for (; steps > 0; --steps) {
    const Happening next = world_.step(*checker_);
    last_ = next;
    switch (next.kind) {
      case Happening::Kind::nothing:
        if (!wait_for_end_of_faults()) return false;
        break;
      case Happening::Kind::passed: break;
      case Happening::Kind::node_turn:
        if (is_watched_ || faults_.awaits_leader() || world_.is_halted(NodeId(next.party)))
          turn_over(NodeId(next.party));
        break;
      case Happening::Kind::alarm:
        if (next.what < Faults::kAlarms) {
          handle_fault_alarm(next.what);
          break;
        }
        [[fallthrough]];
      default: tell_client(last_); break;
    }
    if (!world_.fired().empty()) inject_fired();
    if (is_watched_) [[unlikely]]
      step_ended();
    if (world_.is_lull()) checker_->lull();
    if (world_.happenings() > kMostHappenings && !kind_.allows_events(world_.happenings()))
        [[unlikely]] {
      give_up();
      return false;
    }
    if (!checker_->verdict().sound() && !continues_after_violation()) [[unlikely]]
      return false;
    if (clients_done_ && is_over()) return false;
  }
  return true;
}

void Runner::tell_client(const Happening& happening) {
  if (world_.is_of_stranger(happening)) [[unlikely]] {
    cluster_->happened(happening);
    turns_over();
    await_connections();
  } else {
    clients_.happened(happening);
  }
  if (!clients_.all_done() || clients_done_) return;
  clients_done_ = true;
  clients_done_at_ = world_.now();
  if (clients_.have_asked()) workload_ended_at_ = std::min(workload_ended_at_, world_.now());
}

void Runner::inject_fired() {
  for (std::size_t i = 0; i < world_.fired().size(); ++i)
    record(faults_.fired(world_, world_.fired()[i], *checker_));
  world_.fired().clear();
  turns_over();
  require_writes();
}

void Runner::turn_over(NodeId node) {
  if (recorder_ && world_.is_up(node)) cluster_->record_turn(node);
  if (faults_.awaits_leader() && world_.is_up(node)) faults_.turn_over(world_, node);
  if (!world_.is_halted(node) || !world_.is_up(node)) return;
  faults_.halted(world_, node, *checker_);
  require_writes();
}

// Of those that the world had no step for.
void Runner::turns_over() {
  for (const NodeId node : world_.turned()) turn_over(node);
  world_.turned().clear();
}

bool Runner::can_recover() const {
  const Membership& membership = faults_.membership();
  return membership.is_within_budget() &&
         checker_->can_recover((faults_.down_for_good() | faults_.excused()) &
                               ~membership.retired());
}

// Returns why the nodes that are left need not serve, or an empty string if they are enough.
std::string_view Runner::why_too_few_nodes() const {
  const Evidence& evidence = checker_->evidence();
  const Membership& membership = faults_.membership();
  const NodeSet gone = faults_.down_for_good() & ~membership.retired();
  if (!membership.is_within_budget()) return "a membership change has left no majority";
  if (evidence.quorum_is_possible(gone | (faults_.excused() & ~membership.retired()))) return {};
  if (evidence.is(kFixedLeader) && contains(gone, evidence.topology.leader))
    return "the fixed leader is permanently down";
  if (!evidence.topology.roles.empty()) return "the system need not serve without its lost nodes";
  return evidence.quorum_is_possible(gone) ? "too many nodes are corrupted or down"
                                           : "too many nodes are permanently down";
}

void Runner::require_writes() {
  must_recover_ = can_recover();
  checker_->down_for_good(faults_.down_for_good() & ~faults_.membership().retired());
  tell_end_of_faults();
}

void Runner::tell_end_of_faults() {
  const bool must = must_recover_;
  const Duration within = milliseconds(scenario_->recover_within_ms);
  checker_->writes_must_succeed_from(must ? faults_.over_at() + within : Time::never(), within);
  clients_.allow_longer_timeouts(faults_.over_at(), microseconds(within.us() / 2), must);
}

// TCP resumes only when its timer fires, which may take as long again as the partition has.
void Runner::await_connections() {
  const Time over_at = faults_.over_at();
  if (world_.now() < over_at || std::exchange(connections_awaited_after_, over_at) == over_at)
    return;
  const Time resume_at = cluster_->connections_resume_at();
  if (resume_at <= world_.now()) return;
  faults_.lasts_until(resume_at);
  tell_end_of_faults();
}

void Runner::handle_fault_alarm(std::uint32_t alarm) {
  if (alarm == kIdleAlarm) return;
  record(faults_.alarm(world_, alarm, *checker_));
  turns_over();
  require_writes();
}

void Runner::record(const PlannedFault* fault) {
  if (fault != nullptr) checker_->fault_struck(fault->kind);
}

void Runner::step_ended() {
  if (recorder_) {
    recorder_->step_ended(last_);
    for (const NodeId node : EachOf{world_.nodes()}) recorder_->status(node, status_of(node));
  }
  if (options_.lists_openings) list_openings();
}

std::string Runner::status_of(NodeId node) const {
  const std::string member(faults_.membership().status_of(world_, node, cluster_->never_removed()));
  const std::string harm = cluster_->harm_to(node);
  return member + (member.empty() || harm.empty() ? "" : ", ") + harm;
}

std::vector<reports::ShortStory::Node> Runner::node_table() const {
  std::vector<reports::ShortStory::Node> nodes;
  for (const NodeId node : EachOf{world_.nodes()})
    nodes.push_back({.name = name_of(node.value(), *scenario_),
                     .state = world_.is_up(node) ? "up" : "down",
                     .last_line = cluster_->last_line_of(node),
                     .status = status_of(node)});
  if (nodes.size() == 1 && nodes.front().last_line.empty()) nodes.clear();
  return nodes;
}

// One for each instant, and one for each thing that a node does for the first time.
void Runner::list_openings() {
  const auto add = [this](Time at) {
    if (openings_.empty() || openings_.back().at < at) openings_.push_back({at, {}});
  };
  add(world_.now());
  for (const Time at : cluster_->instants()) add(at);
  const NodeId node(last_.party);
  if (last_.kind != Happening::Kind::node_turn || !world_.is_up(node)) return;
  std::vector<After> moments;
  if (const FormatFaults* const format = cluster_->format_faults())
    format->add_moments(world_, node, moments);
  for (const After& after : moments)
    if (moments_seen_.emplace(after.node, after.did, after.lsn).second)
      openings_.push_back({world_.now(), after});
}

// ---- the end

// No event is near, but the end of a fault need not be one, and the last checks follow it.
// The store's own checks need no further step.
bool Runner::wait_for_end_of_faults() {
  const bool has_settled = world_.now() >= faults_.over_at() && world_.happenings() > 0;
  if (has_settled || kind_.is_trusted()) return false;
  world_.set_alarm(faults_.over_at(), kIdleAlarm);
  return true;
}

bool Runner::adds_extra_load() {
  using enum ExtraLoad::Next;
  const ExtraLoad load = cluster_->extra_load(faults_.over_at());
  if (load.next == none || load.next == wait) return load.next == wait;
  clients_done_ = false;
  clients_.aim_at(load.node);
  if (load.next == read && clients_.draw_reads())
    clients_.read_once_more();
  else
    clients_.write_once_more(load.wish);
  if (recorder_) recorder_->step_ended({});
  return true;
}

// Requires that the clients are done.
bool Runner::is_over() {
  using Next = event::Settling::Next;
  if (const Time until = cluster_->disturbed_until(); until > faults_.over_at()) {
    faults_.lasts_until(until);
    tell_end_of_faults();
  }
  await_connections();
  if (world_.now() < faults_.over_at()) {
    // A far timer must not use up the time that the nodes have for their last answers.
    const Time late = faults_.over_at() + milliseconds(scenario_->recover_within_ms / 4);
    if (world_.next_at() > late) wait_for_end_of_faults();
    return false;
  }
  const bool may_write = clients_.draw_writes() && can_recover();
  if (may_write && adds_extra_load()) return false;
  const NodeSet leaving = faults_.membership().removed() & ~cluster_->never_removed();
  const event::Settling settling{.gone = faults_.down_for_good(),
                                 .had_faults = faults_.struck() > 0,
                                 .may_write = may_write,
                                 .faults_over_at = faults_.over_at(),
                                 .since = std::max(faults_.over_at(), clients_done_at_),
                                 .within = milliseconds(scenario_->recover_within_ms),
                                 .may_read = may_write && clients_.draw_reads(),
                                 .excused = faults_.excused(),
                                 .leaving = leaving};
  const Next next = checker_->settle(settling);
  if (next == Next::wait) return false;
  if (next == Next::end) {
    if (is_resuming(world_)) return false;
    if (!cluster_->continues_at_end({faults_.over_at(), can_recover()})) return true;
    has_continued_at_end_ = true;
    return false;
  }
  clients_done_ = false;
  if (next != Next::write) last_read_at_ = world_.now();
  if (!settling.node.is_none()) clients_.aim_at(settling.node, settling.not_before, settling.key);
  if (const event::FinalRead* const last = settling.final_read)
    clients_.read_finally(last->read, last->at, last->reconnects);
  else
    next == Next::write ? clients_.write_once_more(settling.wish) : clients_.read_once_more();
  if (recorder_) recorder_->step_ended({});  // the next step may already consume the request
  return false;
}

void Runner::end() {
  call_site->leave();                        // The run may end within a gathered turn.
  if (recorder_) recorder_->step_ended({});  // a last request, or the rest of a broken step
  if (!checker_->verdict().sound() || is_given_up_) return;
  has_reached_end_ = true;
  if (const std::string_view reason = why_too_few_nodes(); !reason.empty())
    checker_->verdict().waive(kRecovery, reason);
  guarded([this] {
    checker_->end(faults_.down_for_good());
    if (checker_->verdict().sound()) cluster_->passed();
    if (expected_) expected_->report(checker_->verdict());
    if (expectations_) expectations_->check(seed_);
  });
}

Coverage Runner::coverage() const {
  Coverage coverage;
  cluster_->add_coverage(coverage);
  if (expectations_) expectations_->add_coverage(coverage);
  return coverage;
}

// A late fault still tests something if the cluster's own checks follow it, or if the data that it
// endangers is read back.
bool Runner::came_too_late(std::uint32_t fault) const {
  const Time at = faults_.struck_at(fault);
  if (!faults_.has_struck(fault) || at <= workload_ended_at_) return false;
  if (scenario_->tests_recovery || has_continued_at_end_) return false;
  return !row_of(plan_.faults[fault].kind).endangers_data || last_read_at_ < at;
}

std::vector<FaultFate> Runner::fault_fates() {
  using enum FaultFate::Injection;
  std::vector<FaultFate> fates;
  fates.reserve(plan_.faults.size());
  for (const FaultEntry& entry : given_->faults)
    fates.push_back(
        {entry.fault, never, has_reached_end_ ? NoEffect::absent_node : NoEffect::none});
  if (has_reached_end_ && !fates.empty())
    for (const MadeHold& made : cluster_->made_holds()) world_.effects().confirm(made.fault);
  for (std::uint32_t i = 0; i < plan_.faults.size(); ++i) {
    const PlannedFault& fault = plan_.faults[i];
    FaultFate& fate = fault.entry ? fates[*fault.entry] : fates.emplace_back(FaultFate{fault.kind});
    const bool is_late = !has_continued_at_end_ && faults_.struck_at(i) > clients_done_at_;
    if (faults_.has_struck(i)) fate.injection = is_late ? late : in_time;
    if (!fault.entry || !has_reached_end_) continue;
    fate.no_effect = came_too_late(i) ? NoEffect::after_workload : faults_.why_no_effect(world_, i);
    if (fate.no_effect == NoEffect::none && !scenario_->offers.has_files)
      fate.no_effect = faults_.deviation(i);
  }
  return fates;
}

// A fault that only sets a trap at its site counts as injected once a call has sprung it. Stalls of
// several nodes at the same site count as one.
reports::AimedFaults Runner::aimed_faults() {
  reports::AimedFaults aimed;
  const auto add = [](reports::AimedFaults::Count& to, bool is_injected) {
    ++to.drawn;
    to.injected += is_injected ? 1 : 0;
  };
  std::map<std::string_view, bool> has_held_at;
  for (std::uint32_t i = 0; i < plan_.faults.size(); ++i) {
    const PlannedFault& fault = plan_.faults[i];
    if (fault.entry || (fault.site.empty() && !fault.after)) continue;
    if (fault.site.empty())
      add(aimed.at_events, faults_.has_struck(i));
    else if (fault.kind == FaultKind::stall)
      has_held_at[fault.site] |= world_.effects().is_confirmed(i);
    else if (fault.kind == FaultKind::fail_call)
      add(aimed.at_sites, world_.effects().is_confirmed(i));
    else
      add(aimed.at_sites, faults_.has_struck(i));
  }
  for (const auto& [site, has_held] : has_held_at) add(aimed.at_sites, has_held);
  return aimed;
}

RunResult Runner::result() { return sanitized(raw_result(), secrets()); }

RunResult Runner::raw_result() {
  RunResult result;
  BrokenChecks broken = broken_;
  if (const auto& last = checker_->verdict().violated()) broken.add(*last);
  result.fault_fates = fault_fates();
  for (Violated one : broken.all()) {
    one.follows_crash_or_disk_fault = std::ranges::any_of(result.fault_fates, [](FaultFate fate) {
      const FaultRow& row = row_of(fate.kind);
      return fate.injection != FaultFate::Injection::never &&
             (row.family == reports::FaultFamily::crash || row.target == FaultTarget::disk);
    });
    one.sentence = with_names(one.sentence, scenario_->cluster.names);
    if (one.remedy.empty()) one.remedy = cluster_->remedy_for(one);
    for (FurtherFailure& also : one.also)
      also.sentence = with_names(also.sentence, scenario_->cluster.names);
    result.add_violation(std::move(one));
  }
  if (is_given_up_ && !result.has_failed())
    result.outcome = RunResult::TooLong();
  else if (const std::string_view open = checker_->verdict().not_judged; !open.empty())
    result.open_check = RunResult::OpenCheck{std::string(open)};
  result.digest = world_.digest();
  result.happenings = world_.happenings();
  result.ended_at = world_.now();
  result.nodes = world_.node_count();
  result.faults = faults_.struck();
  if (has_reached_end_) result.aimed_faults = aimed_faults();
  result.workload_ended_at = workload_ended_at_;
  result.committed = checker_->committed();
  result.answers = checker_->evidence().answers;
  result.added_answers = checker_->evidence().added_answers;
  result.coverage = coverage();
  for (auto& [promise, evidence] : result.coverage.evidence) {
    const bool is_void = result.has_ended_by_failure() || is_given_up_;
    if (is_void || evidence.judged > 0) evidence.why_none.clear();
    if (is_void) evidence.judged = evidence.after_fault = 0;
    evidence.runs = evidence.judged > 0 ? 1 : 0;
    if (evidence.is_needed && !result.coverage.settings.empty())
      evidence.by_settings[result.coverage.settings] = {1, evidence.runs, evidence.why_none};
  }
  if (has_reached_end_ && !result.has_ended_by_failure())
    for (const auto& [subject, reason] : checker_->verdict().waivers())
      result.coverage.observations[{.kind = Observation::Kind::waiver,
                                    .text = std::string(subject),
                                    .reason = std::string(reason)}] = 1;
  if (result.faults == 0 && !kind_.is_trusted())
    result.coverage.not_looked_at.emplace_back("faults: none has struck");
  result.events = std::move(events_);
  if (history_) result.history = history_->lines();
  result.openings = std::move(openings_);
  if (options_.lists_holds) result.holds = cluster_->made_holds();
  if (result.is_given_up()) result.failure_details.nodes = node_table();
  if (result.is_given_up() || options_.wants_failure_details)
    result.failure_details.differences = cluster_->differences();
  if (!result.has_failed()) return result;
  FailureDetails details = cluster_->failure_details();
  details.differences = result.failure_details.differences;
  result.violated()->waiting_stacks = std::exchange(details.all_stacks, {});
  for (const auto& wait : details.waits) result.violated()->waiting_stacks.push_back(wait.stack);
  record_stuck_threads(details, *result.violated());
  if (options_.wants_failure_details) result.failure_details = std::move(details);
  if (Violated& lost = *result.violated(); needs_fate(lost) && cluster_->follows_values() &&
                                           !lost.missed_value.empty() &&
                                           lost.missed_value == options_.followed_value)
    apply_fate(cluster_->fate_of_value(), world_.node_count(), lost);
  return result;
}

}  // namespace quorate::sim
