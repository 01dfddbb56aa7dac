// The log file, mapped read-only. Only the pages around the last read count as the process's
// memory; the kernel caches the others as it does for any file.
//
// A page that the disk can't deliver raises SIGBUS: see exit_on_read_error() in process.h.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <utility>

#include "core/log/stored_log.h"

namespace quorate {

class MappedLog final : public StoredLog {
 public:
  // Returns whether `fd` can be mapped. Some file systems can't map files.
  static bool is_possible(int fd);

  // `fd` must stay open. `path` is for messages.
  MappedLog(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}
  ~MappedLog() override { unmap(); }
  MappedLog(const MappedLog&) = delete;
  MappedLog& operator=(const MappedLog&) = delete;

  // Throws std::bad_alloc if there is no address space left, or DiskError.
  void cover(ByteCount begin, ByteCount end) override;
  ByteSpan from(ByteCount offset) override;
  // Throws DiskError.
  [[noreturn]] void fail(ByteCount offset) const override;

 private:
  void unmap();
  void leave_window() const;

  int fd_;
  std::string path_;
  ByteCount begin_;  // the file offset at which the mapping begins
  std::span<Byte> mapping_;
  std::size_t window_ = 0;  // the offset in the mapping of the window that was read last
};

}  // namespace quorate
