// The outcome of each test in a sweep of `quorate test`.
#pragma once

#include "reports/model/sweep_result.h"

namespace quorate::reports {

inline constexpr std::string_view kTestNoun = "test";

inline bool is_of_tests(const SweepResult& sweep) { return sweep.scenario_noun == kTestNoun; }

// A test has the first of these outcomes that applies to it.
enum class TestOutcome : std::uint8_t {
  failed,
  undecided,
  known,             // it fails only in ways that kept files mark as known
  depends_on_speed,  // see is_tolerated()
  not_run,
  skipped,
  passed
};

// A failure in a run of all tests together counts both for the failed test and for the scenario of
// that run. A test without a run of its own has the outcome that it had there.
TestOutcome outcome_of(const SweptScenario& test, const SweepResult& sweep);
std::string_view to_text(TestOutcome outcome);  // for JSON

// Returns the name of the test that has failed.
const std::string& test_of(const Failure& failure, const SweepResult& sweep);

// Returns the scenario that runs `test` together with the other tests, or null. `test` must be an
// element of `sweep.scenarios`.
const SweptScenario* together_with(const SweptScenario& test, const SweepResult& sweep);

// Returns the number of tests that have passed together with the others, and never ran alone.
std::uint64_t count_only_together(const SweepResult& sweep);

// With fewer seeds, a pass says next to nothing about flakes.
inline constexpr std::uint64_t kFewestTellingSeeds = 30;

// Returns the fewest runs that any passed test has had, not counting skipped runs. Returns 0 if no
// test has passed, or if one has passed only together with the others.
std::uint64_t fewest_seeds_of_passed_tests(const SweepResult& sweep);

// Returns a line such as "1,100 runs of 12 tests: 1 failed, 2 skipped, 9 passed".
std::string count_of_tests(const SweepResult& sweep);

}  // namespace quorate::reports
