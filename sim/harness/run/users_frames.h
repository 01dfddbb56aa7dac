// The user's frames in a violation that no process's end names: a hang, or a replica's exception.
//
// A worker only records their stacks. Its parent looks them up, since it can remember the answers.
#pragma once

#include "sim/harness/check/verdict.h"
#include "sim/harness/run/failure_details.h"

namespace quorate::sim {

// Sets Violated::stuck_stacks to those of the threads that say most about a hang: the threads whose
// data nobody takes, or else those that wait for a lock. Healthy servers have neither for long.
// Only in a deadlock do other waits count.
void record_stuck_threads(const FailureDetails& details, Violated& violated);

// Turns Violated::stuck_stacks and ::throw_stack into fields of its finding, and clears them.
void add_users_frames(Violated& violated);

}  // namespace quorate::sim
