// Scenarios that nobody has chosen get the verdict that a small model predicts.
#include <doctest/doctest.h>

#include "core/base/thorough_fixture.h"
#include "sim/store/tests/plain_scenario_fixture.h"
#include "sim/store/tests/store_fixture.h"

namespace plain_scenarios_test {

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("plain scenarios: right expectations pass, and each that is off by one fails") {
  const StoreKind kind;
  Runner runner(kind);
  int requests = 0, sure = 0, hopeless = 0, waiting = 0;
  for (std::uint64_t nth = 0; nth < (is_thorough() ? 20'000U : 1'000U); ++nth) {
    const std::uint64_t seed = first_test_seed() + nth;
    const auto failed_check = [&](const PlainScenario::Json& file) {
      const RunResult run = runner.run(read_scenario_text(file.dump(), "plain"), seed);
      return run.has_failed() ? run.violated()->check : "none";
    };
    const PlainScenario plain(seed);
    CHECK_MESSAGE(failed_check(plain.right()) == "none", plain.right().dump());
    for (const PlainScenario::Json& wrong : plain.wrong())
      CHECK_MESSAGE(failed_check(wrong) == "expect_answers", wrong.dump());
    requests += plain.requests();
    sure += plain.sure_requests();
    hopeless += plain.hopeless_requests();
    waiting += plain.waiting_writes();
  }
  // A model that predicted nothing would pass, too.
  CHECK(sure > requests / 3);
  CHECK(hopeless > requests / 30);
  CHECK(waiting > requests / 200);
}

// Returns how many of 50 seeds fail.
int failures_of(const char* text) {
  const Scenario scenario = read_scenario_text(text, "x.json");
  StoreRunner runner;
  int failures = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed)
    failures += runner.run(scenario, seed, sound_rules()).has_failed() ? 1 : 0;
  return failures;
}

TEST_CASE("plain scenarios: a client keeps its pause after a refusal") {
  CHECK(failures_of(R"({"workload": {"writes": 20, "think_ms": 100},
    "faults": [{"fault": "crash", "at_ms": 500, "node": "leader", "restart_after_ms": 500}],
    "expect": {"ok": {"min": 14, "max": 19}}})") == 0);
}

TEST_CASE("plain scenarios: a write's time includes its wait for a paused leader") {
  CHECK(failures_of(R"({"cluster": {"write_timeout_ms": 2000},
    "workload": {"operations": [{"at_ms": 1000, "key": "k", "value": "v"}]},
    "faults": [{"fault": "pause", "at_ms": 500, "node": "leader", "for_ms": 1000}],
    "expect": {"ok": 1, "write_ms": {"min": 0, "max": 490}}})") == 50);
}

TEST_CASE("plain scenarios: a paused leader gets a write whose client has given up") {
  CHECK(failures_of(R"({"workload": {"operations": [
      {"at_ms": 1000, "key": "k", "value": "v", "expect": "lost"},
      {"at_ms": 7000, "op": "get", "key": "k", "returns": "v"}]},
    "faults": [{"fault": "pause", "at_ms": 500, "node": "leader", "for_ms": 5000}]})") == 0);
}

}  // namespace plain_scenarios_test
