// Results as text for a person at a terminal.
//
// The text is plain ASCII, except for what users wrote themselves. Only verdicts have colours.
// Counts have separators; seeds and digests, which people copy, have none.
#pragma once

#include <iosfwd>

#include "reports/model/result.h"
#include "reports/model/sweep_result.h"
#include "reports/text/screen.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

struct TextOptions {
  bool colour = false;
  std::size_t columns = kTextColumns;  // to which sentences are filled
  bool details = false;                // the full report of a run or a sweep, not the short one
  std::size_t screen_columns = kScreenColumns;  // the width of the short report
};

// Begins with the verdict. The short report of a failure takes one screen.
void write_text(std::ostream& out, const ReplayResult& run, TextOptions options = {});

// Ends with the verdict. The short report has a screen for each failure, or a few lines for a pass.
void write_text(std::ostream& out, const SweepResult& sweep, TextOptions options = {});

// Each name with its sentence below it, then how to play one and where the files are.
void write_text(std::ostream& out, const ScenariosResult& listed, TextOptions options = {});

// The rest is in the library cli_reports, which users' programs do not link.

// Without a search what there is; with one what was found, by which check, and what is missing.
void write_text(std::ostream& out, const MistakesResult& mistakes, TextOptions options = {});

void write_text(std::ostream& out, const BenchResult& bench, TextOptions options = {});
void write_text(std::ostream& out, const SystemBenchResult& bench, TextOptions options = {});

// A row a case: ours, the floor, and which share of it ours is.
void write_text(std::ostream& out, const RealBenchResult& bench, TextOptions options = {});

// The verdict, the figures, then what was checked, or what was broken first and where to look.
void write_text(std::ostream& out, const StressResult& stress, TextOptions options = {});

// The verdict, then where the worlds part or why nothing was compared, then what was compared.
void write_text(std::ostream& out, const RealReplayResult& replay, TextOptions options = {});

// The verdict, then for each key that is not linearizable the operations that contradict each
// other, with their intervals drawn, and why.
void write_text(std::ostream& out, const CheckResult& check, TextOptions options = {});

}  // namespace quorate::reports
