#include "sim/search/strategy/strategies.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "sim/fault/lineage.h"
#include "sim/fault/pinned.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/strategy/guide.h"
#include "sim/search/strategy/scout.h"

namespace quorate::sim::strategies_test {

Scenario parsed(const std::string& text) { return read_scenario_text(text, "s", probe_names()); }

const Scenario& swarm() {
  static const Scenario kSwarm = parsed(R"({
    "about": "A small swarm.",
    "cluster": {"followers": {"min": 1, "max": 4}},
    "workload": {"writes": 20, "think_us": 5000},
    "random_faults": {
      "window_ms": 128, "aimed_percent": 30,
      "crash": {"chance_percent": 80, "count": {"min": 1, "max": 2}, "for_ms": 10},
      "cut": {"chance_percent": 50, "count": {"min": 1, "max": 3}},
      "delay": {"chance_percent": 1, "for_ms": 10, "by_us": 3000}}})");
  return kSwarm;
}

Plan plan_of(std::uint64_t seed) {
  Plan plan;
  draw_plan(swarm(), seed, plan);
  return plan;
}

// The seeds of a search in which `trail_of` makes up the runs.
template <class TrailOf>
SeedList chosen(const std::string& strategy, const Ground& ground, int runs, TrailOf trail_of) {
  Guide guide(strategy_named(strategy), ground);
  SeedList seeds;
  for (; runs > 0; --runs) guide.played(trail_of(seeds.emplace_back(guide.ahead().front())));
  return seeds;
}

Trail any_trail(std::uint64_t seed) { return {{{static_cast<Situation>(mix(seed)), 100}}, 50}; }

TEST_CASE("a strategy chooses the same with any number of jobs, and shards share no seed") {
  for (const std::string& name : strategy_names()) {
    CAPTURE(name);
    const SeedList even = chosen(name, {swarm(), 0, 2, 1}, 1300, any_trail);
    CHECK(chosen(name, {swarm(), 0, 2, 3}, 1300, any_trail) == even);
    const std::set<std::uint64_t> distinct(even.begin(), even.end());
    CHECK(distinct.size() >= 1290);
    CHECK(*distinct.rbegin() < std::uint64_t{1} << 53);
    CHECK(std::ranges::none_of(chosen(name, {swarm(), 1, 2}, 200, any_trail),
                               [&](std::uint64_t seed) { return distinct.contains(seed); }));
  }
}

TEST_CASE("weighted turns to the plans that reach more, or that cost less") {
  const auto has_five = [](std::uint64_t seed) { return plan_of(seed).world.node.members == 5; };
  const auto fives = [&](auto trail_of) {  // uniform: 50
    return std::ranges::count_if(chosen("weighted", {swarm()}, 200, trail_of), has_five);
  };
  CHECK(fives([&](std::uint64_t seed) { return any_trail(has_five(seed) ? seed : 0); }) > 100);
  CHECK(fives([&](std::uint64_t seed) { return Trail{{{}}, has_five(seed) ? 500u : 50u}; }) < 20);
}

TEST_CASE("the run that reached something rare gets the children, branches right after it") {
  const std::uint64_t lucky = lineage::root_of(5);
  const auto steps_from_lucky = [&](const char* strategy) {
    const auto trail_of = [&](std::uint64_t seed) {
      return Trail{{seed == lucky ? Sighting{1, 300} : Sighting{2, 0}}};
    };
    std::set<std::uint64_t> steps;
    for (const std::uint64_t seed : chosen(strategy, {swarm()}, 48, trail_of))
      if (seed != lucky && lineage::root_of(seed) == lucky) steps.insert(lineage::step_of(seed, 0));
    return steps;
  };
  const std::set varied = steps_from_lucky("varied"), branches = steps_from_lucky("branching");
  REQUIRE((varied.size() > 20 && branches.size() > 5));
  CHECK(lineage::kVary.has(*varied.rbegin()));
  CHECK(*branches.begin() >= lineage::kBranch.first + 300);
  CHECK(*branches.rbegin() < lineage::kBranch.first + 332);
}

TEST_CASE("a branch is its parent's run up to its point, and mostly another one after it") {
  Runner runner;
  const auto digests = [&](std::uint64_t seed) {  // at 32 ms, and at the end
    bool goes_on = runner.begin(swarm(), seed, sound_rules());
    while (goes_on && runner.world().next_at() < Time(32'000)) goes_on = runner.advance();
    const std::uint64_t so_far = runner.world().digest();
    if (goes_on) runner.advance(Runner::kMostHappenings);
    return std::pair(so_far, runner.world().digest());
  };
  int others = 0;
  for (std::uint64_t n = 0; n < 60; ++n) {
    const std::uint64_t parent = lineage::child_of(lineage::root_of(n), n % 2);
    const auto one = digests(parent);
    const auto other = digests(lineage::child_of(parent, lineage::kBranch.first + 128));
    CHECK(one.first == other.first);
    if (one.second != other.second) ++others;
  }
  CHECK(others > 45);
}

TEST_CASE("any descendant keeps the swarm's limits, and plays alike when it is written down") {
  Runner runner;
  for (std::uint64_t n = 0; n < 60; ++n) {
    const std::uint64_t seed = lineage::root_of(0) | mix(n) >> (64 - lineage::kBits);
    CAPTURE(seed);
    CHECK(std::ranges::count(plan_of(seed).faults, FaultKind::crash, &PlannedFault::kind) <= 2);
    Scout scout(runner);
    const std::uint64_t digest = runner.run(swarm(), seed, sound_rules(), &scout).digest;
    const Scenario written = parsed(write_scenario(pinned(swarm(), seed)));
    CHECK(runner.run(written, written.seed, sound_rules()).digest == digest);
  }
}

TEST_CASE("without random faults a seed has no lineage") {
  const std::uint64_t seed = lineage::child_of(lineage::root_of(1), 7);
  CHECK(pinned(Scenario(), seed).seed == seed);
}

TEST_CASE("priorities delay all nodes but one, and that one most after a change point") {
  for (const std::uint64_t seed : chosen("priorities", {swarm()}, 4, any_trail)) {
    Plan plan = plan_of(seed);
    std::erase_if(plan.faults, [](const auto& fault) { return fault.kind != FaultKind::delay; });
    const std::size_t delayed = plan.world.node.members - 1;
    REQUIRE(plan.faults.size() >= 2 * delayed);
    const PlannedFault& demoted = plan.faults[2 * delayed - 1];
    CHECK(demoted.by.us() == 3000);
    for (std::size_t i = 0; i < delayed; ++i)
      CHECK((plan.faults[i].node != demoted.node && plan.faults[i].lasts.us() == demoted.at.us()));
  }
}

TEST_CASE("a scout notes what a crash brings about, and when") {
  const auto trail_of = [](const std::string& faults) {
    const Scenario scenario = parsed(R"({"about": "Slow writes.",
      "workload": {"writes": 20, "think_us": 5000},
      "random_faults": {"window_ms": 512}, "faults": [)" +
                                     faults + "]}");
    Runner runner;
    Scout scout(runner);
    runner.run(scenario, 1, sound_rules(), &scout);
    return scout.finish().sightings;
  };
  const std::vector calm = trail_of("");
  std::vector news =
      trail_of(R"({"at_ms": 40, "fault": "crash", "node": "leader", "restart_after_ms": 5})");
  std::erase_if(news, [&](const Sighting& one) {
    return std::ranges::count(calm, one.situation, &Sighting::situation) > 0;
  });
  REQUIRE(news.size() > 5);
  CHECK(news.front().point == 41);
}

}  // namespace quorate::sim::strategies_test
