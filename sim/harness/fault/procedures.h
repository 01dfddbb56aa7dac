// Procedures: sequences of actions and faults, each of which leads to one situation.
//
// Actions and faults that are drawn independently seldom meet, and a costly cluster gets too few
// runs to wait for that. The steps of a procedure are ordinary faults, so a scenario can list them,
// and `shrink` can drop them.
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

// Appends the steps of up to `spec.count` procedures, one after the other, to `plan.faults`. Draws
// only those of `spec.procedures` for which the nodes have the actions.
void draw_procedures(const Scenario& scenario, const RandomFault& spec, const Choice& choice,
                     Plan& plan);

}  // namespace quorate::sim
