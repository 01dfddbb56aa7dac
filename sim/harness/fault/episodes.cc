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
    }
  }

 private:
  static constexpr std::int64_t kLeaves = 10, kReturns = 60;

  // The leader drops the part of its log that the absent node lacks.
  void catch_up() {
    take_away(nth_of(peers_.founders, count_of(peers_.founders) - 1),
              {FaultKind::crash, FaultKind::black_hole});
    do_upkeep(45);
  }

  // The leader keeps logging writes that it can't commit.
  void failover() {
    take_away(peers_.leader, {FaultKind::black_hole, FaultKind::partition});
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

  // Uses the first of the kinds that the nodes are tested with.
  void take_away(NodeId node, std::initializer_list<FaultKind> kinds) {
    const auto* const kind =
        std::ranges::find_if(kinds, [this](FaultKind one) { return offers_.has_fault(one); });
    if (kind == kinds.end()) return;
    PlannedFault& fault = add_fault(*kind, node, kLeaves);
    fault.kills = *kind == FaultKind::crash;
    (fault.kills ? fault.restart_after.emplace() : fault.lasts) = part(kReturns - kLeaves);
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
};

}  // namespace

void add_episode(const Scenario& scenario, Plan& plan) {
  for (const PeerGroup& peers : peer_groups(scenario, plan.world))
    EpisodePlanner(peers, plan).add(scenario.random_faults.episode);
}

}  // namespace quorate::sim
