// Traps system calls of real programs with seccomp user notification, until this process resumes
// them.
#pragma once

#include "sim/program/real/host.h"
#include "sim/program/recorded/call_class.h"

namespace quorate::sim::program::real {

// Traps `calls` in this process and its descendants. The process then stops itself, so that its
// parent can take the listener, which has got the lowest free descriptor. Throws CannotRun.
void install_trap(const std::set<long>& calls);

struct TrappedCall {
  // Takes the next call from a readable listener. Returns nullopt if the thread has left its call,
  // or only truncates kAssertionsFile, as some SDKs do. That file is a pipe and would refuse the
  // truncation, so this function reports success to the thread.
  static std::optional<TrappedCall> take(const Fd& listener, Party node);

  // Lets the kernel make the call. With a nonzero `error`, the call fails with that errno instead.
  void resume(int error = 0) const;
  // Makes the thread, or with `is_whole` all threads of its process, stop after the call. Returns
  // those threads. Call it before resume().
  std::vector<pid_t> stop_after(bool is_whole) const;
  // In place of resume(), for write() and pwrite(): makes a short write of at most `most` bytes.
  // Returns false, and leaves the call waiting, if it is another call or can't be shortened.
  bool write_part(std::size_t most) const;
  // Returns whether a slow disk would delay it: it is a sync, a write with O_DSYNC, or an
  // io_submit() that may block.
  bool waits_for_disk() const;
  // Returns the file behind the call's descriptor, opened for reading.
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

// Resumes a thread that stop_after() has returned. Returns false if it has not stopped yet.
bool release_thread(pid_t thread);

}  // namespace quorate::sim::program::real
