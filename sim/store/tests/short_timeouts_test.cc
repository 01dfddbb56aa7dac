// Scenarios whose delays exceed the store's timeouts.
#include <doctest/doctest.h>

#include "sim/harness/saved/failure_signature.h"
#include "sim/store/tests/store_fixture.h"
#include "sim/support/text/strings.h"

namespace short_timeouts_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

// Returns the sentence and the advice of the violation, or else the remarks.
std::string report_on(const Scenario& scenario) {
  const reports::ReplayResult run = replay(StoreKind(), scenario, 1, {});
  if (!run.violations.empty()) {
    const reports::Violation& first = run.violations.front();
    return first.sentence + (first.advice.empty() ? "" : "; " + first.advice);
  }
  return join(texts_of(run.observations, Observation::Kind::remark), "");
}

void follow_advice(const std::string& report, Scenario& scenario) {
  const auto raise = [&report](const std::string& key, std::int64_t& value) {
    if (const std::string to = between(report, key + " to "); !to.empty()) value = std::stoll(to);
    return value;
  };
  StoreKeys& keys = store_keys(scenario);
  keys.peer_silence_ms.max = raise("peer_silence_ms", keys.peer_silence_ms.min);
  keys.election_timeout_ms.max = raise("election_timeout_ms", keys.election_timeout_ms.min);
  raise("write_timeout_ms", scenario.cluster.write_timeout_ms);
  raise("recover_within_ms", scenario.recover_within_ms);
}

}  // namespace

TEST_CASE("short timeouts: with the values that the report gives, all writes succeed") {
  for (const char* text :
       {R"({"network": {"delay_ms": 60}})", R"({"network": {"delay_ms": 700}})",
        R"({"profile": "replicated_log", "network": {"delay_ms": 60}})",
        R"({"profile": "replicated_log", "disk": {"sync_ms": 2000}})",
        R"({"faults": [{"fault": "delay", "node": "follower-2", "by_ms": 500, "for_ms": 9000}]})",
        R"({"faults": [{"fault": "delay", "node": "follower-2", "by_ms": 500, "for_ms": 9000}],
            "expect": {"ok": 5}})"}) {
    Scenario scenario = read_scenario_text(text, "x");
    const std::string report = report_on(scenario);
    CAPTURE(report);
    CHECK(contains_any(report, {"timeouts are too short"}));
    CHECK_FALSE(contains_any(report, {"last fault"}));
    follow_advice(report, scenario);
    const RunResult run = Runner(StoreKind()).run(scenario, 1);
    CHECK_FALSE(run.has_failed());
    CHECK(run.answers.ok == 5);
  }
}

TEST_CASE("short timeouts: they are not blamed for a slow follower that no write needs") {
  const std::string report = report_on(read_scenario_text(
      R"({"cluster": {"followers": 4}, "expect": {"ok": 4}, "faults":
          [{"fault": "delay", "node": "follower-2", "by_ms": 500, "for_ms": 900}]})",
      "x"));
  CHECK(report.ends_with("but it was 5"));
}

TEST_CASE("short timeouts: an operation that expects its timeout gets no advice against it") {
  const auto report_with = [](const std::string& expect) {
    return report_on(read_scenario_text(
        R"({"cluster": {"write_timeout_ms": 100, "peer_silence_ms": 2000}, "faults":
            [{"fault": "delay", "at_ms": 10, "node": "follower-2", "by_ms": 200, "for_ms": 900}],
            "workload": {"operations": [{"at_ms": 20, "key": "k", "value": "v")" +
            expect + "}]}}",
        "x"));
  };
  CHECK(contains_any(report_with(""), {"raise cluster.write_timeout_ms"}));
  CHECK(report_with(R"(, "expect": "timeout")").empty());
}

TEST_CASE("short timeouts: an outage is in the same group with and without a fault") {
  const auto group_with = [](const std::string& faults) {
    const Scenario scenario =
        read_scenario_text(R"({"network": {"delay_ms": 60}, "faults": [)" + faults + "]}", "x");
    return place_text(
        signature_of(Runner(StoreKind()).run(scenario, 1).violated().value(), scenario));
  };
  CHECK(group_with("") == group_with(R"({"fault": "cut", "node": "leader"})"));
}

}  // namespace short_timeouts_test
