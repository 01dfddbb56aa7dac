// Finds where a process keeps its own id, so that one image (launcher.h) can start with any id.
//
// The start-up is run twice, with different ids, and the results are compared. An image for each id
// would cost a node in Python all its imports, and their memory, for each further restart.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/linux/cpu/space.h"

namespace quorate::sim::program {

// The ids of the two start-ups. Python represents numbers up to 256 in another way.
inline constexpr std::array kTrialPids{1'234'567, 2'765'432};

// All that a start-up can have changed.
struct ProcessContents {
  // Returns nothing if there is too much memory to compare.
  static std::optional<ProcessContents> of(const Space& space, const Registers& registers);

  std::string registers;
  std::map<Address, std::string> pages;  // the writable ones that are not all zeros
};

class PidPlaces {
 public:
  // The arguments are the results of the start-ups with kTrialPids. Returns nothing if the id has
  // left any other trace than copies of itself, such as its digits in a path.
  static std::optional<PidPlaces> between(const ProcessContents& first,
                                          const ProcessContents& second);

  void fill(int pid, const Space& space, Registers& registers) const;

 private:
  std::vector<std::uint64_t> in_registers_;  // offsets in Registers
  std::vector<Address> in_memory_;
};

}  // namespace quorate::sim::program
