// The tier of the tests. With `meson test --setup thorough`, as in .ci/nightly, they search where
// they otherwise try a few directed runs, and the cases of doctest::test_suite("thorough") run.
#pragma once

#include <cstdlib>

inline bool is_thorough() { return std::getenv("QUORATE_THOROUGH") != nullptr; }

// How many of that many random cases to run.
template <class Count>
Count some_of(Count all) {
  return is_thorough() ? all : all / 10;
}
