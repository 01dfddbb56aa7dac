#include "sim/program/output/output_tail.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::output_tail_test {

TEST_CASE("output tail: a long stack does not displace its error's message") {
  OutputTail tail;
  tail.hear("node", "Error: Cannot find module 'x'");
  for (int n = 0; n < 20; ++n) tail.hear("node", "    at load (node:internal/loader:219:19)");
  CHECK(tail.text().starts_with("\n  node| Error: Cannot find module 'x'\n  ...\n  node|     at "));
  for (int n = 0; n < 12; ++n) tail.hear("node", "serves");
  CHECK(tail.text().starts_with("\n  node| serves\n"));
}

}  // namespace quorate::sim::program::output_tail_test
