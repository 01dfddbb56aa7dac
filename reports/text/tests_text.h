// The parts of a sweep's text that only `quorate test` has. They are for a reader who knows their
// tests, and not the simulator.
#pragma once

#include <string>

#include "reports/model/summary.h"
#include "reports/model/sweep_result.h"

namespace quorate::reports {

// failed_test_text() returns at most this many lines: the test, its failure rate and message, what
// the failure needs, and the command that repeats it.
inline constexpr std::size_t kMostLinesOfFailure = 15;
std::string failed_test_text(const Failure& failure, const SweepResult& sweep);

// Lists the failures that fail the sweep. Tests with the same message share an entry, unless
// `names_all`. Empty if there are none.
std::string failed_tests_text(const SweepResult& sweep, const Summary& summary, bool names_all);

// Names the tests that fail the sweep, on a few lines of at most `columns`. Empty if there are
// none.
std::string names_of_failed_tests(const SweepResult& sweep, const Summary& summary,
                                  std::size_t columns);

// Lists the tests that depend on speed, if any. Each has one line, unless `in_full`.
std::string tolerated_tests_text(const SweepResult& sweep, const Summary& summary, bool in_full);

// Lists the skipped tests, if any. Tests with the same reason share a line, unless `names_all`.
std::string skipped_tests_text(const SweepResult& sweep, bool names_all);

}  // namespace quorate::reports
