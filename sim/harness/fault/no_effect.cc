#include "sim/harness/fault/no_effect.h"

#include "sim/harness/fault/targets.h"

namespace quorate::sim {

namespace {

bool is_any_up(const World& world, NodeSet nodes) {
  NodeSet up = 0;
  for (const NodeId node : EachOf{nodes & world.nodes()})
    if (world.is_up(node)) up |= bit(node);
  return up != 0;
}

}  // namespace

NoEffect await_effect(World& world, const PlannedFault& fault) {
  using enum FaultKind;
  using enum NoEffect;
  const Time until = row_of(fault.kind).needs("for_ms") ? world.now() + fault.lasts : Time::never();
  const auto if_up = [&](NoEffect reason) {
    return is_any_up(world, candidates_for(fault.node)) ? reason : node_down;
  };
  const auto at_node = [&](NoEffect reason) {
    for (const NodeId node : EachOf{bit(fault.node) | fault.companions})
      world.effects().await(fault.index, {fault.kind, node.value()}, until);
    return reason;
  };
  const auto on_links = [&](FaultKind effect, Direction direction, Time end, NoEffect reason) {
    each_link(world, fault, direction, [&](Party from, Party to) {
      world.effects().await(fault.index, {effect, from, to}, end);
    });
    return world.node_count() == 1 ? no_link : if_up(reason);
  };

  switch (fault.kind) {
    case delay: return on_links(delay, Direction::to_peer, until, no_traffic);
    case drop: return on_links(drop, Direction::to_peer, until, no_loss);
    case hold:
      return fault.lsn.is_none() ? on_links(hold, Direction::to_peer, until, no_message) : none;
    case cut: return on_links(cut, Direction::to_peer, world.now(), no_connection);
    case inject_ack: return on_links(inject_ack, Direction::to_peer, world.now(), no_ack);
    case black_hole: on_links(cut, Direction::to_peer, until, none); [[fallthrough]];
    case partition: return on_links(partition, fault.direction, until, no_traffic);
    case corrupt: return world.node_count() == 1 ? no_link : if_up(no_message);
    case churn:
    case congestion:
    case seesaw: return world.node_count() == 1 ? no_link : none;

    case crash:
    case pause:
    case freeze:
    case late_news:
    case stop: return if_up(none);
    case power_cut: return is_any_up(world, peers_in(world, fault)) ? none : if_up(none);
    case wake_up:
    case slow_node:
    case action: return at_node(if_up(not_running));

    case slow_disk:
    case fail_sync: return at_node(if_up(no_sync));
    case disk_full: return at_node(if_up(fault.room.is_none() ? no_write : enough_room));
    case fail_write: return at_node(if_up(no_write));
    case fail_read: return at_node(no_read);
    case fail_call: return if_up(no_call);
    case damage_disk:
    case foreign_folder:
    case wipe_disk: return no_restart;

    case stall:
    case preemption: return if_up(no_hold);
    case client_pause:
    case client_partition:
    case client_crash:
      world.effects().await(fault.index, {fault.kind, kFirstClient + fault.client - 1}, until);
      return idle_client;

    case clock_step:
    case strand:
    case upgrade:
    case kill_process: break;
  }
  return none;
}

NoEffect awaited_moment(const PlannedFault& fault) {
  if (!fault.site.empty()) return NoEffect::no_call;
  if (fault.at_next_append) return NoEffect::no_write;
  if (fault.kind == FaultKind::strand) return NoEffect::no_early_answer;
  return fault.kind == FaultKind::inject_ack ? NoEffect::no_ack : NoEffect::no_message;
}

}  // namespace quorate::sim
