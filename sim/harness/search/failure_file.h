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
  // The rules by which failures get their places. 2: programs' assertions, crashes and failed tests
  // have names. 3: names have their role and program, or the way in which a value was lost.
  // 4: crashes are named by the user's own functions, and not by their messages.
  // 5: the file has a signature.
  static constexpr int kNamedGrouping = 2;
  static constexpr int kGroupingByRole = 3;
  static constexpr int kGroupingByFunctions = 4;
  static constexpr int kPresentGrouping = 5;

  std::string check;
  std::string place;
  std::string scenario;  // as the sweep named it
  std::uint64_t seed = 0;
  std::string mistake;                      // that was switched on
  std::string commit;                       // at which it was found
  std::string version;                      // of quorate; empty: before 0.2.0
  bool is_mended = false;                   // the last sweep could not make it fail
  bool is_rare = false;                     // see nearby.h
  std::string shrunk;                       // the text of a scenario; may be empty
  std::vector<std::string> build_ids = {};  // of programs, when it was found
  bool is_known = false;                    // its user has said so: it does not fail a sweep
  std::string reason = {};                  // for that, in the user's words
  std::string match = {};  // see failure_match.h; it counts only if the failure is known
  std::vector<std::string> listed_messages = {};  // `symptoms`: JSON does not report these as new
  reports::Rates rates = {};
  std::vector<std::string> known_assertions = {};  // after which its run goes on
  int grouping = 1;                                // the rules that gave it its place
  std::optional<reports::Confirmation> real = {};  // of the last sweep with --real
  std::string message = {};     // in the run that it replays; only if the place names a line
  std::uint64_t digest = 0;     // of the run that it replays; 0: it is not known
  std::string other_keys = {};  // its user's, or a later release's, as the text of a JSON object
  std::string role = {};        // as in its signature
  std::vector<std::string> functions = {};           // as in its signature
  std::string former_place = {};                     // the place that an earlier grouping gave it
  std::string rates_match = {};                      // the `match` with which `rates` were measured
  std::optional<endings::Signature> signature = {};  // what identifies it; `place` only names that
  std::string released_place = {};  // what a known file covered before it got its signature

  std::string effective_match() const { return is_known ? match : ""; }
  bool is_older_than(const char* release) const;
  // Before 0.3.0 that disk was the default for programs.
  bool had_strict_disk() const { return version == "0.2.0" && !build_ids.empty(); }
  // Before 0.6.0 their network had no segments.
  bool had_no_segments() const { return is_older_than("0.6.0") && !build_ids.empty(); }
  // Before 0.7.0 they had one warm-up, the same pids on all nodes, and no EHOSTUNREACH.
  bool had_uniform_machines() const { return is_older_than("0.7.0") && !build_ids.empty(); }
  // Release 0.4.0 gave the failures of tests names, but wrote no `grouping` for them.
  bool is_grouped_by_sentence() const {
    return grouping < kNamedGrouping && is_older_than("0.4.0");
  }
  // Before 0.3.0 the crashes of a program had one place, and so had histories without an order.
  bool has_coarse_place() const { return is_grouped_by_sentence() && version != "0.3.0"; }
  friend bool operator==(const FailureFile&, const FailureFile&) = default;
};

using FailureFiles = std::map<std::string, FailureFile>;  // by path

// The name under which a sweep looks for the rate of a scenario that the file names so.
std::string rate_name(const FailureFile& file, const std::string& scenario);
// Its rates, by those names. Earlier releases wrote paths as they were typed, and gave a test's
// failure a rate for every other test. Empty if the file has covered other failures since.
reports::Rates rates_in(const FailureFile& file);

// Throws ScenarioError with file, place and cause.
FailureFile read_failure_file(const std::string& path);

// JSON for people to read and to commit. Throws ScenarioError if `shrunk` is not JSON.
std::string failure_file_text(const FailureFile& file);

// A pack is a tar archive whose first member has this name, and is the file of its failure.
inline constexpr const char* kFailureInPack = "quorate-failure.json";
bool is_pack(const std::string& path);

// Also of a pack. Nothing if `path` is another sort of file. Throws ScenarioError.
std::optional<FailureFile> read_if_failure_file(const std::string& path);

}  // namespace quorate::sim
