// Sweeps under --for, on a clock that advances by one second with each run.
#include <doctest/doctest.h>

#include <filesystem>

#include "reports/model/summary.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/run/scripted_fixture.h"
#include "sim/support/system/temp_folder.h"

namespace quorate::cli::sweep_time_test {

using reports::WarningName;

constexpr const char* kSwarm = R"({"cluster": {"nodes": 1},
    "network": {"split_percent": 0, "short_write_percent": 0},
    "workload": {"writes": 40, "reads_percent": 0, "think_us": 2000},
    "random_faults": {"window_ms": 80,
                      "crash": {"chance_percent": 100, "count": 12, "for_ms": 1}}})";

struct Timed {
  // The node fails when it restarts for the `bad_restart`th time.
  SweepOutcome sweep(int limit_s, std::uint32_t bad_restart = UINT32_MAX) {
    sim::ScriptedKind kind;
    kind.named = {{"one", kSwarm}, {"two", kSwarm}, {"three", kSwarm}};
    kind.prepared.drills = drills;
    kind.on_start = [bad_restart](const sim::Start& start) {
      start.require(start.nth < bad_restart, "it restarts too often");
    };
    int before_s = 0;
    request.start = sim::Deadline(
        [&] { return (before_s + kind.counts->runs + kind.counts->copies) * 1'000'000L; });
    before_s = preparation_s;
    request.lasts = std::to_string(limit_s) + 's';
    request.first_seed = "0";
    request.jobs = 1;
    request.report.failures = folder.path_of("kept");
    request.report.is_for_caller = true;
    return run_sweep(kind, request);
  }

  sim::TempFolder folder{"sweep_time"};
  SweepRequest request;
  std::vector<sim::PlannedDrill> drills;
  int preparation_s = 0;
};

std::string advice_on(WarningName name, const reports::SweepResult& result) {
  for (const reports::Warning& warning : summarize(result).warnings)
    if (warning.name == name) return warning.advice;
  return {};
}

TEST_CASE_FIXTURE(Timed, "--for includes the preparation and the drills") {
  preparation_s = 20;
  drills = {{"one", {}}, {"two", {}}};
  const reports::SweepResult result = sweep(60).result;
  CHECK((result.seconds >= 60 && result.seconds <= 61));
  CHECK(result.drills.at(1).runs == 4);
}

TEST_CASE_FIXTURE(Timed, "a failing sweep stops its seeds to shrink, and then resumes them") {
  const reports::SweepResult result = sweep(100, /*bad_restart=*/1).result;
  CHECK((result.runs > 60 && result.seconds >= 90 && result.seconds <= 100));
  const reports::ShortStory story = result.failures.at(0).first.value().short_story.value();
  CHECK((story.shrunk_to == "1 write and 1 fault" && !story.is_partly_shrunk));
  CHECK(story.replay == "scripted replay " + result.kept.at(0).file);
}

TEST_CASE_FIXTURE(Timed, "a shrink that --for ends says so, and its run is saved and shown") {
  request.report.pages = folder.path_of("pages");
  const reports::SweepResult result = sweep(16, /*bad_restart=*/4).result;
  const reports::ReplayResult first = result.failures.at(0).first.value();
  CHECK(first.short_story.value().is_partly_shrunk);
  CHECK_FALSE(sim::read_failure_file(result.kept.at(0).file).shrunk.empty());
  CHECK(std::filesystem::exists(first.page));
}

TEST_CASE_FIXTURE(Timed, "swarms and drills that get no run are named") {
  drills = {{"one", {.role = {}, .is_needed = true, .promise = {}}}};
  const SweepOutcome outcome = sweep(1);
  CHECK((outcome.exit_code == 4 && outcome.result.runs == 1));
  CHECK(advice_on(WarningName::few_seeds, outcome.result) == "Raise --for to run two, three.");
  CHECK(advice_on(WarningName::missed_drill, outcome.result)
            .starts_with("the time ran out; sweep with --for "));
}

TEST_CASE_FIXTURE(Timed, "the user's scenarios and saved failures get one run, however late") {
  sweep(40, /*bad_restart=*/1);
  preparation_s = 5;
  request.scenarios = {"one", "three"};
  const reports::SweepResult result = sweep(1, /*bad_restart=*/1).result;
  CHECK((result.runs == 2 && result.kept.at(0).fails_sweep()));
  CHECK_FALSE(overrun_text(result).empty());
}

TEST_CASE_FIXTURE(Timed, "the search near a saved failure leaves most of the time to the seeds") {
  sweep(40, /*bad_restart=*/1);
  const reports::SweepResult result = sweep(40).result;
  CHECK((result.kept.at(0).is_cut_short && result.runs >= 25 && result.seconds <= 41));
}

}  // namespace quorate::cli::sweep_time_test
