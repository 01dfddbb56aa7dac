#include "reports/model/sweep_result.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <set>

#include "reports/model/objections.h"
#include "reports/model/test_outcome.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

std::uint64_t runs_in(const Failure& failure, std::optional<std::size_t> scenario) {
  std::uint64_t runs = 0;
  for (const BrokenSeeds& broken : failure.broken)
    if (scenario.value_or(broken.scenario) == broken.scenario) runs += broken.runs;
  return runs;
}

// "all runs with faults". Empty if enough have come to their end.
std::string all_that_failures_ended(const SweepResult& sweep) {
  if (sweep.violations == 0) return {};
  std::uint64_t ended = 0;
  for (std::size_t i = 0; i < sweep.scenarios.size(); ++i) ended += ended_runs(sweep, i);
  std::set<std::size_t> tests;
  for (const Failure& failure : sweep.failures)
    if (const std::size_t test = failure.broken.front().scenario;
        failure.check == kTestCheck && sweep.scenarios[test].together_of == 0 &&
        ended_runs(sweep, test) == sweep.scenarios[test].runs)
      tests.insert(test);

  if (ended == sweep.runs) return "all runs";
  if (!tests.empty())
    return "all runs of the test " + sweep.scenarios[*tests.begin()].file +
           (tests.size() == 1 ? "" : " and of " + counted(tests.size() - 1, "other"));
  const RunsWithFaults& with_faults = sweep.runs_with_faults;
  return with_faults.ended_by_failure > 0 && with_faults.finished == 0 ? "all runs with faults"
                                                                       : "";
}

// Solves (1 - rate)^runs = 0.05; about 3 / runs.
double rate_bound_after(std::uint64_t clean_runs) {
  return -std::expm1(std::log(0.05) / static_cast<double>(clean_runs));
}

// The runs of one test say nothing about another, and a few say next to nothing. Runs with the same
// imports count once.
std::optional<double> bound_for_each_test(const SweepResult& sweep) {
  if (fewest_seeds_of_passed_tests(sweep) < kFewestTellingSeeds) return {};
  std::uint64_t runs = UINT64_MAX;
  for (const SweptScenario& test : sweep.scenarios)
    if (test.together_of == 0 && outcome_of(test, sweep) == TestOutcome::passed)
      runs = std::min(runs, test.runs - test.skipped - test.repeated_imports);
  return runs == 0 || rate_bound_after(runs) >= 0.5 ? std::nullopt
                                                    : std::optional(rate_bound_after(runs));
}

}  // namespace

bool is_whole(const SweepResult& sweep) {
  return sweep.shards.included.size() == sweep.shards.count && !sweep.interrupted &&
         !sweep.stopped_early;
}

std::string longer_sweep(const SweepResult& sweep) {
  // Rare bugs fail about one in a hundred runs of the swarm that suits them best.
  constexpr std::uint64_t kEnoughRunsPerSwarm = 100;
  // Finds grow with the logarithm of the time, so a slightly longer sweep would add little.
  constexpr std::int64_t kTimesLonger = 4, kLeastMinutes = 30;
  std::uint64_t swarms = 0, runs = 0;
  for (const SweptScenario& scenario : sweep.scenarios) {
    if (!scenario.is_swarm) continue;
    ++swarms;
    runs += scenario.runs;
  }
  if (sweep.command.empty() || !is_whole(sweep) || runs >= kEnoughRunsPerSwarm * swarms ||
      sweep.last_seed >= UINT64_MAX - 1)
    return {};
  const std::int64_t minutes = std::llround(sweep.seconds) / 60 * kTimesLonger;
  return sweep.command + " --for " + std::to_string(std::max(minutes, kLeastMinutes)) +
         "m --first-seed " + std::to_string(sweep.last_seed + 1);
}

std::string overrun_text(const SweepResult& sweep) {
  const double seconds =
      (sweep.seconds - sweep.limit_seconds) / static_cast<double>(sweep.shards.included.size());
  if (sweep.limit_seconds == 0 || seconds < 1) return {};
  return wall_time(seconds) + " over --for, to finish the runs that had begun or must be made";
}

std::vector<Probe> all_probes(std::vector<Probe> probes, const Observations& observations) {
  for (const auto& [one, count] : observations)
    if (std::string name = probe_name(one); !name.empty())
      probes.push_back({std::move(name), count});
  if (!observations.empty()) std::ranges::sort(probes, {}, &Probe::name);
  return probes;
}

SweepVerdict verdict_of(const SweepResult& sweep) {
  if (sweep.violations > known_runs(sweep) ||
      std::ranges::any_of(sweep.kept, &KeptFailure::fails_sweep))
    return SweepVerdict::violated;
  const std::vector<Objection> objections = objections_to(sweep);
  return objections.empty() ? SweepVerdict::passed : objections.front().verdict;
}

std::string_view to_text(SweepVerdict verdict) {
  switch (verdict) {
    case SweepVerdict::violated: return "violated";
    case SweepVerdict::incomplete: return "incomplete";
    case SweepVerdict::interrupted: return "interrupted";
    case SweepVerdict::worthless: return "worthless";
    case SweepVerdict::undecided: return "undecided";
    case SweepVerdict::probes_missed: return "probes_missed";
    case SweepVerdict::drills_missed: return "drills_missed";
    case SweepVerdict::warnings_denied: return "warnings_denied";
    case SweepVerdict::passed: return "passed";
  }
  return "?";
}

const Failure* failure_of(const KeptFailure& kept, const SweepResult& sweep) {
  for (const Failure& failure : sweep.failures)
    if (failure.check == kept.check && failure.place == kept.met_as) return &failure;
  return nullptr;
}

const KeptFailure* kept_of(const Failure& failure, const SweepResult& sweep) {
  const auto kept = std::ranges::find(sweep.kept, failure.file, &KeptFailure::file);
  return kept == sweep.kept.end() || failure.file.empty() ? nullptr : &*kept;
}

bool is_told_by_file(const Failure& failure, const SweepResult& sweep) {
  const KeptFailure* const kept = kept_of(failure, sweep);
  return kept != nullptr && kept->fails_sweep() && !kept->shows_another;
}

std::uint64_t runs_of(const Failure& failure) { return runs_in(failure, {}); }

std::pair<std::string, std::uint64_t> told_run_of(const Failure& failure,
                                                  const SweepResult& sweep) {
  if (failure.first && !failure.shrunk.empty())
    return {failure.first->scenario, failure.first->seed};
  return {sweep.scenarios[failure.broken.front().scenario].file,
          failure.broken.front().told_seed()};
}

const Violation* first_violation(const std::optional<ReplayResult>& story) {
  return story && !story->violations.empty() ? &story->violations.front() : nullptr;
}

// The path of a scenario that has a name is that of a file of quorate, or of the program.
const std::string& rate_name(const SweptScenario& scenario) {
  const std::size_t slash = scenario.file.rfind('/');
  const bool is_path =
      slash != std::string::npos && ('/' + scenario.path).ends_with(scenario.file.substr(slash));
  return is_path ? scenario.path : scenario.file;
}

Rates rates_of(const Failure* failure, const SweepResult& sweep) {
  Rates rates;
  const auto add_runs = [&rates](const SweptScenario& scenario, std::uint64_t fingerprint) {
    if (scenario.runs == 0) return;
    Rate& rate = rates[rate_name(scenario)];
    rate.runs += scenario.runs;
    rate.fingerprint = fingerprint;
  };
  if (failure != nullptr && failure->check == kTestCheck)
    for (const BrokenSeeds& broken : failure->broken) add_runs(sweep.scenarios[broken.scenario], 0);
  else
    for (const SweptScenario& scenario : sweep.scenarios) add_runs(scenario, scenario.fingerprint);
  if (failure == nullptr) return rates;
  for (const BrokenSeeds& broken : failure->broken) {
    Rate& rate = rates[rate_name(sweep.scenarios[broken.scenario])];
    rate.failed = std::min(rate.failed + broken.runs, rate.runs);
  }
  return rates;
}

bool is_tolerated(const Failure& failure) {
  return failure.first &&
         std::ranges::any_of(failure.first->violations, &Violation::is_tolerated) &&
         failure.extreme_runs == runs_of(failure);
}

bool is_passed_over(const Failure& failure, const SweepResult& sweep) {
  const KeptFailure* const kept =
      failure.check == kAssertionCheck ? kept_of(failure, sweep) : nullptr;
  return kept != nullptr && kept->match.empty() && is_accepted(failure);
}

std::uint64_t known_runs(const SweepResult& sweep, std::optional<std::size_t> scenario) {
  std::uint64_t runs = 0;
  std::set<std::pair<std::string_view, std::string_view>> known;
  for (const Failure& failure : sweep.failures) {
    const std::uint64_t its_runs = runs_in(failure, scenario);
    if (its_runs == 0 || !is_accepted(failure)) continue;
    runs += its_runs;
    known.emplace(failure.check, failure.place);
  }
  // So far such a run counts once for each of its known failures.
  for (const JointFailures& joint : sweep.joint_failures) {
    if (scenario.value_or(joint.scenario) != joint.scenario) continue;
    std::uint64_t too_often = 0;
    for (const std::string& place : joint.places) too_often += known.count({joint.check, place});
    if (too_often > 0 && too_often == joint.places.size()) --too_often;
    runs -= std::min(runs, too_often * joint.runs);
  }
  return runs;
}

std::uint64_t ended_runs(const SweepResult& sweep, std::size_t scenario) {
  std::uint64_t runs = sweep.scenarios[scenario].violations;
  for (const Failure& failure : sweep.failures)
    if (runs > 0 && is_passed_over(failure, sweep))
      runs -= std::min(runs, runs_in(failure, scenario));
  return runs;
}

std::uint64_t fingerprint_of(std::string_view text) {
  std::uint64_t hash = 0xCBF29CE484222325u;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001B3u;
  return hash;
}

std::string failure_id(const std::string& check, const std::string& place) {
  constexpr std::size_t kDigitsOfId = 8;
  std::string name = check.substr(0, 100);
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name + '-' + hex16(fingerprint_of(place)).substr(kDigitsOfId);
}

std::vector<std::string> missed_probes(const SweepResult& sweep) {
  std::vector<std::string> missed = sweep.needed_probes;
  for (const Probe& probe : all_probes(sweep.probes, sweep.observations))
    if (probe.count > 0) std::erase(missed, probe.name);
  return missed;
}

std::string never_answered(const SweepResult& sweep) {
  constexpr std::uint64_t kOften = 20;
  if (sweep.violations > known_runs(sweep)) return {};
  for (const RequestCount& count : sweep.requests)
    if (count.asked >= kOften && count.answered == 0)
      return count.verb + " was asked " + grouped(count.asked) + " times and never answered";
  return {};
}

std::string given_up_text(const SweepResult& sweep) {
  std::uint64_t runs = 0;
  std::string first, reason;  // an empty reason means kAtLimit
  for (const KeptFailure& kept : sweep.kept) {
    if (kept.outcome != KeptOutcome::no_verdict || ++runs > 1) continue;
    first = kept.file;
    reason = kept.reason;
  }
  for (const SweptScenario& scenario : sweep.scenarios) {
    if (runs == 0) first = scenario.file + ", seed " + std::to_string(scenario.given_up.seed);
    if (runs == 0 && !scenario.given_up.named.empty())
      reason = scenario.given_up.named.front().reason;
    runs += scenario.given_up.runs;
  }
  if (runs == 0) return {};
  const std::string which = (runs > 1 ? " (the first: " : " (") + printable(first) + ')';
  if (!reason.empty() && reason != kAtLimit)
    return counted(runs, "run") + " without a verdict" + which + ": " + printable(reason);
  return counted(runs, "run") + " reached " + kAtLimit + which +
         "; the nodes may loop, or the scenario is too large";
}

std::string unjudged_text(const SweepResult& sweep) {
  constexpr std::uint64_t kRunsThatHaveEvidence = 3;  // fewer may lack it by chance
  if (!is_whole(sweep) || sweep.violations > known_runs(sweep)) return {};
  if (const std::string ended = all_that_failures_ended(sweep); !ended.empty())
    return printable("known failures have ended " + ended + ", and may hide any other bug");
  std::string text;
  const auto add = [&text](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };
  for (const auto& [promise, evidence] : sweep.evidence) {
    if (evidence.is_needed && evidence.judged == 0) {
      add((is_of_tests(sweep) ? "no test has passed: " : promise + " has judged nothing: ") +
          evidence.reason());
      continue;
    }
    for (const auto& [settings, its] : evidence.by_settings)
      if (its.runs >= kRunsThatHaveEvidence && its.runs_with_any == 0)
        add(promise + " has judged nothing with the settings " + settings + ": " +
            PromiseEvidence::reason_for(its.why_none));
  }
  return printable(text);
}

std::optional<double> failure_rate_bound(const SweepResult& sweep) {
  const SweepVerdict verdict = verdict_of(sweep);
  if (verdict == SweepVerdict::violated || verdict == SweepVerdict::worthless ||
      verdict == SweepVerdict::undecided)
    return {};
  if (is_of_tests(sweep)) return bound_for_each_test(sweep);
  if (sweep.violations > 0) return {};
  std::uint64_t runs = 0;
  for (const SweptScenario& scenario : sweep.scenarios) {
    if (!scenario.notices.empty()) return {};
    if (scenario.is_swarm) runs += scenario.runs;
  }
  if (runs == 0) runs = sweep.runs;
  if (runs <= sweep.not_judged) return {};
  return rate_bound_after(runs - sweep.not_judged);
}

}  // namespace quorate::reports
