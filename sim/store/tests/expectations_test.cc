// A scenario's `expect`: each key passes when it is right, and fails when it is wrong or unproven.
#include <doctest/doctest.h>

#include "reports/model/warning.h"
#include "sim/store/built_in_scenarios.h"
#include "sim/store/tests/store_fixture.h"

namespace expectations_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

// The lesson's late ack. The fault outlasts the five writes, so a check adds a sixth.
const std::string kLateAcks =
    R"("faults": [{"fault": "delay", "node": "follower-2", "by_ms": 500, "at_ms": 0,
                   "for_ms": 10000}])";
const std::string kSlowWrites =
    R"("cluster": {"write_timeout_ms": 2000, "peer_silence_ms": 2000}, )" + kLateAcks;
const std::string kElected = R"("profile": "replicated_log",
    "cluster": {"names": ["Ann", "Bob", "Cy"], "stands_after_ms": [400, 160, 600]})";
const std::string kNoMajority = kElected + R"(, "faults": [{"fault": "crash", "node": "Ann"},
                                                           {"fault": "crash", "node": "Cy"}])";

RunResult run_expecting(const std::string& keys, const std::string& expect) {
  const Scenario scenario =
      read_scenario_text('{' + keys + R"(, "expect": {)" + expect + "}}", "x");
  CHECK(read_scenario_text(write_scenario(store_format(), scenario), "x") == scenario);
  return Runner(StoreKind()).run(scenario, 1);
}

// Returns the check that has failed, or "passed".
std::string outcome(const std::string& keys, const std::string& expect) {
  const RunResult run = run_expecting(keys, expect);
  return run.violated() ? run.violated()->check : "passed";
}

}  // namespace

TEST_CASE("expectations: only the workload's requests count") {
  const std::string right = R"("ok": 5, "timeout": 0, "error": 0, "lost": 0, "last_lsn": 5,
      "write_ms": {"min": 500, "max": 1600}, "leader": "leader",
      "reached": ["sometimes_write_ok"])";
  CHECK(outcome(kSlowWrites, right) == "passed");
  const RunResult run = run_expecting(kSlowWrites, right);
  CHECK(run.answers.total() == 5);
  CHECK(run.added_answers.ok == 1);
}

TEST_CASE("expectations: each key fails when it is wrong") {
  for (const char* wrong :
       {R"("ok": 4)", R"("ok": 7)", R"("timeout": 1)", R"("error": 1)", R"("lost": 1)",
        R"("last_lsn": 4)", R"("ok": 6, "last_lsn": 5)", R"("write_ms": {"min": 0, "max": 499})",
        R"("write_ms": {"min": 600, "max": 2000})"})
    CHECK_MESSAGE(outcome(kSlowWrites, wrong) == "expect_answers", wrong);
  CHECK(outcome(kSlowWrites, R"("leader": "follower-1")") == "expect_leader");
  CHECK(outcome(kSlowWrites, R"("reached": ["sometimes_write_timed_out"])") == "expect_reached");
  CHECK(outcome(kSlowWrites, R"("digest": "0123456789abcdef")") == "expect_digest");
}

TEST_CASE("expectations: a file that counts the added write fails, and is told the right number") {
  for (const char* const expect : {R"("ok": 6)", R"("last_lsn": 6)"})
    CHECK(run_expecting(kSlowWrites, expect).violated()->sentence.ends_with("6, but it was 5"));
}

TEST_CASE("expectations: the added write does not make up for one that has failed") {
  CHECK(outcome(kLateAcks, R"("ok": 1)") == "expect_answers");
  CHECK(outcome(kLateAcks, R"("last_lsn": 1)") == "expect_answers");
  CHECK(outcome(kLateAcks, R"("reached": ["sometimes_write_ok"])") == "expect_reached");
}

TEST_CASE("expectations: a failure names the request that has broken them") {
  const auto culprit = [](const std::string& keys, const char* expect) {
    return run_expecting(keys, expect).violated()->requests.at(0);
  };
  CHECK(culprit(kSlowWrites, R"("write_ms": {"min": 500, "max": 600})") == 0);
  CHECK(culprit(kSlowWrites, R"("ok": 3)") == 3);
  CHECK(culprit(kLateAcks, R"("ok": 4)") == 1);
}

TEST_CASE("expectations: the time of a write needs a successful write of the workload") {
  CHECK(outcome(R"("workload": {"operations": [{"at_ms": 20, "key": "color", "value": "red"}]},
                   "faults": [{"fault": "delay", "at_ms": 10, "node": "follower-2",
                               "for_ms": 1000, "by_ms": 500}])",
                R"("write_ms": {"min": 500, "max": 600})") == "expect_answers");
  const std::string any_time = R"("write_ms": {"min": 0, "max": 9999})";
  CHECK(outcome(kLateAcks, any_time) == "expect_answers");
  CHECK(outcome(R"("workload": {"reads_percent": 100})", any_time) == "expect_answers");
}

TEST_CASE("expectations: a count of failures needs a request") {
  const std::string idle = R"("workload": {"writes": 0})";
  for (const char* none : {R"("timeout": 0)", R"("error": 0)", R"("lost": 0)"})
    CHECK(outcome(idle, none) == "expect_answers");
  CHECK(outcome(idle, R"("ok": 0, "timeout": 0)") == "passed");
}

TEST_CASE("expectations: if nothing succeeds, `timeout` by itself includes what was given up") {
  const std::string keys = kElected + R"(,
      "workload": {"operations": [{"at_ms": 500, "node": "Bob", "key": "a", "value": "1"}]},
      "faults": [{"fault": "partition", "node": "Bob", "at_ms": 490, "for_ms": 1000}])";
  CHECK(outcome(keys, R"("timeout": 0)") == "expect_answers");
  CHECK(outcome(keys, R"("timeout": 1)") == "passed");
  CHECK(outcome(keys, R"("timeout": 0, "lost": 1)") == "passed");
}

TEST_CASE("expectations: a digest that was not compared is reported") {
  const RunResult run = run_expecting(R"("seed": 2)", R"("digest": "0123456789abcdef")");
  CHECK_FALSE(run.has_failed());
  CHECK(run.coverage.not_looked_at.size() == 1);
}

TEST_CASE("expectations: the leader at the end") {
  for (const std::string right : {R"("Bob")", R"("node-2")", R"(["Ann", "Bob"])"})
    CHECK(outcome(kElected, R"("leader": )" + right) == "passed");
  for (const std::string wrong : {R"("Ann")", R"(["Ann", "Cy"])"})
    CHECK(outcome(kElected, R"("leader": )" + wrong) == "expect_leader");
  CHECK(outcome(kNoMajority, R"("leader": "Bob")") == "expect_leader");
  CHECK(outcome(R"("faults": [{"fault": "crash", "node": "leader", "at_ms": 3}])",
                R"("leader": "leader")") == "expect_leader");
  for (const std::string bad : {R"("leader")", R"("node-4")", R"("actor")", "[]", "2", "[2]"})
    CHECK_THROWS_AS(outcome(kElected, R"("leader": )" + bad), ScenarioError);
}

TEST_CASE("expectations: no built-in scenario counts an added request") {
  const StoreKind kind;
  Runner runner(kind);
  for (const auto& [name, text] : built_in_scenarios()) {
    const Scenario scenario = read_scenario_text(text, std::string(name));
    if (scenario.expect == ExpectSpec() || !scenario.workload.operations.empty()) continue;
    CHECK_MESSAGE(warning_lines(runner.run(scenario, scenario.seed).coverage.observations).empty(),
                  scenario.file);
  }
}

}  // namespace expectations_test
