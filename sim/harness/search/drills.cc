#include "sim/harness/search/drills.h"

#include "sim/harness/search/scenario_source.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

using DrillOutcome = reports::Drill::Outcome;

// A check may need some luck, such as a copy of a test that is between its write and its read. Each
// further seed costs a run for every drill that no check can notice.
constexpr std::uint64_t kSeedsPerDrill = 4;
constexpr std::size_t kLongestQuote = 200;

struct DrillFinding {
  DrillOutcome outcome;
  std::string detail = {};
  bool is_new_bug = false;  // which the sweep has missed
  bool is_known_failure = false;
};

DrillFinding finding_of(const PlannedDrill& drill, const Scenario& scenario, const RunResult& run,
                        const KnownFailures& known) {
  if (run.is_given_up())
    return {DrillOutcome::not_made,
            "its run has no verdict: " +
                reading::shown(run.cannot_run().empty() ? reports::kAtLimit : run.cannot_run(),
                               kLongestQuote)};
  const std::optional<Violated> fresh =
      run.violated() ? known.first_new(*run.violated(), scenario) : std::nullopt;
  if (run.coverage.drill == DrillFate::pending || run.coverage.drill == DrillFate::no_data) {
    if (fresh)
      return {DrillOutcome::not_made,
              "its run fails even without it: " + reading::shown(fresh->sentence, kLongestQuote),
              true};
    if (run.coverage.drill == DrillFate::no_data) return {DrillOutcome::no_data};
    return {DrillOutcome::not_made, "a known failure ends its run too early"};
  }
  if (!fresh && !run.has_ended_by_failure()) {
    // Scratch files are wiped all the same, since Kafka and ZooKeeper keep their data in /tmp.
    if (run.coverage.drill == DrillFate::injected_on_scratch && !drill.report.is_needed)
      return {DrillOutcome::no_data};
    return {DrillOutcome::unnoticed, drill.report.detail};
  }
  const std::string& check = fresh ? fresh->check : run.violated()->check;
  const auto own = drill.own_checks.find(check);
  if (own == drill.own_checks.end() || drill.report.promise.empty())
    return {.outcome = DrillOutcome::noticed,
            .detail = own == drill.own_checks.end() ? check : own->second,
            .is_known_failure = !fresh};
  return {DrillOutcome::unnoticed, "only " + own->second + " fails, and no request of the client"};
}

// Which of the findings of several seeds is reported.
int weight_of(DrillOutcome outcome, bool is_known_failure) {
  switch (outcome) {
    case DrillOutcome::no_data: return 0;
    case DrillOutcome::not_made: return 1;
    case DrillOutcome::unnoticed: return 2;
    case DrillOutcome::noticed: break;
  }
  return is_known_failure ? 3 : 4;
}

// A further seed might have been noticed, so the earlier ones do not decide against the checks.
void leave_out(reports::Drill& drill, std::string repro, const Deadline& deadline) {
  // The drills get only the second half of the time, and the start may be unfinished.
  constexpr std::int64_t kFactor = 4;
  const std::int64_t seconds = kFactor * deadline.elapsed_us() / 1'000'000 + 1;
  if (drill.is_known_failure) return;
  drill.outcome = DrillOutcome::not_made;
  drill.detail =
      "the time ran out; sweep with --for " +
      (seconds < 60 ? std::to_string(seconds) + 's' : std::to_string((seconds + 59) / 60) + 'm');
  drill.repro = std::move(repro);
}

}  // namespace

std::vector<reports::Drill> make_drills(const NodeKind& kind, std::vector<PlannedDrill> planned,
                                        const KnownFailures& known, const Jobs& jobs,
                                        const Deadline& deadline) {
  std::vector<Scenario> scenarios;
  std::vector<reports::Drill> drills;
  std::vector<std::size_t> open;
  for (const PlannedDrill& drill : planned) {
    open.push_back(drills.size());
    scenarios.push_back(find_scenario(kind, drill.scenario));
    drills.push_back(drill.report);
  }
  for (std::uint64_t nth = 0; nth < kSeedsPerDrill && !open.empty(); ++nth) {
    const std::vector<std::size_t> round = std::exchange(open, {});
    std::vector<std::size_t> need_full_wait;
    const auto order = [&](std::size_t i) -> RunOrder {
      const Scenario& scenario = scenarios[round[i]];
      RunOptions options{.checks_repeats = false};
      // That takes a second run, and only tells a new loss from a known one.
      options.finds_cause_of_loss = !known.files().empty();
      return {scenario, scenario.seed + nth, options};
    };
    std::size_t taken = 0;
    const std::size_t runs = deadline.has_passed() ? 0 : round.size();
    run_all(kind, runs, order, jobs, [&](std::size_t i, RunResult& run) {
      ++taken;
      const RunOrder made = order(i);
      reports::Drill& drill = drills[round[i]];
      const DrillFinding found = finding_of(planned[round[i]], made.scenario, run, known);
      if (found.is_new_bug && !planned[round[i]].full_wait_scenario.empty() &&
          nth + 1 < kSeedsPerDrill) {
        need_full_wait.push_back(round[i]);
        return !deadline.has_passed();
      }
      if (++drill.runs == 1 || found.is_new_bug ||
          weight_of(found.outcome, found.is_known_failure) >
              weight_of(drill.outcome, drill.is_known_failure)) {
        drill.outcome = found.outcome;
        drill.is_known_failure = found.is_known_failure;
        drill.detail = found.detail;
        drill.repro = kind.repro(made.scenario.file, made.seed);
      }
      drill.is_needed = drill.is_needed || found.is_new_bug;
      // A run without a verdict may have taken minutes, and the next would too.
      if ((drill.is_missed() || drill.is_known_failure) && !found.is_new_bug && !run.is_given_up())
        open.push_back(round[i]);
      return !deadline.has_passed();
    });
    for (; taken < round.size(); ++taken) {
      const RunOrder left_out = order(taken);
      leave_out(drills[round[taken]], kind.repro(left_out.scenario.file, left_out.seed), deadline);
    }
    for (const std::size_t one : need_full_wait) {
      scenarios[one] = find_scenario(kind, std::exchange(planned[one].full_wait_scenario, {}));
      open.push_back(one);
    }
  }
  return drills;
}

}  // namespace quorate::sim
