// Failures, shards and coverage, as text, JUnit and SARIF show them.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "reports/formats/junit_report.h"
#include "reports/formats/sarif_report.h"
#include "reports/text/failure_text.h"
#include "reports/text/text_report.h"
#include "sim/support/text/wording.h"

namespace quorate::reports::sweep_reports_test {

SweepResult clean() {
  SweepResult sweep;
  sweep.runs = 1000;
  sweep.scenarios = {{"a", "", 1000, 0, 0, 0, {}, {}, "my scenarios/a#1.json"}};
  return sweep;
}

SweepResult broken() {
  SweepResult sweep = clean();
  sweep.violations = sweep.scenarios[0].violations = 5;
  sweep.failures = {{"always_a", "[click](here) {0}", {{0, 4, {3, 7, 8, 9}}}},
                    {"invariant", "src/log.cc:17", {{0, 1, {5}}}}};
  return sweep;
}

// The second failure has a line of code.
SweepResult located() {
  SweepResult sweep = broken();
  sweep.failures[1].first.emplace().violations.emplace_back().finding.source = {"src/log.cc", 17};
  return sweep;
}

bool text_has(const SweepResult& sweep, const char* part, TextOptions options = {.details = true}) {
  std::ostringstream out;
  write_text(out, sweep, options);
  return out.str().find(part) != std::string::npos;
}

bool junit_has(const SweepResult& sweep, const char* part,
               JunitDialect dialect = JunitDialect::common) {
  std::ostringstream out;
  write_junit(out, sweep, dialect);
  return out.str().find(part) != std::string::npos;
}

nlohmann::json sarif_run(const SweepResult& sweep, const FindInRepository& find = {}) {
  std::ostringstream out;
  write_sarif(out, sweep, find);
  return nlohmann::json::parse(out.str())["runs"][0];
}

TEST_CASE("reports: broken seeds are listed by check and place") {
  CHECK(text_has(broken(), "    a: 3 7..9\n\n  src/log.cc:17\n  invariant, 1 run\n    a: 5\n"));
  CHECK(junit_has(broken(), "  seeds 3 7..9\n\ninvariant, 1 run: src/log.cc:17\n  seeds 5\n"));
  CHECK(seeds_text({0, 2000, {1, 2, 5, 9}}, 2) == "1..2 5 and 1,997 more");
}

TEST_CASE("reports: a JUnit case names its file, unless the reader is strict") {
  CHECK(junit_has(clean(), " file=\"my scenarios/a#1.json\""));
  CHECK_FALSE(junit_has(clean(), " file=", JunitDialect::strict));
}

TEST_CASE("reports: SARIF locates a failure at its line of code, or else at its scenario") {
  const nlohmann::json results = sarif_run(located())["results"];
  REQUIRE(results.size() == 2);
  const auto location = [&](std::size_t i) {
    return results[i]["locations"][0]["physicalLocation"];
  };
  CHECK(location(0)["artifactLocation"]["uri"] == "my%20scenarios/a%231.json");
  CHECK(location(1)["artifactLocation"]["uri"] == "src/log.cc");
  CHECK(location(1)["region"]["startLine"] == 17);
  CHECK(results[0]["message"]["text"].get<std::string>().starts_with(R"(\[click\](here) {{0}})"));
}

TEST_CASE("reports: SARIF prefers the test program's source to a line outside the repository") {
  SweepResult sweep = located();
  sweep.source = {"../test.cc", 40};
  sweep.failures.push_back({"expect_ok", "a", {{0, 1, {6}}}});
  const auto uris = [&sweep](const std::string& outside) {
    const auto find = [&outside](const std::string& file) -> std::optional<std::string> {
      if (file == outside) return {};
      return file == "../test.cc" ? "test.cc" : file;
    };
    std::string all;
    const nlohmann::json run = sarif_run(sweep, find);
    for (const nlohmann::json& result : run["results"])
      all += result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"].dump();
    return all;
  };
  CHECK(uris("") == R"("test.cc""src/log.cc""my%20scenarios/a%231.json")");
  CHECK(uris("src/log.cc") == R"("test.cc""test.cc""my%20scenarios/a%231.json")");
}

TEST_CASE("reports: SARIF has all that GitHub requires of rules and regions") {
  nlohmann::json run = sarif_run(broken());
  for (const char* key : {"shortDescription", "fullDescription", "help"})
    CHECK(run["tool"]["driver"]["rules"][0][key]["text"].get<std::string>().size() > 5);
  for (const char* key : {"startLine", "startColumn", "endLine", "endColumn"})
    CHECK(run["results"][0]["locations"][0]["physicalLocation"]["region"][key] >= 1);
}

TEST_CASE("reports: a scenario or a run that costs far more than its like is pointed out") {
  SweepResult sweep;
  for (const char* name : {"a", "b", "c"})
    sweep.scenarios.push_back({.file = name,
                               .about = "",
                               .runs = 100,
                               .seconds = 1,
                               .first = {},
                               .is_swarm = true,
                               .events = 100'000,
                               .longest = {3000, 7}});
  SweptScenario& last = sweep.scenarios.back();
  CHECK_FALSE(text_has(sweep, "costly"));
  last.longest.events = 50'500;
  CHECK(text_has(sweep, "\n  c, seed 7: 50,500 events, 101 times the mean of its other runs\n"));
  CHECK_FALSE(text_has(sweep, "costly", {.details = false}));
  last.events = 800'000;
  CHECK(text_has(sweep, "rest:\n  c: 80 % of all events; 8,000 per run, 8 times the median"));
  CHECK_FALSE(text_has(sweep, "of it in"));
  last.seconds = 6;
  CHECK(text_has(sweep, "; 75 % of it in c\n"));
  sweep.scenarios[0].is_swarm = sweep.scenarios[1].is_swarm = false;
  CHECK_FALSE(text_has(sweep, "80 %"));
}

TEST_CASE("reports: JUnit and SARIF name the tier of a violated check") {
  SweepResult sweep = broken();
  sweep.failures[0].first.emplace().violations = {{"always_a", "A", 0, {}, "", "", "diagnostic"}};
  CHECK(junit_has(sweep, "always_a (diagnostic)"));
  const std::string message = sarif_run(sweep)["results"][0]["message"]["text"];
  CHECK(message.ends_with("\nCheck: always_a (diagnostic)"));
}

TEST_CASE("reports: none of them passes a sweep with missing shards") {
  SweepResult sweep = clean();
  CHECK(sarif_run(sweep)["invocations"][0]["executionSuccessful"] == true);
  sweep.shards = {4, {1, 3}, {2, 4}};
  CHECK(sarif_run(sweep)["invocations"][0]["executionSuccessful"] == false);
  CHECK(junit_has(sweep, "<error message=\"shards 2,4 of 4 did not finish\"/>"));
  CHECK(text_has(sweep, "\nINCOMPLETE: 1,000 runs"));
}

TEST_CASE("reports: none of them passes a sweep with a run that was given up") {
  SweepResult sweep = clean();
  sweep.not_judged = 2;  // a history that is too hard to check is only a warning
  CHECK(verdict_of(sweep) == SweepVerdict::passed);
  sweep.scenarios[0].given_up = {2, 7};
  CHECK(verdict_of(sweep) == SweepVerdict::undecided);
  CHECK(sarif_run(sweep)["invocations"][0]["executionSuccessful"] == false);
  CHECK(junit_has(sweep, "<error message=\"2 runs reached"));
  CHECK(text_has(sweep, "(the first: a, seed 7)"));
  CHECK_FALSE(text_has(sweep, "passed"));
}

TEST_CASE("reports: the bound on the failure rate rests on the judged runs of swarms") {
  SweepResult sweep = clean();
  CHECK(*failure_rate_bound(sweep) == doctest::Approx(0.0029912));
  sweep.scenarios.push_back({"swarm", "", 2, 0, 0, 0, {}, {}, "", 0, true});
  sweep.not_judged = 1;
  CHECK(*failure_rate_bound(sweep) == doctest::Approx(0.95));
  CHECK_FALSE(failure_rate_bound(broken()));
}

TEST_CASE("reports: faults that never met or never struck are counted and listed") {
  SweepResult sweep = clean();
  sweep.fault_pairs = {{"crash", "cut", 3}, {"crash", "pause", 0}};
  sweep.scenarios[0].idle_faults = {"/faults/2: cut"};
  CHECK(text_has(sweep, "1 of 2 pairs of kinds have struck"));
  CHECK(text_has(sweep, "1 fault came after the last answer"));
  CHECK(text_has(sweep, "Kinds of fault that never struck in the same run:\n  crash+pause\n"));
  CHECK(text_has(sweep, "or never:\n  a: /faults/2: cut\n"));
}

TEST_CASE("reports: the id of a failure is a plain file name, and the same in every release") {
  CHECK(failure_id("../x", "a") == "___x-8601ec8c");
}

TEST_CASE("reports: a pass has a line for each promise, and is undecided if one has no evidence") {
  SweepResult sweep = clean();
  sweep.evidence = {{"linearizable", {"answer", 12'400, 3100, "", true, 212}},
                    {"survives_damage", {"answer", 0, 0, "no damage", false}}};
  sweep.observations[{Observation::Kind::excused_end, "restarts", "bye"}] = 7;
  CHECK(verdict_of(sweep) == SweepVerdict::passed);
  CHECK(
      text_has(sweep,
               "  linearizable: 12,400 answers, 3,100 of them after a fault, in 212 of 1,000 runs\n"
               "  survives_damage: nothing; no damage\n"));
  CHECK(text_has(sweep, "  7 times: restarts: bye\n"));
  sweep.evidence["linearizable"] = {"answer", 0, 0, "no read"};
  const char* const reason = "linearizable has judged nothing: no read";
  CHECK(verdict_of(sweep) == SweepVerdict::undecided);
  CHECK((text_has(sweep, reason) && junit_has(sweep, reason)));
  CHECK(sarif_run(sweep)["invocations"][0]["toolExecutionNotifications"][0]["message"]["text"] ==
        reason);
}

TEST_CASE("reports: a known failure passes, unless its rate jumps or it ends all runs") {
  SweepResult sweep = clean();
  sweep.kept = {{.file = "f",
                 .check = "always_a",
                 .place = "here",
                 .commit = "",
                 .is_known = true,
                 .known_reason = "bug 17",
                 .rates = {{"a", {5, 1000}}},
                 .met_as = "here"}};
  const auto with = [&sweep](std::uint64_t failed) {
    sweep.violations = sweep.scenarios[0].violations = failed;
    sweep.failures = {{"always_a", "here", {{0, failed, {3}}}}};
    sweep.failures[0].file = "f";
    sweep.failures[0].is_known = !sweep.kept[0].jump;
    return verdict_of(sweep);
  };
  CHECK(with(12) == SweepVerdict::passed);
  CHECK(text_has(sweep, "here: known (bug 17); 12 runs failed this way\n"));
  sweep.kept[0].jump = {"a", {5, 1000}, {400, 1000}};
  CHECK(with(400) == SweepVerdict::violated);
  CHECK(junit_has(sweep, "its rate has jumped from 5 of 1,000 runs to 400 of 1,000"));
  CHECK(sarif_run(sweep)["results"][0]["level"] == "error");
  sweep.kept[0].jump.reset();
  CHECK(with(999) == SweepVerdict::passed);
  CHECK(with(1000) == SweepVerdict::undecided);
}

TEST_CASE("reports: a saved failure that passes has the count of its similar runs") {
  SweepResult sweep = clean();
  KeptFailure& kept = sweep.kept.emplace_back();
  kept.outcome = KeptOutcome::passes;
  kept.state = KeptState::fixed;
  kept.nearby_runs = 9;
  CHECK(text_has(sweep, "passes, and so do 9 similar runs"));
}

TEST_CASE("reports: no text turns a line around") {
  const std::string turn{'\xE2', '\x80', '\xAE'};  // U+202E
  SweepResult sweep = broken();
  sweep.failures[0].place = "a" + turn + "b";
  CHECK(text_has(sweep, "  a?b\n"));
  CHECK(!junit_has(sweep, turn.c_str()));
  CHECK(sarif_run(sweep).dump().find(turn) == std::string::npos);
  CHECK(sim::reading::shown(turn, 9) == "\\u202e");
}

}  // namespace quorate::reports::sweep_reports_test
