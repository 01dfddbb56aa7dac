// The user's own test: a system's commands `test`, `finally` and `agree`, during one run.
//
// Copies of `test` run during the faults. After those a node must answer one more copy. Then the
// nodes get a few failovers of quiet; then `finally` runs, and then `agree`. A fault that waits for
// an event may strike even then, and a command that it has disturbed is not judged.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

inline constexpr About kTestPasses{"always_test_passes", "", kAnyLeader,
                                   "no copy of the command `test` ends with an error"};
inline constexpr About kFinallyPasses{
    "always_finally_passes", "", kAnyLeader,
    "after the faults the command `finally` exits with 0 within `recover_within_ms`"};
inline constexpr About kAgreesAtEnd{
    "always_agrees_at_end", "", kAnyLeader,
    "after the faults the command `agree` prints the same on all nodes within `recover_within_ms`"};

class OwnChecks {
 public:
  explicit OwnChecks(const ProgramRun& run);

  // Before the first step: how many copies of `test` the scenario asks for.
  void begin(std::uint32_t copies);
  // At each of the stranger's alarms, some of which are its own.
  void wake();
  // That machine has had a turn. Returns whether it is one of the test's, and no client's.
  bool look(Party machine);
  // A node has sent something to that client's machine.
  void answered(Party machine);
  // After look(). False: it is not the exit of one of its commands.
  bool take(Party machine, const Exit& exit);
  // See Cluster::goes_on_at_end().
  bool goes_on(bool can_recover);
  // Whether the faults are over, and a command is yet to judge the nodes.
  bool is_ending() const { return stage_ != Stage::faults && stage_ != Stage::done; }
  // Whether `finally` or `agree` has failed the run by not ending.
  bool has_hung() const { return has_hung_; }
  void add_coverage(Coverage& to) const;

 private:
  using Failure = ObservedOutput::Failure;
  enum class Stage : std::uint8_t { faults, last_copies, recovery, quiet, finally, agree, done };
  // On a client's machine.
  struct Copy {
    Time starts_at = Time::never();
    std::uint64_t id = 0;  // 0: it does not run
    bool was_answered = false;
  };
  // Of `agree` on one node.
  struct Statement {
    std::unique_ptr<Channel> command;
    std::string output = {};
    std::optional<std::string> error = {};  // nothing: it runs; empty: it has exited with 0
  };

  Time now() const { return run_.world.now(); }
  std::uint64_t draw(std::uint64_t bound);
  void enter(Stage stage);
  void start_later(Copy& copy, std::int64_t most_us);
  void start(Party machine, const SystemCommand& command, std::uint64_t id);
  void stop(Party machine, const std::string& remark);
  Failure failure_of(Party machine, const Exit& exit, const std::string& whose);
  void count_copy(Party machine, bool has_ended);
  void end_copies(Time faults_over_at, bool can_recover, bool is_overdue);
  void judge_recovery(Time faults_over_at, bool can_recover, bool is_overdue);
  void judge_finally(bool is_disturbed, bool is_overdue);
  void compare_nodes(bool is_overdue);
  std::string disagreement(NodeSet peers) const;
  void count_agreement();

  const ProgramRun run_;
  const System& system_;
  const Duration failover_, recover_within_;
  Stage stage_ = Stage::done;
  bool has_hung_ = false;
  Time stage_began_at_, ticks_at_, round_at_;
  std::map<Party, Copy> copies_;
  std::uint64_t last_id_ = 0, draws_ = 0;
  std::optional<Time> answered_at_;        // when a node last sent something to a copy
  bool has_tried_again_ = false;           // a copy has used the network in Stage::recovery
  std::optional<Failure> finally_error_;   // as in Statement
  std::map<Party, Statement> statements_;  // of the round that has begun at `round_at_`
  int round_number_ = 0;                   // so that late exits are known
  reports::PromiseEvidence tested_{"start", 0, 0, "no copy has ended, or got a byte from a node"};
  reports::PromiseEvidence audited_{"check"};
  reports::PromiseEvidence compared_{"comparison"};
};

}  // namespace quorate::sim::program
