// A project's CI jobs with --failures, across edits, commits, time limits and shards. The clock
// advances by one second with each run.
#include <doctest/doctest.h>

#include <algorithm>

#include "core/base/thorough_fixture.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/run/scripted_fixture.h"
#include "sim/harness/saved/failing_run_fixture.h"
#include "sim/harness/world/choice.h"
#include "sim/support/system/temp_folder.h"

namespace quorate::cli::saved_failures_test {

using sim::FailureFile;
using sim::FailureFiles;

constexpr const char* kSwarm = R"({"cluster": {"nodes": 1},
    "network": {"split_percent": 0, "short_write_percent": 0},
    "workload": {"writes": 4, "reads_percent": 0, "think_us": 2000},
    "random_faults": {"window_ms": 4,
                      "crash": {"chance_percent": 100, "count": 2, "for_ms": 1}}})";
constexpr const char* kCalm = R"({"cluster": {"nodes": 1}, "workload": {"writes": 1,
    "reads_percent": 0}, "network": {"split_percent": 0, "short_write_percent": 0}})";
constexpr int kNoTime = 1, kLittleTime = 20, kMuchTime = 300;  // in seconds

// Its bug shows when the node restarts, with one seed in eight. Each build has other such seeds.
struct Program {
  bool has_bug = true;
  std::uint64_t build = 0;
  std::string place = "log.c:10";

  bool fails_with(std::uint64_t seed) const {
    return has_bug && sim::Choice(seed).below(8, sim::Purpose::program_choice, build, 0) == 0;
  }
  sim::Violated violation() const {
    sim::Violated violated = sim::failing_run::failing_at({place});
    violated.clause = "S1";  // so that a search counts any violation of this check
    violated.sentence = violated.finding.message = "the log is torn";
    return violated;
  }
};

bool is_latest(const std::string& path) { return path.ends_with("_latest.json"); }

struct Project {
  // Runs the job of a new commit, and returns whether it fails.
  bool fails_job(int limit_s, int shards = 1) {
    ++commit;
    const sim::TempFolder results("results");
    SweepRequest request;
    request.scenarios = {scenario};
    request.lasts = std::to_string(limit_s) + 's';
    request.commit = std::to_string(commit);
    request.first_seed = std::to_string(commit * 1000);
    request.jobs = 1;
    request.report.failures = folder.path();
    request.report.is_for_caller = true;
    if (shards == 1) return sweep(request) == kViolated;
    request.results = results.path();
    for (int shard = 1; shard <= shards; ++shard) {
      request.shard = std::to_string(shard) + '/' + std::to_string(shards);
      sweep(request);
    }
    return run_merge(sim::ScriptedKind(), {{results.path()}, request.report}) == kViolated;
  }

  int sweep(SweepRequest request) {
    sim::ScriptedKind kind;
    kind.named = {{"swarm", kSwarm}, {"calm", kCalm}};
    kind.on_start = [this](const sim::Start& start) {
      if (start.nth > 0 && program.fails_with(start.seed))
        start.verdict.violate(program.violation());
    };
    request.start =
        sim::Deadline([&] { return (kind.counts->runs + kind.counts->copies) * 1'000'000L; });
    return run_sweep(kind, request).exit_code;
  }

  FailureFiles files() const { return sim::FailureFolder(folder.path()).files(); }

  bool fails_first_run(const FailureFile& file) const {
    return program.fails_with(
        file.shrunk.empty() ? file.seed
                            : read_scenario(sim::ScriptedKind().format(), file.shrunk, "").seed);
  }
  bool has_failing_run() const {
    return std::ranges::any_of(files(), [this](const auto& one) {
      return fails_first_run(one.second) || program.fails_with(one.second.seed);
    });
  }
  // Makes harmless edits until all saved runs pass.
  void elude_saved_runs() {
    while (has_failing_run()) ++program.build;
  }

  sim::TempFolder folder{"saved_failures"};
  Program program;
  std::string scenario = "swarm";  // with "calm", only saved and similar runs can fail
  int commit = 0;
};

TEST_CASE_FIXTURE(Project, "a failing similar run is saved, so the next commit fails, too") {
  REQUIRE(fails_job(kMuchTime));
  elude_saved_runs();
  scenario = "calm";
  int shards = 1;
  SUBCASE("by a sweep") {}
  SUBCASE("by a merge") { shards = 3; }
  SUBCASE("if it fails in another way") { program.place = "a crash"; }
  SUBCASE("if it fails in another way, in a shard") {
    program.place = "a crash";
    shards = 3;
  }
  REQUIRE(fails_job(kMuchTime, shards));
  for (int job = 0; job < 3; ++job) CHECK(fails_job(kNoTime));
  CHECK(files().size() == 2);
}

TEST_CASE_FIXTURE(Project, "a bug that eludes its files in every build has at most four") {
  for (std::size_t edits = 0; edits < 8; ++edits) {
    program.place = "log.c:" + std::to_string(10 + edits / 2);
    elude_saved_runs();
    REQUIRE(fails_job(kMuchTime));
    CHECK(fails_job(kNoTime));
    CHECK(files().size() == std::min<std::size_t>(edits + 1, 4));
  }
  program.has_bug = false;
  CHECK_FALSE(fails_job(kMuchTime * 4));
  for (const auto& [path, file] : files()) CHECK(file.is_mended);
}

TEST_CASE_FIXTURE(Project, "short jobs add up their similar runs, until a file is fixed") {
  REQUIRE(fails_job(kMuchTime));
  program.has_bug = false;
  const auto file = [this] { return files().begin()->second; };
  const FailureFile before = file();
  CHECK_FALSE(fails_job(kNoTime));
  CHECK((file() == before));
  int shards = 1;
  SUBCASE("in sweeps") {}
  SUBCASE("in merges") { shards = 2; }
  int jobs = 0;
  for (; !file().is_mended; ++jobs) {
    const std::uint64_t runs = file().similar_runs;
    REQUIRE_FALSE(fails_job(kLittleTime * 3, shards));
    REQUIRE((file().is_mended || file().similar_runs > runs));
  }
  CHECK((jobs > 1 && file().similar_runs == 0));
}

// The model knows which seeds fail, and nothing of searches, states or groups.
void check_job(Project& project, int limit_s, int shards) {
  const FailureFiles before = project.files();
  const bool must_fail = project.has_failing_run();
  const bool has_failed = project.fails_job(limit_s, shards);
  const FailureFiles after = project.files();

  // Together these say that a program that has failed a job fails all later ones.
  if (must_fail) REQUIRE(has_failed);
  REQUIRE(has_failed == project.has_failing_run());

  int permanent_unfixed = 0;
  bool needs_no_file = !has_failed;
  for (const auto& [path, file] : before) {
    REQUIRE(after.contains(path));
    const FailureFile& now = after.at(path);
    if (has_failed && !file.is_mended) REQUIRE_FALSE(now.is_mended);
    if (limit_s == kNoTime && !file.is_mended) REQUIRE_FALSE(now.is_mended);
    if (!project.program.has_bug && limit_s == kMuchTime)
      REQUIRE((now.is_mended || now.similar_runs > file.similar_runs));
    if (!is_latest(path))
      REQUIRE((now.seed == file.seed && (file.shrunk.empty() || now.shrunk == file.shrunk)));
    permanent_unfixed += file.is_mended || is_latest(path) ? 0 : 1;
    needs_no_file = needs_no_file || project.fails_first_run(file);
  }
  REQUIRE(after.size() <= before.size() + (needs_no_file ? 0 : 1));
  int latest_files = 0;
  for (const auto& [path, file] : after) {
    if (!before.contains(path)) REQUIRE(is_latest(path) == (permanent_unfixed >= 3));
    latest_files += is_latest(path) ? 1 : 0;
  }
  REQUIRE(latest_files <= 1);
}

TEST_CASE("random histories of edits, fixes and jobs agree with the model") {
  constexpr std::uint64_t kJobs = 25;
  for (std::uint64_t seed = first_test_seed(); seed < first_test_seed() + some_of(50U); ++seed) {
    Project project;
    for (std::uint64_t job = 0; job < kJobs; ++job) {
      CAPTURE(seed);
      CAPTURE(job);
      std::uint64_t draws = 0;
      const auto one_in = [&](std::uint64_t count) {
        return sim::Choice(seed).below(count, sim::Purpose::program_choice, job, ++draws) == 0;
      };
      Program& program = project.program;
      if (one_in(2)) ++program.build;
      if (one_in(5)) program.place = "log.c:" + std::to_string(20 + job);
      if (one_in(program.has_bug ? 12 : 2)) program.has_bug = !program.has_bug;
      project.scenario = one_in(2) ? "swarm" : "calm";
      const int limit_s = one_in(4) ? kNoTime : one_in(2) ? kLittleTime : kMuchTime;
      check_job(project, limit_s, one_in(4) ? 2 : 1);
    }
  }
}

}  // namespace quorate::cli::saved_failures_test
