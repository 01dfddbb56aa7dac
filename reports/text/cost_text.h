// The scenarios and runs of a sweep that cost far more than the others.
//
// A swarm is compared with the other swarms, a fixed scenario with the other fixed ones, and a run
// with the runs of its scenario. Anything that is only a small part of the sweep is not reported.
#pragma once

#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// Returns a sentence on each costly scenario and run. Cost is counted in events, so the result is
// the same on every machine.
std::vector<std::string> costly_texts(const SweepResult& sweep);

// Returns "72 % of it in short_reigns" if a costly scenario took most of the sweep's time, and
// otherwise an empty string.
std::string slowest_text(const SweepResult& sweep);

}  // namespace quorate::reports
