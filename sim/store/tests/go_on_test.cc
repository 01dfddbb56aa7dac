// What comes after a broken check, for somebody who wants to watch a write get lost?
#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "core/base/thorough_fixture.h"
#include "sim/store/general_swarm.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace go_on_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

TracedReplay lost_write(bool goes_on) {
  const Scenario scenario =
      read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/leader_loses_unsynced_tail.json");
  return traced(store_with("ok_before_quorum"), scenario, 1, goes_on);
}

bool has(const std::vector<std::string>& lines, const std::string& words) {
  return std::any_of(lines.begin(), lines.end(), [&words](const std::string& line) {
    return line.find(words) != std::string::npos;
  });
}

}  // namespace

TEST_CASE("go_on: a run goes on after a broken check and shows the write that gets lost") {
  const TracedReplay first = lost_write(false);
  const TracedReplay whole = lost_write(true);
  REQUIRE(first.violations.size() == 1);
  REQUIRE(whole.violations.size() > 1);
  CHECK(whole.violations[0].sentence == first.violations[0].sentence);
  CHECK(whole.violations[0].last_lines == first.violations[0].last_lines);
  CHECK(whole.violations[1].sentence.find("the leader no longer has LSN=") == 0);
  CHECK(whole.virtual_us > first.virtual_us);
  CHECK_FALSE(has(first.trace, "BROKEN"));
  CHECK(has(whole.trace, "BROKEN: the write of LSN=1 was answered OK"));
  CHECK(has(whole.trace, "BROKEN: the leader no longer has LSN="));
}

TEST_CASE("go_on: with every mistake a run comes to an end, and its first violation is the same") {
  StoreRunner runner;
  const Scenario fixed = swarm_for(Profile::ack_quorum),
                 elected = swarm_for(Profile::replicated_log);
  for (const Mistake& mistake : mistakes()) {
    const Scenario& swarm = mistake.profile == Profile::replicated_log ? elected : fixed;
    for (std::uint64_t seed = 0; seed < some_of(10u); ++seed) {
      const RunResult first = runner.run(swarm, seed, *mistake.rules);
      const RunResult whole = runner.run(swarm, seed, *mistake.rules, {.goes_on = true});
      INFO(mistake.name, " ", seed);
      REQUIRE(first.has_failed() == whole.has_failed());
      if (!first.violated()) continue;
      CHECK(first.violated()->sentence == whole.violated()->sentence);
      CHECK(whole.happenings >= first.happenings);
      CHECK(whole.further_violations().size() < 30);
    }
  }
}

}  // namespace go_on_test
