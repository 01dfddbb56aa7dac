// The ranges of a file for which disk space is allocated. Ranges are in bytes, and exclude their
// end.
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
  using Ranges = std::map<std::uint64_t, std::uint64_t>;

  // Returns the first range whose end is at least `offset`.
  Ranges::const_iterator first_reaching(std::uint64_t offset) const;

  Ranges ends_;  // maps the start of each range to its end; no two ranges touch
};

}  // namespace quorate::sim::program
