// --real and --report for a system of programs.
#pragma once

#include "sim/cli/system_subject.h"

namespace quorate::cli {

// Returns the exit code.
int replay_programs_for_real(const SystemFile& subject, const ReplayRequest& request,
                             const RealArguments& given);

// Returns the function that repeats a failure with real processes, or an empty one without --real.
// `kind` must outlive the function. With `is_reticent`, progress is shown only on a terminal.
Confirmer confirmer_of(const sim::program::ProgramKind& kind, const RealArguments& given,
                       bool is_reticent);

}  // namespace quorate::cli
