#include "reports/model/summary.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "reports/model/liveness.h"
#include "reports/model/test_outcome.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// A group such as "a stale read" says best what has failed. A pattern or a line of code does not.
template <class Named>
bool has_telling_name(const Named& failure, const Violation& first) {
  if (!failure.signature) return !failure.place.contains('*') && !first.finding.source;
  return failure.signature->is_named() && failure.signature->message.empty() &&
         failure.signature->line == 0;
}

// Returns ", waiting in load" for a hang, whose sentence is the same wherever it waits.
std::string waits_of(const sim::endings::Signature& signature) {
  return place_text(sim::endings::Signature{.waiting = signature.waiting,
                                            .waits_for_lock = signature.waits_for_lock});
}

// `failure` is a Failure or a KeptFailure, whose place is `group`.
template <class Named>
std::string cause_of_failure(const Named& failure, const std::string& group,
                             const std::optional<ReplayResult>& run) {
  if (!run || run->violations.empty()) return group;
  if (std::string obstacle = obstacle_in(*run); !obstacle.empty()) return obstacle;
  const Violation& first = run->violations.front();
  const std::optional<ShortStory>& story = run->short_story;
  const sim::endings::Finding& finding =
      story && !story->finding.message.empty() ? story->finding : first.finding;
  const std::vector<std::string>& functions = finding.signature.functions;
  if (!finding.message.empty())
    return finding.message + (functions.empty() ? "" : ", in " + functions.front());
  if (story && !story->anomaly.empty())
    return story->anomaly + (story->cause.empty() ? "" : " (" + story->cause + ')');
  // The name of an outage assumes a fault, and that of an expectation is its scenario.
  const bool is_calm_outage = first.check == "eventually_serves" && run->faults == 0;
  if (group == failure.place && has_telling_name(failure, first) && !is_expectation(first.check) &&
      !is_calm_outage)
    return group;
  if (story && !story->cause.empty()) return "a read has missed a write (" + story->cause + ')';
  return (story ? story->sentence : first.sentence) +
         (failure.signature && group == failure.place ? waits_of(*failure.signature) : "");
}

// Returns the place of the failure that the file's run shows. A stored result may lack it.
const std::string& shown_place_of(const KeptFailure& kept) {
  return kept.shows_another ? kept.other_place : kept.place;
}

std::vector<std::string> what_was_checked(const SweepResult& sweep) {
  std::vector<std::string> items;
  for (const auto& [promise, evidence] : sweep.evidence)
    if (evidence.judged > 0)
      items.push_back(promise + ": " + counted(evidence.judged, evidence.unit));
  std::uint64_t events = 0, noticed = 0;
  for (const SweptScenario& scenario : sweep.scenarios) events += scenario.events;
  if (sweep.evidence.empty() && events > 0) items.push_back(counted(events, "event"));
  for (const std::string& length : texts_of(sweep.observations, Observation::Kind::longest_value))
    items.push_back("values of up to " + length);
  for (const auto& [one, runs] : sweep.observations)
    if (one.kind == Observation::Kind::first_data)
      items.push_back(counted(runs, "run") + " began with " + one.text);
  for (const Drill& drill : sweep.drills) noticed += drill.outcome == Drill::Outcome::noticed;
  if (noticed > 0) items.push_back("the checks caught " + counted(noticed, "deliberate failure"));
  return items;
}

std::vector<std::string> what_was_tolerated(const SweepResult& sweep,
                                            const std::vector<Warning>& allowed) {
  std::map<std::string, std::uint64_t> warnings;
  for (const Warning& warning : allowed) ++warnings[std::string(to_text(warning.name))];
  std::vector<std::string> items = tolerated_exits(sweep.observations);
  for (const auto& [name, count] : warnings)
    items.push_back(counted(count, "allowed warning") + " (" + name + ')');
  return items;
}

std::vector<std::string> what_was_not_tested(const SweepResult& sweep, SweepVerdict verdict) {
  std::vector<std::string> items;
  if (const std::string nodes = unasked_nodes(sweep.observations); !nodes.empty())
    items.push_back("requests to " + nodes + ", which no client has asked");
  std::uint64_t not_run = 0, unreached = 0;
  for (const SweptScenario& scenario : sweep.scenarios)
    not_run += scenario.runs == 0 && scenario.together.state == RunTogether::State::unknown;
  if (not_run > 0) items.push_back(counted(not_run, sweep.scenario_noun));
  // A run that fails leaves no evidence, not even for the promise that it has broken.
  for (const auto& [promise, evidence] : sweep.evidence)
    if (evidence.judged == 0 && verdict != SweepVerdict::violated) items.push_back(promise);
  // Stored results have these as "topic: explanation".
  for (const std::string& gap : sweep.not_looked_at) items.push_back(gap.substr(0, gap.find(": ")));
  for (const Probe& probe : sweep.probes) unreached += probe.count == 0;
  if (unreached > 0)
    items.push_back(grouped(unreached) + " of " + counted(sweep.probes.size(), "probe"));
  return items;
}

// These checks compare the clients' answers. Chance decides which answer is the first to show a
// bug.
bool checks_answers(const std::string& check) {
  return check == "always_linearizable" || check == "always_keeps_writes" ||
         check == "always_isolated" || check == "always_one_log";
}

// Nothing in a wrong answer identifies a bug, so a known one accepts all others of its kind.
std::string accepted_answers(const SweepResult& sweep) {
  std::vector<std::string> kinds;
  for (const Failure& failure : sweep.failures)
    if (checks_answers(failure.check) && is_accepted(failure))
      kinds.push_back('"' + failure.place + '"');
  return kinds.empty() ? ""
                       : " (accepting every wrong answer like " + sim::join(kinds, " or ") + ')';
}

// Returns "1,000 runs of 2 scenarios, no violation in cluster.json". Scripts read its beginning.
std::string count_of_runs(const SweepResult& sweep, SweepVerdict verdict) {
  if (sweep.runs == 0) return counted(sweep.scenarios.size(), sweep.scenario_noun);
  const auto not_run =
      static_cast<std::size_t>(std::ranges::count(sweep.scenarios, 0U, &SweptScenario::runs));
  const std::string scenarios = counted(sweep.scenarios.size() - not_run, sweep.scenario_noun);
  const std::uint64_t known = known_runs(sweep);
  if (sweep.violations > known) {
    std::uint64_t violated = 0;
    for (std::size_t i = 0; i < sweep.scenarios.size(); ++i)
      violated += sweep.scenarios[i].violations > known_runs(sweep, i);
    return grouped(sweep.violations - known) + " of " + counted(sweep.runs, "run") + ", in " +
           grouped(violated) + " of " + scenarios +
           (known == 0 ? "" : "; known failures in " + grouped(known) + " more");
  }
  const std::string runs = counted(sweep.runs, "run") + " of " + scenarios;
  if (verdict == SweepVerdict::violated) return "by a saved failure, and by none of " + runs;
  return runs + ", no violation" + (sweep.subject.empty() ? "" : " in " + sweep.subject) +
         (known == 0 ? "" : " but known failures in " + grouped(known) + accepted_answers(sweep));
}

std::string conclusion_of(const SweepResult& sweep, const Summary& summary) {
  std::string text =
      is_of_tests(sweep) ? count_of_tests(sweep) : count_of_runs(sweep, summary.verdict);
  const auto warnings = std::ranges::count_if(summary.warnings, std::not_fn(is_told_with_test));
  if (warnings > 0) text += ", " + counted(static_cast<std::uint64_t>(warnings), "warning");
  if (summary.verdict != SweepVerdict::violated)
    return summary.has_passed_so_far() ? text : text + "; " + summary.objections.front().text;
  const auto failures = std::ranges::count_if(summary.failures, &FailureSummary::is_told);
  if (failures == 0 || is_of_tests(sweep)) return text;
  return text + ": " +
         (failures == 1 ? std::ranges::find_if(summary.failures, &FailureSummary::is_told)->cause
                        : std::to_string(failures) + " different failures");
}

// A form that was shrunk stays the one that is told, even if another has become more frequent.
void mark_other_forms(std::vector<FailureSummary>& all) {
  std::vector<const FailureSummary*> earlier;
  for (const bool are_shrunk : {true, false})
    for (FailureSummary& one : all) {
      const bool is_shrunk = (one.failure != nullptr && !one.failure->shrunk.empty()) ||
                             (one.kept != nullptr && one.kept->story);
      if (one.is_known || one.run == nullptr || is_shrunk != are_shrunk) continue;
      for (const FailureSummary* const other : earlier) {
        one.shares_file =
            one.shares_file ||
            (one.failure != nullptr && other->failure != nullptr && one.check == other->check &&
             one.failure->relatives.contains(other->failure->place));
        one.is_other_form = one.is_other_form || one.shares_file ||
                            (one.check == other->check && checks_answers(one.check));
      }
      if (!one.shares_file) earlier.push_back(&one);
    }
}

}  // namespace

std::vector<FailureSummary> summarize_failures(const SweepResult& sweep) {
  std::vector<FailureSummary> all;
  for (const Failure& failure : sweep.failures) {
    std::uint64_t runs = 0;  // that could have shown it
    for (const auto& [scenario, rate] : rates_of(&failure, sweep)) runs += rate.runs;
    const KeptFailure* const kept = kept_of(failure, sweep);
    const std::optional<ReplayResult>& story =
        is_told_by_file(failure, sweep) ? kept->story : failure.first;
    all.push_back({.check = failure.check,
                   .cause = cause_of_failure(failure, failure.place, story),
                   .rate = grouped(runs_of(failure)) + " of " + counted(runs, "run"),
                   .is_known = is_accepted(failure),
                   .run = story ? &*story : nullptr,
                   .failure = &failure,
                   .kept = kept,
                   .is_tolerated = is_tolerated(failure)});
  }
  for (const KeptFailure& kept : sweep.kept)
    if (adds_failure(kept, sweep))
      all.push_back({.check = kept.check,
                     .cause = cause_of_failure(kept, shown_place_of(kept), kept.story),
                     .rate = "saved",
                     .is_known = !kept.fails_sweep(),
                     .run = &*kept.story,
                     .kept = &kept});
  std::ranges::stable_sort(all, std::greater(), [](const FailureSummary& one) {
    return std::pair(!one.is_known, one.failure == nullptr ? 0 : runs_of(*one.failure));
  });
  mark_other_forms(all);
  return all;
}

std::vector<std::reference_wrapper<const Failure>> new_failures_of(const Summary& summary) {
  std::vector<std::reference_wrapper<const Failure>> failures;
  for (const FailureSummary& one : summary.failures)
    if (one.failure != nullptr && !one.is_known) failures.emplace_back(*one.failure);
  return failures;
}

bool adds_failure(const KeptFailure& kept, const SweepResult& sweep) {
  if (!kept.story) return false;
  const auto precedes = [&kept](const KeptFailure& other) {
    return &other < &kept && other.fails_sweep() && !other.shows_another &&
           kept.relatives.contains(other.file);
  };
  if (!kept.shows_another)
    return failure_of(kept, sweep) == nullptr && std::ranges::none_of(sweep.kept, precedes);
  if (kept.other_place.empty()) return true;
  for (const Failure& failure : sweep.failures)
    if (failure.place == kept.other_place) return false;
  return std::ranges::none_of(sweep.kept, [&](const KeptFailure& other) {
    const bool takes_precedence = !other.shows_another || &other < &kept;
    return takes_precedence && other.fails_sweep() && shown_place_of(other) == kept.other_place;
  });
}

std::vector<std::string> tolerated_exits(const Observations& all) {
  std::map<std::string, std::uint64_t> exits;
  for (const auto& [one, count] : all) {
    if (one.kind == Observation::Kind::excused_end) exits[one.text] += count;
    if (one.kind == Observation::Kind::client_failure) exits["of a client with an error"] += count;
  }
  std::vector<std::string> items;
  for (const auto& [reason, count] : exits) items.push_back(counted(count, "exit") + ' ' + reason);
  return items;
}

bool is_told_with_test(const Warning& warning) {
  return warning.name == WarningName::depends_on_speed;
}

std::string word_for(SweepVerdict verdict) {
  if (verdict == SweepVerdict::passed) return "passed";
  if (verdict == SweepVerdict::interrupted) return "passed so far";
  std::string word(to_text(verdict));
  for (char& letter : word) letter = letter == '_' ? ' ' : static_cast<char>(std::toupper(letter));
  return word;
}

std::string obstacle_in(const ReplayResult& run) {
  if (run.violations.empty()) return {};
  const std::string& check = run.violations.front().check;
  const bool is_outage = is_liveness_check(check);
  for (const auto& [one, count] : run.observations) {
    using enum WarningName;
    if (one.warning == refused_bind && (is_outage || check == "always_alive")) return one.text;
    if ((one.warning == wrong_address || one.warning == unreadable_answer) && is_outage)
      return one.text;
  }
  return {};
}

Summary summarize(const SweepResult& sweep) {
  Summary summary;
  summary.verdict = verdict_of(sweep);
  summary.failures = summarize_failures(sweep);
  summary.objections = objections_to(sweep);
  for (Warning& warning : warnings_of(sweep))
    (warning.is_allowed ? summary.allowed : summary.warnings).push_back(std::move(warning));
  // A run that dies or is given up does not report its faults.
  const bool are_all_counted = sweep.violations == 0 && given_up_text(sweep).empty();
  if (sweep.injected && (are_all_counted || *sweep.injected != FaultCounts()))
    summary.injected = sweep.injected->text();
  summary.checked = what_was_checked(sweep);
  summary.tolerated = what_was_tolerated(sweep, summary.allowed);
  summary.aborts = excused_aborts(sweep.observations);
  summary.waivers = waivers_of(sweep);
  summary.not_tested = what_was_not_tested(sweep, summary.verdict);
  summary.word = word_for(summary.verdict);
  if (is_of_tests(sweep) && summary.verdict == SweepVerdict::violated) summary.word = "FAILED";
  if (!is_of_tests(sweep) && sweep.runs == 0) summary.word = "nothing run";
  summary.conclusion = conclusion_of(sweep, summary);
  return summary;
}

}  // namespace quorate::reports
