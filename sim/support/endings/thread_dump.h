// The stacks of all threads, as the runtimes of Java, Go and Python print them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/code_address.h"
#include "sim/support/endings/output.h"
#include "sim/support/endings/wait_kind.h"

namespace quorate::sim::endings {

struct DumpedThread {
  std::string words = {};
  std::vector<CodeAddress> frames = {};
  WaitKind kind = WaitKind::other;
  std::uint64_t id = 0;  // for Java the Linux thread id, for Python the pthread_t
};

struct ThreadDump {
  // The threads, except the JVM's own. `words` gives each one's name and state. Threads that wait
  // for a lock come last.
  std::vector<DumpedThread> threads;
  bool has_cycle = false;      // the JVM has found threads that wait for each other's locks
  bool waits_forever = false;  // there are threads, and each waits without a timeout
};

// Reads what a JVM prints when it gets SIGQUIT.
ThreadDump thread_dump_in(const Output& output);

// Returns what one of goroutines_in() waits for.
WaitKind wait_kind_of(const Cause& goroutine);

// Returns the goroutines, without the frames of the runtime. `words` gives each one's state, such
// as "waits in chan send".
std::vector<DumpedThread> go_threads_in(const Output& output);

// Parses the stacks that Python prints at a fatal error. `words` is left empty, and `kind` is valid
// only for a thread that waits in futex().
std::vector<DumpedThread> python_threads_in(const Output& output);

}  // namespace quorate::sim::endings
