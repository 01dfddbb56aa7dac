#include "sim/harness/fault/plan.h"

#include <algorithm>

#include "sim/harness/fault/episodes.h"
#include "sim/harness/fault/final_faults.h"
#include "sim/harness/fault/procedures.h"
#include "sim/harness/fault/provoked_events.h"
#include "sim/harness/fault/random_faults.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/spec/topology.h"

namespace quorate::sim {

namespace {

PlannedFault resolve(const FaultEntry& entry, const Topology& topology) {
  PlannedFault fault;
  fault.kind = entry.fault;
  fault.at = Time(entry.time_us());
  fault.node = topology.node_named(entry.node);
  fault.peer = topology.node_named(entry.peer);
  fault.lasts = milliseconds(entry.for_ms);
  fault.by = microseconds(entry.by_us);
  if (entry.restart_after_ms) fault.restart_after = milliseconds(*entry.restart_after_ms);
  fault.survives_percent = entry.survives_percent;
  fault.torn = entry.torn;
  fault.kills = entry.kills;
  fault.at_next_append = entry.at_next_append;
  if (entry.next_leader) {
    fault.of_next_leader = true;
    fault.lasts = milliseconds(entry.next_leader->within_ms);
    fault.by = microseconds(entry.next_leader->after_us);
  }
  fault.direction = entry.direction;
  fault.part = entry.part;
  fault.ack = entry.ack;
  fault.lsn = Lsn(static_cast<std::uint64_t>(entry.lsn));
  fault.count = entry.count;
  fault.room = ByteCount(static_cast<std::uint64_t>(entry.room_bytes));
  fault.among_last = entry.among_last;
  fault.group = entry.group;
  fault.action = entry.name;
  fault.subject_is = entry.subject_is;
  fault.is_back = entry.back;
  fault.how = entry.how;
  fault.sites = entry.sites;
  if (entry.holds) fault.holds = &*entry.holds;
  fault.site = entry.site;
  fault.nth = entry.nth;
  fault.error = entry.error;
  fault.keeps_cache = entry.keeps_cache;
  fault.client = static_cast<std::uint32_t>(entry.client);
  if (entry.after) {
    fault.at = Time() + milliseconds(entry.after->from_ms);
    fault.wait = microseconds(entry.after->wait_us);
    fault.after = ArmedMoment{topology.node_named(entry.after->node), entry.after->did,
                              Lsn(static_cast<std::uint64_t>(entry.after->lsn)), 0, false};
    fault.after->since = entry.after->since;
    fault.after->nth = entry.after->nth;
  }
  return fault;
}

// Leaves out the nodes that this seed's cluster does not have.
NamedSides sides_of(const FaultEntry& entry, const Topology& topology, NodeSet cluster) {
  NamedSides sides;
  for (const std::vector<std::string>& names : entry.sides) {
    NodeSet side = 0;
    for (const std::string& name : names) side |= candidates_for(topology.node_named(name));
    sides.add(side & cluster);
  }
  return sides;
}

Range draw_call_time(Range range, const Choice& choice) {
  const auto doublings = std::bit_width(static_cast<std::uint64_t>(range.max / range.min));
  range.min <<= choice.below(static_cast<unsigned>(doublings), Purpose::plan_call_time, 0, 0);
  range.max = std::min(range.max, 2 * range.min - 1);
  const std::int64_t us = choice.in(range, Purpose::plan_call_time, 0, 1);
  return {us, us};
}

// All but the random faults.
const Scenario& draw_settings(const Scenario& given, std::uint64_t seed, Plan& plan) {
  plan.variations = variations_on(given, seed);
  const Scenario& scenario = varied(given, plan.variations, plan.storage);
  const Choice choice(seed);
  const auto draw = [&choice](const Range& range, Purpose purpose) {
    return choice.in(range, purpose, 0, 0);
  };
  const Topology& topology = topology_of(scenario);
  plan.world.nodes =
      static_cast<std::uint32_t>(draw(scenario.cluster.*topology.size, Purpose::plan_followers)) +
      topology.uncounted();
  const std::int64_t spares =
      scenario.offers.has_action("add") ? draw(scenario.cluster.spares, Purpose::plan_spares) : 0;
  plan.world.spares = std::min(static_cast<std::uint32_t>(spares), plan.world.nodes - 1);
  plan.world.network = scenario.network;
  plan.world.disk = scenario.disk;
  plan.world.clock = scenario.clock;
  plan.world.clock.call_us = draw_call_time(scenario.clock.call_us, choice);
  plan.world.seed = seed;
  plan.world.roles = scenario.roles;
  const WorkloadSpec& workload = scenario.workload;
  plan.clients = static_cast<std::uint32_t>(draw(workload.clients, Purpose::plan_clients));
  for (const Operation& operation : workload.operations)
    plan.clients = std::max(plan.clients, static_cast<std::uint32_t>(operation.client));
  plan.keys = static_cast<std::uint32_t>(draw(workload.keys, Purpose::plan_keys));
  plan.first_key = static_cast<std::uint32_t>(draw(workload.first_key, Purpose::plan_first_key));
  plan.writes = static_cast<std::uint32_t>(draw(workload.writes, Purpose::plan_writes));
  plan.value_bytes = static_cast<std::size_t>(std::min(
      draw(workload.value_bytes, Purpose::plan_value_bytes), scenario.offers.most_value_bytes));
  plan.think = microseconds(draw(workload.think_us, Purpose::plan_think));
  plan.burst = static_cast<std::uint32_t>(draw(workload.burst, Purpose::plan_burst));
  plan.period = microseconds(workload.period_us);
  plan.overdue_writes = static_cast<std::uint32_t>(workload.overdue_writes);
  plan.pipeline = static_cast<std::uint32_t>(draw(workload.pipeline, Purpose::plan_pipeline));
  plan.faults.clear();
  for (std::uint32_t entry = 0; entry < scenario.faults.size(); ++entry) {
    PlannedFault fault = resolve(scenario.faults[entry], topology);
    fault.entry = entry;
    // A seed that draws fewer nodes leaves out what concerns the others.
    const NodeId last(plan.world.nodes);
    const auto is_left_out = [last](NodeId named) { return named > last && named < kWhoLeads; };
    if (is_left_out(fault.node) || is_left_out(fault.peer) ||
        (fault.after && is_left_out(fault.after->node)))
      continue;
    fault.named_sides = sides_of(scenario.faults[entry], topology, first_nodes(plan.world.nodes));
    if (!scenario.faults[entry].sides.empty() && fault.named_sides.all().size() < 2) continue;
    plan.faults.push_back(fault);
  }
  plan.fault_window_ms = draw(scenario.random_faults.window_ms, Purpose::fault_at);
  return scenario;
}

Time expected_end_of_faults(const Plan& plan) {
  Time end;
  for (const PlannedFault& fault : plan.faults) {
    if (row_of(fault.kind).needs_cause) continue;  // most runs never meet it
    const Duration aftermath = row_of(fault.kind).lingers ? fault.by : Duration();
    end = std::max(end, fault.at + fault.restart_after.value_or(fault.lasts) + aftermath);
  }
  return end;
}

// A fault that waits for a few steps of a node needs requests that cause them, so a quarter of the
// requests come after its time.
Time end_of_load(const RandomFaultsSpec& spec, const Plan& plan) {
  Time end = expected_end_of_faults(plan);
  if (spec.episode != Episode::none)
    end = std::max(end, Time() + milliseconds(plan.fault_window_ms));
  for (const PlannedFault& fault : plan.faults)
    if (spec.provokes_events && (fault.after || !fault.site.empty()))
      end = std::max(end, Time(fault.at.us() * 4 / 3) + fault.restart_after.value_or(Duration()));
  return end;
}

// The last burst begins at `end`. Thinking takes at most half of a period, so that a client catches
// up after an outage.
void spread_load(const WorkloadSpec& workload, Time end, Plan& plan) {
  constexpr std::int64_t kLongestPeriodUs = 60'000'000;
  constexpr std::uint32_t kFewestBursts = 4;
  const std::uint32_t writes = std::max(plan.writes / plan.clients, 2U);
  plan.burst = std::clamp(writes / kFewestBursts, 1U, plan.burst);
  const std::uint32_t last_burst = (std::max(plan.writes, 1U) - 1) / plan.clients / plan.burst;
  plan.period = microseconds(std::min(end.us() / std::max(last_burst, 1U), kLongestPeriodUs));
  const std::int64_t per_request =
      plan.period.us() / plan.burst * (100 - workload.reads_percent) / 100;
  plan.think = std::min(plan.think, microseconds(per_request / 2));
}

}  // namespace

const Scenario& draw_plan(const Scenario& given, std::uint64_t seed, Plan& plan) {
  seed += static_cast<std::uint64_t>(given.salt);
  const Scenario& scenario = draw_settings(given, seed, plan);
  const RandomFaultsSpec& spec = scenario.random_faults;
  const NodeSet absent = spec.episode == Episode::none ? 0 : add_episode(scenario, plan);
  const std::size_t fixed = plan.faults.size();
  SiteFaults sites(scenario, plan);
  for (const RandomFault& kind : spec.faults)
    if (!kind.procedures.empty())
      draw_procedures(scenario, kind, Choice(seed), plan);
    else
      draw_random_faults(scenario, kind, Choice(seed), sites, plan);
  if (absent != 0)
    avoid_absent_nodes(scenario, plan.world, absent, std::span(plan.faults).subspan(fixed));
  if (spec.provokes_events) provoke_events(plan);
  const bool has_load_of_tour = sites.follow_tour();
  const Time load_until = end_of_load(spec, plan);
  const Time final_load_until =
      draw_final_faults(scenario, Choice(seed), expected_end_of_faults(plan), plan);
  if (spec.spreads_load && !has_load_of_tour)
    spread_load(scenario.workload, std::max(load_until, final_load_until), plan);
  return scenario;
}

}  // namespace quorate::sim
