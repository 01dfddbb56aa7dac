#include "sim/program/cluster/node_status.h"

#include "sim/world/voters.h"

namespace quorate::sim::program {

NodeStatus::NodeStatus(const System& system, const World& world) : system_(system), world_(world) {
  for (Party n = 1; n <= world.node_count(); ++n) {
    Node& node = all_[NodeId(n)];
    node.joins = n > system.founders();
    if (!node.joins && system.starts_early) node.state = NodeState::up;
  }
  if (system.has_action("add") || system.has_action("remove")) voters_ = world.founders();
}

void NodeStatus::enter(NodeId node, NodeState state) {
  all_[node].had_long_life = has_stayed_up(node);
  all_[node].state = state;
  if (state != NodeState::up) return;
  all_[node].started_at = world_.now();
  all_[node].disk_error_at = Time::never();
}

bool NodeStatus::has_stayed_up(NodeId node) const {
  const Node& own = all_[node];
  return own.had_long_life || (own.state == NodeState::up &&
                               world_.now() >= own.started_at + milliseconds(system_.failover_ms));
}

// ---- role

void NodeStatus::answered_client(NodeId node) {
  last_to_answer_ = node;
  all_[node].has_answered = true;
}

void NodeStatus::lost_processes(NodeId node) {
  if (leader_ == node) leader_ = {};
  if (last_to_answer_ == node) last_to_answer_ = {};
}

void NodeStatus::wiped(NodeId node) {
  all_[node].has_answered = false;
  all_[node].joins = true;
}

void NodeStatus::removed(NodeId node) {
  voters_ &= ~bit(node);
  all_[node].is_removed = true;
}

// ---- excuses

void NodeStatus::disk_error(NodeId node, DiskError error) {
  all_[node].disk_error_at = world_.now();
  if (error == DiskError::failed_transfer) damaged(node);
}

void NodeStatus::delayed(NodeId node, Time until) {
  all_[node].delayed_until = std::max(all_[node].delayed_until, until);
}

bool NodeStatus::is_well_since(NodeId node, Time since) const {
  const Node& own = all_[node];
  const SimDisk& disk = world_.disk(node);
  return world_.is_up(node) && !own.is_damaged && !own.joins &&
         since >=
             std::max({own.started_at + milliseconds(system_.failover_ms), own.delayed_until,
                       world_.paused_until(node), disk.slow_until + microseconds(disk.slow_us)});
}

NodeSet NodeStatus::healthy_nodes() const {
  NodeSet nodes = Voters(world_).current();
  for (Party n = 1; n <= world_.node_count(); ++n)
    if (const NodeId node(n);
        !world_.is_up(node) || all_[node].is_damaged || all_[node].may_be_removed)
      nodes &= ~bit(node);
  return nodes;
}

Circumstances NodeStatus::circumstances(Party machine) const {
  if (is_client(machine)) return {};
  const NodeId node(machine);
  const Node& own = all_[node];
  return {
      .is_damaged = own.is_damaged,
      .is_stopping = own.state == NodeState::stopping,
      .may_be_removed = own.may_be_removed,
      .is_newcomer = own.joins && !(own.has_answered && contains(Voters(world_).current(), node)),
      .had_disk_error = own.disk_error_at != Time::never(),
      .restarts = system_.restarts};
}

}  // namespace quorate::sim::program
