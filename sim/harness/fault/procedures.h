// Procedures: sequences of operator actions and faults, each designed to reach one situation.
//
// Independently drawn actions and faults seldom coincide, and an expensive cluster gets too few
// runs to rely on chance. The steps of a procedure are ordinary faults, so a scenario can list
// them, and `shrink` can drop them.
//
// Below, an action's subject is the node that it concerns, upkeep is an action such as a snapshot
// or a compaction, and durations are multiples of the system's failover time.
//
// - absent_subject: The subject goes away before the action, or as it begins, and stays away for 3,
//   6 or 12 failovers. No further procedure follows, since that could repair what the action has
//   left behind.
// - interruption: Within an action, its node crashes, is cut off, or gets an error from its disk.
//   More requests follow, then the action again, sometimes twice at once, and then a restart.
// - catch_up: A node is away for 4 failovers. While it catches up over a slow link, it and the
//   leader get upkeep, or the leadership is handed to it. Two times in three, that node or the
//   whole cluster then restarts.
// - long_learner: A node stays a learner while the leader is taken away or hands over, 2 to 4
//   times. Meanwhile the learner falls behind, restarts and gets upkeep. Half of the learners are
//   never promoted; in programs, some of those are removed.
// - replacement: A node that is away is removed, or the leader removes itself. A spare takes its
//   place, or with `rejoins` the same node may. Then the leader is taken away.
//
// The first procedure begins in the second half of `window_ms`.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Appends the steps of up to `spec.count` consecutive procedures to `plan.faults`. They are drawn
// from those `spec.procedures` whose actions the nodes support.
void draw_procedures(const Scenario& scenario, const RandomFault& spec, const Choice& choice,
                     Plan& plan);

}  // namespace quorate::sim
