// A real run in words, as steps that somebody can follow without quorate.
#pragma once

#include "sim/program/real/call_pacer.h"
#include "sim/program/reproduce/plain_run.h"

namespace quorate::sim::program {

// The faults are those of `plan`, up to the end of `run`. The requests, their answers and the
// restarts are those of `run`, which has followed that plan.
std::vector<std::string> steps_of(const PlainRun& run, const RealPlan& plan);
// Returns a clause for each fault that was injected at a different system call than planned.
std::vector<std::string> fallbacks_of(const System& system, const RealPlan& plan,
                                      const real::Course& course);

std::string words_of(const CallClass& call);
std::string words_of(const System& system, const real::Miss& miss);

}  // namespace quorate::sim::program
