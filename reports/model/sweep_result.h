// The result of a sweep, or of several shards merged: plain data, and what follows from it.
//
// Apart from what sim/harness/saved decides, nothing that can be derived is stored. So a merged
// result needs no more than sums and unions to equal the result of a single sweep.
//
// Failures are grouped by their check and their "place", which is the name of the group. A "story"
// is the ReplayResult of a failed run. A "kept" failure is one that a sweep has saved as a file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/aimed_faults.h"
#include "reports/model/drill.h"
#include "reports/model/failure_rate.h"
#include "reports/model/fault_counts.h"
#include "reports/model/kept_failure.h"
#include "reports/model/result.h"
#include "reports/model/run_together.h"
#include "reports/model/system_id.h"
#include "sim/support/endings/source_line.h"

namespace quorate::reports {

// The run of a scenario that had the most events. Ties go to the lowest seed.
struct LongestRun {
  std::uint64_t events = 0;
  std::uint64_t seed = 0;
};

// The runs of a scenario that could not be completed.
struct GivenUp {
  static constexpr std::size_t kMostNamed = 10;

  struct Run {
    std::uint64_t seed = 0;
    std::string reason;
    std::string repro;             // the command that replays the run
    std::vector<Clue> waits = {};  // what its threads waited for; set only for the first run
    std::vector<ShortStory::Node> nodes = {};  // also set only for the first run
  };

  std::uint64_t runs = 0;
  std::uint64_t seed = 0;  // the lowest seed of these runs
  // The kMostNamed runs with the lowest seeds, ascending.
  std::vector<Run> named = {};
};

// Among a scenario's runs that had a given warning or waiver, the one with the lowest seed.
struct WarnedRun {
  std::uint64_t seed = 0;
  std::string repro;
};

struct SweptScenario {
  std::string file;  // as it was named on the command line
  std::string about;
  std::uint64_t runs = 0;
  std::uint64_t violations = 0;       // the number of runs with a violation
  std::uint64_t digest = 0;           // over all its runs, whatever their order
  double seconds = 0;                 // processor time of its runs
  std::optional<ReplayResult> first;  // the failed run with the lowest seed
  // The scenario's faults that no run injected before its last client had finished.
  std::vector<std::string> idle_faults = {};
  std::string path = {};          // the file's path; relative if it is below the working directory
  std::uint64_t fingerprint = 0;  // a hash of the scenario's contents
  bool is_swarm = false;          // it draws its faults from the seed
  std::uint64_t events = 0;       // the total over all its runs
  LongestRun longest = {};
  GivenUp given_up = {};    // the runs without a verdict
  GivenUp unrepeated = {};  // runs that passed, but whose rerun for always_repeats did not end
  // The next three are only for `quorate test`.
  std::uint64_t together_of = 0;  // if N > 0, it runs the N preceding scenarios as one command
  std::uint64_t skipped = 0;      // the number of skipped runs
  std::string skip_reason = {};   // why the first of those runs was skipped

  std::vector<FaultNotice> notices = {};  // those that apply to all its runs
  // The events of all its runs, plus the work of their programs. It is the same on every machine.
  std::uint64_t cost = 0;
  AimedFaults aimed_faults = {};
  std::map<std::string, WarnedRun> warned = {};  // by warned_key()
  std::map<std::string, WarnedRun> waived = {};  // by waiver_key()
  RunTogether together = {};  // for a test; it matters only while the test has no run of its own
  // For a test: the passed runs that began at the checkpoint of an earlier seed, and so had that
  // seed's random data from the test's imports.
  std::uint64_t repeated_imports = 0;
};

// The runs of one scenario that failed in the same way.
struct BrokenSeeds {
  static constexpr std::size_t kMostListed = 10'000;

  std::size_t scenario = 0;  // an index into SweepResult::scenarios
  std::uint64_t runs = 0;
  std::vector<std::uint64_t> seeds = {};  // ascending; the lowest kMostListed
  // The lowest seed whose run is not among Failure::extreme_runs. One such run fails the sweep.
  std::optional<std::uint64_t> usual_seed = {};

  // The seed that reports describe in full.
  std::uint64_t told_seed() const { return usual_seed.value_or(seeds.front()); }
};

// The run of a failure that had the fewest events. Only the JSON shows it.
struct QuickestRun {
  std::uint64_t events = 0;
  std::size_t scenario = 0;
  std::uint64_t seed = 0;
  friend auto operator<=>(const QuickestRun&, const QuickestRun&) = default;
};

// A message of a failure, and the first run that had it.
struct SeenMessage {
  static constexpr std::size_t kMostKept = 50;

  std::size_t scenario = 0;  // an index into SweepResult::scenarios
  std::uint64_t seed = 0;
  std::string text = {};
  friend auto operator<=>(const SeenMessage&, const SeenMessage&) = default;
};

// All runs whose failures are in one group. A run may belong to several of these.
struct Failure {
  std::string check;
  // The name of the group: the place_text() of its signature, or the place of the known file that
  // covers it.
  std::string place;
  std::vector<BrokenSeeds> broken = {};  // in the order of the scenarios; never empty
  // The story of broken.front().told_seed(), or of an earlier find that was shrunk meanwhile.
  std::optional<ReplayResult> first = {};
  QuickestRun quickest = {};
  std::string shrunk = {};    // the run of `first` as the text of a small scenario; may be empty
  std::string unshrunk = {};  // the same run with all its faults written out; may be empty
  // The number of runs with a machine speed or a thread hold that tests need not tolerate.
  std::uint64_t extreme_runs = 0;
  std::string message = {};  // the violation's sentence in the shrunk run, or else in `first`
  std::uint64_t shrunk_digest = 0;
  // For `quorate test`: the failed test, which may have run together with others.
  std::string test = {};
  std::vector<SeenMessage> messages = {};  // sorted; they differ in more than digits
  // The signature of the run of `first`. A stored result may lack it.
  std::optional<sim::endings::Signature> signature = {};
  // The distinct values of endings::lines_of() in its runs; only the first 50 in sorted order.
  std::set<std::set<std::string>> sources = {};

  // Its links to the rest of the sweep; see sim/harness/saved/links.h.
  std::string file = {};                 // the saved failure under which reports list it, if any
  bool is_known = false;                 // a known file covers it, and its rate has not jumped
  std::set<std::string> relatives = {};  // the places of the other failures in its group
  std::optional<ProposedMatch> proposed_match = {};
};

// The runs of one scenario that had exactly this set of two or more failures.
struct JointFailures {
  std::size_t scenario = 0;
  std::string check;
  std::vector<std::string> places;  // sorted
  std::uint64_t runs = 0;
};

struct RunsWithFaults {
  std::uint64_t finished = 0;          // runs that injected a fault and completed all checks
  std::uint64_t ended_by_failure = 0;  // runs that a failure ended, before or after their faults
};

// The number of runs in which both kinds of fault were injected while clients were active.
struct FaultPair {
  std::string one;
  std::string other;
  std::uint64_t runs = 0;
};

// Counts the requests to replicas under test whose first word is `verb`.
struct RequestCount {
  std::string verb;
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;
};

// Shards are numbered from 1. A sweep that was not split is shard 1 of 1.
struct Shards {
  static constexpr std::uint64_t kMost = 100'000;

  std::uint64_t count = 1;
  std::vector<std::uint64_t> included = {1};  // the shards whose runs are in this result; ascending
  std::vector<std::uint64_t> missing = {};    // after a merge: absent or interrupted; ascending
};

// Data for checking that the code is unchanged, so that an interrupted sweep can be resumed.
struct Resume {
  struct Sample {
    std::size_t scenario = 0;
    std::uint64_t seed = 0;
    std::uint64_t digest = 0;
  };

  std::uint64_t build = 0;           // the fingerprint of the executable
  std::vector<Sample> samples = {};  // a run of each scenario
};

struct SweepResult {
  std::uint64_t first_seed = 0;
  // The last seed requested or, with --for or after an interrupt, the last seed reached.
  std::uint64_t last_seed = 0;
  std::string mistake;
  int jobs = 1;
  bool interrupted = false;    // also set while the sweep is running; the verdict is provisional
  bool stopped_early = false;  // at a violation or a run without a verdict; not with --keep-going
  std::uint64_t runs = 0;
  std::uint64_t violations = 0;
  std::uint64_t not_judged = 0;  // runs without a verdict, or in which a check could not decide
  std::uint64_t digest = 0;
  double seconds = 0;  // wall-clock time, summed over the shards
  std::vector<SweptScenario> scenarios;
  std::vector<Probe> probes;               // those with count 0 were never reached
  std::vector<std::string> needed_probes;  // the sweep does not pass without them
  std::vector<FaultPair> fault_pairs;      // all pairs that could occur in one run, sorted
  std::vector<Failure> failures;           // sorted by check and place
  std::vector<KeptFailure> kept;           // sorted by file
  std::string program;                     // the name of the program whose nodes were swept
  SystemId system;                         // identifies the programs under test, if any
  std::optional<SourceLine> source;        // where `program` hands its nodes to quorate
  std::string version;                     // quorate's version; empty: unknown
  std::string commit;                      // empty: unknown
  std::string plan;                        // the seeds that were asked for, in words
  std::string scenario_noun = "scenario";
  Shards shards;
  std::optional<Resume> resume;
  UnshownMistake unshown;  // as in ReplayResult
  // Only for replicas under test.
  std::vector<std::string> not_looked_at;  // what no run has checked, one sentence each
  std::vector<RequestCount> requests;      // sorted
  Observations observations;
  EvidenceByPromise evidence;
  std::vector<JointFailures> joint_failures;  // sorted
  RunsWithFaults runs_with_faults;
  std::optional<FaultCounts> injected;  // nothing if any part of the result has not counted them
  std::vector<Drill> drills;            // only shard 1 runs drills, and only if it found no failure
  bool needs_drills = false;            // the sweep passes only if every drill is noticed
  std::optional<std::vector<std::string>> known_files;  // sorted, without their folder
  int grouping = 0;  // the version of the grouping rules; see FailureFile
  std::vector<std::string> allowed_warnings, denied_warnings;  // their names, or "all"
  double limit_seconds = 0;  // --for, summed over the shards; 0: none
  // For programs: the sweep's command, without the options that choose its seeds.
  std::string command;
  // What was tested, such as "cluster.json". Empty: unknown.
  std::string subject;
};

// A sweep gets the first of these verdicts that applies.
enum class SweepVerdict {
  violated,
  incomplete,
  interrupted,
  worthless,
  undecided,
  probes_missed,
  drills_missed,
  warnings_denied,
  passed
};
SweepVerdict verdict_of(const SweepResult& sweep);
std::string_view to_text(SweepVerdict verdict);

// These two follow a link. They return null if there is none.
const Failure* failure_of(const KeptFailure& kept, const SweepResult& sweep);
const KeptFailure* kept_of(const Failure& failure, const SweepResult& sweep);

// Returns whether the failure's file has a run that still shows it, and fails the sweep. Reports
// then show that run.
bool is_told_by_file(const Failure& failure, const SweepResult& sweep);

std::uint64_t runs_of(const Failure& failure);
// Returns the scenario and the seed of the run that reports and files have.
std::pair<std::string, std::uint64_t> told_run_of(const Failure& failure, const SweepResult& sweep);

// Returns the violation that a story is about, or null.
const Violation* first_violation(const std::optional<ReplayResult>& story);

// Returns the scenario's key in Rates, which does not depend on how its path was typed.
const std::string& rate_name(const SweptScenario& scenario);
// Returns the failure's rate in each scenario that has runs; for a failed test, only in the
// scenarios in which it failed. If `failure` is null, all rates are zero.
Rates rates_of(const Failure* failure, const SweepResult& sweep);

// Returns whether the failure needs an extreme speed, occurred at no other speed, and the sweep
// allows such failures.
bool is_tolerated(const Failure& failure);
// Returns whether the failure does not fail the sweep.
inline bool is_accepted(const Failure& failure) {
  return failure.is_known || is_tolerated(failure);
}
// Returns whether the failure is a known assertion failure after which runs continue.
bool is_passed_over(const Failure& failure, const SweepResult& sweep);
// Returns the number of failed runs whose failures are all known, in one scenario or in all.
std::uint64_t known_runs(const SweepResult& sweep, std::optional<std::size_t> scenario = {});
// Returns how many runs of the scenario were ended by a failure. A failure does not count if
// is_passed_over() is true for it.
std::uint64_t ended_runs(const SweepResult& sweep, std::size_t scenario);

// Returns whether the result includes all shards, and none was interrupted or stopped early.
bool is_whole(const SweepResult& sweep);

// If the swarms of programs have had few runs, returns the command that sweeps further seeds.
// Otherwise returns an empty string.
std::string longer_sweep(const SweepResult& sweep);

// Returns a sentence if the sweep has taken noticeably longer than --for, and otherwise "".
std::string overrun_text(const SweepResult& sweep);

// Returns whether the check tests a scenario's `expect`.
inline bool is_expectation(const std::string& check) { return check.starts_with("expect_"); }

// FNV-1a: the same on every machine and in every release.
std::uint64_t fingerprint_of(std::string_view text);
// Returns an id such as "always_logs_match-5f3a09c1", which is stable across sweeps and safe as a
// file name.
std::string failure_id(const std::string& check, const std::string& place);

// The needed probes that no run reached.
std::vector<std::string> missed_probes(const SweepResult& sweep);

// Returns a sentence about a kind of request that was often sent and never answered, which makes a
// clean sweep worthless. Empty if there is none.
std::string never_answered(const SweepResult& sweep);

// Returns a sentence about the runs without a verdict, which leave a sweep undecided. Empty if
// there are none.
std::string given_up_text(const SweepResult& sweep);

// Returns a sentence if the sweep is undecided for one of two reasons: a promise has no evidence,
// or known failures ended all runs (or all runs with faults, or all runs of one test). Returns an
// empty string otherwise, and whenever is_whole(sweep) is false.
std::string unjudged_text(const SweepResult& sweep);

// Returns the 95 % upper confidence bound of the failure rate, given the number of clean runs. If
// there are swarms, only their runs count. Returns nullopt after a violation, even a known one, or
// with a FaultNotice. For `quorate test`, the bound applies to each test that passed, and known
// failures of other tests do not matter.
std::optional<double> failure_rate_bound(const SweepResult& sweep);

}  // namespace quorate::reports
