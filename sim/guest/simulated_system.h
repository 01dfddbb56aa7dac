// During a replica's turn the system's clock and its random numbers are the simulated ones.
//
// Code that asks the real ones would give another run each time. So a program that links this file
// has functions of its own under the names of the C library's, and the linker takes them for all:
// the program, static and shared libraries. clock_gettime(), time(), rand(), getrandom() and their
// like, and what stands on them (std::chrono, std::random_device), answer from the turn while there
// is one, and are the real ones else.
//
// The clock stands still during a turn: CLOCK_MONOTONIC is its `now_us`, CLOCK_REALTIME is as far
// from the first of January 2000, plus `wall_step_us`. What sets a generator's seed, like srand(),
// does nothing.
//
// A thread, a process, a socket and a sleep are refused: the process aborts and says on stderr, and
// in its CallSite, what was called.
#pragma once

#include <cstdint>

namespace quorate::sim {

inline constexpr std::int64_t kFirstWallSecond = 946'684'800;  // in seconds since 1970

struct SimulatedSystem {
  std::uint64_t* dice = nullptr;  // null: it is nobody's turn
  std::int64_t now_us = 0;
  std::uint64_t clock_asked = 0;  // how often in this turn
  std::int64_t wall_step_us = 0;
};

extern SimulatedSystem simulated_system;

// `dice` is the state of a generator that each random number changes. It belongs to the replica, is
// seeded with any number, and must live until the turn ends. Whatever runs the replica's code is a
// turn, its constructor and its destructor, too.
inline void begin_turn(std::int64_t now_us, std::uint64_t& dice, std::int64_t wall_step_us = 0) {
  simulated_system = {&dice, now_us, 0, wall_step_us};
}
inline void end_turn() { simulated_system.dice = nullptr; }

}  // namespace quorate::sim
