#include "sim/program/system/log_pattern.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::log_pattern_test {

using enum LogKind;

// Returns "NUMBER|ENTRY|GROUP", or "none".
std::string fields(LogKind kind, const std::string& text, const std::string& line) {
  const LogPattern pattern(kind, text);
  REQUIRE(pattern.problem() == "");
  const auto match = pattern.match(line);
  if (!match) return "none";
  return std::to_string(match->number) + '|' + std::string(match->entry) + '|' +
         std::string(match->group);
}

TEST_CASE("log pattern: placeholders pick their fields, whatever groups stand around them") {
  CHECK(fields(leads, "leader at term {term}", "12:00 a1 became leader at term 17.") == "17||");
  CHECK(fields(leads, R"((a|b)(?:c)[(]\(x{2} {term})", "bc((xx 0x1f") == "31||");
  CHECK(fields(leads, "won {term}|took over {term}", "took over 4") == "4||");
  CHECK(fields(leads, R"(\[{group}\] \{{term}\})", "[shard-2] {9}") == "9||shard-2");
  CHECK(fields(applied, "apply {index}: {entry}", "apply 5: SET a 1") == "5|SET a 1|");
  CHECK(fields(applied, "apply {index}: {entry}", "apply 5: ") == "5||");
  CHECK(fields(applied, "apply {index}", "apply 5: SET a 1") == "5||");
  CHECK(fields(applied, R"({entry:(\w){2}}\w* at {index})", "abcd at 5 in 3 ms") == "5|ab|");
}

TEST_CASE("log pattern: endless backtracking is an error that quotes the user's pattern") {
  CHECK_THROWS_WITH_AS(fields(leads, "(a+)+ {term}$", std::string(60, 'a') + " 1 !"),
                       doctest::Contains(R"("(a+)+ {term}$" backtracks too much)"), CostlyPattern);
}

TEST_CASE("log pattern: a repetition before a number takes none of its digits") {
  CHECK(fields(leads, "leader.*{term}", "leader in term 123") == "123||");
  CHECK(fields(leads, "leader.+{term} now", "leader in 0x12 now") == "18||");
}

TEST_CASE("log pattern: plain braces and lazy repetitions") {
  CHECK(fields(leads, R"({"won":{term}})", R"({"won":4})") == "4||");
  CHECK(fields(leads, "{term:{term} vote:2} {Role:1}", "{term:5 vote:2} {Role:1}") == "5||");
  CHECK(fields(leads, "won.*?term={term}", "won, term=12 last_term=3") == "12||");
  CHECK(fields(leads, "won.*?{term}", "won on n1 in 12 after 3") == "12||");
  CHECK(fields(applied, "{index} {entry:.*?} in ", "5 a b in 1 ms in all") == "5|a b|");
}

TEST_CASE("log pattern: a line that lacks a field states nothing") {
  CHECK(fields(leads, "leads( in {term})?", "leads") == "none");
  CHECK(fields(leads, "leads {term}", "leads 99999999999999999999999") == "none");
  CHECK(fields(applied, "apply {index}(: {entry})?", "apply 5") == "none");
}

TEST_CASE("log pattern: each mistake is named") {
  const auto names = [](LogKind kind, const char* text, const char* cause) {
    return LogPattern(kind, text).problem().find(cause) != std::string::npos;
  };
  CHECK(names(leads, "", "needs the placeholder {term}"));
  CHECK(names(leads, "{term} {entry}", R"(no placeholder "entry")"));
  CHECK(names(leads, "{term:.*}", "takes no expression"));
  CHECK(names(leads, "[term {term}]", "set of characters"));
  CHECK(names(leads, "({term}", "not a valid"));
  CHECK(names(leads, "{term}\\", "not a valid"));
}

}  // namespace quorate::sim::program::log_pattern_test
