// --pack: writes a failure with the files of its programs (sim/docs/packs.md).
#pragma once

#include "sim/cli/subject_options.h"
#include "sim/harness/commands/commands.h"
#include "sim/support/json/json_value.h"

namespace quorate::cli {

// What a pack's runs are of.
struct PackSubject {
  std::unique_ptr<sim::NodeKind> kind;
  sim::reading::JsonValue facts;  // from which its replay loads the kind again
  std::string variables;          // a sentence on those of the caller
  bool is_test = false;
};

// Makes that run, and writes its pack. `load` must be the first to look at the programs' files.
// `folder` lies in the user's project. Returns the exit code. Throws as a command may.
int make_pack(const PackArguments& given, const std::string& folder, const RunArguments& run,
              const std::function<PackSubject()>& load);

// Before a sweep: removes the pack of an earlier one, and throws if no pack could be written.
void prepare_pack(const PackArguments& given);
// Packs the first failure that has failed the sweep, if --pack asks for that. After an interrupt,
// prints the command that does.
void pack_first_failure(const PackArguments& given, const sim::NodeKind& kind,
                        const SweepOutcome& sweep);

// Returns whether `quorate test` has made the pack; false if it is damaged.
bool is_pack_of_test(const std::string& pack);

}  // namespace quorate::cli
