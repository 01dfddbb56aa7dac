// Notes which unexpected runs a known file covers, and which other failures it could cover.
//
// A sweep also gives the warning `known_covers_more` if a known file without `match` covers a
// failure whose source lines differ from those of the file's own run, or whose message differs from
// the file's `wording`. The lines are those of the two innermost frames of the user's code; in a
// hang, each stuck thread counts. Messages that differ only in digits, or that the file lists in
// `symptoms`, do not count.
//
// That warning has two limits. If one edit fixes the known bug, and makes the file's own run crash
// at another line of the same function, quorate assumes that the line has only shifted. And a known
// deadlock may raise it merely because other threads have queued at the lock.
#pragma once

#include "reports/model/sweep_result.h"

namespace quorate::sim {

// Sets `new_messages` and `new_sources` of each known file. Also proposes a `match` for each new
// failure that resembles a known one. Crashes do if their innermost function is the same; other
// failures do if their messages share several words in a row. REQUIRES: link_failures().
void note_resemblances(reports::SweepResult& sweep);

}  // namespace quorate::sim
