#include "sim/support/text/strings.h"

#include <doctest/doctest.h>

#include <ostream>

namespace quorate::sim::strings_test {

TEST_CASE("strings: case is ignored only where the name says so") {
  CHECK(contains_ignoring_case("Raft, figure 8", "raft"));
  CHECK(contains_ignoring_case("Raft, figure 8", "FIGURE 8"));
  CHECK(contains_ignoring_case("Raft", ""));
  CHECK_FALSE(contains_ignoring_case("Raft", "raft2"));
  CHECK(contains_any("Raft", {"Paxos", "aft"}));
  CHECK_FALSE(contains_any("Raft", {"raft"}));
  CHECK(starts_with_any("Raft", {"Paxos", "Ra"}));
  CHECK_FALSE(starts_with_any("Raft", {"ra", "aft"}));
  CHECK(ascii_lower("@AZ[Ä") == "@az[Ä");
}

TEST_CASE("strings: a part is cut out even if its delimiter is missing") {
  CHECK(trimmed(" \t\r").empty());
  CHECK(between("f( a ) g(b)", "(", ")") == "a");
  CHECK(between("f(a", "(", ")") == "a");
  CHECK(between("a)", "(", ")").empty());
  CHECK(without_folder("src/log.cc") == "log.cc");
  CHECK(without_folder("log.cc") == "log.cc");
}

TEST_CASE("strings: only the special characters get a backslash") {
  CHECK(with_backslashes(R"(a.b*\)", R"(.\)") == R"(a\.b*\\)");
}

TEST_CASE("strings: a final line feed begins no further line") {
  CHECK(split_lines("").empty());
  CHECK(split_lines("a\n\nb") == std::deque<std::string>{"a", "", "b"});
  CHECK(split_lines("a\n") == split_lines("a"));
}

}  // namespace quorate::sim::strings_test
