// Repeats a simulated run of programs with real processes (sim/docs/reference/real.md).
#pragma once

#include "reports/model/confirmation.h"
#include "sim/program/reproduce/plain_run.h"

namespace quorate::sim::program {

// Throws CannotRun, whose message suggests a remedy if there is one.
reports::Confirmation confirm(const ProgramKind& kind, const PlainRun& simulated,
                              const ConfirmOptions& options);

}  // namespace quorate::sim::program
