// The bytes of a simulated file. Holes take no memory, and copies share their pages.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <span>
#include <string_view>

#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

class Contents {
 public:
  using Page = std::array<char, kPage>;

  std::uint64_t size() const { return size_; }
  const std::map<std::uint64_t, std::shared_ptr<Page>>& pages() const { return pages_; }

  // Requires that the whole range lies within the file.
  void read(std::uint64_t offset, std::span<char> to) const;
  // Makes the file longer if necessary.
  void write(std::uint64_t offset, std::string_view bytes);
  // Like write(), but shares each whole page that `twin` has at the same offset.
  void write_sharing(std::uint64_t offset, std::string_view bytes, const Contents& twin);
  void resize(std::uint64_t size);

 private:
  // Returns the page at `start` for writing, and copies it first if it is shared. For a hole,
  // allocates a page if `makes`, and otherwise returns null.
  Page* own_page(std::uint64_t start, bool makes);

  std::uint64_t size_ = 0;
  std::map<std::uint64_t, std::shared_ptr<Page>> pages_;  // by offset; zero beyond the size
};

}  // namespace quorate::sim::program
