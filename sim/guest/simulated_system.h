// Simulates the system's clock and random numbers during a *turn*: any call into a replica's code,
// including its constructor and destructor.
//
// Code that uses the real ones would give a different run each time. So a program that links this
// file overrides the C library's functions, for itself and for its static and shared libraries.
// clock_gettime(), time(), rand(), getrandom() and similar functions, and the code built on them
// (std::chrono, std::random_device), are simulated during a turn, and real at all other times.
//
// The clock does not advance during a turn: CLOCK_MONOTONIC is `now_us`, and CLOCK_REALTIME is
// 2000-01-01 + `now_us` + `wall_step_us`. Functions that set a seed, such as srand(), do nothing.
//
// Creating a thread, a process or a socket, or sleeping, aborts the process. The refused call is
// reported on stderr and in the CallSite.
#pragma once

#include <cstdint>

namespace quorate::sim {

inline constexpr std::int64_t kFirstWallSecond = 946'684'800;  // in seconds since 1970

struct SimulatedSystem {
  std::uint64_t* dice = nullptr;  // the state of the replica's generator; null outside of a turn
  std::int64_t now_us = 0;
  std::uint64_t clock_asked = 0;  // the number of clock readings in this turn
  std::int64_t wall_step_us = 0;
};

extern SimulatedSystem simulated_system;

// `dice` is the state of the replica's random number generator, and each draw updates it. It may
// start at any value, and must live until the turn ends.
inline void begin_turn(std::int64_t now_us, std::uint64_t& dice, std::int64_t wall_step_us = 0) {
  simulated_system = {&dice, now_us, 0, wall_step_us};
}
inline void end_turn() { simulated_system.dice = nullptr; }

}  // namespace quorate::sim
