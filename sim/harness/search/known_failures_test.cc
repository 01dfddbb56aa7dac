// Runs with several failures, of which some are known: alone, in a sweep, and in shards.
#include "sim/harness/saved/known_failures.h"

#include <doctest/doctest.h>

#include <sstream>

#include "reports/formats/json_report.h"
#include "reports/text/text_report.h"
#include "sim/harness/run/scripted_fixture.h"
#include "sim/harness/saved/failing_run_fixture.h"
#include "sim/harness/saved/links.h"
#include "sim/harness/search/merge.h"
#include "sim/harness/search/result_file.h"
#include "sim/harness/search/sweep.h"

namespace quorate::sim::known_failures_test {

using namespace failing_run;

std::vector<reports::KeptFailure> marked(const Places& places) {
  std::vector<reports::KeptFailure> kept;
  for (const std::string& place : places)
    kept.push_back(
        {.file = place + ".json", .check = kCheck, .place = place, .commit = "", .is_known = true});
  return kept;
}

// Of each four seeds, one passes, and the others fail at a, at a and b, and at b and c.
struct Sweeps {
  Sweeps() {
    kind.on_start = [](const Start& start) {
      const Places by_seed[] = {{}, {"a"}, {"a", "b"}, {"b", "c"}};
      if (start.seed % 4 > 0) start.verdict.violate(failing_at(by_seed[start.seed % 4]));
    };
  }

  reports::SweepResult with(const Places& known, Shard shard = {}, int jobs = 1) const {
    reports::SweepResult result = sweep(kind, {kind.two_crashes},
                                        {.plan = {.last_seed = 7, .shard = shard},
                                         .jobs = {jobs},
                                         .keep_going = true,
                                         .progress = {},
                                         .known = KnownFailures(marked(known))});
    result.kept = marked(known);
    link_failures(result);
    return result;
  }

  // As `merge` gets it.
  ShardResult stored(const reports::SweepResult& result) const {
    std::ostringstream json;
    reports::write_json(json, result);
    return {"shard", parse_result(kind, json.str(), "shard")};
  }

  ScriptedKind kind;
};

TEST_CASE("known failures: a run is known only if each of its failures is") {
  const KnownFailures known(marked({"a", "b"}));
  CHECK(!known.first_new(failing_at({"b", "a"}), Scenario()));
  CHECK(known.first_new(failing_at({"a", "c", "d"}), Scenario()).value().sentence == "c fails");
  Violated other_check = failing_at({"a"});
  other_check.check = "always_b";
  CHECK(known.first_new(other_check, Scenario()));
}

TEST_CASE_FIXTURE(Sweeps, "known failures: a sweep reports what is new beside a known one") {
  CHECK(known_runs(with({})) == 0);
  CHECK(known_runs(with({"b"})) == 0);
  CHECK(known_runs(with({"a", "b"})) == 4);
  CHECK(verdict_of(with({"a", "b", "c"})) == reports::SweepVerdict::passed);

  std::ostringstream text;
  reports::write_text(text, with({"a", "c"}), {.details = true});
  CHECK(text.str().find("two_crashes.json, seed 2\n\nb fails\n") != std::string::npos);
  CHECK(text.str().find("VIOLATED: 4 of 8 runs") != std::string::npos);
}

TEST_CASE_FIXTURE(Sweeps, "known failures: neither jobs nor shards change what is known") {
  const Places known{"a", "b"};
  std::vector<ShardResult> shards;
  for (std::uint64_t n = 1; n <= 3; ++n) shards.push_back(stored(with(known, {n, 3})));
  for (const reports::SweepResult& result : {merge(shards), with(known, {}, 2)}) {
    CHECK((result.violations == 6 && known_runs(result) == 4));
    CHECK(runs_of(result.failures.at(1)) == 4);
    CHECK(result.runs_with_faults.finished == 2);
  }
  shards.back() = stored(with({"a"}, {3, 3}));
  CHECK_THROWS_WITH(merge(shards), doctest::Contains("b.json is a known failure in only one"));
}

}  // namespace quorate::sim::known_failures_test
