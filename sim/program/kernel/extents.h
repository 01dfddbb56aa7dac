// The ranges of a file that have room on the disk. Ranges are in bytes, and exclude their end.
#pragma once

#include <cstdint>
#include <map>

namespace quorate::sim::program {

class Extents {
 public:
  std::uint64_t bytes_within(std::uint64_t begin = 0, std::uint64_t end = UINT64_MAX) const;
  void add(std::uint64_t begin, std::uint64_t end);
  void remove(std::uint64_t begin, std::uint64_t end);

 private:
  std::map<std::uint64_t, std::uint64_t> begins_;  // by end; no two ranges touch
};

}  // namespace quorate::sim::program
