// Accesses a real process's memory through /proc: finds the written pages, and reads or writes
// bytes regardless of their protection.
#pragma once

#include <sys/types.h>

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fd.h"
#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

struct PageRange {
  Address at = 0, end = 0;
};

// Each function throws CannotRun if the kernel refuses it.
class ProcessFiles {
 public:
  explicit ProcessFiles(pid_t process) : process_(process) {}  // 0: this process

  std::string folder() const {
    return "/proc/" + (process_ == 0 ? "self" : std::to_string(process_));
  }

  // Returns the pages in `among` that may differ from their file, or from zero. With `is_shared`,
  // returns all pages that are mapped.
  std::vector<PageRange> written(PageRange among, bool is_shared = false);
  void read(Address from, std::span<char> to);
  void write(Address to, std::string_view bytes);

 private:
  int opened(Fd& file, const char* name) const;

  pid_t process_;
  Fd page_map_, memory_;
};

}  // namespace quorate::sim::program
