// The summary of a sweep, and that every format renders the same one.
#include "reports/model/summary.h"

#include <doctest/doctest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "reports/formats/json_report.h"
#include "reports/formats/junit_report.h"
#include "reports/formats/sarif_report.h"
#include "reports/model/test_outcome.h"
#include "reports/text/text_report.h"

namespace quorate::reports::summary_test {

using Names = std::vector<std::string>;

SweepResult clean() {
  SweepResult sweep;
  sweep.runs = sweep.scenarios.emplace_back().runs = 100;
  sweep.scenarios[0].file = "a";
  return sweep;
}

Names names_of(const std::vector<Warning>& warnings) {
  Names names;
  for (const Warning& warning : warnings) names.emplace_back(to_text(warning.name));
  return names;
}

bool has(const std::string& text, const std::string& part) { return text.find(part) != text.npos; }

struct Rendered {
  explicit Rendered(const SweepResult& sweep) {
    std::ostringstream out;
    const auto taken = [&out] { return std::exchange(out, std::ostringstream()).str(); };
    write_text(out, sweep, {.screen_columns = 1000});
    screen = taken();
    write_text(out, sweep, {.details = true});
    details = taken();
    write_junit(out, sweep);
    junit = taken();
    write_json(out, sweep);
    json = nlohmann::json::parse(taken());
    write_sarif(out, sweep);
    sarif = nlohmann::json::parse(taken())["runs"][0]["invocations"][0];
  }

  std::string screen, details, junit;
  nlohmann::json json, sarif;
};

// Returns a sweep that has just this warning.
SweepResult with_warning(WarningName name) {
  using enum WarningName;
  using Kind = Observation::Kind;
  SweepResult sweep = clean();
  Observations& seen = sweep.observations;
  switch (name) {
    case no_effect: sweep.scenarios[0].notices = {{"/faults/0: cut", "", "why", "Do so."}}; break;
    case missed_drill: sweep.drills.emplace_back().outcome = Drill::Outcome::unnoticed; break;
    case known_drill:
      sweep.drills.emplace_back().outcome = Drill::Outcome::noticed;
      sweep.drills[0].is_known_failure = true;
      break;
    case tolerated_abort: seen[{.kind = Kind::excused_end, .is_unprovoked_abort = true}] = 2; break;
    case wrong_failover:
      seen[{.kind = Kind::failover, .took_ms = 600, .stated_ms = 200}] = 10;
      break;
    case unmet_assertion: seen[{Kind::assertion, "a snapshot is sent"}] = 0; break;
    case unmatched_pattern: seen[{Kind::log_path, "log_lines.files: a.log"}] = 0; break;
    case unchecked_run: sweep.not_judged = 1; break;
    case depends_on_speed:
      sweep.failures = {{kTestCheck, "slow", {{0, 1, {3}}}}};
      sweep.violations = sweep.scenarios[0].violations = sweep.failures[0].extreme_runs = 1;
      sweep.failures[0].first.emplace().violations.emplace_back().is_tolerated = true;
      break;
    case unmerged_shard:
      sweep.system.fingerprint = "f";
      sweep.shards.count = 2;
      break;
    default: warn(seen, name, "a run has raised it");
  }
  return sweep;
}

void check_warning_in_all_formats(SweepResult sweep, const std::string& name) {
  const Summary summary = summarize(sweep);
  CHECK(summary.verdict == SweepVerdict::passed);
  REQUIRE(names_of(summary.warnings) == Names{name});
  const std::string& text = summary.warnings[0].text;
  Rendered warned(sweep);
  for (const std::string& report : {warned.screen, warned.details}) {
    const bool is_apart = !is_told_with_test(summary.warnings[0]);
    CHECK(has(report, '[' + name + "]: " + text) == is_apart);
    CHECK(report.ends_with(", 1 warning\n") == is_apart);
    if (is_of_tests(sweep)) CHECK(has(report, "Tests that depend on speed") != is_apart);
  }
  CHECK(warned.json["warnings"] == nlohmann::json::array({{{"name", name}, {"text", text}}}));
  CHECK(has(warned.junit, "<testcase name=\"" + name + '"'));
  CHECK(has(warned.junit, "<skipped message=\"" + text));
  CHECK(warned.sarif["executionSuccessful"] == true);
  CHECK(warned.sarif["toolExecutionNotifications"][0]["descriptor"]["id"] == name);
  CHECK(warned.sarif["toolExecutionNotifications"][0]["message"]["text"] == text);

  sweep.denied_warnings = {kAllWarnings};
  Rendered denied(sweep);
  CHECK(denied.json["verdict"] == "warnings_denied");
  CHECK(has(denied.junit, "<failure message=\"" + text));
  CHECK(has(denied.junit, R"(failures="1" errors="0")"));
  CHECK(denied.sarif["executionSuccessful"] == false);

  sweep.allowed_warnings = {name};
  Rendered allowed(sweep);
  CHECK(allowed.json["verdict"] == "passed");
  CHECK(allowed.json["warnings"] == nlohmann::json::array());
  CHECK_FALSE(has(allowed.screen + allowed.junit + allowed.sarif.dump(), text));
}

TEST_CASE("summary: each warning is the same in every format, and can be allowed or denied") {
  CHECK(summarize(clean()).warnings.empty());
  for (const std::string_view name : kWarningNames) {
    if (name == "idle_node" || name == "ignored_failure" || name == "stuck_node" ||
        name == "unset_placeholder")
      continue;  // they leave it undecided
    CAPTURE(name);
    SweepResult sweep = with_warning(*warning_named(name));
    check_warning_in_all_formats(sweep, std::string(name));
    sweep.scenario_noun = kTestNoun;
    check_warning_in_all_formats(sweep, std::string(name));
  }
}

TEST_CASE("summary: missing evidence leaves a whole sweep undecided, unless it is allowed") {
  using Kind = Observation::Kind;
  const std::map<std::string, Observation> causes{
      {"idle_node", {.kind = Kind::caveat, .text = "idle", .warning = WarningName::idle_node}},
      {"ignored_failure", {.kind = Kind::caveat, .warning = WarningName::ignored_failure}},
      {"unset_placeholder", {.kind = Kind::caveat, .warning = WarningName::unset_placeholder}},
      {"stuck_node", {.kind = Kind::caveat, .text = "stuck", .warning = WarningName::stuck_node}},
      {"failing_action",
       {.kind = Kind::caveat,
        .text = "it fails",
        .warning = WarningName::failing_action,
        .reason = "tidy"}},
      {"unmatched_pattern", {Kind::log_pattern, "log_lines.leads: won"}},
      {"unreadable_answer", {Kind::ambiguous_answer, "it may mean either"}}};
  for (const auto& cause : causes) {
    CAPTURE(cause.first);
    SweepResult sweep = clean();
    sweep.observations[cause.second] = 0;
    Rendered whole(sweep);
    CHECK(whole.json["verdict"] == "undecided");
    CHECK(whole.screen.ends_with('(' + cause.first + ")\n"));
    CHECK(has(whole.junit, R"(failures="1")"));
    CHECK(whole.sarif["executionSuccessful"] == false);
    sweep.observations[{Kind::action, "tidy"}] = 1;
    CHECK((verdict_of(sweep) == SweepVerdict::passed) == (cause.first == "failing_action"));
    sweep.shards.count = 2;
    CHECK(verdict_of(sweep) == SweepVerdict::passed);
    sweep.shards.count = 1;
    sweep.allowed_warnings = {cause.first};
    CHECK(verdict_of(sweep) == SweepVerdict::passed);
  }
}

TEST_CASE("summary: an interrupted sweep of tests says so in its last line") {
  SweepResult sweep = clean();
  sweep.scenario_noun = kTestNoun;
  CHECK_FALSE(has(summarize(sweep).conclusion, "not finished"));
  sweep.interrupted = true;
  CHECK(has(summarize(sweep).conclusion, "not finished"));
}

TEST_CASE("summary: the manual describes each warning") {
  std::ostringstream page;
  page << std::ifstream(QUORATE_SOURCE_ROOT "/sim/docs/reference/warnings.md").rdbuf();
  for (const std::string_view name : kWarningNames)
    CHECK_MESSAGE(has(page.str(), "\n| `" + std::string(name) + "` |"), name);
}

TEST_CASE("summary: a name takes precedence over all, and then denying over allowing") {
  const auto passes = [](const Names& allowed, const Names& denied) {
    SweepResult sweep = with_warning(WarningName::no_effect);
    sweep.allowed_warnings = allowed;
    sweep.denied_warnings = denied;
    return summarize(sweep).verdict == SweepVerdict::passed;
  };
  CHECK(passes({}, {"leftover_data"}));
  CHECK(passes({"no_effect"}, {"all"}));
  CHECK_FALSE(passes({"all"}, {"no_effect"}));
  CHECK_FALSE(passes({"no_effect"}, {"no_effect"}));
}

TEST_CASE("summary: the gravest objection decides the verdict, and ends the last line") {
  SweepResult sweep = with_warning(WarningName::missed_drill);
  const auto check_verdict = [&sweep](SweepVerdict verdict) {
    const Summary summary = summarize(sweep);
    REQUIRE(summary.verdict == verdict);
    const std::string& reason = summary.objections.front().text;
    Rendered all(sweep);
    CHECK((all.screen.ends_with(reason + '\n') && all.details.ends_with(reason + '\n')));
    CHECK((summary.objections.front().is_itemized || has(all.junit, reason)));
    CHECK(all.json["reasons"][0]["text"] == reason);
    CHECK(all.sarif["toolExecutionNotifications"][0]["message"]["text"] == reason);
  };
  sweep.denied_warnings = {kAllWarnings};
  check_verdict(SweepVerdict::warnings_denied);
  sweep.needs_drills = true;
  check_verdict(SweepVerdict::drills_missed);
  sweep.needed_probes = {"sometimes_a"};
  check_verdict(SweepVerdict::probes_missed);
  sweep.drills[0].is_needed = true;
  check_verdict(SweepVerdict::undecided);
  sweep.scenarios[0].given_up = {1, 7, {{7, "node-1 spins", "quorate replay a"}}};
  check_verdict(SweepVerdict::undecided);
  CHECK(summarize(sweep).conclusion.ends_with("node-1 spins"));
  sweep.requests = {{"DEL", 100, 0}};
  check_verdict(SweepVerdict::worthless);
  sweep.shards = {2, {1}, {2}};
  check_verdict(SweepVerdict::incomplete);
}

TEST_CASE("summary: a missed drill that fails the sweep is explained, even if it is allowed") {
  SweepResult sweep = with_warning(WarningName::missed_drill);
  sweep.drills[0].detail = "the client still answers ok";
  sweep.allowed_warnings = {"missed_drill"};
  CHECK_FALSE(has(Rendered(sweep).screen, sweep.drills[0].detail));
  SUBCASE("a promise needs it") { sweep.drills[0].is_needed = true; }
  SUBCASE("--need-drills") { sweep.needs_drills = true; }
  CHECK(has(Rendered(sweep).screen, sweep.drills[0].detail));
  CHECK(summarize(sweep).allowed.empty());
}

TEST_CASE("summary: a missed drill fails one case of JUnit") {
  SweepResult sweep = with_warning(WarningName::missed_drill);
  sweep.needs_drills = true;
  CHECK(has(Rendered(sweep).junit, R"(failures="1" errors="0")"));
  sweep.drills[0].is_needed = true;
  CHECK(has(Rendered(sweep).junit, R"(failures="0" errors="1")"));
}

TEST_CASE("summary: a known failure that was reworded counts once, and a match is proposed") {
  SweepResult sweep = clean();
  ReplayResult run;
  run.violations = {{"always_alive", "kv has exited", 0, {}}};
  run.violations[0].finding.message = "failed to lock kv.pid: File exists";
  KeptFailure kept{"a.json", "always_alive", "cannot create kv.pid: File exists", ""};
  kept.is_known = kept.shows_another = true;
  kept.story = run;
  kept.other_place = "failed to lock";
  kept.proposed_match = {"a.json", "kv\\.pid: File exists"};
  sweep.kept = {kept};
  SUBCASE("in its own run") {}
  SUBCASE("in the runs of two files") { sweep.kept.push_back(kept); }
  SUBCASE("also with a seed") {
    sweep.violations = sweep.scenarios[0].violations = 1;
    sweep.failures = {{"always_alive", "failed to lock", {{0, 1, {3}}}}};
    sweep.failures[0].first = run;
    sweep.failures[0].proposed_match = kept.proposed_match;
  }
  CHECK(summarize(sweep).failures.size() == 1);
  Rendered all(sweep);
  CHECK(all.json["kept"][0]["proposed_match"]["match"] == "kv\\.pid: File exists");
  CHECK(has(all.screen, R"("match": "kv)"));
  CHECK(has(all.screen, "its run now fails in another way"));

  sweep.kept.push_back(kept);
  sweep.kept.back().story->violations[0].finding.message = "the log is torn";
  sweep.kept.back().other_place = "the log is torn";
  CHECK(summarize(sweep).failures.size() == 2);
}

TEST_CASE("summary: an unreadable answer is the cause of an outage, but not of a wrong value") {
  SweepResult sweep = clean();
  sweep.violations = sweep.scenarios[0].violations = 1;
  sweep.failures = {{"", "a stale read", {{0, 1, {3}}}}};
  ReplayResult& run = sweep.failures[0].first.emplace();
  warn(run.observations, WarningName::unreadable_answer, "unreadable");
  run.violations = {{"eventually_serves", "no write succeeds", 0, {}}};
  CHECK(summarize(sweep).failures[0].cause == "unreadable");
  run.violations = {{"always_linearizable", "a stale read of k1", 0, {}}};
  CHECK(summarize(sweep).failures[0].cause == "a stale read");
}

}  // namespace quorate::reports::summary_test
