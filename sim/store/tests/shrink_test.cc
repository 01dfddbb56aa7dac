#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/shrink.h"

#include <doctest/doctest.h>

#include <atomic>
#include <string>

#include "core/base/instrumented.h"
#include "core/base/thorough_fixture.h"
#include "sim/harness/search/simpler.h"
#include "sim/store/general_swarm.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace shrink_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

const std::vector<Scenario>& swarms() {
  static const std::vector<Scenario> all{general_swarm(),
                                         elected_swarm(ElectionRule::most_up_to_date),
                                         elected_swarm(ElectionRule::adopt)};
  return all;
}

const Rules& rules_with(std::string_view mistake) {
  const Mistake* found = find_mistake(mistake);
  REQUIRE(found != nullptr);
  return *found->rules;
}

// The first seed with which that mistake breaks something.
std::uint64_t broken_seed(const Scenario& swarm, const Rules& rules) {
  StoreRunner runner;
  std::uint64_t seed = 0;
  while (!runner.run(swarm, seed, rules).violated()) REQUIRE(++seed < 10'000);
  return seed;
}

std::size_t size_of(const Scenario& scenario) { return write_scenario(scenario).size(); }

}  // namespace

TEST_CASE("pinned: what a seed has drawn as a scenario, plays out alike and can be written down") {
  for (const Scenario& swarm : swarms()) {
    CAPTURE(swarm.file);
    StoreRunner runner;
    for (std::uint64_t seed = 0; seed < some_of(200u); ++seed) {
      CAPTURE(seed);
      const RunResult drawn = runner.run(swarm, seed, sound_rules());
      const Scenario scenario = pinned(StoreKind(), swarm, seed);
      REQUIRE(runner.run(scenario, seed, sound_rules()).digest == drawn.digest);
      REQUIRE(read_scenario_text(write_scenario(scenario), swarm.file) == scenario);
    }
  }
}

TEST_CASE("shrink: a run of a swarm, breaks the same with a fraction of it, once written down") {
  struct Case {
    std::string mistake;
    std::size_t swarm;
    std::size_t most_faults;
    std::int64_t most_writes;
  };
  const Case cases[] = {{"ok_before_quorum", 0, 0, 1},         {"keeps_torn_tail", 0, 2, 4},
                        {"takes_damage_for_the_end", 0, 2, 3}, {"votes_twice", 1, 1, 1},
                        {"elected_by_own_vote", 1, 2, 2},      {"adopts_nothing", 2, 2, 2}};
  for (const Case& tried : cases) {
    if (kInstrumented && tried.swarm != 0) break;
    CAPTURE(tried.mistake);
    const Rules& rules = rules_with(tried.mistake);
    const Scenario& swarm = swarms()[tried.swarm];
    const std::uint64_t seed = broken_seed(swarm, rules);
    const auto shrunk = shrink(StoreKind(rules), swarm, seed);
    REQUIRE(shrunk);
    CHECK(shrunk->scenario.faults.size() <= tried.most_faults);
    CHECK(shrunk->scenario.workload.writes.max <= tried.most_writes);
    CHECK(size_of(shrunk->scenario) < size_of(pinned(StoreKind(), swarm, seed)));

    const Scenario read = read_scenario_text(write_scenario(shrunk->scenario), "smaller.json");
    StoreRunner runner;
    const auto again = runner.run(read, read.seed, rules).violated();
    REQUIRE(again);
    CHECK(again->check == shrunk->violated.check);
    CHECK(again->check == runner.run(swarm, seed, rules).violated()->check);
    CHECK_FALSE(runner.run(read, read.seed, sound_rules()).violated());
  }
}

TEST_CASE("simpler: a scenario with slow heartbeats, becomes none that can't be read") {
  Scenario slow = swarms()[1];
  store_keys(slow).heartbeat_ms = 300;
  store_keys(slow).election_timeout_ms = store_keys(slow).peer_silence_ms = {600, 600};
  for (const Simplification& simplification : kSimplifications)
    simplification.offer(StoreKind(), pinned(StoreKind(), slow, 1), [&](const Scenario& simpler) {
      CHECK(read_scenario_text(write_scenario(simpler), "simpler.json").elects == slow.elects);
      return false;
    });
}

TEST_CASE("shrink: a node that has a name is called by it everywhere") {
  const Scenario scenario =
      read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/book_jupiter_adopts_b1.json");
  const auto shrunk = shrink(StoreKind(rules_with("adopts_nothing")), scenario, scenario.seed);
  REQUIRE(shrunk);
  const std::string text = write_scenario(shrunk->scenario);
  CHECK(text.find("\"node\": ") != std::string::npos);
  CHECK(text.find("node-") == std::string::npos);
}

TEST_CASE("shrink: an elected leader is called by its number") {
  const Rules& rules = rules_with("adopts_nothing");
  Scenario scenario =
      read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/book_jupiter_adopts_b1.json");
  for (FaultEntry& fault : scenario.faults)
    if (fault.node == "node-1") fault.node = "leader";
  REQUIRE(write_scenario(scenario).find("\"leader\"") != std::string::npos);
  const auto shrunk = shrink(StoreKind(rules), scenario, scenario.seed);
  REQUIRE(shrunk);
  CHECK_FALSE(shrunk->scenario.faults.empty());
  CHECK(write_scenario(shrunk->scenario).find("\"leader\"") == std::string::npos);
}

TEST_CASE("shrink: long keys and values become as short as the failure allows") {
  const std::string key(300, 'k');
  Scenario scenario;
  scenario.workload.operations = {{0, 1, OperationKind::set, key, std::string(5000, 'v')},
                                  {0, 1, OperationKind::set, key, std::string(6000, 'v')}};
  const auto is_long_enough = [](const std::vector<Operation>& ops) {
    return ops.size() == 2 && ops[0].key == ops[1].key && ops[1].value.size() > 70;
  };
  for (bool has_changed = true; std::exchange(has_changed, false);)
    for (const Simplification& simplification : kSimplifications)
      simplification.offer(StoreKind(), Scenario(scenario), [&](const Scenario& simpler) {
        if (!is_long_enough(simpler.workload.operations)) return false;
        scenario = simpler;
        return has_changed = true;
      });
  const std::vector<Operation>& ops = scenario.workload.operations;
  CHECK(ops.at(0).key == "t1");
  CHECK(ops.at(0).value == "t2");
  CHECK(ops.at(1).value.size() == 100);
}

TEST_CASE("shrink: the same again, gives the same again") {
  const Rules& rules = rules_with("keeps_torn_tail");
  const std::uint64_t seed = broken_seed(general_swarm(), rules);
  const auto once = shrink(StoreKind(rules), general_swarm(), seed);
  const auto again = shrink(StoreKind(rules), general_swarm(), seed);
  CHECK(once->scenario == again->scenario);
  CHECK((once->runs == again->runs && once->runs > 100));
}

TEST_CASE("shrink: a run in which nothing is broken, is left as it is") {
  CHECK_FALSE(shrink(StoreKind(sound_rules()), general_swarm(), 1));
}

TEST_CASE("shrink: requests that are written down, are left out one by one") {
  Scenario scenario;
  for (std::int64_t n = 0; n < 20; ++n)
    scenario.workload.operations.push_back({n, 1 + n % 3, OperationKind::set, "k", "v"});
  const auto shrunk = shrink(StoreKind(rules_with("ok_before_quorum")), scenario, 1);
  REQUIRE(shrunk);
  CHECK(shrunk->scenario.workload.operations.size() == 1);
  CHECK(shrunk->is == "1 follower, 1 request, 0 faults");
  CHECK(read_scenario_text(write_scenario(shrunk->scenario), "") == shrunk->scenario);
}

TEST_CASE("shrink: interrupted, has what it has found so far") {
  const Rules& rules = rules_with("keeps_torn_tail");
  const std::uint64_t seed = broken_seed(general_swarm(), rules);
  std::atomic<bool> interrupted = false;
  ShrinkOptions options;
  options.interrupted = &interrupted;
  int steps = 0;
  options.progress = [&](const std::string&, std::uint64_t) { interrupted = ++steps == 2; };
  const auto shrunk = shrink(StoreKind(rules), general_swarm(), seed, options);
  REQUIRE(shrunk);
  CHECK(steps == 2);
  StoreRunner runner;
  CHECK(runner.run(shrunk->scenario, shrunk->scenario.seed, rules).violated());
}

}  // namespace shrink_test
