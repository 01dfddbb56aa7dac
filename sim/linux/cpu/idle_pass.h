// Proves that a pass of a loop changes nothing, and tells when the next pass might.
//
// It records the registers before the pass, and each word of memory before its first use. If all of
// them are the same afterwards, every further pass is identical until something else changes one of
// those words. The cost depends on the length of the pass, not on the size of the process.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

class Space;

// Returns the eight bytes at that address, or nothing if they can't be read.
std::optional<std::uint64_t> word_at(const Space& space, Address at);

class IdlePass {
 public:
  explicit IdlePass(const Registers& first) : first_(first) {}

  // Records the memory that the thread's next instruction may use. Returns false if that is not
  // known, if the thread reads the clock, or if the pass is too long. Nothing is proved then.
  bool add_instruction(const Space& space, const Registers& registers);

  bool has_same_registers(const Registers& registers) const;
  bool has_same_memory(const Space& space) const;
  std::vector<Address> changed_words(const Space& space) const;
  std::vector<Address> used_words() const;  // in ascending order

 private:
  void add_memory(const Space& space, Address at, std::uint64_t size);

  Registers first_;
  std::map<Address, std::uint64_t> words_;
  int counted_ = 0, uncounted_in_a_row_ = 0;
};

}  // namespace quorate::sim::program
