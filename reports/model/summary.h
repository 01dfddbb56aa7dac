// The summary of a sweep: its verdict, the reasons, and its warnings. Text, JSON, JUnit, SARIF and
// the index page all render this, so they can't disagree.
//
// The strings may contain text from users' programs. Each writer escapes them.
//
// All reports list the groups in one order: new ones first, and then by descending frequency. Only
// JSON sorts them by check and place.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/model/objections.h"
#include "reports/model/sweep_result.h"
#include "reports/model/sweep_warnings.h"
#include "reports/model/waivers.h"

namespace quorate::reports {

// A report gives this many failures a screen each.
inline constexpr std::size_t kMostStories = 5;

// A failure that this sweep found, or a saved one that still fails. The pointers point into the
// SweepResult.
struct FailureSummary {
  std::string check;
  std::string cause;      // "a lost write (not synced)"; may be a long sentence
  std::string rate;       // "3 of 140 runs", or "kept" if no seed of this sweep has shown it
  bool is_known = false;  // it does not fail the sweep
  const ReplayResult* run = nullptr;  // the run to show, with its command and page; may be null
  const Failure* failure = nullptr;   // null if only the kept file has shown it
  const KeptFailure* kept = nullptr;  // null if it has no file
  bool is_tolerated = false;          // it counts as known because it needs an extreme speed
  bool is_other_form = false;         // of a failure that is told; the screen only lists it
  bool shares_file = false;           // the file of another form covers it

  bool is_told() const { return !is_known && !is_other_form; }
};

struct Summary {
  SweepVerdict verdict = SweepVerdict::passed;
  std::vector<FailureSummary> failures;  // new ones first, and then the more frequent
  std::vector<Objection> objections;     // the most severe first
  std::vector<Warning> warnings;         // without the allowed ones
  std::vector<Warning> allowed;
  std::vector<std::string> checked, tolerated, not_tested;  // a phrase for each item
  std::vector<std::string> aborts;                          // see excused_aborts()
  std::vector<Waiver> waivers;
  std::string injected;  // "12 crashes, 1 delay", or "no faults"; empty if it is not known
  // The last line of the text is these two, joined by a colon.
  std::string word;        // "passed", "VIOLATED"
  std::string conclusion;  // "76 runs of 14 scenarios, no violation in cluster.json, 2 warnings"

  bool has_passed_so_far() const {
    return verdict == SweepVerdict::passed || verdict == SweepVerdict::interrupted;
  }
};

Summary summarize(const SweepResult& sweep);
// Returns only Summary::failures.
std::vector<FailureSummary> summarize_failures(const SweepResult& sweep);
// Returns the failures that a seed of this sweep found and that fail the sweep, in the order of
// `summary.failures`.
std::vector<std::reference_wrapper<const Failure>> new_failures_of(const Summary& summary);

// Returns whether the file's run shows a failure that is not reported for a seed or another file.
// `kept` must be an element of `sweep.kept`.
bool adds_failure(const KeptFailure& kept, const SweepResult& sweep);

// Returns a phrase such as "6 exits after SIGTERM" for each excuse.
std::vector<std::string> tolerated_exits(const Observations& all);

// Returns whether the text report has the warning in its list of tests, and counts it among those.
bool is_told_with_test(const Warning& warning);

// Returns "PROBES MISSED" for the verdict that JSON calls "probes_missed".
std::string word_for(SweepVerdict verdict);

// If the run has failed, and one of its warnings explains that, returns
// the warning's text. Otherwise returns an empty string.
std::string obstacle_in(const ReplayResult& run);

}  // namespace quorate::reports
