#include "reports/model/objections.h"

#include "core/base/add_once.h"
#include "reports/model/sweep_warnings.h"
#include "reports/model/test_outcome.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// The list of numbers is in the form that `sbatch --array` takes.
std::string missing_shards_text(const Shards& shards) {
  std::vector<std::string> numbers;
  for (const std::uint64_t shard : shards.missing) numbers.push_back(std::to_string(shard));
  if (numbers.empty()) return {};
  return (numbers.size() == 1 ? "shard " : "shards ") + sim::join(numbers, ",") + " of " +
         std::to_string(shards.count) + " did not finish";
}

std::string omitted_tests_text(const SweepResult& sweep) {
  if (!is_of_tests(sweep) || !is_whole(sweep)) return {};
  std::uint64_t omitted = 0;
  for (const SweptScenario& test : sweep.scenarios)
    omitted += test.together_of == 0 && outcome_of(test, sweep) == TestOutcome::not_run ? 1 : 0;
  return omitted == 0 ? ""
                      : "the sweep has ended before " + counted(omitted, "test") +
                            " could run; --for gives it more time, or try --whole";
}

std::string missed_probes_text(const SweepResult& sweep) {
  const std::vector<std::string> missed = missed_probes(sweep);
  return missed.empty() || sweep.stopped_early ? "" : "no run reached " + sim::join(missed, ", ");
}

std::string missed_drills_text(const SweepResult& sweep, bool only_needed) {
  std::vector<std::string> clauses;
  for (const Drill& drill : sweep.drills)
    if (drill.is_missed() && (drill.is_needed || !only_needed))
      clauses.push_back(missed_drill_text(drill));
  return sim::join(clauses, "; ");
}

// The warnings themselves have the details and the remedies.
std::string missing_evidence_text(const SweepResult& sweep) {
  std::vector<std::string> clauses;
  for (const Warning& warning : warnings_of(sweep)) {
    if (!warning.leaves_undecided || warning.is_allowed) continue;
    using enum WarningName;
    add_once(clauses, std::string(warning.name == idle_node           ? "a node takes no part"
                                  : warning.name == stuck_node        ? "a node may be stuck"
                                  : warning.name == failing_action    ? "an action never succeeds"
                                  : warning.name == ignored_failure   ? "a script ignores a failure"
                                  : warning.name == unmatched_pattern ? "a pattern never matches"
                                  : warning.name == unset_placeholder ? "a variable is unset"
                                                                      : "an answer is ambiguous") +
                          " (" + std::string(to_text(warning.name)) + ')');
  }
  return sim::join(clauses, "; ");
}

std::string denied_warnings_text(const SweepResult& sweep) {
  if (sweep.denied_warnings.empty()) return {};
  std::vector<std::string> names;
  for (const Warning& warning : warnings_of(sweep))
    if (warning.is_denied && (names.empty() || names.back() != to_text(warning.name)))
      names.emplace_back(to_text(warning.name));
  return names.empty() ? "" : "--deny forbids " + sim::join(names, ", ");
}

}  // namespace

std::vector<Objection> objections_to(const SweepResult& sweep) {
  using enum SweepVerdict;
  std::vector<Objection> all;
  const auto add = [&all](SweepVerdict verdict, const char* requirement, std::string text) {
    if (!text.empty()) all.push_back({verdict, requirement, std::move(text)});
  };
  const auto sum_up = [&all](SweepVerdict verdict, const char* requirement, std::string text) {
    if (!text.empty()) all.push_back({verdict, requirement, std::move(text), /*is_itemized=*/true});
  };
  add(incomplete, "all shards finish", missing_shards_text(sweep.shards));
  if (sweep.interrupted && sweep.shards.missing.empty())
    add(interrupted, "the sweep finishes", "the sweep was interrupted");
  add(worthless, "requests are answered", never_answered(sweep));
  add(undecided, kAllRunsEnd, given_up_text(sweep));
  add(undecided, "each test runs", omitted_tests_text(sweep));
  if (sweep.violations == known_runs(sweep))
    sum_up(undecided, "what is declared has evidence", missing_evidence_text(sweep));
  add(undecided, "each promise is checked", unjudged_text(sweep));
  if (is_whole(sweep))
    sum_up(undecided, "needed drills are noticed", missed_drills_text(sweep, /*only_needed=*/true));
  add(probes_missed, "needed probes are reached", missed_probes_text(sweep));
  if (sweep.needs_drills && is_whole(sweep) && sweep.violations == known_runs(sweep)) {
    if (sweep.drills.empty()) add(drills_missed, "drills are made", "no drill was made");
    sum_up(drills_missed, "all drills are noticed",
           missed_drills_text(sweep, /*only_needed=*/false));
  }
  sum_up(warnings_denied, "no denied warning occurs", denied_warnings_text(sweep));
  return all;
}

}  // namespace quorate::reports
