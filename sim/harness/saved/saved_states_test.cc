#include "sim/harness/saved/saved_states.h"

#include <doctest/doctest.h>

#include "sim/harness/saved/kept_entries.h"

namespace quorate::sim::saved_states_test {

using reports::KeptOutcome;
using reports::KeptState;

endings::Signature at_line(std::uint32_t line) {
  return {.check = "always_alive", .file = "log.c", .line = line, .wording = "it is torn"};
}

// Two files of one group, which both pass unless a test says otherwise.
struct Group {
  Group() {
    for (const char* const name : {"a.json", "a_2.json"}) {
      FailureFile& file = files[name];
      file.check = "always_alive";
      file.signature = at_line(7);
      file.place = place_text(at_line(7));
    }
    result.kept = kept_entries(files);
    first().outcome = second().outcome = KeptOutcome::passes;
  }

  reports::KeptFailure& first() { return result.kept.at(0); }
  reports::KeptFailure& second() { return result.kept.at(1); }
  void fail_second(std::uint32_t line) {
    second().outcome = KeptOutcome::fails;
    second().story.emplace();
    second().signature = at_line(line);
    second().place = place_text(at_line(line));
  }
  void let_seeds_fail(const endings::Signature& signature) {
    result.failures.push_back(
        {.check = signature.check, .place = place_text(signature), .signature = signature});
  }
  KeptState state() {
    follow_moved_failures(files, result);
    decide_states(result);
    return first().state;
  }

  FailureFiles files;
  reports::SweepResult result;
};

TEST_CASE_FIXTURE(Group, "a short search shows a fix once all sweeps together have enough runs") {
  first().is_cut_short = true;
  for (const bool is_known : {false, true}) {
    first().is_known = is_known;
    first().fresh_runs = 1;
    first().earlier_runs = kEnoughSimilarRuns - 2;
    CHECK(state() == KeptState::changed);
    first().fresh_runs = 2;
    CHECK(state() == KeptState::fixed);
  }
}

TEST_CASE_FIXTURE(Group, "a rare known failure needs a longer search") {
  first().is_cut_short = true;
  first().is_known = true;
  first().rates["crashes"] = {.failed = 1, .runs = 128};
  first().fresh_runs = 100;
  CHECK(state() == KeptState::changed);
  first().earlier_runs = 300;
  CHECK(state() == KeptState::fixed);
}

TEST_CASE_FIXTURE(Group, "a shard's part of a search does not show a fix") {
  first().missing_parts = 1;
  CHECK(state() == KeptState::changed);
  first().was_mended = true;
  CHECK(state() == KeptState::still_fixed);
}

TEST_CASE_FIXTURE(Group, "a run without a verdict does not show a fix") {
  first().outcome = KeptOutcome::no_verdict;
  CHECK(state() == KeptState::not_run);
}

TEST_CASE_FIXTURE(Group,
                  "a failure of the seeds belongs to the files that show it, or else to all") {
  let_seeds_fail(at_line(7));
  CHECK(state() == KeptState::still_failing);
  first().was_mended = true;
  CHECK(state() == KeptState::failing_again);
  fail_second(7);
  CHECK(state() == KeptState::changed);
  CHECK(first().failing_file == "a_2.json");
}

TEST_CASE_FIXTURE(Group, "a file that passes follows its failure to another line") {
  SUBCASE("which another file of its group shows") {
    fail_second(9);
    CHECK(state() == KeptState::changed);
  }
  SUBCASE("which only the seeds show") {
    let_seeds_fail(at_line(9));
    CHECK(state() == KeptState::still_failing);
  }
  CHECK(first().place == place_text(at_line(9)));
}

TEST_CASE_FIXTURE(Group, "a file that was not run follows only the other files of its group") {
  first().outcome = KeptOutcome::not_run;
  std::uint32_t line = 9;
  SUBCASE("whose run fails at another line") { fail_second(9); }
  SUBCASE("and not a failure that merely resembles it") {
    let_seeds_fail(at_line(9));
    line = 7;
  }
  CHECK(state() == KeptState::not_run);
  CHECK(first().place == place_text(at_line(line)));
}

TEST_CASE_FIXTURE(Group, "a file that follows another to a new line keeps its own wording") {
  for (const KeptOutcome outcome : {KeptOutcome::passes, KeptOutcome::not_run}) {
    result.kept = kept_entries(files);
    first().outcome = outcome;
    first().signature.emplace(at_line(7)).wording = "3 are torn";
    fail_second(9);
    state();
    endings::Signature expected = at_line(9);
    expected.wording = "3 are torn";
    CHECK(first().signature == expected);
  }
}

TEST_CASE_FIXTURE(Group, "a file is fixed although a different failure remains") {
  endings::Signature other = at_line(9);
  SUBCASE("with another message") { other.wording = "it is lost"; }
  SUBCASE("with the same message, and a file of its own") {
    files["a_2.json"].signature = other;
    files["a_2.json"].place = place_text(other);
    fail_second(9);
  }
  let_seeds_fail(other);
  CHECK(state() == KeptState::fixed);
}

}  // namespace quorate::sim::saved_states_test
