// Loads a system of programs: from its file, from the command line, or from a pack.
#pragma once

#include <memory>

#include "sim/cli/subject.h"
#include "sim/harness/commands/commands.h"
#include "sim/program/program_kind.h"

namespace quorate::cli {

// Throws BadInput, ScenarioError and CannotRun.
std::unique_ptr<sim::program::ProgramKind> load_system(const SystemFile& subject);

// Writes the pack of `run`, and returns the exit code.
int pack_system(const SystemFile& subject, const RunArguments& run, const PackArguments& pack);

}  // namespace quorate::cli
