// The result of a sweep, or of several shards merged: plain data, and what follows from it.
//
// Nothing that can be derived is stored, so a merged result needs no more than sums and unions to
// equal the result of a single sweep.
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
#include "reports/model/result.h"
#include "reports/model/system_id.h"
#include "sim/support/endings/source_line.h"

namespace quorate::reports {

// The run of a scenario that had the most events; of equal ones, that with the lowest seed.
struct LongestRun {
  std::uint64_t events = 0;
  std::uint64_t seed = 0;
};

// The runs of a scenario that could not be made to their end.
struct GivenUp {
  static constexpr std::size_t kMostNamed = 10;

  struct Run {
    std::uint64_t seed = 0;
    std::string reason;
    std::string repro;             // the command that makes it again
    std::vector<Clue> waits = {};  // of its threads; only the first run has them
  };

  std::uint64_t runs = 0;
  std::uint64_t seed = 0;       // the lowest
  std::vector<Run> named = {};  // ascending; the lowest kMostNamed. None in results of 0.2.0
};

// The run with the lowest seed among those of a scenario that have raised one warning.
struct WarnedRun {
  std::uint64_t seed = 0;
  std::string repro;
};

struct SweptScenario {
  std::string file;  // as it was named on the command line
  std::string about;
  std::uint64_t runs = 0;
  std::uint64_t violations = 0;       // runs with at least one
  std::uint64_t digest = 0;           // over all its runs, whatever their order
  double seconds = 0;                 // processor time of its runs
  std::optional<ReplayResult> first;  // the story of its lowest broken seed
  // Faults of the scenario that in no run struck before the last client was done.
  std::vector<std::string> idle_faults = {};
  std::string path = {};          // of its file; relative if that is below the working directory
  std::uint64_t fingerprint = 0;  // of its contents
  bool is_swarm = false;          // it draws its faults from the seed
  std::uint64_t events = 0;       // of all its runs
  LongestRun longest = {};
  GivenUp given_up = {};    // they have no verdict
  GivenUp unrepeated = {};  // they have passed, but the second run of always_repeats has not ended
  // Of the tests of `quorate test`.
  std::uint64_t together_of = 0;  // it runs that many scenarios before it as one command
  std::uint64_t skipped = 0;      // runs
  std::string skip_reason = {};   // of the first of those

  std::vector<FaultNotice> notices = {};  // those that apply to all its runs
  // The events of all its runs, plus the work of their programs. It is the same on every machine.
  std::uint64_t cost = 0;
  AimedFaults aimed_faults = {};
  std::map<std::string, WarnedRun> warned = {};  // by the warning's text; see is_about_one_run()
};

// The runs of one scenario that failed in the same way.
struct BrokenSeeds {
  static constexpr std::size_t kMostListed = 10'000;

  std::size_t scenario = 0;  // an index into SweepResult::scenarios
  std::uint64_t runs = 0;
  std::vector<std::uint64_t> seeds = {};  // ascending; the lowest kMostListed
  // The lowest that is none of Failure::extreme_runs. Such a run is enough to fail the sweep.
  std::optional<std::uint64_t> usual_seed = {};

  // The seed that reports describe in full.
  std::uint64_t told_seed() const { return usual_seed.value_or(seeds.front()); }
};

// The run of a failure that had the fewest events.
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
  std::vector<BrokenSeeds> broken = {};    // in the order of the scenarios; never empty
  std::optional<ReplayResult> first = {};  // the story of broken.front().told_seed()
  QuickestRun quickest = {};
  std::string shrunk = {};  // the quickest run as the text of a minimal scenario; may be empty
  bool is_rare = false;     // hardly any run near that one shows it; known once it is shrunk
  std::uint64_t extreme_runs = 0;  // with a speed or a hold that tests need not stand
  std::string message = {};        // its sentence in the shrunk run, or else in the quickest
  std::uint64_t shrunk_digest = 0;
  std::string test = {};  // of `quorate test`, which may have run among others; none up to 0.4.0
  std::vector<SeenMessage> messages = {};                 // sorted; they differ in more than digits
  std::optional<sim::endings::Signature> signature = {};  // of the quickest run; none up to 0.6.0
  std::set<std::set<std::string>> sources = {};  // the endings::lines_of() its runs; the first 50
};

// The runs of one scenario that had just these failures, two or more.
struct JointFailures {
  std::size_t scenario = 0;
  std::string check;
  std::vector<std::string> places;  // sorted
  std::uint64_t runs = 0;
};

struct RunsWithFaults {
  std::uint64_t finished = 0;          // a fault has struck, and all checks were made
  std::uint64_t ended_by_failure = 0;  // before or after their faults
};

// A file of the failure folder.
struct KeptFailure {
  std::string file;
  std::string check;
  std::string place;
  std::string commit;  // at which it was found
  bool is_new = false;
  bool was_mended = false;  // before this sweep
  bool is_played = false;
  std::optional<ReplayResult> story = {};  // if it was played and failed
  std::string version = {};                // of quorate, that wrote the file; empty: unknown
  // The runs that were searched for it because its own pass. With a story: until one failed.
  std::uint64_t nearby_runs = 0;
  bool is_rare = false;           // as of a Failure
  std::string shrunk = {};        // a minimal scenario that fails, where the file had none
  bool is_given_up = false;       // its own run has no verdict; then it is not played
  std::string reason = {};        // for that, where it is not a limit
  bool is_known = false;          // as its file says: the failure does not fail a sweep
  bool shows_another = false;     // its story is of another failure, which is not known
  std::string known_reason = {};  // the user's words
  Rates rates = {};               // of earlier sweeps
  bool is_cut_short = false;      // the time was up before the runs near it could show a fix
  std::string message = {};       // of its failure, if a run has shown that at its place
  // These have the same meaning as in the file. Only a known one has a `match`, which is then
  // named by `place`.
  std::string match = {}, role = {}, former_place = {};
  std::vector<std::string> functions = {}, listed_messages = {};
  std::string covered_by = {};  // a known file that covers the failure of this one
  std::optional<sim::endings::Signature> signature = {};  // as in the file, or as a run now has it
  std::string released_place = {};                        // as in the file
  std::string other_place = {};  // with `shows_another`: the place of that other failure

  bool is_accepted() const { return (is_known || !covered_by.empty()) && !shows_another; }
  bool fails_sweep() const { return story && !is_accepted(); }
};

// In how many runs two kinds of fault both struck while clients were at work.
struct FaultPair {
  std::string one;
  std::string other;
  std::uint64_t runs = 0;
};

// The requests to replicas under test that begin with one word.
struct RequestCount {
  std::string verb;
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;
};

// Shards are numbered from 1. A sweep that was not split is shard 1 of 1.
struct Shards {
  static constexpr std::uint64_t kMost = 100'000;

  std::uint64_t count = 1;
  std::vector<std::uint64_t> included = {1};  // their runs are in this result; ascending
  std::vector<std::uint64_t> missing = {};    // after a merge: absent or interrupted; ascending
};

// What tells whether an interrupted sweep can be continued: the code must still be the same.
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
  std::uint64_t last_seed = 0;  // the last one asked for; with --for, or interrupted, reached
  std::string mistake;
  int jobs = 1;
  bool interrupted = false;    // or still running: the verdict so far
  bool stopped_early = false;  // at a violation or a run given up, without --keep-going
  std::uint64_t runs = 0;
  std::uint64_t violations = 0;
  std::uint64_t not_judged = 0;  // runs given up, or of which one check could say nothing
  std::uint64_t digest = 0;
  double seconds = 0;  // by the wall clock; of several shards, the sum
  std::vector<SweptScenario> scenarios;
  std::vector<Probe> probes;               // those with count 0 were never reached
  std::vector<std::string> needed_probes;  // the sweep does not pass without them
  std::vector<FaultPair> fault_pairs;      // all that could meet, sorted
  std::vector<Failure> failures;           // sorted by check and place
  std::vector<KeptFailure> kept;           // sorted by file
  std::string program;                     // whose nodes were swept
  SystemId system;                         // of programs
  std::optional<SourceLine> source;        // where that program hands its nodes to quorate
  std::string version;                     // of quorate; empty: before 0.2.0
  std::string commit;                      // empty: unknown
  std::string plan;                        // the seeds that were asked for, in words
  std::string strategy = "uniform";        // another one only in results of release 0.1
  std::string scenario_noun = "scenario";
  Shards shards;
  std::optional<Resume> resume;
  UnshownMistake unshown;  // as in a replay
  // Of replicas under test only.
  std::vector<std::string> not_looked_at;  // by any run, a sentence each
  std::vector<RequestCount> requests;      // sorted
  Observations observations;
  EvidenceByPromise evidence;  // none in results of 0.3.0
  // Results of earlier releases have none of these.
  std::vector<JointFailures> joint_failures;  // sorted
  RunsWithFaults runs_with_faults;
  std::vector<Drill> drills;  // only shard 1 makes them, and only if it has found nothing
  bool needs_drills = false;  // the sweep does not pass unless each is noticed
  std::optional<std::vector<std::string>> known_files;  // sorted, without their folder
  int grouping = 0;  // the rules that gave its failures their places
  std::vector<std::string> allowed_warnings, denied_warnings;  // their names, or "all"
  // If the swarms have had few runs, the command that goes on with further seeds. It is not stored.
  std::string longer_sweep;
};

// The first of these that applies.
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

// How a kept failure has changed since the sweep before.
// `changed`: it passes, but it was too rare, or the time too short, for that to show a fix.
enum class KeptState {
  is_new,
  still_failing,
  failing_again,
  changed,
  mended,
  still_mended,
  not_played
};
KeptState state_of(const KeptFailure& kept, const SweepResult& sweep);
std::string_view to_text(KeptState state);  // for JSON
std::string_view words_for(KeptState state);

// The counterpart with the same check and place, or null.
const Failure* failure_of(const KeptFailure& kept, const SweepResult& sweep);
const KeptFailure* kept_of(const Failure& failure, const SweepResult& sweep);

std::uint64_t runs_of(const Failure& failure);

// Returns the violation that a story is about, or null.
const Violation* first_violation(const std::optional<ReplayResult>& story);

// The key of a scenario's rate, which does not depend on how its path was typed.
const std::string& rate_name(const SweptScenario& scenario);
// In each scenario that has runs, or in those that run its test. `failure` may be null.
Rates rates_of(const Failure* failure, const SweepResult& sweep);
// Nothing for a part of a sweep.
std::optional<Jump> jump_of(const KeptFailure& kept, const SweepResult& sweep);

// It needs nothing but an extreme speed, has shown at no other, and the sweep allows that.
bool is_tolerated(const Failure& failure);
// It is tolerated; or its file says so, and its rate has not jumped.
bool is_known(const Failure& failure, const SweepResult& sweep);
// A known assertion, which ends no run.
bool is_passed_over(const Failure& failure, const SweepResult& sweep);
// The violated runs, of all scenarios or of one, of which each failure is known.
std::uint64_t known_runs(const SweepResult& sweep, std::optional<std::size_t> scenario = {});
// The runs of a scenario that a failure has ended. Passed-over assertions do not count.
std::uint64_t ended_runs(const SweepResult& sweep, std::size_t scenario);

// All its shards have finished.
bool is_whole(const SweepResult& sweep);

// The check is about a scenario's `expect`.
inline bool is_expectation(const std::string& check) { return check.starts_with("expect_"); }

// FNV-1a: the same on every machine and in every release.
std::uint64_t fingerprint_of(std::string_view text);
// "always_logs_match-5f3a09c1": names a failure from one sweep to the next. Safe as a file name.
std::string failure_id(const std::string& check, const std::string& place);

// The needed probes that no run reached.
std::vector<std::string> missed_probes(const SweepResult& sweep);

// A sentence on a request that was often asked and never answered, which makes a clean sweep
// worthless. Empty if there is none.
std::string never_answered(const SweepResult& sweep);

// A sentence on the runs that were given up, which leave a sweep undecided. Empty without any.
std::string given_up_text(const SweepResult& sweep);

// A sentence on the promises of which nothing was checked, or on known failures that have ended all
// runs, all with faults or all of one test. Either leaves a sweep undecided. Empty without any, and
// for a part of a sweep.
std::string unjudged_text(const SweepResult& sweep);

// The greatest failure rate at which this many clean runs still have a chance of 5 %. Where there
// are swarms only their runs count. Of tests, it holds for each one that has passed. Nothing after
// a violation, even a known one, or with a FaultNotice.
std::optional<double> failure_rate_bound(const SweepResult& sweep);

}  // namespace quorate::reports
