#include "sim/search/kept_runs.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/check/eventually_serves.h"
#include "sim/json/scenario_error.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/failure_place.h"
#include "sim/search/scenario_source.h"
#include "sim/search/shrink.h"

namespace quorate::sim {

namespace {

// A mended failure stays as a regression test, which has to be quick.
constexpr std::uint64_t kRunsNearMended = 96;

// The searches near so many failures share half of a sweep's time, or a second.
std::optional<std::int64_t> search_us(const SweepOptions& options, std::size_t failures) {
  const auto sweep_us = options.plan.lasts_us;
  if (!sweep_us) return {};
  return std::max<std::int64_t>(*sweep_us / 2, 1'000'000) / static_cast<std::int64_t>(failures);
}

KnownFailure known_from(const NodeKind& kind, const std::string& path, const FailureFile& file) {
  KnownFailure known{file.check, file.place, {}, {}, file.has_coarse_place()};
  known.has_old_place = (!kind.shares_process() || file.check == EventuallyServes::kAbout.name) &&
                        file.grouping < FailureFile::kPresentGrouping;
  if (!file.shrunk.empty()) known.shrunk = read_scenario(kind.format(), file.shrunk, path);
  try {
    known.original = with_seed(find_scenario(kind, file.scenario), file.seed);
  } catch (const ScenarioError&) {
    known.original.reset();  // renamed or removed since then
  }
  for (std::optional<Scenario>* const run : {&known.shrunk, &known.original})
    if (*run && file.had_strict_disk()) (*run)->disk.is_strict = true;
  return known;
}

std::optional<FailingRun> run_again(const NodeKind& kind, const std::optional<Scenario>& scenario,
                                    const Jobs& jobs, reports::KeptFailure& kept) {
  std::optional<FailingRun> failing;
  const auto order = [&](std::size_t) { return RunOrder{*scenario, scenario->seed}; };
  run_all(kind, scenario ? 1 : 0, order, jobs, [&](std::size_t, const RunResult& result) {
    if (result.violated) failing = {*scenario, *result.violated};
    kept.is_given_up = kept.is_given_up || result.is_given_up();
    if (result.is_given_up()) kept.reason = result.cannot_run;
    return false;
  });
  return failing;
}

std::optional<FailingRun> search_near(const NodeKind& kind, const FailureFile& file,
                                      const KnownFailure& known, const Jobs& jobs,
                                      const Doing& doing, reports::KeptFailure& kept) {
  NearbySearch search =
      search_nearby(kind, known, file.is_mended ? kRunsNearMended : kNearbyRuns, jobs, doing);
  if (search.found || !jobs.is_interrupted()) kept.nearby_runs = search.runs;
  const auto rate = file.rates.find(file.scenario);
  kept.is_cut_short =
      search.is_cut_short &&
      (rate == file.rates.end() || is_rare(rate->second.failed, rate->second.runs, search.runs));
  return std::move(search.found);
}

bool is_known_in(const std::map<std::string, FailureFile>& folder, const FailingRun& run) {
  const std::string place = failure_place(run.violated, run.scenario);
  return std::ranges::any_of(folder, [&](const auto& one) {
    return one.second.is_known && one.second.check == run.violated.check &&
           one.second.place == place;
  });
}

// Where a check rests on a clause, shrinking keeps only the check.
bool is_own(const KnownFailure& known, const FailingRun& run) {
  return known.matches(run.violated, run.scenario) ||
         (run.violated.check == known.check && !run.violated.clause.empty());
}

// The place that 0.3.0 gave a crash or a failed test can't be derived any more.
bool may_have_moved(const KnownFailure& known, const Violated& violated) {
  return known.has_old_place && violated.check == known.check && violated.clause.empty() &&
         violated.requests.empty() && violated.check != reports::kAssertionCheck;
}

struct Minimal {
  Shrunk shrunk;
  bool is_rare = false;
};

// Nothing after an interrupt: a file that is half shrunk would stay so.
std::optional<Minimal> minimal_of(const NodeKind& kind, const Scenario& failing, KnownFailure known,
                                  const Jobs& jobs, const Doing& doing) {
  // A copy of a wrong expectation would go on failing after the scenario has been corrected.
  if (is_expectation(known.check) || jobs.is_interrupted()) return {};
  const auto tell = [&](const std::string& is, std::uint64_t /*runs*/) {
    doing("shrinking a failure of " + known.check + ": " + is + " left");
  };
  std::optional<Shrunk> shrunk = shrink(kind, failing, failing.seed, {jobs.interrupted, tell});
  if (!shrunk) return {};
  known.shrunk = shrunk->scenario;
  const bool is_seldom = is_rare(kind, known, jobs, doing);
  if (jobs.is_interrupted()) return {};
  return Minimal{std::move(*shrunk), is_seldom};
}

}  // namespace

reports::KeptFailure kept_entry(const std::string& path, const FailureFile& file) {
  return {.file = path,
          .check = file.check,
          .place = file.place,
          .commit = file.commit,
          .was_mended = file.is_mended,
          .version = file.version,
          .is_rare = file.is_rare,
          .is_known = file.is_known,
          .known_reason = file.reason,
          .rates = file.rates};
}

std::vector<std::string> known_assertions_in(const std::vector<reports::KeptFailure>& kept) {
  std::multimap<std::uint64_t, std::string> by_rate;
  for (const reports::KeptFailure& one : kept) {
    if (!one.is_known || one.check != reports::kAssertionCheck) continue;
    std::uint64_t failed = 0, runs = 0;
    for (const auto& [scenario, rate] : one.rates) failed += rate.failed, runs += rate.runs;
    by_rate.emplace(runs == 0 ? 0 : 1'000'000 * failed / runs, one.place);
  }
  std::vector<std::string> messages;
  for (const auto& [rate, message] : by_rate) messages.push_back(message);
  return messages;
}

reports::KeptFailure run_kept(const NodeKind& kind, const std::string& path,
                              const std::map<std::string, FailureFile>& folder,
                              const SweepOptions& options, const Doing& doing) {
  const FailureFile& file = folder.at(path);
  if (!kind.covers(file.scenario)) return kept_entry(path, file);
  const Jobs& jobs = options.jobs;
  KnownFailure known = known_from(kind, path, file);
  known.search_us = search_us(options, folder.size());
  reports::KeptFailure kept = kept_entry(path, file);
  if ((!known.shrunk && !known.original) || jobs.is_interrupted()) return kept;

  doing("running " + path);
  // A known failure in its run must not keep a fixed one failing.
  const auto run = [&](const std::optional<Scenario>& scenario) {
    std::optional<FailingRun> one = run_again(kind, scenario, jobs, kept);
    if (one && !file.is_known && !is_own(known, *one) && is_known_in(folder, *one)) one.reset();
    return one;
  };
  std::optional<FailingRun> failing = run(known.shrunk);
  const bool has_failing_shrunk = failing.has_value();
  if (!failing) failing = run(known.original);
  if (kept.is_given_up && !failing) return kept;
  kept.is_given_up = false;
  kept.reason.clear();
  const bool has_moved = failing && may_have_moved(known, failing->violated);
  if (!failing && !is_expectation(file.check))
    failing = search_near(kind, file, known, jobs, doing, kept);
  kept.is_played = failing || !jobs.is_interrupted();
  if (!failing) return kept;

  if (has_moved || known.matches(failing->violated, failing->scenario))
    kept.place = known.place = failure_place(failing->violated, failing->scenario);
  kept.shows_another = file.is_known && !is_own(known, *failing) && !is_known_in(folder, *failing);

  // Before 0.2.0 an interrupted sweep wrote as `shrunk` whatever it had by then.
  const bool is_finished = has_failing_shrunk && !file.version.empty();
  std::optional<Minimal> minimal;
  if (!is_finished && failing->violated.check == file.check)
    minimal = minimal_of(kind, failing->scenario, known, jobs, doing);
  if (minimal && (!has_failing_shrunk || minimal->shrunk.is != minimal->shrunk.was)) {
    kept.shrunk = write_scenario(kind.format(), minimal->shrunk.scenario);
    kept.is_rare = minimal->is_rare;
    failing = {std::move(minimal->shrunk.scenario), minimal->shrunk.violated};
    failing->scenario.file = path;
  }
  kept.story =
      story_of(kind, failing->scenario, failing->scenario.seed, failing->violated, options.history);
  if (!failing->is_in_file) kept.story->repro = kept.story->shrink = "";
  return kept;
}

bool shrink_failure(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                    const reports::SweepResult& result, reports::Failure& failure,
                    const SweepOptions& options, const Doing& doing) {
  const reports::KeptFailure* kept = kept_of(failure, result);
  if (!failure.first || !failure.shrunk.empty() || (kept != nullptr && kept->story)) return false;
  if (is_tolerated(failure)) return false;
  const Scenario original = with_seed(scenarios[failure.quickest.scenario], failure.quickest.seed);
  KnownFailure known{failure.check, failure.place, {}, original};
  known.search_us = search_us(options, result.failures.size());
  const std::optional<Minimal> minimal = minimal_of(kind, original, known, options.jobs, doing);
  if (!minimal) return false;
  failure.shrunk = write_scenario(kind.format(), minimal->shrunk.scenario);
  failure.is_rare = minimal->is_rare;
  return true;
}

}  // namespace quorate::sim
