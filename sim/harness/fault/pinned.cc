#include "sim/harness/fault/pinned.h"

#include <algorithm>

#include "sim/harness/fault/plan.h"
#include "sim/harness/spec/topology.h"

namespace quorate::sim {

namespace {

Range only(std::int64_t value) { return {value, value}; }
std::string name_of(NodeId node, const Topology& topology) {
  if (node.is_none()) return {};
  if (node == kWhoLeads) return "leader";
  if (node == kWhoActed) return "actor";
  return topology.name_of(node);
}

// The other way round than plan.cc resolves it.
FaultEntry entry_of(const PlannedFault& fault, const Topology& topology) {
  FaultEntry entry;
  entry.fault = fault.kind;
  if (fault.after)
    entry.after = After{name_of(fault.after->node, topology),
                        fault.after->did,
                        static_cast<std::int64_t>(fault.after->lsn.value()),
                        fault.at.us() / 1000,
                        fault.wait.us(),
                        fault.after->since,
                        fault.after->nth};
  else
    strike_at(entry, fault.at);
  entry.node = name_of(fault.node, topology);
  const std::int64_t for_ms = fault.lasts.us() / 1000;
  if (fault.restart_after) entry.restart_after_ms = fault.restart_after->us() / 1000;
  entry.site = fault.site;
  entry.nth = fault.nth;
  entry.torn = fault.torn;
  if (fault.kind == FaultKind::crash) {
    if (fault.of_next_leader) entry.next_leader = NextLeader{for_ms, fault.by.us()};
    entry.kills = fault.kills;
    entry.at_next_append = fault.at_next_append;
    entry.survives_percent = fault.kills ? 0 : fault.survives_percent;
    return entry;
  }
  if (row_of(fault.kind).takes("peer") || row_of(fault.kind).takes("subject"))
    entry.peer = name_of(fault.peer, topology);
  for (const NodeSet side : fault.named_sides.all()) {
    std::vector<std::string>& names = entry.sides.emplace_back();
    for (const NodeId node : EachOf{side}) names.push_back(topology.name_of(node));
  }
  entry.name = fault.action;
  entry.subject_is = fault.subject_is;
  entry.back = fault.is_back;
  entry.how = fault.how;
  entry.sites = fault.sites;
  if (fault.holds != nullptr) entry.holds = *fault.holds;
  entry.client = fault.client;
  entry.error = fault.error;
  entry.keeps_cache = fault.keeps_cache;
  entry.for_ms = for_ms;
  entry.by_us = fault.by.us();
  entry.direction = fault.direction;
  entry.part = fault.part;
  entry.ack = fault.ack;
  entry.lsn = static_cast<std::int64_t>(fault.lsn.value());
  entry.count = fault.count;
  entry.group = fault.group;
  entry.among_last = fault.among_last;
  entry.room_bytes = static_cast<std::int64_t>(fault.room.value());
  return entry;
}

}  // namespace

void strike_at(FaultEntry& fault, Time at) {
  const bool is_whole = at.us() % 1000 == 0;
  fault.at_ms = is_whole ? at.us() / 1000 : 0;
  fault.at_us = is_whole ? 0 : at.us();
}

Scenario pinned(const Scenario& scenario, std::uint64_t seed) {
  Plan plan;
  Scenario result = draw_plan(scenario, seed, plan);
  const Topology& topology = topology_of(result);
  result.seed = seed;
  result.cluster.*topology.size = only(plan.world.nodes - topology.uncounted());
  result.cluster.spares = only(plan.world.spares);
  result.clock.call_us = plan.world.clock.call_us;

  WorkloadSpec& workload = result.workload;
  workload.pipeline = only(plan.pipeline);
  if (workload.operations.empty()) {
    workload.clients = only(plan.clients);
    workload.keys = only(plan.keys);
    workload.first_key = only(plan.first_key);
    workload.writes = only(plan.writes);
    workload.value_bytes = only(static_cast<std::int64_t>(plan.value_bytes));
    workload.think_us = only(plan.think.us());
    workload.burst = only(plan.burst);
    workload.period_us = plan.period.us();
    workload.overdue_writes = plan.overdue_writes;
  }
  result.faults.clear();
  for (const PlannedFault& fault : plan.faults) result.faults.push_back(entry_of(fault, topology));
  result.random_faults = {};
  result.offers.sites.clear();
  result.offers.tours.reset();
  result.shares = 0;
  return result;
}

}  // namespace quorate::sim
