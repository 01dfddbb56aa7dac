// Notes the processes of test frameworks that fail within `test` or `finally`. It reads no output.
//
// A failure stands until the same command line has succeeded in the same folder. The processes
// below a framework are left to that framework, since a test may expect one of them to fail.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/linux/kernel/kernel.h"
#include "sim/program/machines/machine_facts.h"

namespace quorate::sim::program {

class FrameworkWatcher {
 public:
  // Call it at the end of each process.
  void ended(const Machine& machine, const Process& process);
  void forget(Party machine);
  // See MachineFacts::failed_framework().
  std::optional<FailedFramework> first_failure(Party machine) const;

 private:
  struct Failure {
    Party machine = 0;
    std::string folder;
    FailedFramework framework;
  };

  std::vector<Failure> failures_;  // the oldest first
};

}  // namespace quorate::sim::program
