#include "sim/program/recorded/real_plan.h"

#include <array>

#include "sim/harness/fault/pinned.h"
#include "sim/harness/fault/plan.h"
#include "sim/program/system/scenario_extras.h"

namespace quorate::sim::program {

namespace {

constexpr std::int64_t kSectorsOfPage = 8;

// How one try departs from the simulated run. No single way repeats every failure for real.
struct TryRules {
  Aiming aiming;
  // A power loss writes files back if the simulated one kept no unsynced data, and vice versa.
  bool inverts_write_back = false;
  // The programs' timers go on while paced clients wait, so their work may overtake the requests.
  bool paces_clients = true;
};

constexpr TryRules kFromRequest{Aiming::since_try};
constexpr TryRules kFromStart{Aiming::since_start};
constexpr TryRules kLoose{Aiming::loose};
constexpr TryRules kFromRequestOtherLoss{.aiming = Aiming::since_try, .inverts_write_back = true};
constexpr TryRules kFromStartOtherLoss{.aiming = Aiming::since_start, .inverts_write_back = true};
constexpr TryRules kLooseOtherLoss{.aiming = Aiming::loose, .inverts_write_back = true};
constexpr TryRules kUnpaced{.aiming = Aiming::since_start, .paces_clients = false};
constexpr TryRules kUnpacedOtherLoss{
    .aiming = Aiming::since_start, .inverts_write_back = true, .paces_clients = false};

// The tries in their order. The later ones are repeated for as long as more are asked for.
constexpr std::array kFirstTries{kFromRequest,          kFromStart,          kLoose,
                                 kFromRequestOtherLoss, kFromStartOtherLoss, kLooseOtherLoss};
constexpr std::array kLaterTries{kFromRequest,          kUnpaced,          kLoose,
                                 kFromRequestOtherLoss, kUnpacedOtherLoss, kLooseOtherLoss};

// Real threads do not keep to a long list of holds, so a try repeats only this many of the last.
constexpr std::ptrdiff_t kMostRealHolds = 16;
// A real thread is slower than a simulated one, so a shorter hold would change nothing.
constexpr Duration kShortestLooseHold = milliseconds(10);

// A race with more holds than a try can repeat is aimed loosely after the first try.
TryRules rules_of_try(unsigned nth, bool has_many_holds) {
  TryRules rules = nth < kFirstTries.size()
                       ? kFirstTries[nth]
                       : kLaterTries[(nth - kFirstTries.size()) % kLaterTries.size()];
  if (has_many_holds && nth > 0) rules.aiming = Aiming::loose;
  return rules;
}

std::size_t loose_tries_before(unsigned nth, bool has_many_holds) {
  std::size_t count = 0;
  for (unsigned earlier = 0; earlier < nth; ++earlier)
    if (rules_of_try(earlier, has_many_holds).aiming == Aiming::loose) ++count;
  return count;
}

class RealPlanner {
 public:
  RealPlanner(const System& system, const Scenario& simulated, RealPlan& plan)
      : system_(system), simulated_(simulated), recorded_(*plan.recorded), plan_(plan) {}

  void take(const RunEvent& event) {
    if (event.type == RunEvent::Type::lead) terms_[NodeId(event.party)] = event.term;
    if (event.type == RunEvent::Type::down) terms_[NodeId(event.party)] = 0;
    if (event.type == RunEvent::Type::down || event.type == RunEvent::Type::up)
      is_down_[NodeId(event.party)] = event.type == RunEvent::Type::down;
    if (event.type == RunEvent::Type::fault && injected_.insert(event.fault).second)
      take_fault(simulated_.faults.at(event.fault), event);
    while (refusals_ < recorded_.refusals.size() && recorded_.refusals[refusals_].at <= event.at)
      add_full_disk(recorded_.refusals[refusals_++]);
    while (failures_ < recorded_.failed_calls.size() &&
           recorded_.failed_calls[failures_].at <= event.at)
      add_failed_call(recorded_.failed_calls[failures_++]);
  }

 private:
  using enum FaultKind;
  using Change = RecordedRun::Change;

  void take_fault(FaultEntry fault, const RunEvent& event) {
    if (fault.holds && fault.holds->empty()) return;
    if (!row_of(fault.fault).applies_to_real_programs) return plan_.left_out.push_back(event.text);
    if (fault.after && is_within_message(fault.after->did))
      plan_.left_out.emplace_back("the place within a message at which a fault has begun");
    if (fault.fault == fail_call) {
      const NodeId meant =
          event.peer != 0 ? NodeId(event.peer) : topology_of(simulated_).node_named(fault.node);
      for (const NodeId node : EachOf{candidates_for(meant) & first_nodes(kMaxNodes)})
        keeps_cache_[node] = fault.keeps_cache;
      return;
    }
    if (const Change* const torn =
            recorded_.next_change(Change::Kind::torn_write, event.peer, event.at);
        torn != nullptr && torn->at == event.at)
      plan_.left_out.emplace_back("the write that a kill has ended between two pages");
    if (fault.fault == disk_full) {
      full_until_[NodeId(event.peer)] = event.at + milliseconds(fault.for_ms);
      return;
    }
    if (fault.fault == crash && std::exchange(is_down_[NodeId(event.peer)], true)) return;
    if (fault.fault == crash && !fault.kills) note_limits_of_disk(fault, event);
    plan_.writes_back = plan_.writes_back || fault.survives_percent > 0 || fault.fault == power_cut;
    if (fault.fault == power_cut || fault.fault == strand) {
      add_power_losses(event.at);
      if (fault.fault == power_cut || event.peer == 0) return;
      fault.fault = black_hole;
    }
    if (fault.client == 0) return add(fault, NodeId(event.peer), event.at);
    const Party client = kFirstClient + static_cast<Party>(fault.client) - 1;
    const Change* const start = recorded_.next_change(Change::Kind::disturbance, client, event.at);
    if (start == nullptr || start->until != event.at + milliseconds(fault.for_ms)) return;
    fault.for_ms = (start->until - start->at).us() / 1000;
    add(fault, {}, start->at);
  }

  void note_limits_of_disk(const FaultEntry& fault, const RunEvent& event) {
    const Change* const loss =
        recorded_.next_change(Change::Kind::power_loss, event.peer, event.at);
    if (loss == nullptr || (!fault.torn && fault.survives_percent == 0)) return;
    for (const HarmedFile& file : loss->harmed)
      if ((file.kept_pages.empty() && file.grown_to == 0) ||
          (fault.torn && simulated_.disk.page_sectors < kSectorsOfPage))
        plan_.left_out.push_back("any part of the unsynced data of " + file.path +
                                 " that has survived a power loss; the real disk tears a "
                                 "write only between two pages");
  }

  void add_power_losses(Time at) {
    for (const Change& loss : recorded_.changes) {
      if (loss.kind != Change::Kind::power_loss || loss.at != at) continue;
      const Change* const start =
          recorded_.next_change(Change::Kind::start, loss.machine, at + microseconds(1));
      FaultEntry fault;
      fault.restart_after_ms =
          start == nullptr ? system_.failover_ms : (start->at - at).us() / 1000;
      add(fault, NodeId(loss.machine), at);
    }
  }

  // A real full disk refuses calls at once, so the fault begins at the first simulated ENOSPC.
  void add_full_disk(const RecordedRun::Call& refused) {
    const NodeId node(refused.node);
    const Time until = std::exchange(full_until_[node], Time());
    if (until <= refused.at) return;
    FaultEntry fault;
    fault.fault = disk_full;
    fault.for_ms = (until - refused.at).us() / 1000 + 1;
    add(fault, node, Time(refused.at.us() - 1));
  }

  // A real run does not see the calls that only open a file.
  void add_failed_call(const RecordedRun::FailedCall& failed) {
    if (!failed.what.is_on_file())
      return void(plan_.left_out.emplace_back("the error of a call that only opens a file"));
    FaultEntry fault;
    fault.fault = fail_call;
    fault.error = failed.error;
    fault.keeps_cache = keeps_cache_[NodeId(failed.node)];
    plan_.failed_calls[plan_.scenario.faults.size()] = failed;
    add(fault, NodeId(failed.node), Time(failed.at.us() - 1));
  }

  // A real run mostly begins with the same leaders, but later elections go their own way.
  NodeId meaning_of(NodeId node) const {
    if (!system_.settings_of(node).announces_lead() || terms_[node] == 0) return node;
    const NodeSet peers = role_of(system_.roles, node).nodes;
    for (const NodeId other : EachOf{peers})
      if (terms_[other] > terms_[node]) return node;
    return system_.has_roles ? leader_among(peers) : kWhoLeads;
  }

  // It strikes after all that has happened until `at`, which may be just before the start.
  void add(FaultEntry fault, NodeId node, Time at) {
    if (!node.is_none()) {
      const NodeId meant = meaning_of(node);
      fault.node = meant == kWhoLeads ? "leader" : topology_of(simulated_).name_of(meant);
      if ((fault.after || row_of(fault.fault).ends_calls) && counted_from_[node] <= at)
        plan_.anchors.push_back(anchor_for(node, at));
    }
    fault.after.reset();
    fault.next_leader.reset();
    fault.at_next_append = false;
    fault.site.clear();
    fault.nth = 1;
    strike_at(fault, at + microseconds(1));
    plan_.scenario.faults.push_back(fault);
  }

  Anchor anchor_for(NodeId node, Time at) {
    Anchor anchor{node,
                  meaning_of(node),
                  system_.starts_early ? 1U : 0U,
                  plan_.scenario.faults.size(),
                  std::exchange(counted_from_[node], at + microseconds(1)),
                  at};
    Time serves_from = anchor.life == 1 ? anchor.since : Time::never();
    for (const Change& change : recorded_.changes) {
      if (change.kind != Change::Kind::start || change.machine != node.value() || change.at >= at)
        continue;
      ++anchor.life;
      serves_from = Time::never();
    }
    // A start takes much longer in reality, so only an answer shows that it is over.
    for (const RecordedRun::Try& one : recorded_.tries) {
      if (one.began >= serves_from && one.began <= at && plan_.aiming != Aiming::since_start) {
        anchor.since = one.began;
        anchor.is_since_try = true;
      }
      if (one.end != TryEnd::succeeded || one.ended > at) continue;
      ++anchor.answers;
      const Change* const start =
          recorded_.next_change(Change::Kind::start, node.value(), one.ended);
      if (one.ended >= anchor.since && (start == nullptr || start->at >= at))
        serves_from = std::min(serves_from, one.ended);
    }
    if (plan_.aiming != Aiming::loose || !anchor.is_since_try) count_calls(node, anchor);
    return anchor;
  }

  void count_calls(NodeId node, Anchor& anchor) const {
    constexpr Duration kJustBefore = milliseconds(5);  // too short for a heartbeat to be missed
    const Change* const restart =
        recorded_.next_change(Change::Kind::start, node.value(), std::max(anchor.at, Time(1)));
    Time last_at = Time::never();
    // A start without a delay makes its first calls at the very time of the previous fault.
    std::uint64_t first_of_prompt_start = UINT64_MAX;
    for (const Change& start : recorded_.changes)
      if (start.kind == Change::Kind::start && start.machine == node.value() &&
          !anchor.is_since_try && start.at + microseconds(1) == anchor.since)
        first_of_prompt_start = start.calls_before;
    for (std::size_t nth = 0; nth < (restart ? restart->calls_before : recorded_.calls.size());
         ++nth) {
      const RecordedRun::Call& call = recorded_.calls[nth];
      const bool is_early = call.at < anchor.since && nth < first_of_prompt_start;
      if (call.node != node.value() || is_early || call.at > anchor.at) continue;
      if (call.what.object == CallClass::Object::node && anchor.sends != UINT32_MAX) ++anchor.sends;
      if (!call.what.is_on_file()) continue;
      anchor.calls.push_back(call.what);
      last_at = call.at;
      if (anchor.at - call.at < kJustBefore) anchor.sends = 0;
    }
    anchor.follows_answer = std::ranges::any_of(recorded_.tries, [&](const RecordedRun::Try& one) {
      return one.end == TryEnd::succeeded && last_at < one.answered_at() &&
             one.answered_at() <= anchor.at;
    });
  }

  const System& system_;
  const Scenario& simulated_;
  const RecordedRun& recorded_;
  RealPlan& plan_;
  std::set<std::uint32_t> injected_;
  PerNode<std::uint64_t> terms_{};
  PerNode<bool> is_down_{}, keeps_cache_{};
  PerNode<Time> counted_from_{}, full_until_{};
  std::size_t refusals_ = 0, failures_ = 0;  // of the recorded run, so far
};

// A failure is a race if all its faults only slow things down.
bool is_race(const Scenario& scenario) {
  return std::ranges::all_of(
      scenario.faults, [](const FaultEntry& fault) { return row_of(fault.fault).only_slows; });
}

// Gives a race more requests, closer together and under longer faults, as each is another chance.
void prolong_race(const System& system, RealPlan& plan) {
  constexpr std::int64_t kWrites = 3000, kThinkUs = 1000, kLongerMs = 8000;
  Scenario& scenario = plan.scenario;
  plan.paces_clients = false;
  for (FaultEntry& fault : scenario.faults) fault.for_ms += kLongerMs;
  Range &writes = scenario.workload.writes, &think_us = scenario.workload.think_us;
  writes.min = writes.max = std::max(writes.max, std::min(kWrites, system.max_writes));
  think_us.min = think_us.max = std::min(think_us.max, kThinkUs);
}

// Returns whether each fault passes by itself, so that a system must bear any number of them.
bool has_only_passing_faults(const Scenario& scenario) {
  return std::ranges::all_of(
      scenario.faults, [](const FaultEntry& fault) { return row_of(fault.fault).is_repeatable; });
}

// Returns the node that comes that many places later in its role. Other names stay as they are.
std::string rotated(const System& system, const Topology& topology, const std::string& name,
                    std::int64_t places) {
  for (const Role& role : system.roles)
    for (std::uint32_t nth = 0; nth < count_of(role.founders); ++nth)
      if (topology.name_of(nth_of(role.founders, nth)) == name)
        return topology.name_of(nth_of(role.founders, nth + static_cast<std::uint32_t>(places)));
  return name;
}

// Shrinking leaves faults that are barely long enough, at the nodes that happened to lead or
// follow. So this repeats them in rounds, stretched and at each node in turn, under a steady load.
void repeat_faults(const System& system, RealPlan& plan) {
  constexpr std::array kStretchPercent{150, 100, 200, 125};
  constexpr std::int64_t kMostRounds = 8, kEnoughUs = 20'000'000, kWrites = 500;
  Scenario& scenario = plan.scenario;
  const Topology topology = topology_of(scenario);
  const std::vector<FaultEntry> faults = std::exchange(scenario.faults, {});
  std::int64_t round = 0, end_us = 0;
  for (; round < kMostRounds && end_us < kEnoughUs; ++round) {
    const std::int64_t begin_us = end_us;
    const int percent = kStretchPercent[static_cast<std::size_t>(round) % kStretchPercent.size()];
    for (FaultEntry fault : faults) {
      strike_at(fault, Time(begin_us + fault.time_us() * percent / 100));
      fault.for_ms = fault.for_ms * percent / 100;
      fault.by_us = fault.by_us * percent / 100;
      fault.node = rotated(system, topology, fault.node, round);
      fault.peer = rotated(system, topology, fault.peer, round);
      for (std::vector<std::string>& side : fault.sides)
        for (std::string& name : side) name = rotated(system, topology, name, round);
      end_us = std::max(end_us, fault.time_us() + (fault.for_ms + system.failover_ms) * 1000);
      scenario.faults.push_back(fault);
    }
  }
  plan.rounds = round;
  plan.anchors.clear();
  plan.paces_clients = false;
  WorkloadSpec& load = scenario.workload;
  if (load.writes.max == 0) return;
  load.writes.min = load.writes.max =
      std::max(load.writes.max, std::min(kWrites, system.max_writes));
  load.burst = {1, 1};
  load.period_us = end_us * std::min(load.clients.max, system.max_clients) / load.writes.max;
  load.think_us.min = load.think_us.max = std::min(load.think_us.max, load.period_us / 4);
}

// The last hold of each class, the latest first. Earlier holds mostly just lead up to the failure.
std::vector<RecordedRun::HeldCall> last_holds(const RecordedRun& recorded) {
  constexpr std::size_t kClasses = 3;
  std::vector<RecordedRun::HeldCall> holds;
  for (auto one = recorded.holds.rbegin(); one != recorded.holds.rend(); ++one)
    if (holds.size() < kClasses && std::ranges::none_of(holds, [one](const auto& later) {
          return later.node == one->node && later.what == one->what;
        }))
      holds.push_back(*one);
  return holds;
}

}  // namespace

// After a failed sync the machine is restarted.
bool RealPlan::has_power_loss() const {
  return std::ranges::any_of(scenario.faults,
                             [](const FaultEntry& fault) {
                               return (fault.fault == FaultKind::crash && !fault.kills) ||
                                      fault.fault == FaultKind::fail_sync;
                             }) ||
         std::ranges::any_of(failed_calls,
                             [](const auto& one) { return one.second.what.is_sync(); });
}

const RecordedRun::Call* RealPlan::refusal_of(const CallClass& call) const {
  const auto found = std::ranges::find(recorded->refusals, call, &RecordedRun::Call::what);
  return found == recorded->refusals.end() ? nullptr : &*found;
}

const HarmedFiles* RealPlan::unwritten_files(NodeId node, Time at) const {
  const HarmedFiles* files = nullptr;
  for (const RecordedRun::Change& loss : recorded->changes)
    if (writes_back && loss.kind == RecordedRun::Change::Kind::power_loss &&
        loss.at + microseconds(1) == at && (files == nullptr || loss.machine == node.value()))
      files = &loss.harmed;
  return files;
}

System system_of(const System& system, const Scenario& scenario, const RecordedRun& recorded) {
  Plan plan;
  draw_plan(scenario, scenario.seed, plan);
  const System sized = system
                           .resized(plan.world.nodes - plan.world.spares, plan.world.spares,
                                    chosen_in(system.choices, scenario, plan.world.seed))
                           .with_harmless_signs(scenario.offers.harmless_signs);
  // If a node has failed amid the data, a real one may need a few more writes for that.
  if (const FirstData& data = recorded.first_data; data.keys > 0)
    return sized.with_data(
        {recorded.has_failed_warm_up ? FirstData::kMostKeys : data.keys, data.longest_value});
  return extras_of(scenario).first_start && sized.may_skip_warm_up() ? sized.at_first_start()
                                                                     : sized;
}

RealPlan plan_real_run(const System& system, const Scenario& scenario, const RecordedRun& recorded,
                       const std::vector<RunEvent>& events, unsigned nth) {
  // Only the planned faults tell whether it is a race, so the anchors follow the usual rules.
  RealPlan plan{&recorded, rules_of_try(nth, /*has_many_holds=*/false).aiming, false, true,
                scenario};
  plan.scenario.faults.clear();
  if (std::exchange(plan.scenario.expect, {}) != ExpectSpec())
    plan.left_out.emplace_back("the scenario's `expect`, which only the simulated run checks");
  RealPlanner planner(system, scenario, plan);
  for (const RunEvent& event : events) planner.take(event);
  plan.has_links = !system.shares_localhost ||
                   std::ranges::any_of(plan.scenario.faults, [](const FaultEntry& fault) {
                     return row_of(fault.fault).target == FaultTarget::links;
                   });
  if (const NetworkSpec& udp = scenario.network;
      udp.lost_percent + udp.late_percent + udp.twice_percent > 0)
    plan.left_out.emplace_back("datagrams that are lost, late or repeated without a fault");
  const bool has_many_holds = is_race(plan.scenario) && std::ssize(recorded.holds) > kMostRealHolds;
  const TryRules rules = rules_of_try(nth, has_many_holds);
  plan.aiming = rules.aiming;
  plan.writes_back = plan.writes_back != rules.inverts_write_back;
  plan.paces_clients = rules.paces_clients;
  if (plan.aiming != Aiming::loose) {
    plan.holds.assign(recorded.holds.end() - std::min(kMostRealHolds, std::ssize(recorded.holds)),
                      recorded.holds.end());
    return plan;
  }
  // The loose tries hold one class of calls after the other, and then all of them.
  plan.holds = last_holds(recorded);
  if (const std::size_t turn = loose_tries_before(nth, has_many_holds) % (plan.holds.size() + 1);
      turn < plan.holds.size())
    plan.holds = {plan.holds[turn]};
  for (RecordedRun::HeldCall& hold : plan.holds)
    hold.lasts = std::max(hold.lasts, kShortestLooseHold);
  if (is_race(plan.scenario))
    prolong_race(system, plan);
  else if (has_only_passing_faults(plan.scenario))
    repeat_faults(system, plan);
  return plan;
}

}  // namespace quorate::sim::program
