#include "sim/support/text/line_assembler.h"

#include <doctest/doctest.h>

namespace quorate::sim::line_assembler_test {

using Lines = std::vector<std::string>;

TEST_CASE("line assembler: a line is complete only with its line feed") {
  LineAssembler stream;
  CHECK(stream.add("one\r\ntw") == Lines{"one"});
  CHECK(stream.add("o").empty());
  CHECK(stream.add("\nthree\n") == Lines{"two", "three"});
}

TEST_CASE("line assembler: a mixed, interrupted or overlong line is dropped, but not the next") {
  LineAssembler stream;
  stream.add("begun");
  std::uint64_t writer = 0;
  SUBCASE("mixed") { writer = 1; }
  SUBCASE("interrupted") { stream.drop_line(); }
  SUBCASE("overlong") { stream.add(std::string(LineAssembler::kLongestLine, 'x')); }
  CHECK(stream.add("rest\nnext\n", writer) == Lines{"next"});
}

}  // namespace quorate::sim::line_assembler_test
