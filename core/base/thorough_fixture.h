// Tells tests how thorough to be. With `meson test --setup thorough`, as in .ci/nightly, they
// search many seeds instead of a few chosen ones, and the cases of doctest::test_suite("thorough")
// run.
#pragma once

#include <cstdlib>

inline bool is_thorough() { return std::getenv("QUORATE_THOROUGH") != nullptr; }

// Returns how many of `all` random cases to run.
template <class Count>
Count some_of(Count all) {
  return is_thorough() ? all : all / 10;
}
