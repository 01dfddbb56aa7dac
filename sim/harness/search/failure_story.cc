#include "sim/harness/search/failure_story.h"

#include <algorithm>
#include <utility>

#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/repository_path.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/run/value_fate.h"
#include "sim/harness/workload/history.h"
#include "sim/harness/world/cannot_run.h"

namespace quorate::sim {

namespace {

// Each of a test's hundreds of subtests may fail, and has a story of its own.
constexpr std::size_t kMostViolations = 10;

// A story may be merged on a machine that has the project elsewhere.
void use_project_paths(endings::Finding& finding) {
  if (finding.source) finding.source->file = project_path(finding.source->file);
  for (endings::Frame& frame : finding.frames)
    if (frame.source) frame.source->file = project_path(frame.source->file);
}

}  // namespace

reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const Violated& seen, bool history) {
  reports::ReplayResult story;
  try {
    story = replay(kind, scenario, seed, {.history = history});
  } catch (const CannotRun&) {  // an installed file has changed since
    story.scenario = scenario.file;
    story.seed = seed;
    story.not_judged = reports::kTooLong;
  }
  if (!story.violations.empty()) return story;
  story.violations = violations_of(kind, seen);
  if (story.not_judged == reports::kTooLong)
    return story;  // it was interrupted, or its worker has died
  if (!seen.sentence.ends_with(kNotAlone)) story.violations.front().sentence += kNotAlone;
  story.repro.clear();
  return story;
}

reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const RunResult& failed, bool history) {
  try {
    if (!kind.shares_process() && !history)
      if (auto story = retell(kind, scenario, seed, failed)) return std::move(*story);
  } catch (const CannotRun&) {  // the replay meets it again
  }
  return story_of(kind, scenario, seed, *failed.violated(), history);
}

reports::ReplayResult outline_about(const NodeKind& kind, const Scenario& scenario,
                                    std::uint64_t seed, const RunResult& failed) {
  reports::ReplayResult outline = outline_of(kind, scenario, seed, failed);
  for (reports::Violation& violation : outline.violations) use_project_paths(violation.finding);
  return outline;
}

std::optional<reports::ReplayResult> story_with_cause(const NodeKind& kind,
                                                      const Scenario& scenario, std::uint64_t seed,
                                                      RunResult& failed, bool history) {
  Violated& lost = *failed.violated();
  if (kind.shares_process() || !needs_fate(lost)) return {};
  reports::ReplayResult story = story_of(kind, scenario, seed, failed, history);
  if (!story.short_story) return story;
  if (story.short_story->anomaly == workload::kLostWrite) rename_as_lost(lost);
  if (lost.is_loss && story.short_story->cause.empty())  // it has followed a text of the user's
    if (const auto again = run_one(kind, scenario, seed, {.checks_repeats = false}).violated())
      story.short_story->cause = again->cause_of_loss;
  lost.cause_of_loss = story.short_story->cause;
  return story;
}

reports::ReplayResult copy_about(reports::ReplayResult& story, const Violated& failure) {
  std::vector<reports::Violation> all = std::exchange(story.violations, {});
  reports::ReplayResult copy = story;
  const auto end = all.begin() + static_cast<std::ptrdiff_t>(std::min(all.size(), kMostViolations));
  copy.violations.assign(all.begin(), end);
  const auto own = std::ranges::find(all, failure.sentence, &reports::Violation::sentence);
  if (own >= end && own != all.end()) copy.violations.push_back(*own);
  story.violations = std::move(all);
  return copy;
}

reports::ReplayResult story_about(const NodeKind& kind, const Scenario& scenario,
                                  const Violated& failure, bool is_known,
                                  reports::ReplayResult story) {
  std::vector<reports::Violation>& all = story.violations;
  const auto own = std::ranges::find(all, failure.sentence, &reports::Violation::sentence);
  if (own != all.end()) {
    std::swap(own->sentence, all.front().sentence);
    std::swap(own->finding, all.front().finding);
  }
  all.resize(std::min(all.size(), kMostViolations));
  for (reports::Violation& violation : all) use_project_paths(violation.finding);
  if (story.short_story) {
    if (story.short_story->anomaly.empty()) story.short_story->sentence = all.front().sentence;
    story.short_story->finding = all.front().finding;
  }

  const bool has_repeated = story.not_judged != reports::kTooLong && !story.repro.empty();
  if (is_known) {
    story.explain = story.shrink = "";
  } else if (has_repeated) {
    try {
      kind.diagnose(scenario, failure, story);
    } catch (const CannotRun&) {  // the story holds without it
    }
  }
  return story;
}

}  // namespace quorate::sim
