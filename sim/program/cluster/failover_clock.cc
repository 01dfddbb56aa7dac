#include "sim/program/cluster/failover_clock.h"

#include "reports/failover_text.h"

namespace quorate::sim::program {

namespace {

bool reaches_majority(const World& world, NodeId node) {
  const auto runs = [&](NodeId one) {
    return world.is_up(one) && world.paused_until(one) <= world.now();
  };
  std::uint32_t reached = 0;
  for (Party from = node.value(), to = 1; to <= world.node_count(); ++to)
    if (runs(NodeId(to)) && world.link(from, to).blocked_until <= world.now() &&
        world.link(to, from).blocked_until <= world.now())
      ++reached;
  return runs(node) && 2 * reached > world.node_count();
}

bool has_any_majority(const World& world) {
  for (Party node = 1; node <= world.node_count(); ++node)
    if (reaches_majority(world, NodeId(node))) return true;
  return false;
}

}  // namespace

void FailoverClock::look(const World& world, const System& system, NodeId leader) {
  if (!leader.is_none() && leader != leader_) {
    if (lost_at_ != Time::never() && !system.leader.empty()) count(world.now(), system);
    leader_ = leader;
    has_majority_ = false;
    lost_at_ = Time::never();
  }
  if (leader_.is_none() || system.spares > 0) return;
  const bool had_majority = std::exchange(has_majority_, reaches_majority(world, leader_));
  if (had_majority && !has_majority_) {
    lost_at_ = world.now();
    failed_at_.clear();
  }
  if (lost_at_ == Time::never()) return;
  // A leader that has crashed does not lead again just because it is back.
  const bool is_leaderless = !has_majority_ || (leader.is_none() && !system.leader.empty());
  if (!is_leaderless || !has_any_majority(world)) lost_at_ = Time::never();
}

void FailoverClock::tried_write(const World& world, const System& system, NodeId node,
                                Time tried_at, bool is_confirmed) {
  if (tried_at < lost_at_) return;
  if (!is_confirmed) {
    if (system.aims_clients() && node != leader_ && reaches_majority(world, node))
      failed_at_[node] = tried_at;
    return;
  }
  if (!failed_at_.empty() && system.leader.empty())
    count(Time((std::max(failed_at_[node], lost_at_).us() + world.now().us()) / 2), system);
  lost_at_ = Time::never();
}

void FailoverClock::count(Time end, const System& system) {
  ++observations[reports::failover_of((end - lost_at_).us(), system.failover_ms)];
}

}  // namespace quorate::sim::program
