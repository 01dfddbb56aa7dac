// What the `match` of a known failure is searched in.
#include "sim/harness/saved/failure_match.h"

#include <doctest/doctest.h>

namespace quorate::sim::failure_match_test {

bool fits(const std::string& pattern, const Violated& failure, const Secrets& values = {}) {
  return FailureMatch(pattern, "", values).fits(failure, {});
}

TEST_CASE("match: a stale read is no lost write, although its value may be lost") {
  Violated stale{"always_linearizable", "S15", "a stale read: at 1 ms", Time()};
  stale.anomaly = "a stale read";
  stale.is_loss = true;
  stale.cause_of_loss = "not synced";
  CHECK(fits("^a stale read: at", stale));
  CHECK(fits(R"(^a stale read \(not synced)", stale));
  CHECK_FALSE(fits("^a lost write", stale));
}

TEST_CASE("match: a placeholder is its present value, and any words only without one") {
  const auto exit_with = [](const std::string& message) {
    return Violated{"always_alive", "", message, Time()};
  };
  const std::string pattern = R"(^no table \{secret:APP\} here)";
  Secrets values;
  CHECK(fits(pattern, exit_with("no table invoices here"), values));
  CHECK(fits(pattern, exit_with("no table of invoices here"), values));
  CHECK_FALSE(FailureMatch(pattern, "", values).fits_surely(exit_with("no table a here"), {}));
  SUBCASE("a secret") {
    values.add("APP", "shop.v1");
    CHECK(fits(pattern, exit_with("no table {secret:APP} here"), values));
    CHECK(fits(R"(table shop\.v1)", exit_with("no table {secret:APP} here"), values));
  }
  SUBCASE("a setting") { values.add_ordinary("APP", "shop.v1"); }
  CHECK(fits(pattern, exit_with("no table shop.v1 here"), values));
  CHECK_FALSE(fits(pattern, exit_with("no table shop-v1 here"), values));
}

TEST_CASE("match: the one for a signature leaves open only what varies") {
  CHECK(
      match_for({.kind = "exit code 1", .message = "no (a) in * files", .functions = {"f", "g"}}) ==
      R"(exit code 1.*no \(a\) in \S*[*\d].* files.*f)");
}

}  // namespace quorate::sim::failure_match_test
