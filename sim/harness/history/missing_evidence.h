// Checks that each kind of request in a stored history succeeds at least once.
#pragma once

#include <string>

#include "sim/harness/history/history_file.h"

namespace quorate::cli {

// Returns a sentence that names the kinds of request that never succeed, or an empty string. A cas
// that answers "no" has succeeded, and so has an unanswered write whose effect an answer shows.
std::string missing_evidence(const HistoryFile& file);

}  // namespace quorate::cli
