// One file of a failure folder: a run that failed, and the smallest scenario that fails like it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/confirmation.h"
#include "reports/model/failure_rate.h"
#include "sim/support/endings/signature.h"

namespace quorate::sim {

struct FailureFile {
  // The version of the rules that name failures. migration.h says when to raise it.
  static constexpr int kPresentGrouping = 9;

  std::string check;
  std::string place;
  std::string scenario;  // the name that the sweep used for the scenario
  std::uint64_t seed = 0;
  std::string mistake;                      // the planted bug that was enabled, if any
  std::string commit;                       // the commit at which the failure was found
  std::string version;                      // quorate's version; empty: unknown
  bool is_mended = false;                   // the last sweep could not reproduce the failure
  std::string shrunk;                       // the shrunk scenario as JSON; may be empty
  std::vector<std::string> build_ids = {};  // the programs' builds when the failure was found
  bool is_known = false;                    // the user has accepted it; see known_failures.h
  std::string reason = {};                  // the user's reason for `is_known`
  std::string match = {};  // see failure_match.h; it counts only if the failure is known
  // The file's `symptoms`: messages that the JSON report does not list as new.
  std::vector<std::string> listed_messages = {};
  reports::Rates rates = {};
  std::vector<std::string> known_assertions = {};  // assertions that do not end the run
  int grouping = 1;                                // the version of the rules behind `place`
  std::optional<reports::Confirmation> real = {};  // the result of the last sweep with --real
  std::string message = {};      // the violation's sentence; only without a signature
  std::uint64_t digest = 0;      // the digest of the recorded run; 0: unknown
  std::string other_keys = {};   // keys added by the user or a later release, as a JSON object
  std::string role = {};         // the role to which `match` applies; empty: all
  std::string rates_match = {};  // the `match` with which `rates` were measured
  std::optional<endings::Signature> signature = {};  // identifies the failure; `place` is a label
  std::string unshrunk = {};  // the original run with its faults written out, as JSON; may be empty
  // The similar runs that have passed since the failure was last seen, while they are too few.
  std::uint64_t similar_runs = 0;

  std::string effective_match() const { return is_known ? match : ""; }
  friend bool operator==(const FailureFile&, const FailureFile&) = default;
};

using FailureFiles = std::map<std::string, FailureFile>;  // by path

// Returns the file's failure rates, or none if its `match` changed after they were measured.
reports::Rates rates_in(const FailureFile& file);

// Throws ScenarioError, which names the file, the position in it and the cause.
FailureFile read_failure_file(const std::string& path);

// Returns `file` as readable JSON, for committing. Throws ScenarioError if `shrunk` is not JSON.
std::string failure_file_text(const FailureFile& file);

// Returns `theirs`, with each key that only `ours` has changed since `base`.
FailureFile with_changes(const FailureFile& base, const FailureFile& ours,
                         const FailureFile& theirs);

// A pack is a tar archive whose first member is a failure file with this name.
inline constexpr const char* kFailureInPack = "quorate-failure.json";
bool is_pack(const std::string& path);

// Reads a failure file or a pack. Returns nothing for any other file. Throws ScenarioError.
std::optional<FailureFile> read_if_failure_file(const std::string& path);

}  // namespace quorate::sim
