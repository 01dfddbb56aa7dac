#include "sim/harness/fault/final_faults.h"

#include <algorithm>
#include <array>

#include "sim/harness/fault/variations.h"
#include "sim/harness/scenario/scenario_keys.h"

namespace quorate::sim {

namespace {

class FinalFaults {
 public:
  FinalFaults(const Scenario& scenario, Time after, Plan& plan)
      : scenario_(scenario), drawn_kinds_(random_fault_kinds(scenario)), plan_(plan), at_(after) {}

  // Returns a time by which the nodes have probably connected again.
  Time cut_connections() {
    const NodeSet nodes = targets_of(FaultKind::cut);
    if (count_of(nodes) < 2) return {};
    wait(kCatchUpMs);
    // The cuts of the others cover all links of the first node.
    for (const NodeId node : EachOf{nodes & ~bit(first_of(nodes))})
      take_away(FaultKind::cut, node, 0);
    wait(kReconnectMs);
    return at_;
  }

  // Nodes that restart together can't repair each other from their memory. A system that is spared
  // power cuts may need an operator after that, so its nodes always take turns.
  void restart_nodes(bool prefers_together) {
    const bool is_together =
        prefers_together && scenario_.offers.has_fault(FaultKind::power_cut) &&
        (targets_of(FaultKind::crash) & ~exposed_to(scenario_.roles, FaultKind::power_cut)) == 0;
    if (is_together) wait(kCatchUpMs);
    for (const NodeId node : EachOf{targets_of(FaultKind::crash)}) {
      if (!is_together) wait(kCatchUpMs);
      take_away(FaultKind::crash, node, kRestartMs);
    }
  }

  void depose_leaders() {
    wait(kCatchUpMs);
    if (scenario_.roles.empty()) depose(kWhoLeads, first_nodes(plan_.world.nodes));
    for (const Role& role : scenario_.roles)
      if (role.has_leader) depose(leader_among(role.nodes), role.nodes);
    wait(kElectionMs);
  }

 private:
  // For the swarms' failover of 200 ms. An election may need a second round.
  static constexpr std::int64_t kCatchUpMs = 300, kReconnectMs = 100, kRestartMs = 10,
                                kElectionMs = 400;

  NodeSet targets_of(FaultKind kind) const {
    if (!scenario_.offers.has_fault(kind)) return 0;
    return exposed_to(scenario_.roles, kind) & first_nodes(plan_.world.nodes);
  }

  // A leader that is only cut off keeps its memory, and may come to lead again with it.
  void depose(NodeId leader, NodeSet peers) {
    std::array kinds{FaultKind::black_hole, FaultKind::partition, FaultKind::crash};
    std::stable_partition(kinds.begin(), kinds.end(),
                          [this](FaultKind kind) { return (drawn_kinds_ & bit_of(kind)) != 0; });
    for (const FaultKind kind : kinds)
      if (count_of(targets_of(kind) & peers) > 1) return take_away(kind, leader, kElectionMs);
  }

  void take_away(FaultKind kind, NodeId node, std::int64_t ms) {
    if (at_ > Time() + milliseconds(reading::kLongestMs)) return;  // no file could list it
    PlannedFault& fault = plan_.faults.emplace_back();
    fault.kind = kind;
    fault.node = node;
    fault.at = at_;
    fault.kills = kind == FaultKind::crash;
    if (fault.kills)
      fault.restart_after = scaled(ms);
    else
      fault.lasts = scaled(ms);
  }

  void wait(std::int64_t ms) { at_ = at_ + scaled(ms); }
  Duration scaled(std::int64_t ms) const { return milliseconds(scenario_.offers.slowed(ms)); }

  const Scenario& scenario_;
  FaultKindSet drawn_kinds_;
  Plan& plan_;
  Time at_;
};

}  // namespace

Time draw_final_faults(const Scenario& scenario, const Choice& choice, Time after, Plan& plan) {
  const RandomFaultsSpec& spec = scenario.random_faults;
  FinalFaults faults(scenario, after, plan);
  Time writes_until;
  if (choice.percent(spec.final_cut_percent, Purpose::final_faults, 0, 3))
    writes_until = faults.cut_connections();
  if (choice.percent(spec.final_restart_percent, Purpose::final_faults, 0, 0))
    faults.restart_nodes(choice.percent(50, Purpose::final_faults, 0, 1));
  for (auto left = choice.in(spec.final_failovers, Purpose::final_faults, 0, 2); left > 0; --left)
    faults.depose_leaders();
  return writes_until;
}

}  // namespace quorate::sim
