// Whether a stored history has evidence for each kind of request that it tries.
#pragma once

#include <string>

#include "sim/harness/history/history_file.h"

namespace quorate::cli {

// Returns a sentence that names the kinds of request that never succeed, or an empty string. A cas
// that answers "no" has succeeded, and so has an unanswered write whose effect an answer shows.
std::string missing_evidence(const HistoryFile& file);

}  // namespace quorate::cli
