// Sweeps and searches of nodes whose set-up is costly: what is done once, and what a run may cost.
#include <doctest/doctest.h>
#include <unistd.h>

#include <csignal>
#include <sstream>
#include <utility>

#include "reports/formats/json_report.h"
#include "reports/formats/junit_report.h"
#include "reports/formats/sarif_report.h"
#include "reports/text/text_report.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/run/brancher.h"
#include "sim/harness/run/run_again.h"
#include "sim/harness/run/scripted_fixture.h"
#include "sim/harness/saved/saved_states.h"
#include "sim/harness/search/merge.h"
#include "sim/harness/search/nearby.h"
#include "sim/harness/search/result_file.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink.h"
#include "sim/harness/search/shrink_failures.h"
#include "sim/harness/search/shrink_steps.h"
#include "sim/harness/search/sweep.h"
#include "sim/harness/search/why.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/workers/late_set_up.h"
#include "sim/support/workers/supervisor.h"

namespace quorate::sim::costly_runs_test {

reports::SweepResult swept(const ScriptedKind& kind, std::uint64_t seeds, int jobs = 1,
                           Shard shard = {}) {
  return sweep(kind, {kind.two_crashes},
               {.plan = {.last_seed = seeds - 1, .shard = shard}, .jobs = {jobs}, .progress = {}});
}

std::string text_of(const reports::SweepResult& result) {
  std::ostringstream out;
  reports::write_text(out, result, {.details = true});
  return out.str();
}

bool has(const std::string& text, const std::string& part) { return text.find(part) != text.npos; }

// Makes the prefix of a run worth a copy.
void compute_a_while() {
  for (const std::int64_t before_us = cpu_us(); cpu_us() - before_us <= Brancher::kLeastPrefixUs;) {
  }
}

// Of branches at 20 ms, with the dice 0, 1, ...
std::vector<RunResult> branches(const ScriptedKind& kind, std::size_t count) {
  std::vector<RunResult> results;
  const auto order = [&kind](std::size_t nth) {
    return RunOrder{
        kind.two_crashes, 1, {.checks_repeats = false, .branch = Branch{Time(20'000), nth, {}}}};
  };
  run_all(kind, count, order, {}, [&results](std::size_t, RunResult& result) {
    results.push_back(result);
    return true;
  });
  return results;
}

TEST_CASE("costly runs: a replay that passes has one set-up and two runs") {
  const ScriptedKind kind;
  CHECK(replay(kind, kind.two_crashes, 1).violations.empty());
  CHECK(kind.counts->set_ups == 1);
  CHECK(kind.counts->runs == 2);
}

TEST_CASE("costly runs: the start of a sweep does not list the tests for each test") {
  ScriptedKind kind;
  kind.add_tests(100);
  const std::vector<Scenario> tests = default_scenarios(kind);
  const SweepOptions options{.plan = {}, .jobs = {}, .progress = {}};
  CHECK(Sweeper(kind, tests, options).so_far().scenarios.back().file == "test_99");
  CHECK(kind.counts->listings < 10);
}

TEST_CASE("costly runs: each test runs once before the cheapest is repeated") {
  for (const bool repeats : {true, false}) {
    ScriptedKind kind;
    kind.add_tests(5);
    std::vector<Scenario> tests = default_scenarios(kind);
    tests.front() = kind.two_crashes;  // it has far more events
    kind.on_start = [&](const Start& start) {
      const int runs = kind.counts->runs;
      if (!repeats && runs > 5) start.world.digest_decision(static_cast<std::uint64_t>(runs));
    };
    std::vector<int> made;
    const reports::SweepResult result = sweep(
        kind, tests,
        {.plan = {.first_seed = 1, .last_seed = 1}, .jobs = {1}, .progress = [&](auto, auto, auto) {
           made.push_back(kind.counts->runs);
         }});
    CHECK(made == std::vector{1, 2, 3, 4, 5});
    if (repeats) CHECK(kind.counts->runs == 6);
    CHECK(result.scenarios.front().violations == 0);
    CHECK(result.violations == (repeats ? 0 : 1));
    CHECK(result.runs == 5);
  }
}

TEST_CASE("costly runs: only the cheapest run with a crash is repeated, and a difference counts") {
  for (const auto& [repeats, has_cheap_one_crashes] :
       {std::pair{true, true}, {false, true}, {false, false}}) {
    ScriptedKind kind;
    std::vector<Scenario> scenarios(2, kind.two_crashes);
    scenarios.back().file = "cheap";
    if (!has_cheap_one_crashes) scenarios.back().faults.clear();
    scenarios.back().workload.writes = {1, 1};
    kind.on_start = [&](const Start& start) {
      const int runs = kind.counts->runs;
      if (!repeats && runs > 2) start.world.digest_decision(static_cast<std::uint64_t>(runs));
    };
    const reports::SweepResult result =
        sweep(kind, scenarios, {.plan = {.last_seed = 2}, .jobs = {1}, .progress = {}});
    CHECK(result.runs == (repeats ? 6 : 2));
    if (repeats) CHECK(kind.counts->runs == 7);
    CHECK(result.scenarios.at(has_cheap_one_crashes ? 1 : 0).violations == (repeats ? 0 : 1));
  }
}

TEST_CASE("costly runs: no second worker repeats a costly set-up that a run has made") {
  for (const bool is_costly : {false, true}) {
    ScriptedKind kind;
    kind.on_start = [&](const Start& /*start*/) { late_set_up_us() = is_costly ? 2'000'000 : 0; };
    swept(kind, 1);
    CHECK(kind.counts->runs == 2);
    if (is_costly) CHECK(kind.counts->set_ups == 1);
  }
}

TEST_CASE("costly runs: hundreds of failures share their checkpoints") {
  ScriptedKind kind;
  kind.add_tests(200);
  kind.on_start = [](const Start& start) { start.require(false, "the node never starts"); };
  std::vector<std::uint64_t> told;
  const reports::SweepResult result =
      sweep(kind, default_scenarios(kind),
            {.plan = {.last_seed = 0},
             .jobs = {1},
             .keep_going = true,
             .deadline = Deadline([] { return 0; }),
             .progress = {},
             .checkpoint = [&](const auto& so_far) { told.push_back(so_far.violations); }});
  CHECK(result.violations == 200);
  REQUIRE(told.size() == 25);
  CHECK(told[19] == 20);
}

TEST_CASE("costly runs: a sweep, its story, why and shrink share the set-ups") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    start.require(start.seed != 5 || start.nth < 2, "the node starts at most twice");
  };
  const int jobs = 2;
  const reports::SweepResult result = swept(kind, 100, jobs);
  CHECK(result.runs == 6);
  CHECK(result.violations == 1);
  CHECK(why(kind, kind.two_crashes, 5, {.runs = 8, .jobs = {jobs}}));
  CHECK(shrink(kind, kind.two_crashes, 5, {.effort = 1000}));
  CHECK(kind.counts->set_ups == jobs);
}

TEST_CASE("costly runs: only the first run of a group is repeated for its story") {
  const auto runs_for = [](std::size_t scenarios, bool tells_each_scenario = false) {
    ScriptedKind kind;
    kind.on_start = [](const Start& start) { start.require(start.nth == 0, "it starts once"); };
    const reports::SweepResult result = sweep(kind, std::vector(scenarios, kind.two_crashes),
                                              {.plan = {.last_seed = 0},
                                               .jobs = {1},
                                               .keep_going = true,
                                               .tells_each_scenario = tells_each_scenario,
                                               .progress = {}});
    REQUIRE(result.failures.size() == 1);
    CHECK(result.failures[0].first.value().short_story);
    const reports::ReplayResult last = result.scenarios.back().first.value();
    CHECK(last.short_story.has_value() == (tells_each_scenario || scenarios == 1));
    CHECK(last.violations.at(0).sentence == "it starts once");
    CHECK(last.repro == result.failures[0].first->repro);
    CHECK(last.digest == result.failures[0].first->digest);
    return kind.counts->runs.load();
  };
  CHECK(runs_for(4) == runs_for(1) + 3);
  CHECK(runs_for(4, /*tells_each_scenario=*/true) > runs_for(4));
}

TEST_CASE("costly runs: a sweep ends at its first violation, with any number of jobs") {
  for (const int jobs : {1, 3}) {
    ScriptedKind kind;
    kind.on_start = [](const Start& start) { start.require(start.seed != 2, "it is not seed 2"); };
    const std::vector<Scenario> scenarios(3, kind.two_crashes);
    const reports::SweepResult result =
        sweep(kind, scenarios, {.plan = {}, .jobs = {jobs}, .progress = {}});
    CHECK(result.runs == 7);
    CHECK(result.stopped_early);
  }
}

TEST_CASE("costly runs: a sweep finds chance in a run, and in the set-up") {
  ScriptedKind kind;
  std::uint64_t drawn = 0;
  kind.on_start = [&drawn](const Start& start) { start.world.digest_decision(drawn); };
  SUBCASE("in the set-up") {
    kind.on_set_up = [&drawn] { drawn = static_cast<std::uint64_t>(::getpid()); };
  }
  SUBCASE("in a run") {
    kind.on_start = [&kind](const Start& start) {
      start.world.digest_decision(static_cast<std::uint64_t>(kind.counts->runs));
    };
    CHECK(replay(kind, kind.two_crashes, 1).violations.at(0).check == "always_repeats");
  }
  const reports::SweepResult result = swept(kind, 3);
  REQUIRE(result.failures.size() == 1);
  CHECK(result.failures[0].check == "always_repeats");
  CHECK_FALSE(has(text_of(result), kNotAlone));
}

TEST_CASE("costly runs: one that outlasts the sweep is given up, and the next gets a new worker") {
  ScriptedKind kind;
  kind.on_start = [](const Start& /*start*/) { ::pause(); };
  const reports::SweepResult result =
      sweep(kind, {kind.two_crashes},
            {.plan = {.last_seed = 1}, .jobs = {.count = 1, .longest_run_us = 1}, .progress = {}});
  CHECK(result.scenarios.at(0).given_up.runs == 2);
  CHECK(has(text_of(result), "longer than the whole sweep may (--for)"));
}

TEST_CASE("costly runs: a suite that runs first and does not end leaves the time to its tests") {
  ScriptedKind kind;
  kind.suites["all"] = 20;
  kind.on_start = [](const Start& start) {
    if (start.seed == 0) ::pause();  // only the suite has this seed
  };
  std::vector<Scenario> scenarios(21, kind.two_crashes);
  scenarios.back().file = "all";
  for (const int jobs : {1, 2}) {
    // The clock stands still. It shows once that the time is nearly over, after the timed runs.
    constexpr std::int64_t kLimitUs = 1'000'000;
    std::uint64_t runs = 0;
    bool has_warned = false;
    const Deadline start([&]() -> std::int64_t {
      return std::cmp_equal(runs, jobs + 4) && !std::exchange(has_warned, true) ? kLimitUs - 1 : 0;
    });
    const reports::SweepResult result =
        sweep(kind, scenarios,
              {.plan = {.first_seed = 1, .last_seed = 1, .lasts_us = kLimitUs},
               .jobs = {jobs},
               .deadline = start.lasting(kLimitUs),
               .progress = [&runs](std::uint64_t made, auto, auto) { runs = made; }});
    CHECK(result.runs == 21);
    CHECK(result.scenarios.back().given_up.runs == 1);
  }
}

TEST_CASE("costly runs: runs without a verdict are named in every report, and the sweep goes on") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    if (start.seed == 2 && start.nth == 1) throw CannotRun("it needs <a tape drive>");
    if (start.seed == 5 && start.nth == 1) std::abort();
    start.require(start.seed != 9, "it is not seed 9");
  };
  std::vector<ShardResult> shards;
  for (const std::uint64_t number : {1U, 2U}) {
    std::ostringstream json;
    reports::write_json(json, swept(kind, 8, 2, {number, 2}));
    shards.push_back({"shard", parse_result(kind, json.str(), "shard")});
  }
  const reports::SweepResult merged = merge(shards);
  CHECK(merged.runs == 8);
  CHECK(merged.digest == swept(kind, 8).digest);
  CHECK(reports::verdict_of(merged) == reports::SweepVerdict::undecided);
  std::ostringstream junit, sarif;
  reports::write_junit(junit, merged);
  reports::write_sarif(sarif, merged, [](const std::string& path) { return path; });
  for (const std::string& report : {text_of(merged), junit.str(), sarif.str()}) {
    CHECK(has(report, "2 runs without a verdict"));
    CHECK(has(report, "two_crashes.json, seed 2: it needs "));
    CHECK(has(report, "two_crashes.json, seed 5: the simulator has failed"));
    CHECK(has(report, "scripted replay two_crashes.json --seed 5 --trace"));
  }
  CHECK(reports::verdict_of(swept(kind, 20)) == reports::SweepVerdict::violated);
}

TEST_CASE("costly runs: a set-up that fails ends the sweep at once") {
  ScriptedKind kind;
  SUBCASE("with a complaint") {
    kind.on_set_up = [] { throw CannotRun("no"); };
  }
  SUBCASE("with the worker's death") { kind.on_set_up = std::abort; }
  CHECK_THROWS_AS(swept(kind, 10), CannotRun);
  CHECK(kind.counts->set_ups == 1);
}

TEST_CASE("costly runs: one that is killed is replaced, and each event is told once") {
  ScriptedKind kind;
  kind.on_start = [&kind](const Start& start) {
    if (kind.counts->set_ups == 1 && start.nth == 2) std::raise(SIGKILL);
  };
  const RunResult first = run_one(kind, kind.two_crashes, 1, {.records_events = true});
  const RunResult second = run_one(kind, kind.two_crashes, 1, {.records_events = true});
  CHECK(kind.counts->set_ups == 2);
  CHECK(first.digest == second.digest);
  CHECK(first.events.size() == second.events.size());
}

TEST_CASE("costly runs: a second run that can't be made is reported") {
  ScriptedKind kind;
  kind.on_start = [&kind](const Start&) {
    if (kind.counts->runs == 2) throw CannotRun("no memory");
  };
  CHECK(has(text_of(swept(kind, 2)), "seed 0: its second run could not be made: no memory"));
}

TEST_CASE("costly runs: a scenario that no file could hold costs only its own run") {
  const ScriptedKind kind;
  Scenario unwritten = kind.two_crashes;
  unwritten.about = "two\nlines";
  unwritten.workload.writes = {3, 3};
  const RunResult result = run_one(kind, unwritten, 1);
  CHECK((result.is_given_up() && has(result.cannot_run(), "about")));
  CHECK(!run_one(kind, kind.two_crashes, 1).is_given_up());
}

TEST_CASE("costly runs: a sweep that is called off in an endless story has its violation") {
  ScriptedKind kind;
  const SharedMemory<std::atomic<bool>> hangs;
  kind.on_start = [&](const Start& start) {
    if (kind.counts->runs == 1) return start.require(false, "it is not the first run");
    *hangs = true;
    ::pause();
  };
  const Supervisor supervisor([&] { return hangs->load(); }, [](const auto&) {});
  const reports::SweepResult result = swept(kind, 5);
  REQUIRE(result.failures.size() == 1);
  CHECK(has(text_of(result), "it is not the first run"));
  CHECK_FALSE(has(text_of(result), kNotAlone));
}

TEST_CASE("costly runs: an interrupted shrink keeps its best run, if need be without its story") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) { start.require(start.nth < 1, "it starts once"); };
  for (const bool is_slow : {false, true}) {
    std::atomic<bool> is_interrupted = false;
    const std::vector scenarios{kind.two_crashes};
    SweepOptions options;
    options.jobs = {1, &is_interrupted};
    Sweeper sweeper(kind, scenarios, options);
    reports::SweepResult result = sweeper.run();
    const Doing doing = [&](const std::string& what) {
      is_interrupted = is_interrupted || (has(what, " write") && !has(what, "40 writes"));
    };
    const Supervisor supervisor([&] { return is_interrupted.load(); }, doing);
    std::int64_t now_us = 0;
    const Deadline deadline([&] { return now_us += is_slow ? 60'000'000 : 0; });
    FailureShrinker{kind, options, doing}.shrink_all(scenarios, sweeper, deadline, result);
    REQUIRE(is_interrupted);
    const reports::Failure& failure = result.failures.at(0);
    const reports::ShortStory story = failure.first.value().short_story.value();
    CHECK((!failure.shrunk.empty() && !story.shrunk_to.empty() && !story.rows.empty()));
    CHECK(has(story.advice, "story of the original run") == is_slow);
  }
}

TEST_CASE("costly runs: the story of a sweep's failure takes one more run") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    start.require(start.nth < 2, "it starts at most twice");
  };
  CHECK(has(text_of(swept(kind, 1)), "FAULT: node-1"));
  CHECK(kind.counts->runs == 2);
}

TEST_CASE("costly runs: one that loses a value is made twice, for its story and its cause") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    Violated lost{"always_linearizable", "S1", "a lost write", start.world.now()};
    lost.missed_value = "v";
    lost.is_loss = true;
    if (start.nth == 1) start.verdict.violate(lost);
  };
  SUBCASE("in a sweep") { CHECK(has(swept(kind, 1).failures.at(0).place, "(by the script)")); }
  SUBCASE("in a replay") {
    CHECK(replay(kind, kind.two_crashes, 1).short_story.value().cause == "by the script");
  }
  CHECK(kind.counts->runs == 2);
}

TEST_CASE("costly runs: a worker goes on to the next round, and no run is made for nothing") {
  ScriptedKind kind;
  const SharedMemory<std::atomic<bool>> has_gone_on;
  // The first round has only seed 0.
  kind.on_start = [&](const Start& start) {
    if (start.seed == 3) *has_gone_on = true;
    while (start.seed == 0 && !*has_gone_on) compute_a_while();
  };
  const reports::SweepResult result = swept(kind, 20, 2);
  const ScriptedKind alone;
  CHECK(result.digest == swept(alone, 20, 1).digest);
  CHECK(kind.counts->runs == alone.counts->runs);
}

TEST_CASE(
    "costly runs: two of 64 faults are found quickly with any jobs, and a name rebuilds them") {
  ScriptedKind kind;
  bool has_met_first = false;
  kind.on_start = [&has_met_first](const Start& start) {
    has_met_first = start.world.now() == Time(135'000) || (has_met_first && start.nth > 0);
    start.require(!has_met_first || start.world.now() != Time(505'000), "it starts at both times");
  };
  Scenario dense = kind.two_crashes;
  dense.faults.resize(64, dense.faults.front());
  for (std::int64_t ms = 0; FaultEntry & fault : dense.faults) fault.at_ms = ms += 10;
  ShrinkOptions options{.effort = 1, .depth = ShrinkDepth::story, .costly_runs = 30};
  const Shrunk shrunk = shrink(kind, dense, 1, options).value();
  CHECK(shrunk.name.faults == std::vector<std::size_t>{12, 49});
  options.jobs = 2;
  CHECK(shrink(kind, dense, 1, options).value().name.text() == shrunk.name.text());
  const Scenario rebuilt = retrace(kind, dense, ShrunkName::parse(shrunk.name.text()).value());
  CHECK(run_one(kind, rebuilt, shrunk.scenario.seed).digest == shrunk.run.digest);
}

TEST_CASE("costly runs: a stall is shrunk with a short wait, but must fail with the full one") {
  ScriptedKind kind;
  const SharedMemory<std::atomic<int>> short_waits;
  const std::int64_t full_ms = kind.two_crashes.recover_within_ms;
  // After one crash the node is only slow, and after two it is stuck.
  kind.on_start = [&](const Start& start) {
    const bool is_short = start.recover_within_ms < full_ms;
    if (is_short && start.nth == 0) ++*short_waits;
    if (start.nth == (is_short ? 1 : 2))
      start.verdict.violate("eventually_serves", "L2", "it stalls",
                            start.world.now() + milliseconds(start.recover_within_ms));
  };
  const Scenario shrunk =
      shrink(kind, kind.two_crashes, 1, {.depth = ShrinkDepth::story}).value().scenario;
  CHECK(*short_waits > 2);
  CHECK(shrunk.recover_within_ms == full_ms);
  CHECK((shrunk.faults.size() == 2 && shrunk.workload.writes.max == 1));
}

TEST_CASE("costly runs: a short wait that misleads a shrink leaves it time for the full one") {
  ScriptedKind kind;
  Scenario dense = kind.two_crashes;
  dense.faults.resize(32, dense.faults.front());
  for (std::int64_t ms = 0; FaultEntry & fault : dense.faults) fault.at_ms = ms += 10;
  // Only all crashes together leave the node stuck. After half of them it is merely slow.
  std::uint32_t slow_from = 16;
  SUBCASE("it misleads") {}
  SUBCASE("it does not") { slow_from = 32; }
  kind.on_start = [&](const Start& start) {
    if (start.nth == (start.recover_within_ms < dense.recover_within_ms ? slow_from : 32))
      start.verdict.violate("eventually_serves", "L2", "it stalls",
                            start.world.now() + milliseconds(start.recover_within_ms));
  };
  dense.workload.writes = {400, 400};
  const Deadline by_runs([&kind] { return kind.counts->runs + kind.counts->copies; });
  const Shrunk shrunk =
      shrink(kind, dense, 1, {.deadline = by_runs.lasting(24), .depth = ShrinkDepth::story})
          .value();
  CHECK((shrunk.is_partial && shrunk.scenario.workload.writes.max < 100));
  CHECK(shrunk.scenario.recover_within_ms == dense.recover_within_ms);
  const Scenario rebuilt = retrace(kind, dense, shrunk.name);
  CHECK(run_one(kind, rebuilt, shrunk.scenario.seed).digest == shrunk.run.digest);
}

TEST_CASE("costly runs: a shrink ends when nothing is left to gain, or says that time ran out") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) { start.require(start.nth == 0, "it starts once"); };
  const Shrunk whole = shrink(kind, kind.two_crashes, 1, {.effort = UINT64_MAX}).value();
  CHECK(whole.runs < 40);
  CHECK_FALSE(whole.is_partial);
  CHECK(shrink(kind, kind.two_crashes, 1, {.deadline = Deadline().lasting(0)}).value().is_partial);
}

TEST_CASE("costly runs: why has the needed faults after a few runs") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    start.require(start.world.now() < Time(45'000), "it starts early");
  };
  std::uint64_t runs = 0, runs_until_faults = 0;
  WhyOptions options{.runs = 8, .progress = [&runs](std::uint64_t made) { runs = made; }};
  options.on_faults = [&](const reports::Why& so_far) {
    CHECK(so_far.faults.at(1).is_needed);
    runs_until_faults = runs;
  };
  CHECK_FALSE(why(kind, kind.two_crashes, 1, options).value().chances.empty());
  CHECK(runs_until_faults == 10);
  options.only_faults = true;
  CHECK(why(kind, kind.two_crashes, 1, options).value().faults.at(1).is_needed);
  CHECK(runs == runs_until_faults);
}

TEST_CASE("costly runs: why judges all faults first, and has no curve if it is cut short") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    start.require(start.world.now() < Time(45'000), "it starts early");
  };
  std::atomic<bool> is_over = false;
  for (const std::uint64_t most : {2U, 36U}) {
    is_over = false;
    const WhyOptions options{.runs = 8, .jobs = {1, &is_over}, .progress = [&](std::uint64_t runs) {
                               is_over = runs >= most;
                             }};
    const reports::Why result = why(kind, kind.two_crashes, 1, options).value();
    REQUIRE(result.faults.size() == 2);
    CHECK((!result.faults[0].is_needed && !result.faults[0].is_unclear));
    CHECK((most == 2 ? result.faults[1].is_unclear : result.faults[1].is_needed));
    CHECK(result.faults[1].failed.runs == (most == 2 ? 0 : 8));
    CHECK((result.is_cut_short && result.chances.empty()));
  }
}

TEST_CASE("costly runs: why names the kind of the faults that can replace each other") {
  ScriptedKind kind;
  std::uint32_t most_starts = 1;
  kind.on_start = [&most_starts](const Start& start) {
    start.require(start.nth < most_starts, "it starts too often");
  };
  Scenario scenario = kind.two_crashes;
  FaultEntry slow_disk = scenario.faults[0];
  slow_disk.fault = FaultKind::slow_disk;
  slow_disk.restart_after_ms.reset();
  slow_disk.at_ms = slow_disk.for_ms = slow_disk.by_us = 1;
  scenario.faults.insert(scenario.faults.begin(), slow_disk);
  reports::FaultGroup expected{{"power_loss"}, /*struck=*/1, /*later=*/1};
  SUBCASE("one of them has not struck yet") {}
  SUBCASE("they are of two kinds") {
    scenario.faults.back().kills = true;
    expected.kinds.emplace_back("kill");
  }
  SUBCASE("any two of three are enough") {
    most_starts = 2;
    scenario.faults.push_back(scenario.faults.back());
    scenario.faults.back().at_ms = 60;
    expected.struck = 2;
  }
  reports::ReplayResult run = replay(kind, scenario, 1);
  const reports::Why& found = run.why.emplace(why(kind, scenario, 1, {.runs = 8}).value());
  REQUIRE(found.groups.size() == 1);
  const reports::FaultGroup& group = found.groups[0];
  CHECK(group.kinds == expected.kinds);
  CHECK((group.struck == expected.struck && group.later == expected.later));
  CHECK((group.failed.with == 8 && group.failed.without == 0));
  for (const reports::FaultNeed& fault : found.faults)
    CHECK((!fault.is_needed && fault.group == (fault.kind == "slow_disk" ? 0 : 1)));
  std::ostringstream text, json;
  reports::write_text(text, run, {});
  reports::write_json(json, run);
  CHECK(has(text.str(), "\n  replaceable  100 %    100 %  10.000 ms  node-1 loses power"));
  CHECK(has(text.str(), "\nIt needs a fault of the kind power_loss"));
  CHECK(has(json.str(), R"("group": 1)"));
  CHECK(has(json.str(), R"(The chance is 100 % with them, and 0 % without.")"));
}

TEST_CASE("costly runs: branches share their prefix, and are the runs from the start") {
  ScriptedKind kind;
  bool asks_again = false;
  kind.on_start = [&asks_again](const Start& start) {
    if (start.nth == 1) compute_a_while();
    if (asks_again && start.nth == 2 && start.attempt == 0) throw RunAgain();
  };
  int runs = 1, copies = 3;
  SUBCASE("in copies") {}
  SUBCASE("in copies that begin again") { asks_again = true, runs = 4; }
  SUBCASE("without copies") { kind.can_be_forked = false, runs = 3, copies = 0; }
  const std::vector<RunResult> results = branches(kind, 3);
  CHECK(kind.counts->runs == runs);
  CHECK(kind.counts->copies == copies);
  CHECK(results[0].digest != results[1].digest);
  for (std::uint64_t dice = 0; dice < 3; ++dice)
    CHECK(results[dice].digest ==
          Runner(kind).run(kind.two_crashes, 1, {.branch = Branch{Time(20'000), dice, {}}}).digest);
}

TEST_CASE("costly runs: a copy that crashes or hangs costs only its own run") {
  ScriptedKind kind(/*endless_after_cpu_ms=*/kInstrumented ? 5000 : 500);
  kind.on_start = [&kind](const Start& start) {
    if (start.nth == 1) compute_a_while();
    if (start.nth == 2 && kind.counts->copies == 1) std::abort();
    while (start.nth == 2 && kind.counts->copies == 2) compute_a_while();
  };
  const std::vector<RunResult> results = branches(kind, 3);
  CHECK(has(results[0].cannot_run(), "killed by signal 6"));
  CHECK(has(results[1].cannot_run(), "no end after"));
  CHECK((!results[2].is_given_up() && !results[2].open_check));
  CHECK(kind.counts->runs == 1);
}

TEST_CASE("costly runs: why and shrink survive runs without a verdict") {
  ScriptedKind kind;
  kind.on_start = [&kind](const Start& start) {
    if (kind.counts->runs % 5 == 4) throw CannotRun("not today");
    start.require(start.nth < 2, "the node starts at most twice");
  };
  CHECK(why(kind, kind.two_crashes, 1, {.runs = 8}).value().without_verdict > 0);
  kind.counts->runs = 0;
  const Shrunk shrunk = shrink(kind, kind.two_crashes, 1, {.effort = 1, .costly_runs = 12}).value();
  CHECK(shrunk.scenario.faults.size() == 2);
  CHECK(shrunk.runs <= 13);
}

TEST_CASE("costly runs: an exception of the simulator is no violation, and ends the command") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) {
    if (start.nth == 1) compute_a_while();
    if (start.nth == 2) throw std::out_of_range("no such thread");
  };
  CHECK_THROWS_WITH_AS(swept(kind, 1), "no such thread, in two_crashes.json, seed 0",
                       std::runtime_error);
  CHECK_THROWS_WITH(branches(kind, 1), "no such thread, in two_crashes.json, seed 1");
  CHECK(kind.counts->copies == 1);
}

constexpr std::uint64_t kLongRun = 1'000'000;  // of work, such as system calls

TEST_CASE("costly runs: the work within runs counts towards the end of a shrink") {
  const auto runs_with = [](std::uint64_t work) {
    ScriptedKind kind;
    kind.work = work;
    kind.on_start = [](const Start& start) {
      start.require(start.nth < 2, "the node starts at most twice");
    };
    return shrink(kind, kind.two_crashes, 1, {.costly_runs = 12}).value().runs;
  };
  CHECK(runs_with(0) > 24);
  const std::uint64_t of_long_runs = runs_with(kLongRun);
  CHECK((of_long_runs >= 12 && of_long_runs <= 13));
}

TEST_CASE("costly runs: the longer they are, the fewer are searched near a failure") {
  ScriptedKind kind;
  std::uint64_t expected_runs = 32;
  SUBCASE("short ones") { expected_runs = kMostSimilarRuns; }
  SUBCASE("long ones") { kind.work = kLongRun; }
  SUBCASE("ones that meet a limit") {
    kind.on_start = [](const Start& /*start*/) { throw CannotRun("too many calls"); };
  }
  SoughtFailure sought{
      {"invariant", Signature{.check = "invariant", .message = "once only"}}, kind.two_crashes, {}};
  sought.shrunk->faults.clear();
  sought.shrunk->workload.writes = {1, 1};
  const NearbySearch search =
      search_nearby(kind, sought, {}, [](const std::string&) {}, {.shard = {2, 4}});
  CHECK((search.runs == expected_runs / 4 && !search.is_cut_short));
}

TEST_CASE("costly runs: only with a deadline does a shrink go on beyond its budget") {
  ScriptedKind kind;
  kind.on_start = [](const Start& start) { start.require(start.nth == 0, "it starts once"); };
  ShrinkOptions options{.effort = 1, .depth = ShrinkDepth::story, .costly_runs = 2};
  const Shrunk bounded = shrink(kind, kind.two_crashes, 1, options).value();
  CHECK((bounded.is == bounded.was && !bounded.has_tested_conditions));
  options.deadline = Deadline().lasting(3'600'000'000);
  CHECK(shrink(kind, kind.two_crashes, 1, options).value().is != bounded.is);
}

}  // namespace quorate::sim::costly_runs_test
