// The plan of a real run in words, as steps that somebody can follow without quorate.
#pragma once

#include "sim/program/real/call_pacer.h"
#include "sim/program/reproduce/plain_run.h"

namespace quorate::sim::program {

// Requires that `plan` was made for `run`.
std::vector<std::string> steps_of(const PlainRun& run, const RealPlan& plan);
// Returns a clause for each fault that was injected at a different system call than planned.
std::vector<std::string> fallbacks_of(const System& system, const RealPlan& plan,
                                      const real::Course& course);

std::string words_of(const CallClass& call);
std::string words_of(const System& system, const real::Miss& miss);

}  // namespace quorate::sim::program
