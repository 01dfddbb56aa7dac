#include "sim/harness/search/shrink_failures.h"

#include <algorithm>
#include <map>

#include "reports/model/summary.h"
#include "sim/harness/check/always_repeats.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/failure_story.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/work_budget.h"
#include "sim/harness/spec/program_skew.h"
#include "sim/harness/spec/topology.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/supervisor.h"

namespace quorate::sim {

namespace {

// The runs that a failure gets, however long they are. Most failures with dozens of faults are
// down to a handful by then.
constexpr std::uint64_t kRunsOfSweepsShrink = 80;
// After an interrupt, the best run so far still needs its story, and a stall its full wait. That is
// up to three runs. The original run has been saved before, in case a kill follows.
constexpr std::int64_t kGraceOfShrinkUs = 10'000'000;

// Makes the commands of `first` refer to the shrunk run.
void name_run(const NodeKind& kind, const ShrunkName& shrunk, std::uint64_t seed,
              reports::ReplayResult& first) {
  reports::ReplayResult commands = first;
  set_commands(kind, shrunk.text(), seed, commands);
  first.shrink = commands.shrink;
  first.short_story->replay = commands.short_story->replay;
  first.short_story->scenario = shrunk.text();
  first.short_story->seed = seed;
}

void name_unshrunk_run(const NodeKind& kind, Scenario whole, reports::Failure& failure) {
  failure.first->short_story->is_partly_shrunk = true;
  failure.first->short_story->conditions.clear();
  drop_expectations(whole);
  name_run(kind,
           {.original = whole.file,
            .seed = whole.seed,
            .checksum = static_cast<std::uint8_t>(hash_without_seed(kind, whole)),
            .check_mark = mark_of_check(failure.check)},
           whole.seed, *failure.first);
}

// The clocks of programs differ in every run, so that is worth a word only if it is a cause. Any
// change may make a race disappear. So the run must pass both with equal and with nearly equal
// clocks, and still fail if they are a little further apart.
bool needs_skew(const NodeKind& kind, const Shrunk& shrunk) try {
  const std::int64_t skew_us = skew_us_of_programs(shrunk.scenario.clock);
  if (!shrunk.scenario.offers.has_files || skew_us == 0) return false;
  const auto run_with = [&](std::int64_t other_us) {
    Scenario other = shrunk.scenario;
    other.clock.skew_us = other_us;
    return run_one(kind, other, other.seed, {.checks_repeats = false});
  };
  for (const std::int64_t small_us : {std::int64_t{0}, std::min<std::int64_t>(skew_us / 100, 50)})
    if (const RunResult run = run_with(small_us); run.violated() || run.is_given_up()) return false;
  const RunResult wider = run_with(skew_us + skew_us / 10);
  return wider.violated() && wider.violated()->check == shrunk.violated.check;
} catch (const CannotRun&) {
  return false;
}

// Without `told`, the story of the original run stays.
void tell_shrunk_run(const NodeKind& kind, const Scenario& whole, const Shrunk& shrunk,
                     const Violated& failure, std::optional<reports::ReplayResult> told,
                     reports::ReplayResult& first) {
  constexpr std::size_t kUsualNodes = 3;  // a smaller cluster may fail for other reasons
  const Scenario& scenario = shrunk.scenario;
  reports::ShortStory& story = *first.short_story;
  if (told && told->short_story)
    story = *story_about(kind, scenario, failure, /*is_known=*/true, std::move(*told)).short_story;
  else
    story.advice = "this is still the story of the original run; `replay` tells the shrunk one";
  describe_shrink(kind, shrunk, story);
  const auto size = topology_of(scenario).size;
  if ((scenario.cluster.*size).max < (whole.cluster.*size).max && story.nodes.size() < kUsualNodes)
    story.conditions.push_back("only " + reports::counted(story.nodes.size(), "node"));
  name_run(kind, shrunk.name, scenario.seed, first);
}

}  // namespace

void describe_shrink(const NodeKind& kind, const Shrunk& shrunk, reports::ShortStory& story) {
  story.shrunk_to = load_and_faults(kind, shrunk);
  story.is_partly_shrunk = shrunk.is_partial;
  if (!shrunk.has_tested_conditions) story.conditions.clear();
  if (story.nodes.size() > 1 && needs_skew(kind, shrunk))
    story.conditions.emplace_back("clocks that differ between the nodes");
}

void keep_shrunk_runs(const std::vector<reports::Failure>& earlier, reports::SweepResult& later) {
  for (const reports::Failure& old : earlier)
    for (reports::Failure& now : later.failures)
      if (now.check == old.check && now.place == old.place && !old.shrunk.empty())
        std::tie(now.first, now.shrunk, now.unshrunk, now.shrunk_digest, now.message,
                 now.signature) = std::tie(old.first, old.shrunk, old.unshrunk, old.shrunk_digest,
                                           old.message, old.signature);
}

std::optional<Shrunk> FailureShrinker::shrink_run(const Scenario& failing, const std::string& check,
                                                  const Deadline& deadline) const {
  const auto is_over = [&] { return options.jobs.is_interrupted() || deadline.has_passed(); };
  if (reports::is_expectation(check) || is_over()) return {};
  const auto tell = [&](const std::string& is, std::uint64_t /*runs*/) {
    doing("shrinking a failure of " + check + ": " + is);
  };
  std::optional<Shrunk> shrunk =
      shrink(kind, failing, failing.seed,
             {.interrupted = options.jobs.interrupted,
              .progress = tell,
              .deadline = deadline,
              .depth = is_for_files ? ShrinkDepth::file : ShrinkDepth::story,
              .jobs = options.jobs.count,
              .costly_runs = kRunsOfSweepsShrink});
  if (shrunk && is_over() && shrunk->is == shrunk->was) return {};
  return shrunk;
}

std::vector<std::size_t> FailureShrinker::failures_in(const reports::SweepResult& result) const {
  std::vector<std::size_t> indexes;
  std::size_t stories = 0;
  for (const reports::FailureSummary& one : summarize_failures(result)) {
    const reports::Failure* const failure = one.failure;
    if (failure == nullptr || !failure->first || one.is_tolerated) continue;
    const bool is_shown = !one.is_other_form && ++stories <= reports::kMostStories &&
                          is_for_screen && !one.is_known && failure->first->short_story &&
                          one.check != AlwaysRepeats::kAbout.name;
    const bool is_saved = is_for_files && !one.is_known && !one.shares_file &&
                          (one.kept == nullptr || !one.kept->story);
    if ((is_shown || is_saved) && failure->shrunk.empty() && !is_told_by_file(*failure, result) &&
        !reports::is_expectation(one.check))
      indexes.push_back(static_cast<std::size_t>(failure - result.failures.data()));
  }
  return indexes;
}

std::int64_t FailureShrinker::expected_us(const reports::SweepResult& result) const {
  constexpr std::uint64_t kUsualBudgets = 3;  // the seeds get back what a shrink does not use
  if (result.runs == 0) return 0;
  std::uint64_t work = 0;
  for (const reports::SweptScenario& scenario : result.scenarios) work += scenario.cost;
  const std::uint64_t runs =
      failures_in(result).size() * kUsualBudgets *
      std::max(kRunsOfSweepsShrink, work_of_shrink(kind) / (work / result.runs + kWorkOfStart));
  // A shrink gains little from further jobs.
  const auto spent_us = static_cast<std::uint64_t>(result.seconds * 1e6 * options.jobs.count);
  return static_cast<std::int64_t>(spent_us / result.runs * runs);
}

void FailureShrinker::shrink_all(const std::vector<Scenario>& scenarios, const Sweeper& sweeper,
                                 const Deadline& deadline, reports::SweepResult& result) const try {
  // One run may have several failures.
  std::map<std::pair<std::size_t, std::uint64_t>, std::optional<Shrunk>> by_run;
  std::optional<std::int64_t> interrupted_at_us;
  const auto calls_off = [&] {
    if (!options.jobs.is_interrupted()) return false;
    if (!interrupted_at_us) interrupted_at_us = deadline.elapsed_us();
    return deadline.elapsed_us() - *interrupted_at_us >= kGraceOfShrinkUs;
  };
  const std::vector<std::size_t> indexes = failures_in(result);
  if (options.checkpoint && !indexes.empty()) options.checkpoint(result);
  for (std::size_t left = indexes.size(); const std::size_t i : indexes) {
    reports::Failure& failure = result.failures[i];
    const PlannedRun run{failure.broken.front().scenario, failure.first->seed};
    const Scenario whole = pinned(kind, scenarios[run.scenario], run.seed);
    failure.unshrunk = write_scenario(kind.format(), whole);
    const RunResult* const told = sweeper.told_run(run);
    const Deadline its_deadline = deadline.share(left--);
    const auto [entry, is_new] = by_run.try_emplace({run.scenario, run.seed});
    std::optional<Shrunk>& shrunk = entry->second;
    const bool has_story = is_for_screen && failure.first->short_story;
    std::optional<reports::ReplayResult> retold;
    {
      const Supervisor patient(calls_off, doing);
      if (is_new && (is_for_files || told == nullptr || !may_have_hung(*told)))
        shrunk =
            shrink_run(with_seed(scenarios[run.scenario], run.seed), failure.check, its_deadline);
      if (shrunk && has_story)
        retold = retell(kind, shrunk->scenario, shrunk->scenario.seed, shrunk->run);
    }
    if (!shrunk) {
      if (has_story) name_unshrunk_run(kind, whole, failure);
      continue;
    }
    const RecordedFailure record{failure.check, failure.signature};
    const Violated own =
        record.find_in(shrunk->violated, shrunk->scenario).value_or(shrunk->violated);
    if (has_story) tell_shrunk_run(kind, whole, *shrunk, own, std::move(retold), *failure.first);
    failure.shrunk = write_scenario(kind.format(), shrunk->scenario);
    failure.shrunk_digest = shrunk->run.digest;
    failure.message = own.sentence;
    if (failure.signature) failure.signature->wording = signature_of(own, shrunk->scenario).wording;
    if (options.checkpoint) options.checkpoint(result);
  }
} catch (const CannotRun&) {  // the stories of the original runs still hold
}

}  // namespace quorate::sim
