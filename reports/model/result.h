// What came out? The shape of every result, as plain data.
//
// sim fills these in; the writers of this folder make text, JSON and JUnit XML of them. Nothing
// here knows of worlds, nodes or threads. Times of the simulated world are virtual microseconds
// (`at_us`); times of this machine are in seconds or microseconds as the name says.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/check_result.h"
#include "reports/model/clue.h"
#include "reports/model/confirmation.h"
#include "reports/model/cycle.h"
#include "reports/model/difference.h"
#include "reports/model/fault_notice.h"
#include "reports/model/needed_hold.h"
#include "reports/model/observation.h"
#include "reports/model/other_run.h"
#include "reports/model/promise_evidence.h"
#include "reports/model/short_story.h"
#include "reports/model/why_result.h"
#include "sim/support/endings/finding.h"

namespace quorate::reports {

// One broken property of one run.
struct Violation {
  std::string check;                    // always_..., eventually_..., expect_..., or invariant
  std::string sentence;                 // what was broken, for a person
  std::int64_t at_us = 0;               // when
  std::vector<std::string> last_lines;  // its story: the lines of the trace that matter most
  std::string clause = {};              // of the fault model, on which the check rests: "S1"
  std::string clause_says = {};         // its title; both empty where the check rests on none
  // "guarantee": the check uses only disks, wires and clients. "diagnostic": it looks into the
  // node. Empty: neither.
  std::string tier = {};
  std::vector<std::uint64_t> story_events = {};    // the number of each of those lines
  std::uint64_t event = 0;                         // where things went wrong; 0: it is not known
  std::optional<std::int64_t> stalled_at_us = {};  // of a check of liveness: when progress stopped
  std::vector<std::string> standings = {};         // of each node at `at_us`
  std::vector<std::string> stack = {};             // of a crash
  Cycle cycle = {};                                // of transactions that have no order
  std::vector<Clue> waits = {};                    // of the threads of a hang
  std::vector<Clue> trail = {};                    // of the value that is missed, on the disks
  std::string followed = {};                       // or of this text, which the user has chosen
  std::vector<Clue> holds = {};                    // of threads, without which the run passes
  std::string needed_speed = {};  // "a very slow machine": that alone causes it, without any hold
  bool is_tolerated = false;      // such a failure does not fail this sweep
  std::vector<NeededHold> needed_holds = {};  // of a test: `holds`, in the terms of its author
  std::int64_t margin_us = 0;  // the least length of a long hold that causes it; 0: it needs none
  sim::endings::Finding finding = {};  // its frames are only the user's
  std::string advice = {};             // the setting to change, in case this is not a bug
};

// The check of `quorate test`. Such a failure belongs to one scenario, which is its test.
inline constexpr const char* kTestCheck = "always_passes";

// The check of programs' own assertions. The place of such a failure is its message.
inline constexpr const char* kAssertionCheck = "always_assertions_hold";

// How often something worth reaching was reached.
struct Probe {
  std::string name;  // sometimes_...
  std::uint64_t count = 0;
};

// Those probes, and the observations that have a probe_name().
std::vector<Probe> all_probes(std::vector<Probe> probes, const Observations& observations);

// What the clients were told.
struct Answers {
  std::uint64_t ok = 0;
  std::uint64_t timeout = 0;  // fate unknown
  std::uint64_t error = 0;    // nothing has happened
  std::uint64_t lost = 0;     // the connection broke before the answer
};

// A mistake that made no difference, or none that a check would catch.
struct UnshownMistake {
  bool changes_nothing = false;  // the run is the same without it
  std::string shown_by;          // the command of a run that a check catches; empty: none is known
};

// In `not_judged`: the run has no verdict. Unless another reason is given, it is kAtLimit.
inline constexpr std::string_view kTooLong = "the whole run";
inline constexpr const char* kAtLimit = "the simulator's limit of events or CPU time";

struct ReplayResult {
  std::string scenario;  // the file
  std::string about;
  std::uint64_t seed = 0;
  std::string mistake;  // empty: the sound core
  std::uint64_t digest = 0;
  std::int64_t virtual_us = 0;
  std::uint64_t happenings = 0;
  std::uint64_t faults = 0;
  std::uint64_t committed = 0;  // records on a quorum at the end
  std::string cluster;  // "1 leader, 2 followers; quorum 3 of 3 nodes: the leader and 2 acks"
  std::vector<std::string> variations;  // that this seed has on
  Answers answers;                   // to the workload's requests
  std::uint64_t added_requests = 0;  // by checks
  std::vector<Probe> probes;  // those reached
  std::vector<Violation> violations;
  std::string repro;               // the command that plays it again
  std::string history_lines = {};  // what its clients saw (history_lines.h); when asked for
  std::string history = {};        // the file where that stands; empty: in none
  std::string shrink = {};         // the command that writes the least that is broken so
  std::vector<std::string> never_struck = {};  // faults whose moment never came
  std::vector<std::string> struck_late = {};   // faults after the last client was done
  // Where a mistake was switched on and no check caught it.
  UnshownMistake unshown = {};
  std::string not_judged = {};  // the check that had too much to look through; empty: none
  std::string explain = {};     // the command that says why it fails
  std::optional<Why> why = {};  // when asked for
  std::string page = {};        // the file that shows it; empty: none does
  std::vector<std::string> build_ids = {};  // as in sim/harness/check/coverage.h
  std::string reason = {};                  // for `not_judged`, where that is not a limit
  Observations observations = {};
  EvidenceByPromise evidence = {};  // of a run that has passed
  std::optional<Confirmation> real = {};
  std::optional<OtherRun> other_run = {};  // of a kept failure
  std::vector<FaultNotice> notices = {};
  // Of its first violation. In a sweep it may tell of a shrunk copy of the run.
  std::optional<ShortStory> short_story = {};
  std::string saved_repro = {};  // the command that replays the file in which a sweep has saved it
  std::vector<ShortStory::Node> nodes = {};  // only if the run has no verdict
  std::string subject = {};                  // as in SweepResult
  Differences differences = {};              // only if the run has failed, or has no verdict

  bool is_given_up() const { return violations.empty() && not_judged == kTooLong; }
};

struct MistakeResult {
  std::string name;
  std::string rule;    // the decision that it gets wrong
  std::string about;   // what it does, in a sentence
  std::string source;  // where it was made
  // Filled in by a search only; the first five tell of the first starting seed that found it.
  std::optional<std::uint64_t> found_after_seeds;
  std::string check;  // which check caught it
  std::string sentence;
  std::uint64_t seed = 0;
  std::string repro;
  bool is_searched = false;  // it was found, or all seeds were played: no interruption came before
  // By starting seed: how many seeds it took from there, nothing where all were played in vain.
  std::vector<std::optional<std::uint64_t>> seeds_by_start = {};
  // The middle one of those; of an even number the greater of the two in the middle. What was not
  // found is greater than all others, so nothing here says: from half of the starts, or more.
  std::optional<std::uint64_t> median_seeds = {};
  std::string profile = {};  // of the scenarios in which it can show
  // Processor time by starting seed, whether it was found or not, and the median as above.
  std::vector<std::uint64_t> us_by_start = {};
  std::uint64_t median_us = 0;
};

struct MistakesResult {
  bool searched = false;
  std::uint64_t max_seeds = 0;
  std::uint64_t first_seed = 0;
  std::uint64_t starts = 1;  // from so many starting seeds each was searched for
  std::string scenario;
  double seconds = 0;
  bool interrupted = false;  // Ctrl-C: what was found so far
  std::vector<MistakeResult> mistakes;
};

struct ListedScenario {
  std::string name;
  std::string profile;
  std::string about;
  std::string file;
  bool is_default = false;  // a sweep that names no scenario runs it
};

// The scenarios that come with quorate, or those of them that were asked for.
struct ScenariosResult {
  std::string folder;  // of their files; empty: they are built in
  std::vector<ListedScenario> scenarios;
  std::string first_replay = {};  // the command that runs the first of them
  std::size_t excerpt_of = 0;       // how many there are, if only one screen is to be shown
};

struct DemoWrite {
  std::uint64_t lsn = 0;
  std::string answer;  // "OK", or the error that the client was told
  std::int64_t took_us = 0;
};

// A leader that was killed with an entry on its disk alone, and what became of that.
struct DemoFailover {
  std::string old_leader;
  std::uint64_t old_generation = 0;
  std::uint64_t cut_lsn = 0;  // of the entry, in the log of the old leader
  std::string new_leader;
  std::uint64_t new_generation = 0;
};

// The lesson, played by real processes.
struct DemoResult {
  std::uint32_t followers = 0;
  std::string quorum;              // the rule
  int acks_needed = 0;             // Q
  std::vector<std::string> about;  // what is shown, a sentence each
  std::vector<std::string> lines;  // what happened, in order
  std::vector<DemoWrite> writes;
  std::uint64_t committed = 0;  // of those, in the end
  std::string simulated;        // the command that shows the same in the simulator
  std::optional<DemoFailover> failover;
  std::string failure;  // what did not come out as it must; empty: nothing
};

// A real cluster that was killed again and again under load.
struct StressResult {
  std::uint64_t seed = 0;
  std::uint32_t followers = 0;
  int acks_needed = 0;               // Q
  std::string election;              // the rule by which nodes elect their leader; empty: one leads
  std::uint64_t snapshot_bytes = 0;  // a log grows by so much before a snapshot; 0: none is taken
  std::uint32_t clients = 0;
  bool redis_benchmark = false;      // it was further load
  std::uint64_t benchmark_runs = 0;  // how often it was begun: an error ends it
  bool interrupted = false;
  double seconds = 0;  // under load
  std::uint64_t kills = 0;
  std::uint64_t leader_kills = 0;  // of those
  std::uint64_t restarts = 0;
  std::uint64_t rejoined = 0;        // follower restarts that the leader heard of in that life
  std::uint64_t never_rejoined = 0;  // killed again before, or while the leader was away
  std::uint64_t torn_tails = 0;      // found and cut at a start after SIGKILL
  std::uint64_t snapshots_taken = 0;
  std::uint64_t snapshots_installed = 0;  // by a node that lacked what the others had dropped
  Answers answers;
  std::int64_t slowest_us = 0;  // answer
  std::int64_t deadline_us = 0;
  std::int64_t allowance_us = 0;
  std::uint64_t records = 0;          // in each log at the end
  std::uint64_t foreign_records = 0;  // those of them that redis-benchmark wrote
  std::vector<std::string> checked;   // what holds, a sentence each
  std::string failure;                // what was broken first; empty: nothing
  std::string folder;                 // logs and outputs, kept after a failure
};

// A fault of a scenario; how it is made for real, or why it can't be: one of the two is empty.
struct RealFaultResult {
  std::string fault;
  std::string made_by;
  std::string why_not;
};

// The first thing that a simulated and a real world did not decide alike.
struct Parting {
  std::string kind;  // record, answer, ack, or process: how far the world came
  std::string about;
  std::string simulated;
  std::string real;
};

// One scenario, played in both worlds.
struct RealReplayResult {
  std::string scenario;  // the file
  std::string about;
  std::uint64_t seed = 0;
  std::string cluster;               // as of a replay
  std::string outcome;               // agrees, differs, holds, broken, not_for_real
  std::vector<std::string> why_not;  // reasons beyond single faults, sentences
  std::vector<RealFaultResult> faults;
  // What was compared; 0 when nothing was.
  std::uint64_t records = 0;  // of all logs
  std::uint64_t answers = 0;
  std::uint64_t acks = 0;  // of all followers, one an LSN
  std::optional<Parting> parting;
  // Of nodes that elect their leader, played: what was judged at the end, whoever led. It `holds`
  // where the worlds part, which they may; where it does not, `broken` says what.
  std::vector<std::string> owed;
  std::string broken;
  bool is_only_unexpected = false;  // `broken` is just the scenario's own expectation
  std::string waited_for;          // what the real world did not do in time; empty: nothing
  std::uint64_t plays = 0;         // of the real world
  std::int64_t late_us = 0;        // how late this machine was at the most
  std::vector<std::string> notes;  // on plays that did not count
  std::string simulated;           // the command that shows the simulated world
};

struct BenchResult {
  double us_per_committed_write = 0;
  double floor_us_per_committed_write = 0;
  double ratio_to_floor = 0;
  double seeds_per_second_per_core = 0;
  double allocations_per_committed_write = 0;
  double happenings_per_committed_write = 0;
  double faults_per_seed = 0;
  double snapshot_us = 0;  // copying a running world
  std::uint64_t writes = 0, seeds = 0;
  double crc_ns_per_record = 0;  // of record_bytes
  std::uint64_t record_bytes = 0;
  // Of the profile replicated_log: three nodes that elect their leader.
  double elected_us_per_committed_write = 0;    // asked of the leader ...
  double forwarded_us_per_committed_write = 0;  // ... or of a follower, who passes it on
  double elected_seeds_per_second_per_core = 0, elected_faults_per_seed = 0;
  // Of three Replicas that do as little as they can.
  double replica_us_per_committed_write = 0, replica_floor_us_per_committed_write = 0;
  // Of three `quorate node` as ordinary programs. 0: this machine can't run those.
  double program_us_per_committed_write = 0, program_floor_us_per_committed_write = 0;
};

// Of runs of a system of programs. Times are processor times.
struct SystemBenchResult {
  struct Program {
    std::string name;
    double starts_per_run = 0, calls_per_run = 0, own_code_percent = 0;
  };

  std::uint64_t runs = 0;
  double set_up_seconds = 0;  // with the warm-up and a first run, which is not among the others
  double ms_per_run = 0;
  double virtual_seconds_per_second = 0;
  double calls_per_run = 0;
  double clock_readings_per_run = 0;  // those that are no calls
  double own_code_percent = 0;
  std::vector<Program> programs;  // the most costly first
};

// What the clients of a real cluster saw, or those of the bare floor.
struct RealBenchFigures {
  double commits_per_second = 0;
  double p50_us = 0;
  double p99_us = 0;
  std::uint64_t commits = 0;  // of all rounds together
};

struct RealBenchCase {
  std::uint64_t clients = 0;
  bool synced = false;
  RealBenchFigures ours;
  RealBenchFigures floor;
  double share_of_floor = 0;
};

// A real cluster beside the floor of this machine.
struct RealBenchResult {
  std::uint64_t followers = 0;
  std::uint64_t value_bytes = 0;
  std::uint64_t rounds = 0;  // of each of the two; the figures are medians
  double seconds_per_round = 0;
  std::string folder;       // where the logs were
  std::string file_system;  // empty: not known
  bool interrupted = false;
  std::vector<RealBenchCase> cases;
};

}  // namespace quorate::reports
