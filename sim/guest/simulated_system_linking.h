// Keeps the overrides of simulated_system.h in effect however a program is linked, or says why not.
//
// A program that is linked with -static ends before main(), with a message and exit code 2.
#pragma once

namespace quorate::sim {

// Returns null if a replica would get the simulated clock and random numbers, and otherwise a
// sentence that gives the cause and the remedy. Must not be called while a replica's code runs.
const char* linking_problem();

}  // namespace quorate::sim
