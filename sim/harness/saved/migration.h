// Brings a saved failure of an older grouping forward to today's signature. No other code knows the
// names that earlier releases gave to failures.
//
// A sweep replays such a file, or searches near its run. If a run fails, renamed() applies one
// table of renames to the file's name, and compare() decides as it does for any file. If the two
// are the same failure, the file gets today's signature and grouping. Until then it covers only
// failures with an equal signature, or with an equal `place` if it has none. So a doubt fails the
// sweep.
//
// To change the names of failures, raise FailureFile::kPresentGrouping, and add a row to kRenames
// or kRewordings in migration.cc. A row may only fill in what the old name left open, or replace
// what the failure itself shows to have been its old name.
#pragma once

#include <optional>
#include <string>

#include "sim/harness/check/verdict.h"
#include "sim/harness/saved/failure_file.h"
#include "sim/harness/saved/failure_signature.h"

namespace quorate::sim {

// What a file of an older grouping says about its failure.
struct OldName {
  int grouping = 1;
  std::string version;
  std::string check;
  std::string place;
  std::optional<Signature> signature;
  std::string sentence;  // of its run, if it has no signature; may be empty
  // The file's own run has passed, so a failure of a similar run may well be another bug.
  bool has_passed = false;
};

// Makes the changes that need no run. Called for each file that is read.
void reword_old_file(FailureFile& file);

// Returns nothing for a file of the present grouping.
std::optional<OldName> old_name_of(const FailureFile& file);

// Returns the old name as a signature, without any rename.
Signature as_signature(const OldName& name);

// Returns the signature that the old name has today, in case that it names `failure`.
Signature renamed(const OldName& name, const Violated& failure, const Scenario& scenario);

// Returns the `match` that a known file needs after its migration to `today`, or "" if it needs
// none. An old name may have been one sentence of a check that is now a single group.
std::string match_to_keep(const OldName& name, const Signature& today);

}  // namespace quorate::sim
