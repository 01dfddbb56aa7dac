// replay --real for the built-in store.
#pragma once

#include "sim/cli/subject_options.h"
#include "sim/harness/commands/commands.h"

namespace quorate::cli {

// Returns the exit code.
int replay_store_for_real(const ReplayRequest& request, const RealArguments& given);

}  // namespace quorate::cli
