// System calls of real programs that wait for this process, by seccomp's user notification.
#pragma once

#include "sim/program/real/host.h"
#include "sim/program/recorded/call_class.h"

namespace quorate::sim::program::real {

// Traps these calls of this process and its descendants. Then it stops itself, so that its
// parent can take the listener, which is its lowest free descriptor. Throws CannotRun.
void install_trap(const std::set<long>& calls);

struct TrappedCall {
  // For a listener that is readable. Nothing: the thread has left its call, or only truncates
  // kAssertionsFile, as some SDKs do. A pipe would refuse that, so it is answered here.
  static std::optional<TrappedCall> take(const Fd& listener, Party node);

  // The kernel makes the call, unless it is to fail with that error.
  void resume(int error = 0) const;
  // Before resume(): makes its thread, or all of its process, stop after the call. Returns them.
  std::vector<pid_t> stop_after(bool is_whole) const;
  // In place of resume(), for write() and pwrite(): writes fewer bytes than the program has asked
  // for, and at most that many. False: it is another call, or too short, and is still waiting.
  bool write_part(std::size_t most) const;
  // Returns whether a slow disk would delay it: it is a sync, a write with O_DSYNC, or an
  // io_submit() that may block.
  bool waits_for_disk() const;
  // For a call on a descriptor: that file, opened for reading.
  Fd file() const;

  int listener = -1;
  std::uint64_t id = 0;
  pid_t thread = 0;
  Party node = 0;
  CallClass what;
  pid_t process = 0;
  std::array<std::uint64_t, 4> arguments{};

  int descriptor() const { return static_cast<int>(arguments[0]); }
};

// False: the thread has yet to stop.
bool release_thread(pid_t thread);

}  // namespace quorate::sim::program::real
