// The memory files that have the pages of all images in this process.
//
// A long range of pages is stored only once, and one of zeros not at all. The nodes of a cluster,
// and its warm-ups, have much in common: the images of a Raft server in Go take a third as much.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "core/base/fd.h"
#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

class PageFile;

// Consecutive pages of a region. `at` and `end` are relative to the region's start.
struct Extent {
  std::uint64_t at = 0, end = 0;
  std::shared_ptr<const PageFile> file;  // null: they are zero
  std::uint64_t offset = 0;              // in the file
};

// Each function throws CannotRun if the host is out of memory.
class PageFile : public std::enable_shared_from_this<PageFile> {
 public:
  // Create it with std::make_shared().
  explicit PageFile(std::uint64_t most_bytes);
  PageFile(const PageFile&) = delete;
  PageFile& operator=(const PageFile&) = delete;
  ~PageFile();

  // Returns the memory that all files take.
  static std::uint64_t bytes_of_all();

  // Appends extents for `pages`, which are at `at` in their region. They may refer to other files.
  void store(std::uint64_t at, std::string_view pages, std::vector<Extent>& to);

  int descriptor() const { return file_.get(); }
  const char* bytes() const { return bytes_; }

 private:
  void append(std::string_view pages);
  // Returns the size of the whole pages at `offset` that equal those at the start of `pages`.
  std::uint64_t common_size(std::uint64_t offset, std::string_view pages) const;

  Fd file_;
  char* bytes_ = nullptr;  // a mapping of `most_bytes_`
  std::uint64_t most_bytes_;
  std::uint64_t size_ = 0;
};

// Returns a page of zeros.
const char* zero_page();

}  // namespace quorate::sim::program
