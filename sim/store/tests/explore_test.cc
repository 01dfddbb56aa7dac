#include "sim/harness/search/explore.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "core/base/instrumented.h"
#include "core/base/thorough_fixture.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/search/openings.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace explore_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

Scenario two_writes(Profile cluster = Profile::ack_quorum) {
  Scenario scenario;
  scenario.file = "two.json";
  scenario.workload.writes = {2, 2};
  if (cluster != Profile::ack_quorum) scenario.elects = true;
  return scenario;
}

ExploreOptions with(int faults, std::vector<FaultKind> kinds = {}) {
  ExploreOptions options;
  options.faults = faults;
  options.kinds = std::move(kinds);
  if (options.kinds.empty()) options.kinds = fault_kinds_of(StoreKind());
  return options;
}

const Mistake& mistake(const std::string& name) {
  const Mistake* found = find_mistake(name);
  REQUIRE(found != nullptr);
  return *found;
}

}  // namespace

TEST_CASE("explore: two writes of a sound core, are broken by no fault at any moment") {
  Scenario adopts = two_writes(Profile::replicated_log);
  store_keys(adopts).election = ElectionRule::adopt;
  for (const Scenario& scenario : {two_writes(), two_writes(Profile::replicated_log), adopts}) {
    if (!is_thorough() && profile_of(scenario) != Profile::ack_quorum) break;
    const auto explored = explore(StoreKind(sound_rules()), scenario, 1, with(1));
    CHECK_FALSE(explored.broken);
    CHECK(explored.is_whole);
    CHECK(explored.openings > 50);
    CHECK(explored.runs.size() == 2);
    CHECK(explored.runs[1] > 3000);
  }
}

TEST_CASE("explore: a mistake, breaks with as few faults as it can, once written down") {
  struct Case {
    std::string name;
    std::size_t faults;
    std::string check;
  };
  const Case cases[] = {
      {"ok_before_quorum", 0, "always_ok_is_on_quorum"},
      {"skips_crc", 1, "always_logs_agree"},
      {"restarts_timeout", 1, "always_wait_ends_in_time"},
      {"keeps_generation", 1, "eventually_converges"},
      {"retries_failed_sync", 1, "always_ok_is_on_quorum"},
      {"follower_keeps_its_own", 1, "always_mark_is_backed"},
      {"votes_for_older_log", 1, "always_vote_is_earned"},
      {"keeps_torn_tail", 1, "always_sync_is_recorded"},
  };
  for (const Case& tried : cases) {
    CAPTURE(tried.name);
    const Mistake& wrong = mistake(tried.name);
    const bool is_slow = wrong.profile != Profile::ack_quorum;
    if (is_slow && (kInstrumented || !is_thorough())) continue;
    const auto explored = explore(StoreKind(wrong), two_writes(wrong.profile), 1, with(1));
    REQUIRE(explored.broken);
    CHECK(explored.broken->violated.check == tried.check);
    CHECK(explored.broken->scenario.faults.size() == tried.faults);

    const Scenario read = read_scenario_text(write_scenario(explored.broken->scenario), "found");
    CHECK(read.about.find(tried.name) != std::string::npos);
    StoreRunner runner;
    const auto again = runner.run(read, read.seed, *wrong.rules).violated();
    REQUIRE(again);
    CHECK(again->sentence == explored.broken->violated.sentence);
    CHECK_FALSE(runner.run(read, read.seed, sound_rules()).violated());
  }
}

TEST_CASE("explore: with many jobs, finds what one finds") {
  const Rules& rules = *mistake("keeps_torn_tail").rules;
  ExploreOptions options = with(1);
  const auto alone = explore(StoreKind(rules), two_writes(), 1, options);
  options.jobs.count = 3;
  for (int n = 0; n < (is_thorough() ? 20 : 2); ++n) {  // who comes first is chance
    const auto together = explore(StoreKind(rules), two_writes(), 1, options);
    REQUIRE((alone.broken && together.broken));
    REQUIRE(alone.broken->scenario == together.broken->scenario);
  }
  const auto sound = explore(StoreKind(sound_rules()), two_writes(), 1, options);
  CHECK(sound.runs == explore(StoreKind(sound_rules()), two_writes(), 1, with(1)).runs);
}

TEST_CASE("explore: what a seed draws, strikes in every run and is counted apart") {
  Scenario scenario = two_writes();
  scenario.random_faults.window_ms = {1, 1};
  scenario.random_faults.faults = {{FaultKind::pause, 100, {2, 2}, {3, 3}}};
  const auto explored = explore(StoreKind(*mistake("skips_crc").rules), scenario, 7, with(1));
  CHECK(explored.runs.size() == 2);
  REQUIRE(explored.broken);
  CHECK(explored.broken->scenario.faults.size() == 3);
  CHECK(explored.broken->scenario.seed == 7);
}

TEST_CASE("explore: what breaks without the mistake, too, is not the mistake's") {
  Scenario twins =
      two_writes(Profile::replicated_log);  // without node-2 they stand against each other
  store_keys(twins).stands_after_ms = {100, 3000, 100};
  twins.workload.writes = {1, 1};
  const ExploreOptions options = with(1, {FaultKind::crash});
  CHECK(explore(StoreKind(sound_rules()), twins, 1, options).broken);
  CHECK_FALSE(explore(StoreKind(*mistake("ok_at_deadline").rules), twins, 1, options).broken);
}

TEST_CASE("explore: interrupted, says that it is not whole") {
  std::atomic<bool> interrupted = false;
  ExploreOptions options = with(1);
  options.jobs.interrupted = &interrupted;
  options.progress = [&](std::uint64_t, int, std::size_t tried, std::size_t) {
    interrupted = tried == 3;
  };
  const auto explored = explore(StoreKind(sound_rules()), two_writes(), 1, options);
  CHECK_FALSE(explored.broken);
  CHECK_FALSE(explored.is_whole);
}

TEST_CASE("openings: of a run, are each instant once, and each thing a node does for a record") {
  Scenario in_step = two_writes();  // the followers do all at the same microseconds
  in_step.network = {{{200, 200}, Distribution::uniform}, 0, 0, 0};
  in_step.disk.sync.us = {100, 100};
  const RunResult looked = StoreRunner().run(in_step, 1, sound_rules(), {.lists_openings = true});
  for (std::size_t i = 1; i < looked.openings.size(); ++i) {
    const Opening& one = looked.openings[i];
    const Time before = looked.openings[i - 1].at;
    CHECK((one.after ? one.at >= before : one.at > before));
  }
  const auto count = [&](const char* node, Moment did, std::int64_t lsn) {
    return std::count_if(looked.openings.begin(), looked.openings.end(), [&](const Opening& one) {
      return one.after && *one.after == After{node, did, lsn};
    });
  };
  for (const char* node : {"leader", "follower-1", "follower-2"})
    for (const std::int64_t lsn : {1, 2}) {
      CAPTURE(node);
      CHECK(count(node, Moment::append, lsn) == 1);
      CHECK(count(node, Moment::sync, lsn) == 1);
      const bool leads = std::string(node) == "leader";
      CHECK(count(node, Moment::ship, lsn) == (leads ? 1 : 0));
      CHECK(count(node, Moment::reply, lsn) == (leads ? 1 : 0));
      CHECK(count(node, Moment::ack, lsn) == (leads ? 0 : 1));
    }
}

TEST_CASE("openings: within a turn, leave room for a crash of that node alone") {
  const Opening opening{Time(5), After{"follower-1", Moment::append, 1}};
  const auto all = faults_at(opening, with(1).kinds, two_writes(), kRecords);
  CHECK(all.size() == 7);  // for good; twice as long: its power, its process, with a torn tail
  for (const FaultEntry& fault : all) {
    CHECK(fault.fault == FaultKind::crash);
    CHECK(fault.node == "follower-1");
  }
  CHECK(faults_at(opening, with(1, {FaultKind::cut}).kinds, two_writes(), kRecords).empty());
}

TEST_CASE("openings: every fault of the menu, is one that a scenario may have") {
  for (const Profile cluster : {Profile::ack_quorum, Profile::replicated_log}) {
    Scenario scenario = two_writes(cluster);
    scenario.about = "All that can strike at 1.5 ms.";
    scenario.faults = faults_at({Time(1500), {}}, with(1).kinds, scenario, kRecords);
    CHECK(scenario.faults.size() > 80);
    CHECK(read_scenario_text(write_scenario(scenario), scenario.file) == scenario);
  }
}

}  // namespace explore_test
