// A saved failure in the result of a sweep: its file, what its runs have shown, and its state.
//
// This is plain data. sim/harness/saved fills it in, and has all the rules.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/failure_rate.h"
#include "reports/model/observation.h"
#include "reports/model/result.h"

namespace quorate::reports {

// What the runs of one file have shown in this sweep.
enum class KeptOutcome : std::uint8_t {
  not_run,
  just_saved,    // this sweep has written the file, from a run that failed
  no_verdict,    // its own run could not be completed
  passes,        // and so do the similar runs that were tried
  fails,         // its own run fails
  fails_nearby,  // its own run passes, but the search of similar runs has found one that fails
};

// How a saved failure has changed since the previous sweep.
enum class KeptState : std::uint8_t {
  is_new,
  still_failing,
  failing_again,
  changed,  // it passes, but that does not show a fix
  fixed,
  still_fixed,
  not_run,
};

struct KeptStateName {
  KeptState state;
  std::string_view json;
  std::string_view words;
};

// In the order of KeptState.
inline constexpr KeptStateName kKeptStateNames[] = {
    {KeptState::is_new, "new", "new"},
    {KeptState::still_failing, "still_failing", "still failing"},
    {KeptState::failing_again, "failing_again", "failing again"},
    {KeptState::changed, "changed", "changed"},
    {KeptState::fixed, "mended", "fixed"},
    {KeptState::still_fixed, "still_mended", "still fixed"},
    {KeptState::not_run, "not_played", "not run"}};

inline const KeptStateName& name_of(KeptState state) {
  return kKeptStateNames[static_cast<std::size_t>(state)];
}

// A pattern for the key `match`, with which that known file would also cover a new failure.
struct ProposedMatch {
  std::string file;
  std::string match;
};

struct KeptFailure {
  // ---- From the file; see FailureFile. If the failure has moved, these say where it is now.
  std::string file;
  std::string check;
  std::string place;  // with a `match`, it is named after that pattern
  std::string commit;
  std::string version = {};
  bool was_mended = false;  // it was marked as fixed before this sweep
  bool is_known = false;
  std::string known_reason = {};
  Rates rates = {};
  std::string match = {};  // empty unless the failure is known
  std::string role = {};
  std::vector<std::string> listed_messages = {};
  std::optional<sim::endings::Signature> signature = {};
  std::uint64_t earlier_runs = 0;  // the `fresh_runs` of earlier sweeps, since it has last failed

  // ---- From its runs.
  KeptOutcome outcome = KeptOutcome::not_run;
  std::string reason = {};          // why its run was skipped or has no verdict; may be empty
  std::uint64_t nearby_runs = 0;    // the similar runs that were tried, up to the first failing one
  std::uint64_t fresh_runs = 0;     // those of them that no earlier sweep has made
  bool is_cut_short = false;        // a deadline or skipped runs have shortened that search
  std::uint64_t missing_parts = 0;  // the parts of that search that other shards have
  std::optional<ReplayResult> story = {};  // the run that has failed
  std::string shrunk = {};                 // the scenario of `story`, unless the file has it
  std::string unshrunk = {};               // as in Failure, if `shrunk` comes from such a run
  std::string message = {};        // the violation's sentence, if a run has shown the saved failure
  std::string migrated_from = {};  // its former `place`, if this sweep has migrated the file
  std::string covered_by = {};     // a known file that covers the saved failure
  bool shows_another = false;      // `story` shows a different failure, which is not a known one
  std::string other_place = {};    // of that different failure
  std::optional<sim::endings::Signature> other_signature = {};  // of that different failure
  Observations caveats = {};  // warnings about these runs; a result stores them with the sweep's

  // ---- Its links to the rest of the sweep; see sim/harness/saved/links.h.
  std::optional<std::string> met_as = {};  // the place of the seeds' failure that it covers
  std::optional<Jump> jump = {};           // in that failure's rate; only in a whole sweep
  std::set<std::string> relatives = {};    // if it has a story: the other files of its group

  // ---- From the whole sweep. These are set before any report is written.
  KeptState state = KeptState::not_run;
  std::string failing_file = {};    // if this file passes, another one of its group that fails
  std::string search_command = {};  // a sweep that would finish the search of similar runs
  // If it is known: the messages and source lines of covered runs that the file does not have.
  std::vector<std::string> new_messages = {}, new_sources = {};
  std::optional<ProposedMatch> proposed_match = {};  // for the failure of `story`
  std::string saved_as = {};  // the file that this sweep has given the similar run of `story`

  bool has_run() const { return story || outcome == KeptOutcome::passes; }
  bool shows_own_failure() const {
    return outcome == KeptOutcome::just_saved || (story && !shows_another);
  }
  bool is_accepted() const { return (is_known || !covered_by.empty()) && !shows_another; }
  bool fails_sweep() const { return story && !is_accepted(); }
  bool is_failing() const {
    return state == KeptState::is_new || state == KeptState::still_failing ||
           state == KeptState::failing_again;
  }
  bool is_fixed() const { return state == KeptState::fixed || state == KeptState::still_fixed; }
};

}  // namespace quorate::reports
