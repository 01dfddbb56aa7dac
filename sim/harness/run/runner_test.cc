// Runs that their cluster asks to have made again.
#include "sim/harness/run/runner.h"

#include <doctest/doctest.h>

#include "sim/harness/run/run_again.h"
#include "sim/harness/run/scripted_fixture.h"

namespace quorate::sim::runner_test {

TEST_CASE("runner: a run that is made again is the same run, and tells each event once") {
  ScriptedKind kind;
  const Scenario& scenario = kind.two_crashes;
  RunOptions options{.records_events = true};
  SUBCASE("from the start") {}
  SUBCASE("with a branch before the last stumble") { options.branch = {Time(20'000), 5, {}}; }
  Runner runner(kind);
  const RunResult straight = runner.run(scenario, 1, options);

  std::vector<std::uint32_t> attempts;
  kind.on_start = [&attempts](const Start& start) {
    if (start.nth == 0) attempts.push_back(start.attempt);
    if (start.nth == start.attempt) throw RunAgain();
  };
  CHECK(runner.run(scenario, 1, options).events.size() == straight.events.size());
  std::vector<std::uint64_t> numbers;
  options.on_event = [&numbers](const RunEvent& event) { numbers.push_back(event.number); };
  CHECK(runner.run(scenario, 1, options).digest == straight.digest);
  CHECK(attempts == std::vector<std::uint32_t>{0, 1, 2, 3, 0, 1, 2, 3});
  REQUIRE(numbers.size() == straight.events.size());
  for (std::size_t i = 0; i < numbers.size(); ++i) CHECK(numbers[i] == i + 1);
}

TEST_CASE("runner: nodes without a timer are asked again after a fault whose end is no event") {
  const ScriptedKind kind;
  const Scenario scenario = read_scenario(kind.format(), R"({"about": "A long, silent fault.",
      "cluster": {"nodes": 1}, "network": {"split_percent": 0, "short_write_percent": 0},
      "workload": {"writes": 2}, "faults": [
        {"at_ms": 50, "fault": "slow_disk", "node": "node-1", "for_ms": 60000, "by_us": 9}]})",
                                          "s");
  const RunResult result = Runner(kind).run(scenario, 1);
  CHECK(result.ended_at > Time(60'000'000));
  CHECK(result.answers.ok == 2);
  CHECK(result.added_answers.ok == 1);
}

TEST_CASE("runner: a run goes on after known assertions, and ends at any other") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    start.verdict.assertion_fails(
        {"asserts", "", "", start.world.now(), {}, {}, std::to_string(start.nth)});
  };
  kind.add_known_assertions({"1", "0"});
  const RunResult ended = Runner(kind).run(kind.two_crashes, 1);
  CHECK((ended.has_ended_by_failure() && ended.violated()->anomaly == "2"));
  kind.add_known_assertions({"2"});
  const RunResult whole = Runner(kind).run(kind.two_crashes, 1);
  CHECK((!whole.has_ended_by_failure() && whole.has_failed() && whole.violated()->anomaly == "1"));
  CHECK(whole.ended_at > ended.ended_at);
}

}  // namespace quorate::sim::runner_test
