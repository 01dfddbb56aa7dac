// Makes the runtimes of Go, Java and Python print the stacks of all their threads.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/linux/kernel/kernel.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::program {

enum class Runtime : std::uint8_t { go, java, python };

struct RuntimeDump {
  Party machine = 0;
  int pid = 0;
  std::string process;
  Runtime runtime = Runtime::go;
  endings::Lines lines = {};  // may be empty or incomplete
};

// Returns a dump for each process of the nodes that has such a runtime. Dumping kills a Go or
// Python process, and all other processes are stopped, so the run must be over.
std::vector<RuntimeDump> ask_runtimes(Kernel& kernel);

bool is_jvm(const Process& process);

}  // namespace quorate::sim::program
