// Chooses which waiting threads the report of a hung cluster shows, and in which order.
#pragma once

#include <string>
#include <vector>

#include "sim/harness/run/failure_details.h"
#include "sim/program/simulated/runtime_dumps.h"
#include "sim/support/endings/thread_dump.h"

namespace quorate::sim::program {

// A thread of a node, or a remark on its connections or processes.
struct SeenWait {
  Party node = 0;
  ThreadWait wait = {};  // its words do not name the node
  endings::WaitKind kind = endings::WaitKind::remark;
  std::string state = {};  // threads with equal states and stacks form one group

  // These identify a thread of Linux, and say how it waits.
  int pid = 0, thread = 0;
  Address pthread = 0;
  bool is_in_futex = false;
};

bool are_alike(const SeenWait& one, const SeenWait& other);

// Merges a runtime's thread dump into `to`. For Java and Python, attaches each stack to the
// matching thread. For Go, adds entries for the goroutines.
void add_dump(const RuntimeDump& dump, std::vector<SeenWait>& to);

// Sets FailureDetails::waits and ::all_stacks. Waits for locks come first, then those of the
// nodes that the check has `named`. Idle threads are left out, and each group is listed once.
void choose_waits(std::vector<SeenWait> seen, NodeSet named, Roles roles, FailureDetails& to);

}  // namespace quorate::sim::program
