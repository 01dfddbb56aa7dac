// The reasons why a fault listed in a scenario may have no effect.
//
// The message for each reason is in sim/harness/explain/fault_notices.cc.
#pragma once

namespace quorate::sim {

class World;
struct PlannedFault;

enum class NoEffect {
  none,  // the fault has had an effect
  // The fault was not injected.
  absent_node,
  no_event,
  no_election,
  no_early_answer,
  no_subject,
  one_process,
  over_budget,
  no_identity,
  // The fault found nothing to act on.
  node_down,
  not_running,
  no_link,
  no_connection,
  no_traffic,
  no_message,
  no_loss,
  no_ack,
  no_sync,
  no_write,
  no_read,
  no_call,
  enough_room,
  no_restart,
  nothing_stored,
  no_hold,
  idle_client,
  // The fault was injected, but not as specified.
  no_leader,
  nothing_torn,
  tear_unread,
  // No request was left for the fault to disturb.
  after_workload,
};

// Called just before `fault` is injected. Tells the world's EffectWatch which effects to look for,
// and returns the reason to report if none of them occurs.
NoEffect await_effect(World& world, const PlannedFault& fault);

// Returns the reason for a fault whose time has come, but which still waits for its trigger.
NoEffect awaited_moment(const PlannedFault& fault);

}  // namespace quorate::sim
