// Runs that their cluster asks to have made again.
#include "sim/run/runner.h"

#include <doctest/doctest.h>

#include "sim/run/run_again.h"
#include "sim/run/scripted_fixture.h"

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

}  // namespace quorate::sim::runner_test
