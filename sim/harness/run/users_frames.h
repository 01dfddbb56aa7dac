// Finds the user's stack frames for violations without a crash: a hang, or a replica's exception.
//
// A worker only records the raw stacks. Its parent symbolizes them, since it can cache the results.
#pragma once

#include "sim/harness/check/verdict.h"
#include "sim/harness/run/failure_details.h"

namespace quorate::sim {

// Sets Violated::stuck_stacks from the threads that best explain a hang: those blocked on handing
// over data, or else those waiting for a lock. Neither wait lasts long in a healthy server. Other
// waits count only in a deadlock.
void record_stuck_threads(const FailureDetails& details, Violated& violated);

// For a node of the store: returns the frames above the world's call into it, without those of the
// C++ library.
endings::Frames frames_of_turn(const CodeStack& stack);

// Turns Violated::stuck_stacks and ::throw_stack into fields of its finding, and clears them.
void add_users_frames(Violated& violated);

}  // namespace quorate::sim
