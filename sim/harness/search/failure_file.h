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
  // Versions of the rules that derive `place`, the name of a failure's group.
  // 2: programs' assertions, crashes and failed tests have names.
  // 3: names include the role and program, or the way in which a value was lost.
  // 4: crashes are named after the user's own functions, not after their messages.
  // 5: the file has a signature.
  // 6: signatures do not depend on the sentences of quorate's own checks.
  static constexpr int kNamedGrouping = 2;
  static constexpr int kGroupingByRole = 3;
  static constexpr int kGroupingByFunctions = 4;
  static constexpr int kGroupingBySignature = 5;
  static constexpr int kPresentGrouping = 6;

  std::string check;
  std::string place;
  std::string scenario;  // the name that the sweep used for the scenario
  std::uint64_t seed = 0;
  std::string mistake;                      // the planted bug that was enabled, if any
  std::string commit;                       // the commit at which the failure was found
  std::string version;                      // quorate's version; empty: before 0.2.0
  bool is_mended = false;                   // the last sweep could not reproduce the failure
  bool is_rare = false;                     // up to 0.7.0: too few similar runs failed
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
  std::string message = {};     // the violation's sentence; set only if `place` names a line
  std::uint64_t digest = 0;     // the digest of the recorded run; 0: unknown
  std::string other_keys = {};  // keys added by the user or a later release, as a JSON object
  std::string role = {};        // the same as in `signature`
  std::vector<std::string> functions = {};           // the same as in `signature`
  std::string former_place = {};                     // `place` under an earlier grouping
  std::string rates_match = {};                      // the `match` with which `rates` were measured
  std::optional<endings::Signature> signature = {};  // identifies the failure; `place` is a label
  // The place that a known failure matched before it had a signature.
  std::string released_place = {};
  std::string unshrunk = {};  // the original run with its faults written out, as JSON; may be empty

  std::string effective_match() const { return is_known ? match : ""; }
  bool is_older_than(const char* release) const;
  // In 0.2.0, programs had a strict disk by default.
  bool had_strict_disk() const { return version == "0.2.0" && !build_ids.empty(); }
  // Before 0.6.0, the network of programs did not split data into segments.
  bool had_no_segments() const { return is_older_than("0.6.0") && !build_ids.empty(); }
  // Before 0.7.0, programs had one warm-up, the same pids on all nodes, and no EHOSTUNREACH.
  bool had_uniform_machines() const { return is_older_than("0.7.0") && !build_ids.empty(); }
  // Release 0.4.0 gave the failures of tests names, but wrote no `grouping` for them.
  bool is_grouped_by_sentence() const {
    return grouping < kNamedGrouping && is_older_than("0.4.0");
  }
  // Before 0.3.0, all crashes of a program shared one place, as did all non-linearizable histories.
  bool has_coarse_place() const { return is_grouped_by_sentence() && version != "0.3.0"; }
  friend bool operator==(const FailureFile&, const FailureFile&) = default;
};

using FailureFiles = std::map<std::string, FailureFile>;  // by path

// Normalizes `scenario`, a name in `file`, to the key of its failure rate.
std::string rate_name(const FailureFile& file, const std::string& scenario);
// Returns the file's failure rates, keyed by rate_name(), or none if its `match` changed after they
// were measured. Corrects for earlier releases, which wrote paths as they were typed, and gave a
// test's failure a rate for every other test as well.
reports::Rates rates_in(const FailureFile& file);

// Throws ScenarioError, which names the file, the position in it and the cause.
FailureFile read_failure_file(const std::string& path);

// Returns `file` as readable JSON, for committing. Throws ScenarioError if `shrunk` is not JSON.
std::string failure_file_text(const FailureFile& file);

// A pack is a tar archive whose first member is a failure file with this name.
inline constexpr const char* kFailureInPack = "quorate-failure.json";
bool is_pack(const std::string& path);

// Reads a failure file or a pack. Returns nothing for any other file. Throws ScenarioError.
std::optional<FailureFile> read_if_failure_file(const std::string& path);

}  // namespace quorate::sim
