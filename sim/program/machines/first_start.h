// What precedes a run's time 0: the nodes' set-up, their first start in the order of the key
// `after`, and the warm-up.
//
// Without `init`, `ready`, `start_apart_ms`, `image`, roles and `warm_up_ms`, the faults and
// clients of every run begin together with `run`. With only `warm_up_ms`, some runs of
// `early_crashes` and `partitions` skip the warm-up. None does with "without": "first_start", with
// `answers_within_ms`, with `finally` but no `client`, or if `warm_up_ms` is more than half of
// `recover_within_ms`.
//
// In a run that skips the warm-up, a node of a cluster may give up as a spare may, until it has
// answered a client, or half of `recover_within_ms` has passed after the faults.
#pragma once

#include <deque>

#include "reports/model/difference.h"
#include "sim/program/machines/machines.h"
#include "sim/program/output/output_tail.h"

namespace quorate::sim::program {

// A backend derives from this class, and reports to it what the programs do. The functions throw
// CannotRun, or FaultySystem if a step never succeeds. If a node ends and may not restart, they
// return early, and set WarmUp::failure.
class FirstStart : public ProgramEvents, public CalmMachines {
 public:
  // `system` must outlive this object.
  explicit FirstStart(const System& system);

  // Waits for the end of a command of `setup`, which has just been started.
  void finish_setup(Party node, const SystemCommand& command);
  // Starts all nodes except the spares, and returns when they are ready.
  void start_roles();
  // Lets `warm_up_ms` pass, calls `write_data`, and then lets as much pass as the backend needs.
  void warm_up(const std::function<FirstData()>& write_data);

  const System& system() const override { return system_; }
  void wait(Duration longest, const std::function<bool()>& is_done) override;
  // Starts the node's `agree`, and returns its standard output. Requires that it has that command.
  virtual std::unique_ptr<Channel> start_agree(Party node) = 0;
  bool has_failed() const { return !reported_.failure.empty(); }

  const WarmUp& reported() const { return reported_; }
  void transmitted(Party from, Party to) { reported_.partners.add(from, to); }

  void exited(Party machine, const Exit& exit) override;
  void printed(Party machine, CommandId command, std::string_view process,
               std::string_view line) override;
  void logged(NodeId node, const std::string& line) override;
  void asserted(Party machine, const std::string& process, std::string_view line) override;

 protected:
  static constexpr Duration kLongestSetup = milliseconds(600'000);  // the limit for one command

  virtual void start_node(Party node, const std::vector<SystemCommand>& commands) = 0;
  virtual void start_step(Party node, const SystemCommand& command) = 0;
  virtual void kill(Party node) = 0;
  // Runs the programs until `end`, or until must_stop() is true.
  virtual void run_until(Time end) = 0;
  // Called at the end of the warm-up. It may call pass_time().
  virtual void settle() {}
  // Returns the differences that may explain the failure of a node that has printed `output`.
  virtual reports::Differences differences(Party /*node*/, const ObservedOutput& /*output*/) const {
    return {};
  }

  bool must_stop() const { return !ended_.empty() || (is_done_ && is_done_()); }
  // Runs the programs until `end`, or until a command ends or a node is restarted.
  void pass_time(Time end);

 private:
  // A command that is tried, with growing pauses, until it succeeds.
  struct Step {
    Party node = 0;
    const SystemCommand* command = nullptr;  // null for a step that only waits (see end_of_wait())
    std::string key = {};
    Duration pause = milliseconds(10);
    Time began_at = Time::never();
    Time tries_at = {};  // the time of the next try; Time::never() while the command runs
    std::uint64_t failures = 0;
    bool starts_node = false;  // the step starts the node, and then waits for `start_apart_ms`
  };
  // The start of one role, or the `init` that follows all roles.
  struct Stage {
    NodeSet nodes = 0, after = 0;
    std::deque<Step> steps = {};
    bool has_begun = false;

    bool runs_on(Party node) const {
      return !steps.empty() && steps.front().node == node &&
             steps.front().tries_at == Time::never();
    }
  };
  // A first start that fails has no trace, so its error message quotes the last lines.
  struct Node {
    OutputTail own_lines, step_lines;
    ObservedOutput output;
    Time started_at, printed_at;
    Time restarts_at = Time::never();
    int restarts = 0;
  };

  void plan_stages();
  Time advance(Stage& stage);
  Time end_of_wait(const Stage& stage, Time began_at) const;
  void start(Party node);
  void take_exit(Party node, Exit exit);
  void end_try(Stage& stage, const Exit& exit);
  void fail(Party node, const Exit& exit);
  std::string explained(Party node, const std::string& problem);
  [[noreturn]] void complain(Party node, const std::string& problem);

  const System& system_;
  const LogReader log_reader_;
  std::map<Party, Node> nodes_;
  std::vector<Stage> stages_;  // the stages that are not over
  NodeSet ready_ = 0;
  std::vector<std::pair<Party, Exit>> ended_;
  std::function<bool()> is_done_;  // set during wait()
  WarmUp reported_;
};

}  // namespace quorate::sim::program
