#include "reports/model/sweep_warnings.h"

#include <algorithm>
#include <set>

#include "reports/model/test_outcome.h"
#include "sim/support/endings/groups.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// Returns the command that replays a run with this observation, or an empty string.
std::string command_for(const Observation& one, const SweepResult& sweep) {
  for (const SweptScenario& scenario : sweep.scenarios)
    if (const auto run = scenario.warned.find(warned_key(one)); run != scenario.warned.end())
      return run->second.repro;
  return {};
}

Warning raised_warning(const Observation& caveat, const SweepResult& sweep) {
  Warning warning{caveat.warning, caveat.text, {}, command_for(caveat, sweep)};
  if (caveat.warning == WarningName::idle_node) {
    warning.leaves_undecided = true;
    warning.advice = R"(For a cold standby, add "allow": "idle_node" to the system file.)";
  }
  if (caveat.warning == WarningName::unset_placeholder ||
      caveat.warning == WarningName::ignored_failure) {
    warning.leaves_undecided = true;
    warning.advice = caveat.reason;
  }
  if (caveat.warning == WarningName::stuck_node) {
    warning.leaves_undecided = true;
    warning.advice = R"(For shards, add "allow": "stuck_node" to the system file.)";
  }
  if (caveat.warning != WarningName::failing_action) return warning;
  warning.advice = "If that answer is legitimate, declare it in `refusals`.";
  warning.leaves_undecided =
      !caveat.reason.empty() &&
      !sweep.observations.contains({Observation::Kind::action, caveat.reason});
  if (warning.leaves_undecided) warning.advice.insert(0, "It has not succeeded in any run. ");
  return warning;
}

// The command replays the rarest abort, since a frequent one tends to be the reason for `restarts`.
void add_abort_warning(const SweepResult& sweep, std::vector<Warning>& to) {
  std::uint64_t aborts = 0, fewest = UINT64_MAX;
  const Observation* rarest = nullptr;
  for (const auto& [one, count] : sweep.observations) {
    if (!one.is_unprovoked_abort || count == 0) continue;
    aborts += count;
    if (count < fewest) rarest = &one;
    fewest = std::min(fewest, count);
  }
  if (rarest == nullptr) return;
  to.push_back({.name = WarningName::tolerated_abort,
                .text = "`restarts` has excused " + counted(aborts, "abort"),
                .command = command_for(*rarest, sweep)});
}

void add_observed_warnings(const SweepResult& sweep, std::vector<Warning>& to) {
  std::set<std::string> answers;  // of failing actions; those that differ only in numbers are one
  std::set<std::string> scripts;  // one warning for each, as its command lines may vary without end
  for (const auto& [one, count] : sweep.observations) {
    if (one.warning == WarningName::ignored_failure && !scripts.insert(one.reason).second) continue;
    if (one.kind == Observation::Kind::caveat &&
        (one.warning != WarningName::failing_action ||
         answers.insert(one.reason + sim::endings::without_numbers(one.text)).second))
      to.push_back(raised_warning(one, sweep));
    if (one.kind == Observation::Kind::assertion && count == 0 && !sweep.stopped_early)
      to.push_back({WarningName::unmet_assertion, "no run has met the assertion: " + one.text});
    if (one.kind == Observation::Kind::log_pattern && count == 0 && !sweep.stopped_early)
      to.push_back({.name = WarningName::unmatched_pattern,
                    .text = unmatched_text(sweep.observations, one.text),
                    .advice = "`replay --logs DIR` writes the lines as patterns see them. "
                              "If the line goes to a file, log_lines.files must match its path.",
                    .leaves_undecided = true});
    if (one.kind == Observation::Kind::log_path && count == 0 && !sweep.stopped_early)
      to.push_back({WarningName::unmatched_pattern, "nothing has matched " + one.text});
  }
  if (const Observation* const answer = first_ambiguous_answer(sweep.observations))
    to.push_back({.name = WarningName::unreadable_answer,
                  .text = answer->text,
                  .advice = answer->reason,
                  .leaves_undecided = true});
}

void add_failover_warning(const Observations& observations, std::vector<Warning>& to) {
  constexpr std::uint64_t kFewestFailovers = 10;  // for a median that means something
  constexpr std::uint64_t kFarOffFactor = 3;
  std::uint64_t all = 0, shorter = 0;
  for (const auto& [one, count] : observations)
    all += one.kind == Observation::Kind::failover ? count : 0;
  if (all < kFewestFailovers) return;
  for (const auto& [one, count] : observations) {
    if (one.kind != Observation::Kind::failover) continue;
    shorter += count;
    if (shorter <= all / 2) continue;
    const std::uint32_t median = one.took_ms, stated = one.stated_ms;
    if (median >= kFarOffFactor * stated || kFarOffFactor * median <= stated)
      to.push_back({WarningName::wrong_failover,
                    "failover_ms is far off: it is " + std::to_string(stated) +
                        ", but a failover takes about " + std::to_string(median) +
                        " ms (the median of " + grouped(all) + "), so faults " +
                        (median > stated ? "end too early" : "last too long"),
                    "Write into the system file: \"failover_ms\": " + std::to_string(median)});
    return;
  }
}

void add_drill_warnings(const SweepResult& sweep, std::vector<Warning>& to) {
  for (const Drill& drill : sweep.drills) {
    if (drill.is_missed())
      to.push_back(
          {WarningName::missed_drill, missed_drill_text(drill), drill.detail, drill.repro});
    if (drill.is_known_failure)
      to.push_back(
          {WarningName::known_drill, "if " + event_of(drill) + ", that looks like a known failure",
           "Such a bug would fail a sweep only by raising that failure's rate.", drill.repro});
  }
}

// Any signature is the same for some pair of bugs, so this says where a known file may hide one.
void add_coverage_warning(const KeptFailure& kept, std::vector<Warning>& to) {
  const auto add = [&](const char* what, const std::vector<std::string>& others,
                       const char* further_advice) {
    if (others.empty()) return;
    to.push_back(
        {WarningName::known_covers_more,
         sim::without_folder(kept.file) + " also covers " + what + others.front() +
             (others.size() == 1 ? "" : " (and " + grouped(others.size() - 1) + " more)"),
         std::string("That may be a second bug. Give the file a `match` that says what it covers") +
             further_advice});
  };
  add("a failure at ", kept.new_sources, ".");
  add("another message: ", kept.new_messages, ", or list the message in its `symptoms`.");
}

void add_known_warnings(const SweepResult& sweep, std::vector<Warning>& to) {
  for (const KeptFailure& kept : sweep.kept) {
    if (!kept.is_known || kept.shows_another) continue;
    if (kept.match.empty()) add_coverage_warning(kept, to);
    const std::string failure = "the known failure of " + sim::without_folder(kept.file);
    if (kept.state == KeptState::failing_again)
      to.push_back({WarningName::known_again, failure + " had been fixed, and is back",
                    R"(With "known": false in that file, it would fail the sweep.)"});
    if (kept.is_fixed() && is_whole(sweep))
      to.push_back({WarningName::known_gone, failure + " no longer occurs",
                    R"(Set "known": false in that file, so that its return fails the sweep.)"});
  }
}

void add_time_warning(const SweepResult& sweep, std::vector<Warning>& to) {
  if (sweep.limit_seconds == 0 || is_of_tests(sweep) || !is_whole(sweep)) return;
  std::vector<std::string> names;
  for (const SweptScenario& scenario : sweep.scenarios)
    if (scenario.runs == 0) names.push_back(scenario.file);
  if (!names.empty())
    to.push_back({WarningName::few_seeds,
                  "the time ran out before " + counted(names.size(), "scenario") + " had a run",
                  "Raise --for to run " + sim::join(names, ", ") + '.'});
}

void add_scenario_warnings(const SweepResult& sweep, std::vector<Warning>& to) {
  std::uint64_t reported = 0;  // runs that are not judged, and are reported in another way
  for (const SweptScenario& scenario : sweep.scenarios) {
    for (const FaultNotice& notice : scenario.notices)
      to.push_back(
          {WarningName::no_effect, scenario.file + ": " + notice.sentence(), notice.correction});
    for (const GivenUp::Run& run : scenario.unrepeated.named)
      to.push_back({.name = WarningName::unchecked_run,
                    .text = scenario.file + ", seed " + std::to_string(run.seed) +
                            ": its second run could not be made: " + run.reason,
                    .command = run.repro});
    reported += scenario.given_up.runs + scenario.unrepeated.named.size();
  }
  if (sweep.not_judged > reported)
    to.push_back(
        {WarningName::unchecked_run,
         "a check could not be completed in " + counted(sweep.not_judged - reported, "run"),
         "They had too many possible orders, no final reads, or no second run."});
}

void add_seed_warnings(const SweepResult& sweep, std::vector<Warning>& to) {
  if (!is_of_tests(sweep) || !is_whole(sweep) || sweep.violations > known_runs(sweep)) return;
  if (const std::uint64_t tests = count_only_together(sweep); tests > 0)
    to.push_back({WarningName::few_seeds,
                  counted(tests, "test") +
                      " ran only together with the others, for lack of time, so even a frequent "
                      "flake may be missed",
                  "Raise --for, or select fewer tests."});
  if (const std::uint64_t seeds = fewest_seeds_of_passed_tests(sweep);
      seeds > 0 && seeds < kFewestTellingSeeds) {
    const auto test = std::ranges::find_if(sweep.scenarios, [&](const SweptScenario& one) {
      return one.together_of == 0 && one.runs - one.skipped == seeds &&
             outcome_of(one, sweep) == TestOutcome::passed;
    });
    to.push_back({WarningName::few_seeds,
                  "a test has passed with only " + counted(seeds, "seed") + " (" + test->file +
                      "), so even a frequent flake may be missed",
                  "Raise --for or --seeds, or select fewer tests."});
  }
  for (const SweptScenario& test : sweep.scenarios)
    if (test.together_of > 0 && test.runs == 0)
      to.push_back({WarningName::few_seeds, test.file + " has had no run, for lack of time",
                    "Tests that disturb each other would be missed. Raise --for."});
}

// Returns whether the warning is about a drill for which the sweep does not pass. It has the cause
// and the command that replays the drill, so it can't be allowed.
bool explains_verdict(const SweepResult& sweep, const Warning& warning) {
  return warning.name == WarningName::missed_drill &&
         std::ranges::any_of(sweep.drills, [&](const Drill& drill) {
           return (drill.is_needed || sweep.needs_drills) && drill.repro == warning.command;
         });
}

// A name takes precedence over "all", and then --deny over --allow.
void apply_policy(const SweepResult& sweep, Warning& warning) {
  for (const std::string_view word : {to_text(warning.name), std::string_view(kAllWarnings)}) {
    warning.is_denied = std::ranges::contains(sweep.denied_warnings, word);
    if (warning.is_denied) return;
    if (!std::ranges::contains(sweep.allowed_warnings, word)) continue;
    warning.is_allowed = !explains_verdict(sweep, warning);
    return;
  }
}

}  // namespace

std::vector<Warning> warnings_of(const SweepResult& sweep) {
  std::vector<Warning> all;
  add_observed_warnings(sweep, all);
  add_abort_warning(sweep, all);
  add_failover_warning(sweep.observations, all);
  add_drill_warnings(sweep, all);
  add_known_warnings(sweep, all);
  add_scenario_warnings(sweep, all);
  add_seed_warnings(sweep, all);
  add_time_warning(sweep, all);
  for (const Failure& failure : sweep.failures) {
    if (!is_tolerated(failure)) continue;
    std::string text = test_of(failure, sweep) + " fails after a long delay or at an extreme speed";
    if (!std::ranges::contains(all, text, &Warning::text))
      all.push_back({WarningName::depends_on_speed, std::move(text)});
  }
  const Shards& shards = sweep.shards;
  if (!sweep.system.fingerprint.empty() && shards.included.size() < shards.count &&
      shards.missing.empty())
    all.push_back({WarningName::unmerged_shard,
                   "only `merge` checks the drills and the evidence of all shards"});
  for (Warning& warning : all) {
    warning.leaves_undecided = warning.leaves_undecided && is_whole(sweep);
    apply_policy(sweep, warning);
  }
  std::ranges::stable_sort(all, {}, &Warning::name);
  return all;
}

}  // namespace quorate::reports
