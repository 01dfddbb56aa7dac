// The failures that a test's script reports by itself, beside those of a framework.
//
// If a script runs a framework and then prints an error, that is a further failure, unless the line
// is indented or has the word "test".
//
// Each failed check or subtest is a failure of its own. A crash, a deadlock or an early exit after
// them is one more, which is grouped like a crash (groups.h).
//
// Under `quorate test`, a failed check is grouped by its file and line, and C's assert() also by
// its condition. A failure in a run of all tests together belongs to its test, if the output tells
// which one that is.
//
// For a system file's `test` and `finally`:
// - A failed check is grouped by its test, its line and its message. Go prints t.Log like t.Error,
//   so messages that could come from either are combined into one failure.
// - A nonzero exit code after a failed check is not a further failure.
// - A test without a framework is grouped by its message (final_lines.h), and by lines that begin
//   with FAIL or FAILED and a colon or space, or with "[FAIL". A new failure that differs from a
//   known one only in other lines counts as known.
#pragma once

#include <string>
#include <vector>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

// Returns an error message from the lines after a framework's last report, or "".
std::string error_after_tests(const Output& output, const Cause& last_check);

// The lines that begin with "FAIL", each once. A script may print one for each check that fails,
// and exit only at its end.
std::vector<std::string> verdicts_of_script(const Output& output, bool has_framework);

}  // namespace quorate::sim::endings
