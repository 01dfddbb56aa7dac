// What a known file accepts in a whole sweep, and what it only resembles.
#include "sim/harness/saved/links.h"

#include <doctest/doctest.h>

#include "sim/harness/saved/saved_states.h"

namespace quorate::sim::links_test {

struct OneKnownFile {
  OneKnownFile() {
    sweep.scenarios.emplace_back().file = "a";
    sweep.runs = sweep.scenarios[0].runs = 1000;
    sweep.kept = {{.file = "f", .check = "c", .place = "here", .commit = "", .is_known = true}};
  }
  const reports::Failure& fail(const std::string& place, std::uint64_t runs) {
    sweep.failures = {{"c", place, {{0, runs, {3}}}}};
    sweep.failures[0].first = run;
    decide_states(sweep);
    return sweep.failures[0];
  }

  reports::SweepResult sweep;
  reports::ReplayResult run;
};

TEST_CASE_FIXTURE(OneKnownFile, "links: a failure is known until its rate jumps") {
  sweep.kept[0].rates = {{"a", {5, 1000}}};
  CHECK(fail("here", 12).is_known);
  CHECK_FALSE(fail("here", 400).is_known);
  CHECK((sweep.kept[0].jump && sweep.failures[0].file == "f"));
  CHECK_FALSE(fail("there", 12).is_known);
  CHECK((!sweep.kept[0].met_as && sweep.failures[0].file.empty()));
}

TEST_CASE_FIXTURE(OneKnownFile, "links: a reworded failure is new, but gets a proposed match") {
  run.violations = {{"c", "kv has exited", 0, {}}};
  run.violations[0].finding.message = "failed to lock kv.pid: File exists";
  reports::KeptFailure& kept = sweep.kept[0];
  kept.signature = {.wording = "cannot create kv.pid: File exists"};
  kept.shows_another = true;
  kept.story = run;
  CHECK(fail("failed to lock", 1).proposed_match.value().match == R"(kv\.pid: File exists)");
  CHECK(kept.proposed_match.value().file == "f");
}

}  // namespace quorate::sim::links_test
