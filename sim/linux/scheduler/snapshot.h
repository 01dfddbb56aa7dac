// A kernel with the memory of all its processes, from which any number of runs can continue.
#pragma once

#include <map>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

class Snapshot {
 public:
  // In bytes.
  struct Size {
    std::uint64_t of_processes = 0;       // what they take in a run that changes all their pages
    std::uint64_t beside_page_files = 0;  // what the snapshot takes for disks and helper processes
  };

  // False while the child of a vfork() runs.
  static bool is_possible(const Kernel& kernel);
  // Requires is_possible(), and that the disks are synced. Throws CannotRun.
  static Snapshot of(const Kernel& kernel);
  // The result needs Kernel::attach(). Requires that no other kernel has processes.
  Kernel restore() const;
  Size size() const { return size_; }

 private:
  Kernel kernel_;                                  // without the processes' address spaces
  std::map<std::pair<Party, int>, Image> images_;  // by machine and pid
  Size size_;
};

}  // namespace quorate::sim::program
