#include "sim/program/cluster/node_status.h"

#include <functional>
#include <utility>

#include "sim/harness/world/voters.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

NodeStatus::NodeStatus(const System& system, const World& world, NodeSet never_forward)
    : system_(system), world_(world) {
  for (Party n = 1; n <= world.node_count(); ++n) {
    Node& node = all_[NodeId(n)];
    node.joins = !contains(world.founders(), NodeId(n));
    if (!node.joins && system.starts_early) node.state = NodeState::up;
  }
  for (const Role& one : system.roles) {
    if (one.offers.has_action("add") || one.offers.has_action("remove")) voters_ |= one.founders;
    if (!announces_lead(first_of(one.nodes)))
      leadership_of(first_of(one.nodes)).guess = std::make_unique<LeaderGuess>(
          count_of(one.founders), microseconds(system.failover_ms * 1000 / 2),
          std::bind_front(&NodeStatus::reached_by, this), (one.nodes & never_forward) == 0);
  }
}

void NodeStatus::enter(NodeId node, NodeState state) {
  all_[node].longest_life = std::max(all_[node].longest_life, present_life(node));
  all_[node].state = state;
  if (state != NodeState::up) return;
  all_[node].started_at = world_.now();
  all_[node].disk_error_at = all_[node].lost_process_at = Time::never();
}

Duration NodeStatus::present_life(NodeId node) const {
  return state(node) == NodeState::up ? world_.now() - started_at(node) : Duration();
}

bool NodeStatus::has_stayed_up(NodeId node, std::int64_t failovers) const {
  return std::max(all_[node].longest_life, present_life(node)) >=
         milliseconds(failovers * system_.failover_ms);
}

// ---- role

void NodeStatus::set_leader(Leadership& leadership, NodeId node) {
  if (std::exchange(leadership.leader, node) != node && !node.is_none()) leadership.term = ++term_;
}

void NodeStatus::leads(NodeId node) { set_leader(leadership_of(node), node); }

void NodeStatus::sent(NodeId from, NodeId to) {
  Leadership& leadership = leadership_of(from);
  if (!leadership.guess || from == to || !contains(role(from).nodes, to)) return;
  leadership.guess->sent(from, to, world_.now());
  set_leader(leadership, leadership.guess->leader());
}

void NodeStatus::asked_by_client(NodeId node) {
  all_[node].asked_at = world_.now();
  if (const auto& guess = leadership_of(node).guess) guess->asked_by_client(node, world_.now());
}

void NodeStatus::write_confirmed() {
  has_confirmed_write_ = true;
  if (last_to_answer_.is_none()) return;
  Leadership& leadership = leadership_of(last_to_answer_);
  if (!leadership.guess) return;
  leadership.guess->confirmed_write(last_to_answer_, world_.now());
  set_leader(leadership, leadership.guess->leader());
}

NodeSet NodeStatus::reached_by(NodeId node) const {
  const auto runs = [this](NodeId one) {
    return world_.is_up(one) && world_.paused_until(one) <= world_.now();
  };
  NodeSet reached = 0;
  for (const NodeId peer : EachOf{runs(node) ? role(node).nodes : 0})
    if (runs(peer) && world_.link(node.value(), peer.value()).blocked_until <= world_.now())
      reached |= bit(peer);
  return reached;
}

void NodeStatus::answered_client(NodeId node) {
  last_to_answer_ = node;
  all_[node].has_answered = true;
}

void NodeStatus::lost_processes(NodeId node) {
  all_[node].emptied_at = world_.now();
  Leadership& leadership = leadership_of(node);
  if (leadership.guess) leadership.guess->lost_processes(node);
  if (leadership.leader == node) leadership.leader = {};
  if (last_to_answer_ == node) last_to_answer_ = {};
}

void NodeStatus::wiped(NodeId node) {
  Node& own = all_[node];
  own.joins = true;
  own.longest_life = {};
  own.has_answered = own.is_damaged = own.has_had_disk_error = own.has_lost_data = false;
}

bool NodeStatus::addition_asked(NodeId node, std::int64_t open_removals) {
  if (!std::exchange(all_[node].is_removed, false)) return false;
  all_[node].past_removals = all_[node].removals - open_removals;
  return true;
}

void NodeStatus::removed(NodeId node) {
  voters_ &= ~bit(node);
  all_[node].is_removed = true;
}

NodeSet NodeStatus::never_removed() const {
  NodeSet nodes = 0;
  for (const NodeId node : EachOf{world_.nodes()})
    if (all_[node].removals == 0) nodes |= bit(node);
  return nodes;
}

// ---- excuses

void NodeStatus::disk_error(NodeId node, DiskError error) {
  all_[node].disk_error_at = world_.now();
  all_[node].has_had_disk_error = true;
  if (error == DiskError::failed_transfer) damaged(node);
}

void NodeStatus::delayed(NodeId node, Time until) {
  all_[node].delayed_until = std::max(all_[node].delayed_until, until);
}

bool NodeStatus::is_well_since(NodeId node, Time since) const {
  const Node& own = all_[node];
  const SimDisk& disk = world_.disk(node);
  return world_.is_up(node) && !own.is_damaged && !own.joins &&
         own.lost_process_at == Time::never() &&
         since >=
             std::max({own.started_at + milliseconds(system_.failover_ms), own.delayed_until,
                       world_.paused_until(node), disk.slow_until + microseconds(disk.slow_us)});
}

NodeSet NodeStatus::current_voters(const Role& of) const {
  return Voters(world_, of.nodes).current();
}

NodeSet NodeStatus::working_nodes() const {
  NodeSet nodes = 0;
  for (const Role& one : system_.roles)
    for (const NodeId node : EachOf{current_voters(one)})
      if (const Node& own = all_[node]; world_.is_up(node) && !own.is_damaged &&
                                        !own.may_be_removed() &&
                                        !(own.has_lost_data && is_newcomer(node)))
        nodes |= bit(node);
  return nodes;
}

NodeSet NodeStatus::healthy_nodes() const {
  NodeSet nodes = 0;
  for (const NodeId node : EachOf{working_nodes()})
    nodes |= all_[node].has_lost_data ? 0 : bit(node);
  return nodes;
}

bool NodeStatus::are_voters_intact(const Role& of) const {
  for (const NodeId node : EachOf{current_voters(of)})
    if (!is_intact(node)) return false;
  return true;
}

bool NodeStatus::has_healthy_majorities() const {
  const NodeSet healthy = healthy_nodes();
  return std::ranges::all_of(system_.roles, [&](const Role& one) {
    const NodeSet voters = current_voters(one);
    const std::uint32_t missing = count_of(voters & ~healthy);
    return 2 * missing < count_of(voters) || missing <= one.may_lose;
  });
}

// A node that clients might ask, but never do, gets longer to give up than one that they can't ask.
bool NodeStatus::is_newcomer(NodeId node) const {
  constexpr std::int64_t kFailoversUnasked = 10;
  const Node& own = all_[node];
  const bool is_settled =
      own.has_answered || has_stayed_up(node, role(node).is_asked ? kFailoversUnasked : 1);
  return own.joins && !(is_settled && contains(current_voters(role(node)), node));
}

std::string NodeStatus::harm_words(NodeId node) const {
  const Node& own = all_[node];
  std::vector<std::string> words;
  if (own.state == NodeState::resting) words.emplace_back("program not running");
  if (own.has_lost_data) words.emplace_back("disk was wiped");
  if (own.is_damaged || own.has_had_disk_error)
    words.emplace_back(own.has_had_disk_error ? "had a disk error" : "disk was corrupted");
  if (own.lost_process_at != Time::never()) words.emplace_back("lost a process");
  return join(words, ", ");
}

Circumstances NodeStatus::circumstances(Party machine) const {
  if (is_client(machine)) return {};
  const NodeId node(machine);
  const Node& own = all_[node];
  return {.is_damaged = own.is_damaged,
          .is_stopping = own.state == NodeState::stopping,
          .may_be_removed = own.may_be_removed(),
          .is_newcomer = is_newcomer(node),
          .had_disk_error = own.disk_error_at != Time::never(),
          .has_lost_process = own.lost_process_at != Time::never(),
          .restarts = system_.settings_of(node).restarts,
          .is_overdue = own.is_overdue};
}

}  // namespace quorate::sim::program
