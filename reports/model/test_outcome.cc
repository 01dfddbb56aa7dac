#include "reports/model/test_outcome.h"

#include <algorithm>
#include <map>
#include <utility>
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

TestOutcome outcome_together(const SweptScenario& test) {
  using enum RunTogether::State;
  return test.together.state == passed    ? TestOutcome::passed
         : test.together.state == skipped ? TestOutcome::skipped
                                          : TestOutcome::not_run;
}

}  // namespace

TestOutcome outcome_of(const SweptScenario& test, const SweepResult& sweep) {
  TestOutcome outcome = test.given_up.runs > 0      ? TestOutcome::undecided
                        : test.runs == 0            ? outcome_together(test)
                        : test.skipped == test.runs ? TestOutcome::skipped
                                                    : TestOutcome::passed;
  for (const Failure& failure : sweep.failures) {
    const auto is_here = [&](const BrokenSeeds& in) {
      return &sweep.scenarios[in.scenario] == &test;
    };
    if (failure.test != test.file && std::ranges::none_of(failure.broken, is_here)) continue;
    outcome = std::min(outcome, is_tolerated(failure)  ? TestOutcome::depends_on_speed
                                : is_accepted(failure) ? TestOutcome::known
                                                       : TestOutcome::failed);
  }
  return outcome;
}

std::string_view to_text(TestOutcome outcome) {
  constexpr std::string_view kWords[] = {"failed",  "undecided", "known", "depends_on_speed",
                                         "not_run", "skipped",   "passed"};
  return kWords[static_cast<std::size_t>(outcome)];
}

const std::string& test_of(const Failure& failure, const SweepResult& sweep) {
  return failure.test.empty() ? sweep.scenarios[failure.broken.front().scenario].file
                              : failure.test;
}

const SweptScenario* together_with(const SweptScenario& test, const SweepResult& sweep) {
  const auto index = static_cast<std::size_t>(&test - sweep.scenarios.data());
  for (std::size_t next = index + 1; next < sweep.scenarios.size(); ++next)
    if (const SweptScenario& one = sweep.scenarios[next]; one.together_of >= next - index)
      return &one;
  return nullptr;
}

std::uint64_t count_only_together(const SweepResult& sweep) {
  const auto ran_only_together = [&sweep](const SweptScenario& test) {
    return test.runs == 0 && outcome_of(test, sweep) == TestOutcome::passed;
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(sweep.scenarios, ran_only_together));
}

std::uint64_t fewest_seeds_of_passed_tests(const SweepResult& sweep) {
  if (count_only_together(sweep) > 0) return 0;
  std::uint64_t fewest = 0;
  for (const SweptScenario& test : sweep.scenarios)
    if (test.together_of == 0 && outcome_of(test, sweep) == TestOutcome::passed)
      fewest = std::min(fewest == 0 ? UINT64_MAX : fewest, test.runs - test.skipped);
  return fewest;
}

std::string count_of_tests(const SweepResult& sweep) {
  constexpr const char* kWords[] = {"failed",
                                    "without a verdict",
                                    "with known failures",
                                    "dependent on speed",
                                    "not run",
                                    "skipped",
                                    "passed"};
  std::map<TestOutcome, std::uint64_t> counts;
  std::uint64_t tests = 0;
  bool fails_together = false;
  for (const SweptScenario& test : sweep.scenarios) {
    const TestOutcome outcome = outcome_of(test, sweep);
    if (test.together_of > 0) {
      fails_together = fails_together || outcome == TestOutcome::failed;
      continue;
    }
    ++counts[outcome];
    ++tests;
  }
  std::string text = counted(sweep.runs, "run") + " of " + counted(tests, "test");
  const char* separator = ": ";
  if (fails_together && !counts.contains(TestOutcome::failed))
    text += std::exchange(separator, "; alone ") + std::string("they fail together");
  for (const auto& [outcome, count] : counts)
    text += std::exchange(separator, ", ") + grouped(count) + ' ' +
            kWords[static_cast<std::size_t>(outcome)];
  if (const std::uint64_t count = count_only_together(sweep); count > 0)
    text += " (" + grouped(count) + " only together with the others)";
  if (sweep.stopped_early) text += "; stopped at the first failure";
  if (sweep.interrupted) text += "; not finished";
  if (std::ranges::any_of(sweep.kept, &KeptFailure::fails_sweep))
    text += "; a saved failure still fails";
  return text;
}

}  // namespace quorate::reports
