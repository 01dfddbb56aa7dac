// Sweeps of suites whose tests can't all run alone in the time. Their clock is the test's own.
#include <sstream>

#include "reports/formats/json_report.h"
#include "reports/formats/junit_report.h"
#include "reports/model/test_outcome.h"
#include "reports/text/text_report.h"
#include "sim/harness/search/result_file.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/sweep.h"
#include "sim/harness/search/sweep_start.h"
#include "sim/suite/test_kind.h"
#include "sim/suite/tests/suites_fixture.h"

namespace large_suites_test {

using namespace quorate;
using namespace quorate::sim;
using namespace quorate::sim::program;

struct LargeSuite : Suites {
  static constexpr std::uint64_t kRunsAlone = 5;  // before one job can tell that time is short

  // Returns `text` eight times, with # replaced by a different digit each time.
  static std::string eight_of(const std::string& text) {
    std::string all;
    for (const char digit : std::string("12345678")) {
      std::string one = text;
      std::ranges::replace(one, '#', digit);
      all += one;
    }
    return all;
  }

  void load(const Arguments& words) {
    Invocation invocation = Invocation::here(words);
    invocation.folder = path();
    kind.load_program(invocation, "");
  }

  // Sweeps with a clock that stands still. It shows once that the time is nearly over, and it runs
  // out after the common run and `later_runs` more. `out` gets the report.
  void sweep_in_short_time(const Arguments& words, std::uint64_t later_runs) {
    constexpr std::int64_t kLimitUs = 3'600'000'000;
    load(words);
    std::uint64_t runs = 0;
    bool has_warned = false;
    const Deadline start([&]() -> std::int64_t {
      if (runs == kRunsAlone && !std::exchange(has_warned, true)) return kLimitUs - 1;
      return runs > kRunsAlone + later_runs ? kLimitUs : 0;
    });
    result = sim::sweep(kind, default_scenarios(kind),
                        {.plan = {.lasts_us = kLimitUs, .runs_each_scenario = false},
                         .jobs = {1},
                         .keep_going = true,
                         .deadline = start.lasting(kLimitUs),
                         .progress = [&runs](std::uint64_t made, auto, auto) { runs = made; }});
    std::ostringstream text;
    reports::write_text(text, result, {});
    out = text.str();
  }

  // "a b c": the tests that have run alone after the common run.
  std::string later_tests() const {
    std::vector<std::string> names;
    for (const reports::SweptScenario& test : std::span(result.scenarios).subspan(kRunsAlone))
      if (test.runs > 0 && test.together_of == 0) names.push_back(test.file);
    return join(names, " ");
  }

  TestKind kind;
  reports::SweepResult result;
};

TEST_CASE_FIXTURE(LargeSuite, "large suites: all tests run together, and then the concurrent ones" *
                                  doctest::test_suite("smoke") * Needs{"python3"}) {
  write("t.py", "import socket, threading, time, unittest\nclass T(unittest.TestCase):\n" +
                    eight_of("    def test_a#(self): pass\n") + R"(
    def test_skips(self): self.skipTest("no database")
    def test_sleeps(self): time.sleep(0.01)
    def test_socket(self): socket.socket().close()
    def test_sum(self): pass
    def test_thread(self): threading.Thread().start()
unittest.main()
)");
  sweep_in_short_time({"/usr/bin/python3", "t.py"}, 3);
  CHECK(later_tests() == "T.test_sleeps T.test_socket T.test_thread");
  CHECK(says("T.test_skips   no database"));
  CHECK(says("warning[few_seeds]: 4 tests ran only together with the others"));
  CHECK(
      says("\npassed: 9 runs of 13 tests: 1 skipped, 12 passed (4 only together with the others)"));
  CHECK_FALSE(reports::failure_rate_bound(result));

  std::ostringstream json, junit;
  reports::write_json(json, result);
  const reports::SweepResult read = parse_result(kind, json.str(), "result");
  CHECK(reports::count_of_tests(read) == reports::count_of_tests(result));
  reports::write_junit(junit, read);
  CHECK(junit.str().find("not run") == std::string::npos);
  CHECK(junit.str().find("<skipped message=\"no database") != std::string::npos);
}

TEST_CASE_FIXTURE(LargeSuite,
                  "large suites: a test that fails in the common run is named, and replays" *
                      Needs{"pytest-3"}) {
  write("test_t.py", "import time\nseen = []\n" + eight_of("def test_a#(): seen.append(#)\n") +
                         "def test_sleeps(): time.sleep(1)\ndef test_wrong(): assert not seen\n");
  sweep_in_short_time({"pytest-3"}, 1);
  CHECK(later_tests() == "test_t.py::test_wrong");
  CHECK(says("test_t.py::test_wrong   1 of 1 seed fails: test_t.py:12: assert not [1, 2"));
  CHECK(says("1 failed, 9 passed (4 only together with the others)"));
  CHECK(result.scenarios.at(8).together.is_concurrent);
  CHECK(run("$Q run --test '(all together)' --seed 0 -- pytest-3") == 1);
  CHECK(says("the test fails: test_t.py:12"));
}

TEST_CASE_FIXTURE(LargeSuite, "large suites: tests after a crash have not passed" * Needs{"go"}) {
  write("go.mod", "module t\n");
  write("t_test.go", "package t\nimport (\"testing\"; \"time\")\n" +
                         eight_of("func TestA#(*testing.T) {}\n") +
                         R"(func TestB(*testing.T) { time.Sleep(time.Second) }
    func TestCrashes(*testing.T) { panic("wrong") }
    func TestD(*testing.T) {}
    func TestE(*testing.T) {})");
  REQUIRE_MESSAGE(run("go test -vet=off -c") == 0, err);
  sweep_in_short_time({path() / "t.test"}, 2);
  CHECK(later_tests() == "TestCrashes TestD");
  CHECK(says("1 failed, 1 not run, 10 passed (4 only together with the others)"));
  CHECK(result.scenarios.at(8).together.is_concurrent);
}

TEST_CASE_FIXTURE(LargeSuite, "large suites: a common run that is cut short keeps its results" *
                                  Needs{"python3"}) {
  write("t.py", "import time, unittest\nclass T(unittest.TestCase):\n" +
                    eight_of("    def test_a#(self): time.sleep(1)\n") + "unittest.main()\n");
  load({"/usr/bin/python3", "t.py"});
  const Scenario together = default_scenarios(kind).back();
  const RunResult run =
      run_one(kind, together, 0, {.checks_repeats = false, .suite_ends_at_us = 0});
  CHECK(run.is_given_up());
  REQUIRE(run.coverage.tests.size() == 8);
  CHECK(run.coverage.tests.back().state == reports::RunTogether::State::unknown);
}

TEST_CASE_FIXTURE(LargeSuite, "large suites: a common run that meets a limit keeps its results" *
                                  Needs{"python3"}) {
  write("t.py", "import time, unittest\nclass T(unittest.TestCase):\n" +
                    eight_of("    def test_a#(self): pass\n") +
                    "    def test_endless(self): time.sleep(9999)\nunittest.main()\n");
  load({"/usr/bin/python3", "t.py"});
  const RunResult run = run_one(kind, default_scenarios(kind).back(), 0, {.checks_repeats = false});
  CHECK(run.is_given_up());
  REQUIRE(run.coverage.tests.size() == 9);
  CHECK(run.coverage.tests[7].state == reports::RunTogether::State::passed);
  CHECK(run.coverage.tests[8].state == reports::RunTogether::State::unknown);
}

TEST_CASE_FIXTURE(LargeSuite, "large suites: Rust's own threads do not count" * Needs{"rustc"}) {
  write("t.rs", eight_of("@[test] fn a#() {}\n") +
                    "@[test] fn sleeps() { std::thread::sleep(std::time::Duration::new(1, 0)) }");
  REQUIRE_MESSAGE(run("sed -i s/@/#/ t.rs && rustc --test t.rs") == 0, err);
  sweep_in_short_time({path() / "t"}, 1);
  CHECK(later_tests() == "sleeps");
  CHECK(says("9 passed (3 only together with the others)"));
}

TEST_CASE_FIXTURE(LargeSuite, "large suites: Node says which tests have waited" * Needs{"node"}) {
  write("t.js", "const { test } = require('node:test');" + eight_of("test('a#', () => {});") +
                    "test('sleeps', () => new Promise((done) => setTimeout(done, 2)));");
  sweep_in_short_time({"node", "t.js"}, 1);
  CHECK(later_tests() == "sleeps");
  CHECK(says("9 passed (3 only together with the others)"));
}

TEST_CASE_FIXTURE(LargeSuite, "large suites: the run that lists Node's tests is not made again" *
                                  Needs{"node"}) {
  write("t.js", R"(const { test } = require("node:test"), assert = require("assert");
    for (const name of "ab") test(name, () => assert.ok(!require("fs").existsSync("late")));)");
  load({"node", "t.js"});
  write("late", "");
  const auto failures_with = [this](Shard shard) {
    const SweepOptions options{
        .plan = {.last_seed = 0, .shard = shard}, .jobs = {1}, .keep_going = true, .progress = {}};
    SweepStart start = start_sweep(kind, default_scenarios(kind), true, options);
    std::string text;
    for (const reports::SweptScenario& test : Sweeper(kind, start, options).run().scenarios)
      text += std::to_string(test.violations) + '/' + std::to_string(test.runs) + ' ';
    return text;
  };
  CHECK(failures_with({}) == "1/1 1/1 0/1 ");
  CHECK(failures_with({.number = 2, .count = 2}) == "0/0 1/1 0/0 ");
}

}  // namespace large_suites_test
