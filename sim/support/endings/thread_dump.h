// The stacks that a JVM prints when it gets SIGQUIT.
#pragma once

#include "sim/support/endings/cause.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

struct ThreadDump {
  // The threads, except the JVM's own. Each headline has the thread's name and state. Threads that
  // are blocked, or are part of a cycle, come last.
  Causes threads;
  bool has_cycle = false;      // the JVM has found threads that wait for each other's locks
  bool waits_forever = false;  // there are threads, and each waits without a timeout
};

ThreadDump thread_dump_in(const Output& output);

}  // namespace quorate::sim::endings
