// The full report of a sweep: scenarios, totals, what was not tested, failures, and the verdict.
// The report of `quorate test` is made of the same parts.
#include <algorithm>
#include <cmath>
#include <set>
#include <string>
#include <utility>

#include "reports/model/test_outcome.h"
#include "reports/text/cost_text.h"
#include "reports/text/failure_text.h"
#include "reports/text/summary_text.h"
#include "reports/text/sweep_screen.h"
#include "reports/text/tests_text.h"
#include "reports/text/text_report.h"
#include "reports/text/untested_text.h"
#include "reports/text/violation_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports {
namespace {

std::string reached_of(std::size_t all, std::size_t missed) {
  return grouped(all - missed) + " of " + grouped(all);
}

// If the tests have a single failure, adds its cause to the conclusion.
Summary with_only_cause(Summary summary) {
  if (summary.verdict != SweepVerdict::violated ||
      std::ranges::count(summary.failures, false, &FailureSummary::is_known) != 1)
    return summary;
  const FailureSummary& only = summary.failures.front();
  const bool has_run = only.run != nullptr && !only.run->violations.empty();
  summary.conclusion += ": " + (has_run ? only.run->violations.front().sentence : only.cause);
  return summary;
}

class SweepText {
  using Kind = Observation::Kind;

 public:
  SweepText(const SweepResult& sweep, const Summary& summary, TextOptions options)
      : sweep_(sweep), summary_(summary), options_(options) {
    for (const Probe& probe : all_probes(sweep.probes, sweep.observations))
      if (probe.count == 0) unreached_probes_.push_back(probe.name);
    for (const auto& [one, count] : sweep.observations)
      if (one.kind == Kind::remark) remarks_.push_back(counted(count, "run") + ": " + one.text);
    for (const FaultPair& pair : sweep.fault_pairs)
      if (pair.runs == 0) unmet_pairs_.push_back(pair.one + '+' + pair.other);
    for (const SweptScenario& scenario : sweep.scenarios)
      for (const std::string& fault : without_notice(scenario.idle_faults, scenario.notices))
        idle_faults_.push_back(scenario.file + ": " + fault);
  }

  // What failed comes last, where a terminal and a CI log end. The simulator's own figures are only
  // on request.
  std::string of_tests() const {
    std::string text = skipped_tests_text(sweep_, options_.details) +
                       listed("Worth knowing", observed(Kind::remark)) +
                       tolerated_tests_text(sweep_, summary_, options_.details) +
                       named("Runs without a verdict", given_up_runs(sweep_));
    if (options_.details)
      text += '\n' + rows() + totals() + details() + evidence() +
              listed("Calls that failed because the simulator lacks them",
                     observed(Kind::missing_call));
    text += objections_text(summary_, options_) + warnings_text(summary_, options_) +
            failures_of_tests() + '\n';
    if (const std::string late = overrun_text(sweep_); !late.empty() && !options_.details)
      text += "The sweep went " + late + ".\n";
    if (!options_.details && summary_.has_passed_so_far() && !summary_.injected.empty())
      text += "Injected: " + summary_.injected + ".\n";
    if (!options_.details && summary_.has_passed_so_far() && !summary_.not_tested.empty())
      text += "Not tested: " + printable(sim::join(summary_.not_tested, "; ")) + ".\n";
    if (const std::optional<double> bound = failure_rate_bound(sweep_))
      text += "Each test that has passed fails in fewer than 1 of " +
              grouped(std::floor(1 / *bound), 0) + " such runs (95 % confidence).\n";
    text += last_line_of(options_.details ? summary_ : with_only_cause(summary_), options_);
    return text.substr(text.find_first_not_of('\n'));
  }

  std::string whole() const {
    return rows() + totals() + details() + untested_text(sweep_, options_.columns) + evidence() +
           waivers_text(summary_.waivers) +
           listed("Calls that failed because the simulator lacks them",
                  observed(Kind::missing_call)) +
           listed("No violation, but worth knowing", remarks_) + ends_text(sweep_.observations) +
           named("Runs without a verdict", given_up_runs(sweep_)) + failures() + kept_stories() +
           kept() + drills() + objections_text(summary_, options_) +
           warnings_text(summary_, options_) + '\n' + last_line_of(summary_, options_);
  }

 private:
  // Names the tests once more if the first of them would not be on the last screen.
  std::string failures_of_tests() const {
    constexpr std::ptrdiff_t kLinesOfTerminal = 24;
    const std::string text = failed_tests_text(sweep_, summary_, options_.details) +
                             (options_.details ? failures() : "") + kept_stories() + kept();
    if (std::ranges::count(text, '\n') <= kLinesOfTerminal) return text;
    return text + names_of_failed_tests(sweep_, summary_, options_.screen_columns);
  }

  std::string alarm(std::string_view word) const {
    return painted(word, Paint::bad, options_.colour) + ": ";
  }

  static std::string named(const std::string& title, const std::vector<std::string>& runs) {
    std::string text;
    for (const std::string& run : runs) text += "  " + run + '\n';
    return text.empty() ? text : '\n' + title + ":\n" + text;
  }

  std::vector<std::string> observed(Kind kind) const { return texts_of(sweep_.observations, kind); }

  // Those that are not known.
  std::uint64_t violations_in(const SweptScenario& scenario) const {
    return scenario.violations - known_runs(sweep_, &scenario - sweep_.scenarios.data());
  }

  Cell verdict_on(const SweptScenario& scenario) const {
    if (violations_in(scenario) > 0)
      return {"VIOLATED in " + counted(violations_in(scenario), "run"), Paint::bad};
    if (scenario.given_up.runs > 0)
      return {"UNDECIDED in " + counted(scenario.given_up.runs, "run"), Paint::bad};
    if (scenario.runs == 0) {
      const TestOutcome outcome = outcome_of(scenario, sweep_);
      return {outcome == TestOutcome::not_run ? "not run"
                                              : std::string(to_text(outcome)) + " together"};
    }
    if (scenario.skipped == scenario.runs) return {"skipped"};
    if (scenario.violations > 0)
      return {"known failures in " + counted(scenario.violations, "run")};
    const bool is_unfinished =
        !sweep_.shards.missing.empty() || sweep_.interrupted ||
        (sweep_.stopped_early && scenario.runs - 1 < sweep_.last_seed - sweep_.first_seed);
    return {is_unfinished ? "passed so far" : "passed", Paint::good};
  }

  std::string rows() const {
    if (sweep_.scenarios.empty()) return {};
    Table table({Align::left, Align::right, Align::left, Align::left}, options_.colour);
    table.row({{sweep_.scenario_noun}, {"runs"}, {"verdict"}, {"digest"}});
    for (const SweptScenario& scenario : sweep_.scenarios)
      table.row({{scenario.file},
                 {grouped(scenario.runs)},
                 verdict_on(scenario),
                 {scenario.runs == 0 ? "" : hex16(scenario.digest)}});
    return table.text(0) + '\n';
  }

  std::string drills() const {
    if (summary_.verdict == SweepVerdict::violated) return {};
    std::string text;
    for (const Drill& drill : sweep_.drills)
      text += (text.empty() ? "\ndrills  " : "        ") +
              printable(event_of(drill) + ": " + outcome_of(drill)) + "\n          " +
              shown_command(drill.repro) + '\n';
    return text;
  }

  std::string totals() const {
    Table table;
    if (sweep_.interrupted) table.row("interrupted", "the result so far");
    if (sweep_.stopped_early)
      table.row("stopped", std::string("after the first ") +
                               (sweep_.violations > 0 ? "violation" : "run without a verdict") +
                               "; --keep-going runs the rest");
    table.row("seeds", std::to_string(sweep_.first_seed) + ".." + std::to_string(sweep_.last_seed));
    const Shards& shards = sweep_.shards;
    const bool is_merged = shards.included.size() != 1 || !shards.missing.empty();
    if (is_merged)
      table.row("shards", grouped(shards.count - shards.missing.size()) + " of " +
                              grouped(shards.count) + " finished");
    else if (shards.count > 1)
      table.row("shard",
                std::to_string(shards.included.front()) + "/" + std::to_string(shards.count));
    if (!sweep_.subject.empty()) table.row("tested", sweep_.subject);
    if (!sweep_.commit.empty()) table.row("commit", sweep_.commit);
    if (!sweep_.mistake.empty()) table.row("mistake", sweep_.mistake + ", switched on");
    const std::string slowest = slowest_text(sweep_);
    table.row("time", wall_time(sweep_.seconds) + " with " +
                          counted(static_cast<std::uint64_t>(std::max(sweep_.jobs, 0)), "job") +
                          (is_merged ? ", all shards added up" : "") +
                          (slowest.empty() ? "" : "; " + slowest));
    if (const std::string late = overrun_text(sweep_); !late.empty()) table.row("", late);
    if (sweep_.runs > 0 && sweep_.seconds > 0) {
      const double speed = per_second(sweep_.runs, sweep_.seconds);
      table.row("speed", grouped(speed, speed < 1 ? 2 : 0) + " seeds per second" +
                             (is_merged ? " and shard" : ""));
    }
    if (sweep_.not_judged > 0) table.row("not judged", counted(sweep_.not_judged, "run"));
    if (sweep_.runs > 0) table.row("digest", hex16(sweep_.digest));
    add_coverage(table);
    return table.text(0);
  }

  void add_coverage(Table& table) const {
    const std::size_t probes = sweep_.probes.size() + observed(Kind::assertion).size();
    if (probes > 0) table.row("probes", reached_of(probes, unreached_probes_.size()) + " reached");
    if (!summary_.injected.empty()) table.row("injected", summary_.injected);
    if (!sweep_.fault_pairs.empty())
      table.row("faults", reached_of(sweep_.fault_pairs.size(), unmet_pairs_.size()) +
                              " pairs of kinds have struck in the same run");
    if (const std::string sites = hit_sites_text(sweep_.observations); !sites.empty())
      table.row("sites", "struck by " + sites);
    if (!idle_faults_.empty())
      table.row("too late",
                counted(idle_faults_.size(), "fault") + " came after the last answer, or never");
    if (const std::optional<double> bound = failure_rate_bound(sweep_);
        bound && *bound < 0.5 && !is_of_tests(sweep_))
      table.row("bound", "fewer than 1 in " + grouped(std::floor(1 / *bound), 0) +
                             " such runs fail (95 % confidence)");
  }

  std::string aimed_faults() const {
    const auto has_none = [](const SweptScenario& one) { return one.aimed_faults.is_empty(); };
    if (std::ranges::all_of(sweep_.scenarios, has_none)) return {};
    const auto cell = [](const AimedFaults::Count& faults) {
      return Cell{faults.drawn == 0 ? "-"
                                    : grouped(faults.injected) + " of " + grouped(faults.drawn)};
    };
    Table table({Align::left, Align::right, Align::right, Align::right}, options_.colour);
    table.row({{sweep_.scenario_noun}, {"cost per run"}, {"at sites"}, {"at events"}});
    for (const SweptScenario& scenario : sweep_.scenarios)
      if (scenario.runs > 0)
        table.row({{scenario.file},
                   {grouped(scenario.cost / scenario.runs)},
                   cell(scenario.aimed_faults.at_sites),
                   cell(scenario.aimed_faults.at_events)});
    return "\nCosts, and aimed faults that were injected:\n" + table.text(2);
  }

  std::string details() const {
    const std::string unused =
        aimed_faults() + listed("Faults that came after the last answer, or never", idle_faults_) +
        listed("Calls and files that the simulator has only in part or not at all",
               observed(Kind::known_limit)) +
        listed("Far more costly than the rest", costly_texts(sweep_));
    // A sweep that stopped at a violation had no time to reach everything.
    if (sweep_.stopped_early) return unused;
    std::string text = listed("Probes that no run reached", unreached_probes_), pairs;
    for (const std::string& pair : unmet_pairs_) pairs += printable(pair) + ' ';
    if (!pairs.empty() && sweep_.violations == 0)
      text += "\nKinds of fault that never struck in the same run:\n" +
              wrapped(pairs, 2, options_.columns);
    return text + listed("Sites that were never struck", missed_sites(sweep_.observations)) +
           unused;
  }

  std::string evidence() const {
    if (sweep_.violations > known_runs(sweep_)) return {};
    std::string text;
    if (const std::string nodes = unasked_nodes(sweep_.observations); !nodes.empty())
      text += wrapped("requests to " + printable(nodes) +
                          ": no client has asked them; `{id}` or `{address}` in `server` gives "
                          "each node its own address",
                      2, options_.columns);
    for (const std::string& what : sweep_.not_looked_at)
      text += wrapped(printable(what), 2, options_.columns);
    return evidence_text(sweep_.evidence, sweep_.runs) +
           (text.empty() ? text : "\nNot checked in any run:\n" + text);
  }

  std::string story(const ReplayResult& run) const {
    return '\n' + alarm("VIOLATED") + printable(run.scenario) + ", seed " +
           std::to_string(run.seed) + "\n\n" + violation_text(run);
  }

  std::string failures() const {
    constexpr std::size_t kMostSeeds = 1000;
    std::string list, stories;
    std::set<std::pair<std::string, std::uint64_t>> told;  // a story names all failures of its run
    std::uint64_t runs = 0;                                // once for each of their failures
    for (const Failure& failure : new_failures_of(summary_)) {
      runs += runs_of(failure);
      if (failure.first && told.emplace(failure.first->scenario, failure.first->seed).second)
        stories += story(*failure.first);
      if (failure.check == kTestCheck) continue;
      list += '\n' + wrapped(printable(failure.place), 2, options_.columns) + "  " +
              printable(failure.check) + ", " + counted(runs_of(failure), "run") + '\n';
      for (const BrokenSeeds& broken : failure.broken)
        list += wrapped(printable(sweep_.scenarios[broken.scenario].file) + ": " +
                            seeds_text(broken, kMostSeeds),
                        4, options_.columns);
    }
    // The story of a single broken run says it all.
    return runs > 1 && !list.empty() ? "\nThe seeds of each failure:\n" + list + stories : stories;
  }

  // Of those that no seed of this sweep has shown.
  std::string kept_stories() const {
    std::string text;
    for (const FailureSummary& one : summary_.failures)
      if (one.failure == nullptr && !one.is_known) text += story(*one.run);
    return text;
  }

  // Another version of quorate may give a seed another meaning.
  std::string origin(const KeptFailure& one) const {
    if (one.state == KeptState::is_new) return {};
    const std::string at = one.commit.empty() ? "" : " at " + one.commit.substr(0, 12);
    const std::string by = one.version == sweep_.version ? ""
                           : one.version.empty()         ? " by an earlier quorate"
                                                         : " by quorate " + one.version;
    return at.empty() && by.empty() ? "" : "found" + at + by;
  }

  std::string kept() const {
    if (sweep_.kept.empty()) return {};
    Table table({Align::left, Align::left, Align::left}, options_.colour);
    std::uint64_t still_mended = 0;
    for (const KeptFailure& one : sweep_.kept) {
      if (one.state == KeptState::still_fixed && !one.is_known) {
        ++still_mended;
        continue;
      }
      const std::string words(name_of(one.state).words);
      table.row({{words, one.is_fixed() ? Paint::good
                         : one.is_known ? Paint::plain
                                        : Paint::bad},
                 {one.file},
                 {origin(one)}});
      const std::string known = known_text(one, sweep_);
      table.note(
          wrapped(known.empty() ? "" : printable(one.place) + ": " + known, 4, options_.columns) +
          wrapped(nearby_text(one), 4, options_.columns) +
          wrapped(migration_text(one), 4, options_.columns));
      if (const std::string advice = search_advice(one); !advice.empty())
        table.note("    " + advice + '\n');
      if (const Failure* const failure = failure_of(one, sweep_); failure && one.is_failing())
        table.note(match_advice(failure->proposed_match));
    }
    if (still_mended > 0)
      table.row({{"still fixed", Paint::good}, {counted(still_mended, "file")}});
    const bool has_new = std::ranges::contains(sweep_.kept, KeptState::is_new, &KeptFailure::state);
    return "\nSaved failures:\n" + table.text(2) +
           (has_new ? "  To let sweeps pass in spite of one, set \"known\": true in its file.\n"
                    : "") +
           (has_new && !sweep_.joint_failures.empty()
                ? "  A run with several failures has a file for each, and all must be known.\n"
                : "");
  }

  const SweepResult& sweep_;
  const Summary& summary_;
  TextOptions options_;
  std::vector<std::string> unreached_probes_, unmet_pairs_, idle_faults_;
  std::vector<std::string> remarks_;
};

}  // namespace

void write_text(std::ostream& out, const SweepResult& sweep, TextOptions options) {
  const Summary summary = summarize(sweep);
  if (is_of_tests(sweep))
    put(out, SweepText(sweep, summary, options).of_tests());
  else if (options.details)
    put(out, SweepText(sweep, summary, options).whole());
  else
    put(out, sweep_screen(sweep, summary, options));
}

}  // namespace quorate::reports
