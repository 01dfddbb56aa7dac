// The process ids with which a node starts, in simulated and in real runs.
//
// As on Linux, a machine gives each id only once, to a process or to a thread. Only a reboot or a
// new container begins with the low ids again, so only then can a stale pid file name a new
// process.
#pragma once

namespace quorate::sim::program {

// The ids below it are for init, and for the commands of `setup`.
inline constexpr int kFirstPid = 100;

// Returns the id before the first one of a node's start, unless its machine has already given that.
// Two ranges take turns: after a reboot a process may get its earlier id, but need not.
constexpr int pid_before_start(int earlier_starts) {
  constexpr int kPidsApart = 1000;
  return kFirstPid - 1 + earlier_starts % 2 * kPidsApart;
}

}  // namespace quorate::sim::program
