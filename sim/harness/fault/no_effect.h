// The reasons why a fault that a scenario lists can be without effect.
//
// sim/harness/explain/fault_notices.cc has the words for each.
#pragma once

namespace quorate::sim {

class World;
struct PlannedFault;

enum class NoEffect {
  none,  // the fault has had an effect
  // It was not injected.
  absent_node,
  no_event,
  no_election,
  no_early_answer,
  no_subject,
  one_process,
  over_budget,
  no_identity,
  // It found nothing to act on.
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
  // It was injected, but not as written.
  no_leader,
  nothing_torn,
  tear_unread,
  // No request was left that it could disturb.
  after_workload,
};

// For a fault that is about to be injected. Tells the world's EffectWatch what would confirm it,
// and returns the reason that applies if nothing does.
NoEffect await_effect(World& world, const PlannedFault& fault);

// Returns the reason for a fault whose time has come, but which still waits for its trigger.
NoEffect awaited_moment(const PlannedFault& fault);

}  // namespace quorate::sim
