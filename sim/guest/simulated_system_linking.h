// Keeps the stand-ins of simulated_system.h in effect however a program is linked, or says why not.
//
// A program that is linked with -static ends before main(), with a message and exit code 2.
#pragma once

namespace quorate::sim {

// Null if a replica would get the simulated clock and random numbers. Otherwise a sentence that
// gives the cause and the remedy. Requires that it is nobody's turn.
const char* linking_problem();

}  // namespace quorate::sim
