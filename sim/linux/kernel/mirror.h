// The real memory of a simulated file that programs have mapped with MAP_SHARED.
//
// Programs write to this memory without a system call, so the file system finds their writes by
// comparing the memory with the file.
#pragma once

#include <functional>
#include <string>

#include "core/base/fd.h"
#include "sim/linux/kernel/contents.h"

namespace quorate::sim::program {

// Each function throws CannotRun if the host has no memory for the mirror.
class Mirror {
 public:
  explicit Mirror(const Contents& contents);
  Mirror(const Mirror&) = delete;
  Mirror& operator=(const Mirror&) = delete;
  ~Mirror();

  // After a fork: each mirror gets a copy of its memory, under the same path.
  static void unshare_all();

  std::string path() const { return "/proc/self/fd/" + std::to_string(memory_.get()); }
  void read(std::uint64_t offset, std::span<char> to) const;
  void write(std::uint64_t offset, std::string_view bytes) const;
  void resize(std::uint64_t size) const;
  void assign(const Contents& contents) const;
  // Calls `found` with the offset and the bytes of each page that differs from `from`. `found` may
  // change `from`.
  void find_changes(const Contents& from,
                    const std::function<void(std::uint64_t, std::string_view)>& found) const;

 private:
  Fd memory_;
};

}  // namespace quorate::sim::program
