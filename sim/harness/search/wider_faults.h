// Copies of a scenario with fewer but wider faults.
//
// Several short faults may add up to the one condition that a failure needs, or a narrow fault may
// need many requests until one meets it. Then nothing can be removed alone, while one fault that
// covers more time and links shows the same failure with most seeds.
//
// Only a fault with a fixed beginning and end takes part: a partition, a pause, an outage, a slow
// link or disk. A ShrunkName refers to a copy by its number, so their order must not change.
#pragma once

#include "sim/harness/search/simpler.h"

namespace quorate::sim {

// Replaces faults of one kind and node that overlap, or nearly do, by one that covers them all.
extern const Simplification kMergedFaults;
// Keeps only one of the longest faults, on all links of its node, and a few writes around it.
extern const Simplification kOneWideFault;

}  // namespace quorate::sim
