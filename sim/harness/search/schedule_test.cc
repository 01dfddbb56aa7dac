#include "sim/harness/search/schedule.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <utility>

namespace quorate::sim::schedule_test {

using Seeds = std::vector<std::uint64_t>;

Scenario swarm() {
  Scenario scenario;
  scenario.random_faults.faults.emplace_back().chance_percent = 50;
  return scenario;
}

Scenario test_with_seed(std::uint64_t seed) {
  Scenario scenario;
  scenario.seed = seed;
  return scenario;
}

// The seeds that one job plays of each scenario, if its runs take `run_us` each.
std::vector<Seeds> played(const std::vector<Scenario>& scenarios, const SweepPlan& plan,
                          std::vector<std::int64_t> run_us = {}) {
  run_us.resize(scenarios.size(), 1000);
  Schedule schedule(scenarios, plan, 1);
  std::vector<Seeds> seeds(scenarios.size());
  std::int64_t now_us = 0;
  for (auto round = schedule.next_round(0); !round.empty(); round = schedule.next_round(now_us)) {
    for (const PlannedRun& run : round) {
      seeds[run.scenario].push_back(run.seed);
      schedule.played(run, run_us[run.scenario]);
      now_us += run_us[run.scenario];
      if (schedule.changes_order(now_us) || schedule.is_out_of_time(now_us)) break;
    }
  }
  return seeds;
}

TEST_CASE("a range that is asked for is played of every scenario, and nothing else") {
  CHECK(played({swarm(), test_with_seed(77)}, {5, 7}) == std::vector<Seeds>{{5, 6, 7}, {5, 6, 7}});
}

TEST_CASE("beside a swarm, a test plays its own seed first and once, and a tenth of the range") {
  const auto seeds = played({swarm(), test_with_seed(77), test_with_seed(1)},
                            {.last_seed = 39, .favours_swarms = true});
  CHECK(seeds[0].size() == 40);
  CHECK(seeds[1] == Seeds{77, 0, 1, 2, 3});
  CHECK(seeds[2] == Seeds{1, 0, 2, 3});
}

TEST_CASE("a late swarm waits for its share of the work, and its first run begins a round") {
  constexpr std::uint64_t kLateWork = 1000;  // the other runs have 1
  std::vector<Scenario> scenarios(2, swarm());
  scenarios[0].shares = 9;
  scenarios[1].shares = 1;
  Schedule schedule(scenarios,
                    {.last_seed = kLastSeed, .has_costly_runs = true, .late = {{1, kLateWork}}}, 1);
  CHECK(schedule.first_runs().size() == 1);
  std::uint64_t work = 0, late_work = 0;
  while (work < 100 * kLateWork)
    for (bool begins_round = true; const PlannedRun& run : schedule.next_round(0)) {
      const bool is_late = run.scenario == 1;
      if (is_late && late_work == 0) CHECK(begins_round);
      begins_round = false;
      schedule.played(run, 1, is_late ? kLateWork : 1);
      work += is_late ? kLateWork : 1;
      late_work += is_late ? kLateWork : 0;
      if (is_late) CHECK(5 * late_work <= work);
    }
  CHECK(12 * late_work > work);
}

TEST_CASE("a slow swarm gets as much time as a fast one, and all tests together a tenth") {
  const std::vector<std::int64_t> run_us{1000, 50'000, 500, 20'000};
  const auto seeds = played({swarm(), swarm(), test_with_seed(1), test_with_seed(1)},
                            {0, kLastSeed, 20'000'000, true}, run_us);
  const double expected_us[] = {9e6, 9e6, 1e6, 1e6};
  for (std::size_t i = 0; i < seeds.size(); ++i)
    CHECK(static_cast<double>(std::ssize(seeds[i]) * run_us[i]) ==
          doctest::Approx(expected_us[i]).epsilon(0.03));
}

TEST_CASE("variations earn a swarm more time") {
  Scenario varied = swarm();
  varied.variations.assign(10, {"any", 0, "", [](Scenario&) {}});
  const auto seeds = played({swarm(), varied}, {0, kLastSeed, 8'000'000, true}, {20'000, 1000});
  CHECK(static_cast<double>(seeds[0].size()) == doctest::Approx(100).epsilon(0.05));
  CHECK(static_cast<double>(seeds[1].size()) == doctest::Approx(6000).epsilon(0.05));
}

TEST_CASE("every scenario is played once, however short the time") {
  CHECK(played({swarm(), test_with_seed(7), swarm()}, {500, kLastSeed, 1, true}) ==
        std::vector<Seeds>{{500}, {7}, {500}});
}

TEST_CASE("after a violation the other scenarios finish their stage, whatever the jobs") {
  const auto runs_until = [](std::uint64_t broken_seed, int jobs) {
    Schedule schedule({swarm(), swarm(), swarm()}, {0, 99'999}, jobs);
    std::vector<int> runs(3);
    for (auto round = schedule.next_round(0); !round.empty(); round = schedule.next_round(0)) {
      for (const PlannedRun& run : round) {
        const bool fails = run.scenario == 1 && run.seed == broken_seed;
        if (fails) schedule.wind_down(run.scenario);
        schedule.played(run, 1);
        ++runs[run.scenario];
        if (fails) break;
      }
    }
    return runs;
  };
  for (const int jobs : {1, 64}) {
    CHECK(runs_until(0, jobs) == std::vector{16, 1, 16});
    CHECK(runs_until(63, jobs) == std::vector{64, 64, 64});
    CHECK(runs_until(9000, jobs) == std::vector{16'384, 9001, 16'384});
  }
}

TEST_CASE("without a time limit cheap swarms run ahead, by events and whatever the jobs") {
  Scenario varied = swarm();
  varied.variations.assign(10, {"any", 0, "", [](Scenario&) {}});
  const std::uint64_t events[] = {8000, 1000, 8000};
  for (const int jobs : {1, 64}) {
    Schedule schedule({swarm(), swarm(), varied}, {0, 99'999}, jobs);
    std::vector<int> runs(3);
    for (auto round = schedule.next_round(0); !round.empty(); round = schedule.next_round(0)) {
      for (const PlannedRun& run : round) {
        const bool fails = run.scenario == 0 && run.seed == 50;
        if (fails) schedule.wind_down(run.scenario);
        schedule.played(run, jobs, events[run.scenario]);
        ++runs[run.scenario];
        if (fails) break;
      }
    }
    CHECK(runs == std::vector{51, 8 * 64, 3 * 64});
  }
}

TEST_CASE("without a time limit the workers start only twice") {
  Schedule schedule({swarm(), swarm()}, {0, 999}, 1);
  for (const std::size_t runs : {2 * 16U, 2 * 984U, 0U}) {
    const std::vector<PlannedRun> round = schedule.next_round(0);
    CHECK(round.size() == runs);
    for (const PlannedRun& run : round) schedule.played(run, 1);
  }
}

TEST_CASE("costly swarms share the work, in one order whatever the jobs, the times and the limit") {
  Scenario weighty = swarm();
  weighty.shares = 3;
  const std::uint64_t work[] = {8000, 1000, 1000, 0};  // the last one's runs die
  const auto order = [&](int jobs, std::optional<std::int64_t> lasts_us) {
    Schedule schedule({swarm(), swarm(), weighty, swarm()},
                      {.lasts_us = lasts_us, .has_costly_runs = true}, jobs);
    Seeds scenarios;
    while (scenarios.size() < 340)
      for (const PlannedRun& run : schedule.next_round(0)) {
        schedule.played(run, run.scenario == 1 ? jobs : 1, work[run.scenario]);
        scenarios.push_back(run.scenario);
      }
    scenarios.resize(340);
    return scenarios;
  };
  const Seeds first = order(1, {});
  CHECK(first == order(64, 1000));
  Seeds runs(4);
  for (const std::uint64_t scenario : first) ++runs[scenario];
  CHECK(runs == Seeds{10, 80, 240, 10});
}

TEST_CASE("any number of shards plays each run exactly once") {
  const std::vector<Scenario> scenarios{swarm(), test_with_seed(UINT64_MAX), test_with_seed(12)};
  for (const std::uint64_t first : Seeds{10, kLastSeed - 49}) {
    const auto of_all_shards = [&](std::uint64_t count) {
      std::vector<Seeds> all(scenarios.size());
      for (std::uint64_t number = 1; number <= count; ++number) {
        const auto part = played(scenarios, {first, first + 49, {}, true, {number, count}});
        CHECK(part[0].size() <= 50 / count + 1);
        for (std::size_t i = 0; i < all.size(); ++i)
          all[i].insert(all[i].end(), part[i].begin(), part[i].end());
      }
      for (Seeds& seeds : all) std::sort(seeds.begin(), seeds.end());
      return all;
    };
    for (const std::uint64_t count : Seeds{2, 3, 16, 64})
      CHECK(of_all_shards(count) == of_all_shards(1));
  }
}

TEST_CASE("single tests come first, and their suite runs only if it fits into the time") {
  const auto within = [](std::int64_t us) {
    return played(std::vector(4, swarm()),
                  {.last_seed = 0,
                   .lasts_us = us,
                   .has_costly_runs = true,
                   .together_of = {{3, 3}},
                   .runs_each_scenario = false},
                  {10, 100, 100, 190});
  };
  CHECK(within(500) == std::vector<Seeds>{{0}, {0}, {0}, {0}});
  CHECK(within(300) == std::vector<Seeds>{{0}, {0}, {0}, {}});
  CHECK(within(50) == std::vector<Seeds>{{0}, {0}, {}, {}});
}

TEST_CASE("after an early suite, concurrent tests leave runs to the others") {
  static constexpr std::size_t kTests = 20, kConcurrent = 10;
  const auto later_runs = [](std::int64_t left_us) {
    constexpr std::int64_t kLimitUs = 10'000;
    Schedule schedule(std::vector(kTests + 1, swarm()),
                      {.lasts_us = kLimitUs,
                       .has_costly_runs = true,
                       .together_of = {{kTests, kTests}},
                       .runs_each_scenario = false},
                      1);
    for (std::size_t test = 0; test < 5; ++test) schedule.played({test, 0}, 100);
    REQUIRE(schedule.changes_order(kLimitUs - 1));
    schedule.played(schedule.next_round(0).at(0), 100);
    std::vector<reports::RunTogether> tests(kTests, {reports::RunTogether::State::passed});
    for (std::size_t test = 0; test < kConcurrent; ++test) tests[test].is_concurrent = true;
    schedule.learn(kTests, tests);
    for (const PlannedRun& run : schedule.next_round(0)) schedule.played(run, 100);
    std::vector<std::size_t> order;
    for (const PlannedRun& run : schedule.next_round(kLimitUs - left_us))
      order.push_back(run.scenario);
    order.resize(4);
    return order;
  };
  CHECK(later_runs(5000) == std::vector<std::size_t>{10, 11, 12, 13});
  CHECK(later_runs(500) == std::vector<std::size_t>{0, 10, 1, 11});
}

TEST_CASE("a suite runs early only if single runs of all its tests won't fit into the time") {
  static constexpr std::size_t kTests = 20;
  const auto runs_before_suite = [](std::optional<std::int64_t> lasts_us, int jobs) {
    Schedule schedule(std::vector(kTests + 1, swarm()),
                      {.lasts_us = lasts_us,
                       .has_costly_runs = true,
                       .together_of = {{kTests, kTests}},
                       .runs_each_scenario = false},
                      jobs);
    std::int64_t now_us = 0;
    std::size_t runs = 0;
    for (auto round = schedule.next_round(0); !round.empty(); round = schedule.next_round(now_us))
      for (const PlannedRun& run : round) {
        if (run.scenario == kTests) return runs;
        // Each job's first run is slow, and says nothing about the others.
        const std::int64_t took_us = std::cmp_less(runs++, jobs) ? 1000 : 100;
        schedule.played(run, took_us);
        now_us += took_us / jobs;
        if (schedule.changes_order(now_us)) break;
      }
    return runs;
  };
  CHECK(runs_before_suite({}, 1) == kTests);
  CHECK(runs_before_suite(5000, 1) == kTests);
  CHECK(runs_before_suite(2500, 1) == 8);
  CHECK(runs_before_suite(4000, 2) == kTests);
  CHECK(runs_before_suite(1500, 2) == 9);
}

TEST_CASE("slow tests at the head of the list do not make the others run only together") {
  constexpr std::size_t kTests = 60, kSlowTests = 15;
  std::vector<std::int64_t> run_us(kTests + 1, 10);
  std::fill_n(run_us.begin(), kSlowTests, 1000);
  run_us.back() = 15'000;  // the common run
  for (const std::int64_t limit_us : {16'000, 20'000, 40'000}) {
    CAPTURE(limit_us);
    const std::vector<Seeds> seeds = played(std::vector(kTests + 1, swarm()),
                                            {.last_seed = 0,
                                             .lasts_us = limit_us,
                                             .has_costly_runs = true,
                                             .together_of = {{kTests, kTests}},
                                             .runs_each_scenario = false},
                                            run_us);
    CHECK(std::count(seeds.begin(), seeds.end() - 1, Seeds{0}) == kTests);
    CHECK(seeds.back().empty() == (limit_us < 40'000));
  }
}

TEST_CASE("a test that has failed gets 16 runs, however long they are") {
  Schedule schedule({swarm(), swarm()}, {.has_costly_runs = true}, 1);
  schedule.played({0, 0}, 1, 1);
  schedule.played({1, 0}, 1, 1'000'000);
  CHECK(std::ranges::count(schedule.next_round(0), 1U, &PlannedRun::scenario) == 0);
  schedule.favour(1);
  CHECK(std::ranges::count(schedule.next_round(0), 1U, &PlannedRun::scenario) == 15);
}

TEST_CASE("each test begins with the first seed, and each shard with other tests") {
  static constexpr std::size_t kTests = 12, kShards = 3;
  for (const std::optional<std::int64_t> lasts_us : {std::optional<std::int64_t>(), {1000}}) {
    std::set<std::size_t> begun;
    for (std::uint64_t number = 1; number <= kShards; ++number) {
      const SweepPlan plan{.first_seed = 500,
                           .lasts_us = lasts_us,
                           .shard = {number, kShards},
                           .has_costly_runs = true,
                           .is_of_tests = true};
      const auto round = Schedule(std::vector(kTests, swarm()), plan, 1).next_round(0);
      REQUIRE(round.size() == kTests);
      for (const PlannedRun& run : std::span(round).first(kTests / kShards)) {
        CHECK(run.seed == 500);
        begun.insert(run.scenario);
      }
    }
    CHECK(begun.size() == kTests);
  }
}

TEST_CASE("a round of tests is sorted by seed") {
  Schedule schedule({swarm(), swarm()}, {.has_costly_runs = true, .is_of_tests = true}, 1);
  for (int nth = 0; nth < 4; ++nth) {
    const std::vector<PlannedRun> round = schedule.next_round(0);
    CHECK(std::ranges::is_sorted(round, {}, &PlannedRun::seed));
    for (const PlannedRun& run : round) schedule.played(run, 1, 1 + 2 * run.scenario);
  }
}

}  // namespace quorate::sim::schedule_test
