#include "sim/harness/explain/replay.h"

#include <algorithm>

#include "core/base/bad_input.h"
#include "reports/model/sweep_result.h"
#include "sim/harness/explain/conditions.h"
#include "sim/harness/explain/fault_notices.h"
#include "sim/harness/explain/needed_holds.h"
#include "sim/harness/explain/stack_lines.h"
#include "sim/harness/explain/storyteller.h"
#include "sim/harness/fault/plan.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/run/repeats.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/run/value_fate.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/workload/history.h"

namespace quorate::sim {

namespace {

// The story of a shrunk run takes the place of another run's, so it needs its own copy of these.
void copy_to_story(const reports::Violation& violation, reports::ShortStory& story) {
  story.sentence = violation.sentence;
  story.stack = violation.stack;
  story.cycle = violation.cycle;
  story.waits = violation.waits;
  story.holds = violation.holds;
  story.finding = violation.finding;
  story.advice = violation.advice;
}

// Where the disks show neither that the value is gone nor that it is safe, the story says so. The
// group keeps the checker's name, by which saved failures know it.
void name_loss(const Violated& violated, const RunResult& recorded, reports::ShortStory& story) {
  if (violated.anomaly == workload::kLostWrite) story.anomaly = violated.anomaly;
  const FailureDetails& disks = recorded.failure_details;
  // A value that no file has shown may well be in memory, unless a node has crashed.
  const bool has_crash = std::ranges::any_of(recorded.fault_fates, [](const FaultFate& fate) {
    return (fate.kind == FaultKind::crash || fate.kind == FaultKind::power_cut) &&
           fate.injection != FaultFate::Injection::never;
  });
  const bool may_be_nowhere = !disks.trail.empty() && disks.have_value == 0 &&
                              (disks.had_value != 0 ? recorded.faults > 0 : has_crash);
  const bool is_open = violated.is_loss || (violated.may_be_gone && may_be_nowhere);
  if (violated.anomaly != workload::kStaleRead || !is_open) return;
  story.anomaly = violated.anomaly + " or " + workload::kLostWrite;
  story.sentence.replace(0, violated.anomaly.size(), story.anomaly);
}

endings::Finding reported(endings::Finding finding) {
  finding.frames = users_frames(finding.frames);
  finding.frames.resize(std::min(finding.frames.size(), kCrashFrames));
  finding.secret_message.clear();
  return finding;
}

// Makes the run again, now that its violation is known, and returns that second run.
RunResult add_violations(const NodeKind& kind, const Scenario& scenario, const RunResult& run,
                         bool goes_on, reports::ReplayResult& result) {
  const std::string followed = kind.followed_in(run.violated()->sentence);
  Storyteller storyteller(scenario, *run.violated(), followed);
  RunOptions options{.goes_on = goes_on,
                     .records_events = true,
                     .explains_messages = true,
                     .wants_failure_details = true,
                     .followed_value = followed.empty() ? run.violated()->missed_value : followed};
  options.records_bytes = !options.followed_value.empty();
  options.on_event = [&storyteller](const RunEvent& event) { storyteller.add(event); };
  options.lists_build_ids = true;
  RunResult recorded = run_one(kind, scenario, result.seed, options);
  Violated violated = *run.violated();
  if (needs_fate(violated) && recorded.violated()) {
    violated.cause_of_loss = recorded.violated()->cause_of_loss;
    if (recorded.violated()->anomaly == workload::kLostWrite) rename_as_lost(violated);
  }
  result.violations = violations_of(kind, violated);
  reports::Violation& first = result.violations.front();
  reports::ShortStory story;
  if (recorded.cannot_run().empty()) story = storyteller.tell(recorded.failure_details, first);
  // A death in both runs. The second one has the message in the words of explain().
  if (run.happenings == 0 && recorded.happenings == 0 && recorded.violated() &&
      recorded.died_of_signal() == run.died_of_signal() && recorded.ended_at == run.ended_at)
    first.sentence = recorded.violated()->sentence;
  endings::Finding finding = run.violated()->finding;
  finding.source = first.finding.source;
  first.stack = stack_lines(finding.frames);
  first.finding = reported(finding);
  first.waits = clues_of(recorded.failure_details.waits);
  if (recorded.failure_details.output) {
    first.last_lines = *recorded.failure_details.output;
    first.story_events.clear();
    first.standings.clear();
  }
  first.holds = needed_holds(kind, scenario, result.seed);
  first.followed = followed;
  first.trail = recorded.failure_details.trail;
  story.differences = result.differences = recorded.failure_details.differences;
  if (!run.violated()->detail.empty()) first.sentence += ": " + run.violated()->detail;
  first.sentence += kind.remark_on(scenario, result.seed, violated);
  first.advice = kind.advice_on(scenario, result.seed, violated);
  if (!recorded.failure_details.output && first.check != reports::kTestCheck &&
      recorded.has_failed()) {
    copy_to_story(first, story);
    story.cause = violated.cause_of_loss;
    name_loss(violated, recorded, story);
    Plan plan;
    draw_plan(scenario, result.seed, plan);
    story.conditions = conditions_of(plan, recorded.failure_details.has_lossy_datagrams);
    if (const std::string& data = recorded.failure_details.first_data; !data.empty())
      story.conditions.push_back(data);
    if (std::string scale = clock_scale_of(scenario); !scale.empty())
      story.conditions.push_back(std::move(scale));
    result.short_story = std::move(story);
  }
  for (const Violated& further : run.further_violations())
    result.violations.push_back(violation_of(kind, further));
  set_commands(kind, scenario.file, result.seed, result);
  return recorded;
}

void add_figures(const NodeKind& kind, const Scenario& scenario, const RunResult& run,
                 reports::ReplayResult& result) {
  result.digest = run.digest;
  result.virtual_us = run.ended_at.us();
  result.happenings = run.happenings;
  result.faults = run.faults;
  result.committed = run.committed;
  result.answers = {run.answers.ok, run.answers.timeout, run.answers.error, run.answers.lost};
  result.added_requests = run.added_answers.total();
  if (run.open_check) result.not_judged = run.open_check->name;
  if (run.is_given_up()) result.not_judged = reports::kTooLong;
  result.reason = run.cannot_run();
  result.nodes = run.failure_details.nodes;
  result.differences = run.failure_details.differences;
  if (const auto& reason = run.coverage.skip_reason) {
    result.not_judged = reports::kTooLong;
    result.reason = "the test is skipped" + (reason->empty() ? "" : ": " + *reason);
  }
  result.history_lines = run.history;
  result.build_ids = run.coverage.build_ids;
  for (std::size_t i = 0; i < run.coverage.probe_counts.size(); ++i)
    if (const std::uint64_t count = run.coverage.probe_counts[i]; count > 0)
      result.probes.push_back({std::string(kind.traits().counted_probes[i]), count});
  for (const auto& [probe, count] : run.coverage.reached)
    if (count > 0) result.probes.push_back({probe, count});
  result.observations = run.coverage.observations;
  // Listed operations leave nodes out on purpose.
  const bool draws_requests = scenario.workload.operations.empty();
  std::erase_if(result.observations, [=](const auto& one) {
    return one.second == 0 && !(draws_requests && one.first.kind == Observation::Kind::asked_node);
  });
  if (!run.has_ended_by_failure()) result.evidence = run.coverage.evidence;
  // A fault without effect is often why an expectation is not met.
  if (!run.violated() || reports::is_expectation(run.violated()->check))
    result.notices = fault_notices(scenario, result.seed, run.fault_fates, run.workload_ended_at);
  for (std::size_t i = 0; i < run.fault_fates.size() && !run.violated(); ++i) {
    const auto [fault, injection, no_effect] = run.fault_fates[i];
    const bool is_drawn = i >= scenario.faults.size();
    if (injection == FaultFate::Injection::in_time || (is_drawn && row_of(fault).needs_cause))
      continue;
    (injection == FaultFate::Injection::never ? result.never_struck : result.struck_late)
        .push_back(place_of_fault(scenario, i, fault));
  }
}

reports::ReplayResult summary_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                                 const RunResult& run, Plan& plan) {
  reports::ReplayResult result;
  result.scenario = scenario.file;
  result.about = kind.traits().secrets.hidden_in(scenario.about);
  result.seed = seed;
  result.subject = kind.subject({&scenario, 1});
  result.mistake = kind.mistake();
  const Scenario& varied = draw_plan(scenario, seed, plan);
  result.cluster = kind.describe(varied, plan.world.nodes);
  result.variations = variation_names(scenario, plan.variations);
  result.repro = kind.repro(scenario.file, seed);
  add_figures(kind, scenario, run, result);
  return result;
}

}  // namespace

void set_commands(const NodeKind& kind, const std::string& file, std::uint64_t seed,
                  reports::ReplayResult& result) {
  result.repro = kind.repro(file, seed);
  if (result.short_story)
    result.short_story->replay = command_for(kind, "replay", file, seed).line();
  result.explain = command_for(kind, "why", file, seed).with({"--page", "why.html"}).line();
  if (!result.violations.empty() && reports::is_expectation(result.violations.front().check))
    return;
  // What is shrunk must not be what is written.
  const bool is_taken = ('/' + file).ends_with("/smaller.json");
  result.shrink = command_for(kind, "shrink", file, seed).line() +
                  (is_taken ? " >smallest.json" : " >smaller.json");
}

reports::Violation violation_of(const NodeKind& kind, const Violated& violated) {
  reports::Violation violation;
  violation.check = violated.check;
  violation.clause = violated.clause;
  violation.sentence = violated.sentence;
  violation.at_us = violated.at.us();
  violation.cycle = violated.cycle;
  violation.finding = reported(violated.finding);
  violation.finding.source = violated.source();
  for (const Clause& clause : kind.traits().clauses)
    if (clause.number == violated.clause) violation.clause_says = clause.says;
  for (const About& check : kind.checks())
    if (check.name == violated.check) violation.tier = to_text(check.tier);
  return violation;
}

std::vector<reports::Violation> violations_of(const NodeKind& kind, const Violated& violated) {
  std::vector<reports::Violation> all(1 + violated.also.size(), violation_of(kind, violated));
  for (std::size_t i = 1; i < all.size(); ++i) {
    all[i].sentence = violated.also[i - 1].sentence;
    all[i].finding = reported(violated.also[i - 1].finding);
  }
  return all;
}

std::vector<reports::Clue> clues_of(const std::vector<ThreadWait>& waits) {
  constexpr std::size_t kFrames = 8;
  std::vector<reports::Clue> clues;
  for (const ThreadWait& wait : waits)
    clues.push_back({.words = wait.words,
                     .event = wait.event,
                     .stack = stack_lines(endings::symbolize(wait.stack), kFrames),
                     .waits_for_lock = wait.kind == endings::WaitKind::lock});
  return clues;
}

std::string place_of_fault(const Scenario& scenario, std::size_t index, FaultKind kind) {
  const bool is_drawn = index >= scenario.faults.size();
  return (is_drawn ? "/random_faults" : "/faults/" + std::to_string(index)) + ": " +
         std::string(to_text(kind));
}

reports::ReplayResult outline_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                                 const RunResult& failed) {
  Plan plan;
  reports::ReplayResult result = summary_of(kind, scenario, seed, failed, plan);
  result.violations = violations_of(kind, *failed.violated());
  if (const std::string& detail = failed.violated()->detail; !detail.empty())
    result.violations.front().sentence += ": " + detail;
  set_commands(kind, scenario.file, seed, result);
  return result;
}

std::optional<reports::ReplayResult> retell(const NodeKind& kind, const Scenario& scenario,
                                            std::uint64_t seed, const RunResult& failed) {
  Plan plan;
  reports::ReplayResult result = summary_of(kind, scenario, seed, failed, plan);
  const RunResult again = add_violations(kind, scenario, failed, /*goes_on=*/false, result);
  if (!again.violated() || again.digest != failed.digest || kind.repeat_sample().has_failed)
    return {};
  result.build_ids = again.coverage.build_ids;
  return result;
}

reports::ReplayResult replay(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ReplayOptions& options) {
  const auto add_line = [&](const RunEvent& event) {
    if (!options.window.has(event.at) || !options.filter.lets_through(event)) return;
    const std::string number = options.filter.has_numbers ? '#' + std::to_string(event.number) : "";
    const std::size_t pad = number.empty() ? 0 : 7 - std::min<std::size_t>(number.size(), 7);
    options.on_line(number + std::string(pad, ' ') + trace_line(event, scenario));
  };
  RunResult run = run_one(kind, scenario, seed,
                          {.goes_on = options.goes_on,
                           .records_events = static_cast<bool>(options.on_line),
                           .explains_messages = !options.filter.kinds.empty(),
                           .on_event = add_line,
                           .records_history = options.history,
                           .checks_repeats = false,
                           .lists_build_ids = true,
                           .finds_cause_of_loss = false});
  if (run.is_bad_input()) throw BadInput(run.cannot_run());
  // The run for the story also shows whether a costly run repeats.
  if (run.has_failed() && !kind.shares_process() && !options.goes_on)
    if (auto told = retell(kind, scenario, seed, run)) return std::move(*told);
  std::optional<Violated> differs;
  if (!kind.is_trusted() && run.happenings > 0)  // a run that has died has no digest
    differs =
        check_repeats(kind, scenario, seed, run,
                      {.is_thorough = kind.shares_process() || kind.repeat_sample().has_failed,
                       .times = run.violated() || !kind.shares_process() ? 1 : 4,
                       .goes_on = options.goes_on});
  Plan plan;
  reports::ReplayResult result = summary_of(kind, scenario, seed, run, plan);
  if (differs && !run.has_ended_by_failure()) run.outcome = RunResult::Passed();
  if (differs) run.add_violation(*differs);
  if (run.violated()) add_violations(kind, scenario, run, options.goes_on, result);
  return result;
}

}  // namespace quorate::sim
