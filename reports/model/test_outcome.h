// What a sweep of `quorate test` has shown of each test.
#pragma once

#include "reports/model/sweep_result.h"

namespace quorate::reports {

inline constexpr std::string_view kTestNoun = "test";

inline bool is_of_tests(const SweepResult& sweep) { return sweep.scenario_noun == kTestNoun; }

// The first that applies.
enum class TestOutcome : std::uint8_t {
  failed,
  undecided,
  known,             // as a kept file says
  depends_on_speed,  // see is_tolerated()
  not_run,
  skipped,
  passed
};

// A failure in a run of all tests together counts for its test, and for that scenario, too.
TestOutcome outcome_of(const SweptScenario& test, const SweepResult& sweep);
std::string_view to_text(TestOutcome outcome);  // for JSON

// The name of the test that has failed.
const std::string& test_of(const Failure& failure, const SweepResult& sweep);

// The scenario that runs that test together with the others, or null.
const SweptScenario* together_with(const SweptScenario& test, const SweepResult& sweep);

// With fewer seeds, a pass says next to nothing about flakes.
inline constexpr std::uint64_t kFewestTellingSeeds = 30;

// Without the runs that were skipped. 0 if none has passed.
std::uint64_t fewest_seeds_of_passed_tests(const SweepResult& sweep);

// "1,100 runs of 12 tests: 1 failed, 2 skipped, 9 passed"
std::string count_of_tests(const SweepResult& sweep);

}  // namespace quorate::reports
