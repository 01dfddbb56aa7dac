// An exception with which a cluster restarts the current run from scratch, in the same process.
//
// A cluster throws it from begin() or from a step, after it has noted what to do differently. The
// next attempt (RunContext::attempt) must be the same run up to the point of the throw. The cluster
// limits the attempts: when it has nothing new to try, it throws CannotRun.
#pragma once

namespace quorate::sim {

struct RunAgain {};

}  // namespace quorate::sim
