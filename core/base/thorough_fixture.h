// Tells tests how thorough to be. With `meson test --setup thorough`, as in .ci/nightly, they
// search many seeds instead of a few chosen ones, and the cases of doctest::test_suite("thorough")
// run.
#pragma once

#include <cstdint>
#include <cstdlib>

inline bool is_thorough() { return std::getenv("QUORATE_THOROUGH") != nullptr; }

// Returns the first seed for generated inputs. It is 0, unless QUORATE_FIRST_SEED is set, as it is
// each night. A test that uses it prints the seed of an input that fails.
inline std::uint64_t first_test_seed() {
  const char* const given = std::getenv("QUORATE_FIRST_SEED");
  return given == nullptr ? 0 : std::strtoull(given, nullptr, 10);
}

// Returns how many of `all` random cases to run.
template <class Count>
Count some_of(Count all) {
  return is_thorough() ? all : all / 10;
}
