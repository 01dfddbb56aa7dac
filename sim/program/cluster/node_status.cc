#include "sim/program/cluster/node_status.h"

#include "sim/world/voters.h"

namespace quorate::sim::program {

NodeStatus::NodeStatus(const System& system, const World& world) : system_(system), world_(world) {
  for (Party n = 1; n <= world.node_count(); ++n) {
    Node& node = all_[NodeId(n)];
    node.joins = !contains(world.founders(), NodeId(n));
    if (!node.joins && system.starts_early) node.state = NodeState::up;
  }
  for (const Role& one : system.roles)
    if (one.offers.has_action("add") || one.offers.has_action("remove")) voters_ |= one.founders;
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

void NodeStatus::leads(NodeId node) {
  Reign& reign = reigns_[first_of(role(node).nodes)];
  if (reign.leader != node) reign = {node, ++term_};
}

void NodeStatus::answered_client(NodeId node) {
  last_to_answer_ = node;
  all_[node].has_answered = true;
}

void NodeStatus::lost_processes(NodeId node) {
  if (leader(role(node)) == node) reigns_[first_of(role(node).nodes)].leader = {};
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
  NodeSet nodes = 0;
  for (const Role& one : system_.roles) nodes |= Voters(world_, one.nodes).current();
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
  return {.is_damaged = own.is_damaged,
          .is_stopping = own.state == NodeState::stopping,
          .may_be_removed = own.may_be_removed,
          .is_newcomer =
              own.joins && !((own.has_answered || (!role(node).is_asked && has_stayed_up(node))) &&
                             contains(Voters(world_, role(node).nodes).current(), node)),
          .had_disk_error = own.disk_error_at != Time::never(),
          .restarts = system_.settings_of(node).restarts};
}

}  // namespace quorate::sim::program
