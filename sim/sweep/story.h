// The story of a run that failed in a sweep.
#pragma once

#include <cstdint>

#include "reports/result.h"
#include "sim/check/verdict.h"
#include "sim/sweep/subject.h"

namespace quorate::sim {

// Ends the sentence of a violation that shows only after other runs in the same process.
inline constexpr const char* kNotAlone =
    "; this run alone does not show it: an earlier one has left something behind, in globals or in "
    "damaged memory";

// Plays the run again, with a trace. If it passes this time, the story has the violation that was
// `seen`, with kNotAlone.
reports::ReplayResult story_of(const Subject& subject, const Scenario& scenario, std::uint64_t seed,
                               const Violated& seen);

}  // namespace quorate::sim
