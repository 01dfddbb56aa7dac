// Expressions mean what the manual says, or are refused.
#include "sim/support/json/line_pattern.h"

#include <doctest/doctest.h>

#include <vector>

namespace quorate::sim::line_pattern_test {

TEST_CASE("line pattern: shorthands work outside and inside brackets") {
  struct Row {
    std::string pattern, line, match;
  };
  for (const Row& row : std::vector<Row>{{R"(key-\d+)", "key-d key-14 is lost", "key-14"},
                                         {R"(\D+)", "12ab3", "ab"},
                                         {R"(\w+\s\S+\W)", "- a_1\t#2 ", "a_1\t#2 "},
                                         {R"([\d.]+)", "id\\ 1.25", "1.25"},
                                         {R"([\w-.]+)", "(a-b.c)", "a-b.c"},
                                         {R"([^\s\]]+)", " [yes] ", "[yes"},
                                         {R"([\]\[]+)", "a[]b", "[]"},
                                         {R"([a\-z]+)", "ba-z", "a-z"},
                                         {R"(\bled\b.)", "failed! led?", "led?"},
                                         {R"(a\tb\x5e)", "atb^ a\tb^", "a\tb^"},
                                         {R"((?:ab)+)", "abab", "abab"},
                                         {R"(\\d)", "1 \\d", "\\d"},
                                         {R"(a\*?b)", "a*b", "a*b"},
                                         {R"({"a":{}?\d{2}})", R"(x{"a":{12})", R"({"a":{12})"},
                                         {"a.*?b", "-ab-b", "ab"},
                                         {"a.+?b", "-abb-b", "abb"},
                                         {R"(\d{2,}?)", "a1234", "12"},
                                         {R"(a.*?\bb\d+)", "ab1 b23 b4", "ab1 b23"},
                                         {"a|ab", "ab", "a"},
                                         {"(?i)leader", "a LEADER", "LEADER"},
                                         {R"(\d(?= won))", "1 lost, 2 won", "2"},
                                         {R"((?<node>n\d) \k<node>)", "n1 n2 n2", "n2 n2"},
                                         {R"(\<.ed\>)", "failed ledger red", "red"},
                                         {R"([\<\>]+)", "b<>w", "<>"},
                                         {R"(\\<\Q\<\E)", R"(\<\<)", R"(\<\<)"},
                                         {"ba{,2}", "baaa", "baa"},
                                         {"a.b", "a\nb", "a\nb"},
                                         {"[ab]$", "a\n", ""},
                                         {"^b", "a\nb", ""},
                                         {"^.{2}$", "\xc3\xa4", "\xc3\xa4"},
                                         {"b", std::string("a\0b", 3), "b"},
                                         {R"([[:digit:]]{2})", "a123", "12"},
                                         {R"([]d]+)", "a]d", "]d"},
                                         {R"((a|b)\1)", "abb", "bb"}}) {
    CAPTURE(row.pattern);
    const LinePattern pattern(row.pattern);
    CHECK(pattern.problem() == "");
    CHECK(pattern.match_in(row.line) == row.match);
  }
}

TEST_CASE("line pattern: a wrong pattern has a problem, and matches nothing") {
  for (const char* const text : {"[a", "a)|b", "(*UTF)a", "\ba"}) {
    const LinePattern pattern(text);
    CHECK_MESSAGE((!pattern.problem().empty() && !pattern.is_in("a b")), text);
  }
}

TEST_CASE("line pattern: groups keep their numbers around lazy repetitions") {
  const std::string line = "n1: <a> <b> t=12 t=3";
  std::string found;
  for (const auto& group : LinePattern(R"((n\d): (<(.*?)>).*?t=(\d+|none))").groups_in(line))
    found.append(*group).append("|");
  CHECK(found == "n1: <a> <b> t=12|n1|<a>|a|12|");
}

TEST_CASE("line pattern: endless backtracking is an error that names the pattern") {
  CHECK_THROWS_WITH_AS(LinePattern("(a+)+$").is_in(std::string(60, 'a') + 'b'),
                       doctest::Contains(R"("(a+)+$" backtracks too much)"), CostlyPattern);
  CHECK(LinePattern("^(a|b)+c").is_in(std::string(64 << 10, 'a') + 'c'));
}

TEST_CASE("line pattern: a lazy repetition finds the same lines as a greedy one") {
  CHECK(LinePattern("a.+?b").is_in("a-b"));
  CHECK(!LinePattern("a.+?b").is_in("ab"));
}

}  // namespace quorate::sim::line_pattern_test
