// Runs a system's own checks, the commands `test`, `finally` and `agree`, and checks that its nodes
// recover.
//
// Copies of `test` run during the faults, and afterwards a node must answer one more copy. Then the
// nodes must be up and ready, and are left alone for a few times `failover_ms`. Then `finally`
// runs, and then `agree`. A fault that waits for an event may be injected even that late; all
// checks that follow the faults are then repeated. Last, a few seeds leave the nodes idle for a
// while, and repeat those checks once more.
#pragma once

#include <deque>
#include <map>
#include <string>

#include "sim/program/cluster/agreement.h"
#include "sim/program/cluster/drill.h"
#include "sim/program/cluster/recovery.h"

namespace quorate::sim::program {

inline constexpr About kTestPasses{"always_test_passes", "", kAnyLeader,
                                   "no copy of the command `test` ends with an error"};
inline constexpr About kFinallyPasses{
    "always_finally_passes", "", kAnyLeader,
    "after the faults the command `finally` exits with 0 within `recover_within_ms`"};

class OwnChecks {
 public:
  // `lives` and `drill` must outlive this object.
  OwnChecks(const ProgramRun& run, NodeLives& lives, Drill& drill, bool may_idle);

  // Call it before the first step. `copies` is how many copies of `test` the scenario asks for.
  void begin(std::uint32_t copies);
  // Starts the copies that are due. Call it at each World::kBackendAlarm.
  void wake();
  // Call it whenever a machine has run. Returns whether the machine is one for `test` or `finally`,
  // rather than a client's or a node's.
  bool look(Party machine);
  // Notes that a node has sent bytes to this client's machine.
  void answered(Party machine);
  // Handles the exit and returns true if it is an exit of `test`, `finally`, `agree` or `ready`.
  // Call it after look().
  bool take(Party machine, const Exit& exit);
  // See Cluster::extra_load() and Cluster::continues_at_end().
  ExtraLoad extra_load(Time faults_over_at);
  bool must_continue(const Aftermath& aftermath);
  // Returns whether a round of extra_load() is under way.
  bool has_extra_requests() const { return !extra_requests_.empty(); }
  // Returns whether the faults are over, and the nodes are yet to be judged.
  bool is_ending() const { return stage_ != Stage::faults && stage_ < Stage::idle; }
  void add_coverage(Coverage& to) const;

 private:
  using Failure = ObservedOutput::Failure;
  enum class Stage : std::uint8_t {
    faults,
    last_copies,
    serving,
    recovery,
    finally,
    agree,
    idle,
    done
  };
  // A copy of `test`, which runs on a client's machine.
  struct Copy {
    Time starts_at = Time::never();
    std::uint64_t id = 0;  // 0 while no copy runs
    bool was_answered = false;
    std::size_t command = 0;  // an index into System::tests
  };
  struct CommandEnd {
    ProcessEnd end;
    Failure failure;  // without a sentence if the command has succeeded
    std::string summary;
  };

  Time now() const { return run_.world.now(); }
  std::uint64_t draw(std::uint64_t bound);
  void enter(Stage stage);
  void tick();
  bool has_waited(Duration so_long) const;
  void start_later(Copy& copy, std::int64_t most_us);
  std::string name_of(std::size_t command) const;
  std::vector<std::size_t> unanswered() const;
  std::size_t draw_command();
  void start(Party machine, const SystemCommand& command, CommandId which, std::uint64_t id);
  void stop(Party machine, const std::string& remark);
  // Returns how a copy of `test`, or `finally`, has ended.
  CommandEnd read_end(Party machine, const Exit& exit, const std::string& whose);
  void warn_of_ignored_failure(Party machine, const std::string& command) const;
  void count_copy(Party machine, bool has_ended);
  void count_survival();
  bool are_faults_past();
  void plan_extra_requests(NodeSet nodes);
  void end_copies();
  void watch_tries(Party machine);
  void judge_serving();
  void waive(std::string_view check) const;
  void await_recovery();
  void begin_last_checks();
  void judge_finally();
  void judge_agreement();
  void end_checks();
  void idle();
  bool has_failure_spoiled(const char* check);

  const ProgramRun run_;
  const System& system_;
  const Duration failover_, recover_within_;
  NodeLives& lives_;
  Drill& drill_;
  const bool may_idle_;
  Recovery recovery_;
  Agreement agreement_;
  Stage stage_ = Stage::faults;
  Aftermath aftermath_;  // a drill counts as a fault here
  Time judged_after_;    // the end of the faults, as it was when Stage::recovery began
  Time first_last_check_at_ = Time::never();
  std::uint64_t idle_from_event_ = 0;
  // The end of the idle period, which is treated like the end of a fault. It is 0 until the nodes
  // have been left idle.
  Time idled_until_;
  int requests_after_idling_ = 0;  // how many are yet to be sent
  Time stage_began_at_, ticks_at_, loads_at_, writes_again_at_;
  std::map<Party, Copy> copies_;
  std::uint64_t last_id_ = 0, draws_ = 0;
  std::deque<ExtraLoad> extra_requests_;  // the rest of the present round
  // By command: when a node last sent bytes to a copy of it.
  std::map<std::size_t, Time> answered_at_;
  // By command: when its last copy was started.
  std::vector<Time> started_at_ = std::vector<Time>(system_.tests.size());
  // In Stage::serving: whether a copy has tried the network, and when one first did so in the
  // second half of `recover_within_ms`, or later.
  bool has_tried_again_ = false;
  Time late_try_at_ = Time::never();
  // Nothing until `finally` has ended. It is judged once no fault is in force.
  std::optional<CommandEnd> audit_;
  reports::PromiseEvidence tested_{"start", 0, 0, "no copy has ended, or got a byte from a node"};
  std::vector<reports::PromiseEvidence> tested_by_command_{system_.tests.size(), tested_};
  reports::PromiseEvidence audited_{"check"};
  std::uint64_t checks_after_loss_ = 0, checks_after_damage_ = 0;
};

}  // namespace quorate::sim::program
