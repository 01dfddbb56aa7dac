#include "sim/harness/fault/episodes.h"

#include <algorithm>

#include "sim/harness/fault/peer_groups.h"
#include "sim/harness/spec/action_names.h"

namespace quorate::sim {

namespace {

// Its times are percentages of the window.
class EpisodePlanner {
 public:
  EpisodePlanner(const PeerGroup& peers, Plan& plan)
      : peers_(peers), offers_(*peers.offers), plan_(plan) {}

  void add(Episode episode) {
    if (count_of(peers_.founders | peers_.spares) < 2) return;
    switch (episode) {
      case Episode::none: break;
      case Episode::catch_up: return catch_up();
      case Episode::failover: return failover();
      case Episode::new_member: return new_member();
      case Episode::bare_quorum: return bare_quorum();
      case Episode::rival: return rival();
    }
  }

  NodeSet absent() const { return absent_; }

 private:
  static constexpr std::int64_t kLeaves = 10, kReturns = 60;

  // The leader drops the part of its log that the absent node lacks.
  void catch_up() {
    take_away(nth_of(peers_.founders, count_of(peers_.founders) - 1),
              {FaultKind::crash, FaultKind::black_hole}, kLeaves, kReturns);
    do_upkeep(45);
  }

  // The leader keeps logging writes that it can't commit.
  void failover() {
    take_away(peers_.leader, {FaultKind::black_hole, FaultKind::partition}, kLeaves, kReturns);
    act("transfer", 85);
  }

  void new_member() {
    if (peers_.spares == 0) return;
    const NodeId spare = first_of(peers_.spares);
    do_upkeep(20);
    act("add", 30, spare);
    act("promote", 55, spare);
    act("remove", 75);
  }

  // A node that is down refuses clients at once, so they get further than with one that is cut off.
  void bare_quorum() {
    constexpr std::int64_t kSwap = 100, kLeaderReturns = 160;
    const std::uint32_t size = count_of(peers_.founders);
    if (size < 3) return;
    const std::uint64_t first = Choice(plan_.world.seed).below(size, Purpose::fault_victim, 1, 0);
    for (std::uint32_t nth = 0; nth < (size - 1) / 2; ++nth) {
      const NodeId node = nth_of(peers_.founders, first + nth);
      take_away(node, {FaultKind::crash, FaultKind::black_hole}, 0, kSwap);
      absent_ |= bit(node);
    }
    take_away(peers_.leader, {FaultKind::crash, FaultKind::black_hole}, kSwap, kLeaderReturns);
    if (!offers_.has_fault(FaultKind::power_cut)) return;
    PlannedFault& cut = add_fault(FaultKind::power_cut, first_of(peers_.founders), kSwap);
    cut.lasts = part(1);
    if (!plan_.world.roles.empty()) cut.peer = group_of(peers_.nodes);
  }

  // The plan does not know who will lead, so the restart may as well hit the leader.
  void rival() {
    constexpr std::int64_t kAlone = 100, kAloneForMs = 500;
    const std::uint32_t size = count_of(peers_.founders);
    if (size < 2 || !offers_.has_fault(FaultKind::partition)) return;
    const auto draw = [this](std::uint64_t bound, std::uint64_t nth) {
      return Choice(plan_.world.seed).below(bound, Purpose::fault_victim, 1, nth);
    };
    const std::uint64_t first = draw(size, 0);
    const Duration alone_for = milliseconds(offers_.slowed(kAloneForMs));
    PlannedFault& link = add_fault(FaultKind::partition, peers_.leader, kLeaves);
    link.peer = nth_of(peers_.founders, first);
    link.lasts = part(kAlone - kLeaves) + alone_for;
    PlannedFault& rest = add_fault(FaultKind::partition, peers_.leader, kAlone);
    rest.lasts = alone_for;
    if (!plan_.world.roles.empty()) rest.peer = group_of(peers_.nodes);
    if (draw(4, 1) == 0 || !offers_.has_fault(FaultKind::crash)) return;
    PlannedFault& restart =
        add_fault(FaultKind::crash, nth_of(peers_.founders, first + 1 + draw(size - 1, 2)), kAlone);
    restart.kills = true;
    restart.restart_after = Duration();
  }

  // Uses the first of the kinds that the nodes are tested with.
  void take_away(NodeId node, std::initializer_list<FaultKind> kinds, std::int64_t leaves,
                 std::int64_t returns) {
    const auto* const kind =
        std::ranges::find_if(kinds, [this](FaultKind one) { return offers_.has_fault(one); });
    if (kind == kinds.end()) return;
    PlannedFault& fault = add_fault(*kind, node, leaves);
    fault.kills = *kind == FaultKind::crash;
    (fault.kills ? fault.restart_after.emplace() : fault.lasts) = part(returns - leaves);
    if (!fault.kills && !plan_.world.roles.empty()) fault.peer = group_of(peers_.nodes);
  }

  // The actions take turns, since a node may refuse one while it is busy with another.
  void do_upkeep(std::int64_t from) {
    constexpr std::int64_t kTimeForAll = 10;
    const std::vector<std::string_view> actions = actions_meant_by(kAnyUpkeep, offers_);
    std::int64_t turn = 0;
    for (const std::string_view action : actions)
      act(action, from + kTimeForAll * turn++ / std::ssize(actions));
  }

  void act(std::string_view action, std::int64_t at, NodeId subject = {}) {
    if (!offers_.has_fault(FaultKind::action) || !offers_.has_action(action)) return;
    PlannedFault& fault = add_fault(FaultKind::action, peers_.leader, at);
    fault.action = action;
    fault.peer = subject;
  }

  PlannedFault& add_fault(FaultKind kind, NodeId node, std::int64_t at) {
    PlannedFault& fault = plan_.faults.emplace_back();
    fault.kind = kind;
    fault.node = node;
    fault.at = Time() + part(at);
    return fault;
  }

  Duration part(std::int64_t percent) const {
    return milliseconds(std::max<std::int64_t>(plan_.fault_window_ms * percent / 100, 1));
  }

  const PeerGroup& peers_;
  const Offers& offers_;
  Plan& plan_;
  NodeSet absent_ = 0;
};

}  // namespace

NodeSet add_episode(const Scenario& scenario, Plan& plan) {
  NodeSet absent = 0;
  for (const PeerGroup& peers : peer_groups(scenario, plan.world)) {
    EpisodePlanner planner(peers, plan);
    planner.add(scenario.random_faults.episode);
    absent |= planner.absent();
  }
  return absent;
}

void avoid_absent_nodes(const Scenario& scenario, const WorldSettings& world, NodeSet absent,
                        std::span<PlannedFault> faults) {
  for (const PeerGroup& peers : peer_groups(scenario, world)) {
    // The same node for all faults, so that those that were drawn for one node stay together.
    const auto move = [&](NodeId& node) {
      if (!node.is_none() && node < kWhoLeads && contains(absent & peers.founders, node))
        node = nth_of(peers.founders & ~absent, world.seed + node.value());
    };
    for (PlannedFault& fault : faults) {
      if (!fault.site.empty()) continue;  // only that node may have the site
      const NodeId drawn = fault.node;
      move(fault.node);
      if (fault.after) move(fault.after->node);
      if (fault.peer == fault.node && fault.node != drawn) fault.peer = NodeId();
    }
  }
}

}  // namespace quorate::sim
