// The data with which some runs begin. A client writes it at the end of their warm-up.
//
// The swarms write too little to fill a batch of a catch-up, or a chunk of a snapshot. Those are
// often limited to 1 MiB, or to some hundred entries.
//
// The values have 16 bytes to 16 KiB, or the most that the system accepts. The swarms of crashes,
// catch-ups and membership changes use this warm-up in some of their runs, and a shrink tries
// without it. Each size of cluster would repeat this warm-up, so those runs have three nodes if
// `nodes` allows that, or the size of all runs with spares. No check reads these keys.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim::program {

struct FirstData {
  static constexpr std::int64_t kMostKeys = 1000;
  static constexpr std::int64_t kShortestValue = 16, kLongestValue = 16'384;

  // These keys sort before those of a run, which are thus in the last chunk of a sorted snapshot.
  // No digit follows the first letter, since a server may use that as an index into a short array.
  static std::string key(std::int64_t nth) { return "data" + std::to_string(nth); }
  // Returns letters that do not compress well. Each power of two is equally likely as a length.
  std::string value(std::int64_t nth) const;
  // Returns "2.8 MB of data in 1,000 keys".
  std::string words() const;

  std::int64_t keys = 0;
  std::int64_t longest_value = kShortestValue;
};

}  // namespace quorate::sim::program
