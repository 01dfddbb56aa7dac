// --pack: writes a pack, an archive of a failure and its programs' files
// (sim/docs/reference/real.md).
#pragma once

#include "sim/cli/subject_options.h"
#include "sim/harness/commands/commands.h"
#include "sim/support/json/json_value.h"

namespace quorate::cli {

// The programs or tests that a pack contains.
struct PackSubject {
  std::unique_ptr<sim::NodeKind> kind;
  sim::reading::JsonValue facts;  // what a replay of the pack needs to recreate `kind`
  std::string variables;          // tells the user which environment values the pack contains
  bool is_test = false;
};

// Executes `run`, and writes its pack. Nothing may read the programs' files before `load` does.
// `folder` lies in the user's project. Returns the exit code, and throws the same exceptions as a
// command.
int make_pack(const PackArguments& given, const std::string& folder, const RunArguments& run,
              const std::function<PackSubject()>& load);

// Call it before a sweep. Removes the pack of an earlier sweep, and throws if no pack could be
// written.
void prepare_pack(const PackArguments& given);
// Packs the first failure that fails the sweep, if --pack asks for that. After an interrupt, only
// prints the command that would pack it.
void pack_first_failure(const PackArguments& given, const sim::NodeKind& kind,
                        const SweepOutcome& sweep);

// Returns whether the pack was written by `quorate test`. Returns false for a damaged pack.
bool is_pack_of_test(const std::string& pack);

}  // namespace quorate::cli
