// The short reports. Their wording is pinned only by the files in snapshots/, which this test
// rewrites if QUORATE_WRITE_PAGES is set.
#include "reports/text/sweep_screen.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "reports/model/test_outcome.h"
#include "reports/text/tests_text.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports::sweep_screen_test {

std::string text_of(const auto& result, TextOptions options = {}) {
  std::ostringstream out;
  write_text(out, result, options);
  return out.str();
}

void check_snapshot(const std::string& name, const std::string& text) {
  const std::string path = QUORATE_SOURCE_ROOT "/reports/text/snapshots/" + name + ".txt";
  if (std::getenv("QUORATE_WRITE_PAGES") != nullptr) std::ofstream(path) << text;
  std::ostringstream stored;
  stored << std::ifstream(path).rdbuf();
  CHECK_MESSAGE(stored.str() == text, "to accept this, run the test with QUORATE_WRITE_PAGES=1");
}

SweepResult passing() {
  SweepResult sweep;
  sweep.last_seed = 19;
  sweep.runs = 40;
  sweep.seconds = 28;
  sweep.digest = 0xC0FFEE;
  sweep.scenarios = {{"calm", "", 20, 0, 1, 1, {}}, {"dense", "", 20, 0, 2, 1, {}}};
  sweep.evidence = {{"linearizable", {"answer", 5022, 3100, "", true, 40}}};
  sweep.observations[{Observation::Kind::excused_end, "after SIGTERM", "bye"}] = 6;
  sweep.not_looked_at = {"late timers: only one seed in 16 ends with 90 s of quiet"};
  return sweep;
}

SweepResult failing() {
  ReplayResult run;
  run.scenario = "dense";
  run.seed = 2;
  run.violations = {{"always_linearizable", "a lost write of k7", 900'000, {"a line"}}};
  run.repro = "quorate replay dense --seed 2";
  run.shrink = "quorate shrink dense --seed 2 >smaller.json";
  ShortStory& story = run.short_story.emplace();
  story.rows = {{1'300, "node-1", "writes k0 to /data/store.log, without a sync"},
                {1'500, "client-1", "SET k0 c1.1" + std::string(3000, '.') + ": OK"},
                {100'000, "node-1", "loses power", 0, true},
                {120'000, "client-1", "GET k0: not found"}};
  story.sentence = "a lost write of k0";
  story.cause = "not synced";
  story.replay = "quorate replay dense@2:a2d";
  story.shrunk_to = "1 write and 1 fault";
  story.seed = 2;
  SweepResult sweep = passing();
  sweep.violations = sweep.scenarios[1].violations = 1;
  sweep.failures = {{"always_linearizable", "a lost write (not synced)", {{1, 1, {2}}}, run}};
  return sweep;
}

TEST_CASE("screen: a waiver takes one line, and is not a warning") {
  SweepResult sweep = passing();
  sweep.denied_warnings = {kAllWarnings};
  Observation waiver{.kind = Observation::Kind::waiver, .text = "recovery", .reason = "a is down"};
  sweep.observations[waiver] = 1;
  waiver.reason = "b is down";
  sweep.observations[waiver] = 2;
  sweep.scenarios[1].waived[waiver_key(waiver)] = {7, "quorate replay dense --seed 7"};
  CHECK(verdict_of(sweep) == SweepVerdict::passed);
  CHECK(text_of(sweep).find("\nnot checked recovery in 3 runs, most often because b is down\n") !=
        std::string::npos);
  CHECK(text_of(sweep, {.details = true})
            .find("2 runs: b is down\n    quorate replay dense --seed 7\n") != std::string::npos);
}

TEST_CASE("screen: a pass names unasked nodes, unless clients have asked none of the role") {
  SweepResult sweep = passing();
  for (const char* const node : {"db-1", "db-2", "db-10"})
    sweep.observations[{Observation::Kind::asked_node, node}] = 0;
  CHECK(text_of(sweep) == text_of(passing()));
  sweep.observations[{Observation::Kind::asked_node, "db-1"}] = 40;
  for (const bool details : {false, true})
    CHECK(text_of(sweep, {.details = details}).find("requests to db-2, db-10") !=
          std::string::npos);
}

TEST_CASE("screen: the warning about excused aborts replays the rarest one") {
  SweepResult sweep = passing();
  for (const std::uint64_t count : {30U, 2U, 9U}) {
    const Observation abort{.kind = Observation::Kind::excused_end,
                            .is_unprovoked_abort = true,
                            .abort_message = "message " + std::to_string(count * 7)};
    sweep.observations[abort] = count;
    sweep.scenarios[1].warned[warned_key(abort)] = {count, "seed " + std::to_string(count)};
  }
  CHECK(text_of(sweep).find("has excused 41 aborts\n  seed 2\n") != std::string::npos);
}

TEST_CASE("screen: a replay that passes names excused exits, and promises without evidence") {
  ReplayResult run;
  run.observations = passing().observations;
  run.evidence = {{"agree", {"comparison", 1}},
                  {"linearizable", {"answer", 0, 0, "no read has succeeded"}},
                  {"survives_damage", {"answer", 0, 0, "no run had corruption", false}}};
  CHECK(text_of(run).find("tolerated       6 exits after SIGTERM\n") != std::string::npos);
  CHECK(text_of(run).find("no evidence     linearizable\n") != std::string::npos);
}

TEST_CASE("screen: a test that has passed is listed if some of its runs were skipped") {
  SweepResult sweep = passing();
  sweep.scenarios[1].skipped = 19;
  sweep.scenarios[1].skip_reason = "too slow";
  CHECK(skipped_tests_text(sweep, false) == "\nSkipped:\n  dense (in 19 of 20 runs)   too slow\n");
}

// Adds a test that fails in 2 of its 20 runs. With a margin, that does not fail the sweep.
void add_failed_test(SweepResult& sweep, const std::string& name, std::int64_t margin_us = 0) {
  ReplayResult run;
  run.repro = "quorate run --test " + name;
  Violation& violation = run.violations.emplace_back();
  violation.sentence = name + " has timed out";
  violation.margin_us = margin_us;
  violation.is_tolerated = margin_us > 0;
  sweep.failures.push_back({.check = std::string(kTestCheck),
                            .place = name,
                            .broken = {{sweep.scenarios.size(), 2, {3, 7}}},
                            .first = run,
                            .extreme_runs = margin_us > 0 ? 2U : 0U});
  sweep.scenarios.push_back({name, "", 20, 2, 1, 1, {}});
  sweep.runs += 20;
  sweep.violations += 2;
}

TEST_CASE("screen: a test with a margin has one line, and the failed tests come last") {
  SweepResult sweep;
  sweep.scenario_noun = kTestNoun;
  add_failed_test(sweep, "TestBroken");
  add_failed_test(sweep, "TestLogin", 140'000);
  add_failed_test(sweep, "TestLogout", 50'000);
  check_snapshot("tests", text_of(sweep));
  CHECK(text_of(sweep, {.details = true}).find("--test TestLogin") != std::string::npos);
  sweep.denied_warnings = {"depends_on_speed"};
  CHECK(text_of(sweep).find("--deny forbids depends_on_speed") != std::string::npos);

  for (int nth = 0; nth < 9; ++nth) add_failed_test(sweep, "Test" + std::to_string(nth));
  const std::string text = text_of(sweep);
  CHECK(std::ranges::count(text.substr(text.rfind("\n  TestBroken ")), '\n') < 24);
}

TEST_CASE("screen: the wording of a pass with a warning, and of an undecided sweep") {
  SweepResult sweep = passing();
  sweep.drills = {{Drill::Kind::data_loss, "db", false, "", Drill::Outcome::unnoticed,
                   "`test` still exits with 0", 1, "quorate replay drill"}};
  check_snapshot("passed", text_of(sweep));
  check_snapshot("passed_in_full", text_of(sweep, {.details = true}));
  sweep.drills.clear();
  const Clue thread{.words = "node-1: kv [100] runs", .stack = {"load at kv.c:30"}};
  sweep.scenarios[1].given_up = {
      1, 7, {{7, "node-1 spins", "quorate replay dense --seed 7", {thread}}}};
  check_snapshot("undecided", text_of(sweep));
}

TEST_CASE("screen: the wording of one failure, and of several") {
  SweepResult sweep = failing();
  check_snapshot("violated", text_of(sweep));
  check_snapshot("violated_in_full", text_of(sweep, {.details = true}));
  sweep.failures.push_back(
      {"always_alive", "kv: Segmentation fault, in load", {{0, 3, {4, 5, 9}}}});
  sweep.scenarios[0].violations = 3;
  sweep.violations += 3;
  check_snapshot("several_failures", text_of(sweep));
}

TEST_CASE("screen: the wording of a new seed, and of code without symbols") {
  ReplayResult run = *failing().failures[0].first;
  ShortStory& story = *run.short_story;
  story.seed = 7;
  story.stack = {"libkv.so.2+0x1d705"};
  story.waits = {{"kv [100] polls"},
                 {"kv [101] sleeps"},
                 {.words = "kv [102] waits", .stack = {"load at kv.c:30"}},
                 {"a connection is not accepted"}};
  check_snapshot("without_symbols", text_of(run));
}

TEST_CASE("screen: the wording of a cluster's failure, whose last-ranked rows give way") {
  SweepResult sweep = failing();
  ShortStory& story = *sweep.failures[0].first->short_story;
  for (std::uint64_t rank = 20; rank > 0; --rank)
    story.rows.push_back(
        {130'000, "node-2",
         "has rank " + std::to_string(rank) +
             ", and says so in a sentence that is too long for one line of the screen",
         0, false, rank});
  story.nodes = {{"node-1", "down", "had c1.1 on disk", R"("committed index 9")"},
                 {"node-2", "leads in term 2", "received c1.1",
                  '"' + std::string(120, 'x') + "\" (9 times)", "joined"},
                 {"node-3", "up", "has c1.1 on disk", R"x("rejected append" (212 times))x"}};
  story.faults = 3;
  story.conditions = {"syncs of up to 9 ms", "pipelined requests"};
  story.advice = "the limit is 5,000 ms";
  check_snapshot("cluster", text_of(sweep));
  CHECK(sim::split_lines(text_of(sweep)).size() <= kScreenLines);
}

TEST_CASE("screen: its last line is whole, and about the run that the story tells") {
  SweepResult sweep = failing();
  ReplayResult& run = *sweep.failures[0].first;
  run.violations[0].finding.message = "panic: commit 55";
  run.short_story->finding.message = "panic: commit 20 " + std::string(kScreenColumns, 'x');
  CHECK(text_of(sweep).ends_with(run.short_story->finding.message + '\n'));
}

TEST_CASE("screen: the last line of tests ends with the cause of their only failure") {
  SweepResult sweep = failing();
  sweep.scenario_noun = "test";
  const std::string in_full = sim::split_lines(text_of(sweep, {.details = true})).back();
  CHECK(sim::split_lines(text_of(sweep)).back() == in_full + ": a lost write of k7");
}

TEST_CASE(
    "screen: a failure stays bounded however long its parts are, and keeps its fault and command") {
  std::string words = "\x1b[2J\n";
  for (int i = 0; i < 200; ++i)
    words += i % 50 == 0 ? " "
                         : "\xC3\xBC"
                           "ber";
  SweepResult sweep = failing();
  warn(sweep.observations, WarningName::leftover_data, words);
  ReplayResult& run = *sweep.failures[0].first;
  run.violations.resize(9, {"always_a", words, 0, {}});
  ShortStory& story = *run.short_story;
  story.sentence = sweep.failures[0].place = words;
  story.rows.resize(40, {INT64_MAX, words, words, 0, false, /*rank=*/9});
  story.stack.assign(30, words);
  story.cycle.assign(30, {0, "T1", words, words, "rw", words});
  story.replay += " --system " + std::string(200, '.');
  for (const std::string& text : {text_of(sweep), text_of(run)}) {
    CAPTURE(text);
    CHECK(sim::split_lines(text).size() <= 3 * kScreenLines);
    for (const std::string& line : sim::split_lines(text)) {
      CHECK(printable(line) == line);
      CHECK((columns_of(line) <= kScreenColumns || line.ends_with(story.replay) ||
             line.starts_with("VIOLATED")));
    }
    CHECK(text.find(story.replay) != text.npos);
    CHECK(text.find("loses power") != text.npos);
  }
}

}  // namespace quorate::reports::sweep_screen_test
