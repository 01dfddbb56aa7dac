// A name that encodes the steps of a sweep's shrink, so that a command can rebuild the shrunk
// scenario without a file or a run.
//
// "composed@3:4.17a2d1-3f9c" begins with the original scenario and seed. Numbers between dots are
// the faults that remain of many (thin_faults.h). Each letter is a step of simpler.h, shorter.h or
// wider_faults.h, and a number after it says which of its copies was taken, if not the first. The
// name ends with a checksum of the result, and one of the failed check.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <optional>
#include "sim/harness/search/simpler.h"

namespace quorate::sim {

struct ShrinkStep {
  const Simplification* simplification = nullptr;
  std::size_t copy = 0;
};

struct ShrunkName {
  // Returns nothing if the text does not have this form.
  static std::optional<ShrunkName> parse(std::string_view text);
  std::string text() const;

  std::string original;
  std::uint64_t seed = 0;
  std::vector<ShrinkStep> steps = {};
  std::uint8_t checksum = 0;             // the low byte of hash_without_seed()
  std::vector<std::size_t> faults = {};  // ascending indexes; empty: all
  std::uint8_t check_mark = 0;           // see mark_of_check()
};

// Returns a checksum of the check's name.
std::uint8_t mark_of_check(std::string_view check);

// Returns the scenario of that name. Throws ScenarioError if the steps do not lead to it.
Scenario retrace(const NodeKind& kind, const Scenario& original, const ShrunkName& name);

// Returns a hash of all of the scenario that affects a run, except its seed.
std::uint64_t hash_without_seed(const NodeKind& kind, Scenario scenario);

}  // namespace quorate::sim
