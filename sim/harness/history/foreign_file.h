// Recognises files that users mistake for a history: Jepsen's binary files, archives and pictures.
#pragma once

#include "sim/harness/history/input.h"

namespace quorate::cli {

// Throws ScenarioError, with what the file is and what to check instead, if its first bytes are
// those of such a file. Consumes nothing.
void refuse_foreign_file(Input& input);

}  // namespace quorate::cli
