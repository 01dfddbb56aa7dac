#include "sim/program/suite/test_cluster.h"

#include "reports/words.h"
#include "sim/program/cluster/end_rules.h"
#include "sim/program/cluster/idle_server.h"
#include "sim/program/simulated/breakpoints.h"
#include "sim/program/simulated/disk_export.h"
#include "sim/program/simulated/waits.h"
#include "sim/run/black_box_cluster.h"
#include "sim/run/cannot_run.h"
#include "sim/run/recorder.h"

namespace quorate::sim::program {

namespace {

class TestCluster final : public BlackBoxCluster, FormatFaults {
 public:
  explicit TestCluster(const TestKind& kind)
      : kind_(kind), options_(kind.options), framework_(kind.command().framework) {}

  Checker& begin(const RunContext& run) override {
    machine_.reset();
    if (run.attempt == 0) exchanged_ = {};
    failure_details_ = {};
    test_ = run.scenario->cluster.own.get<TestKeys>().test;
    SystemCommand command = kind_.command().command;
    if (framework_ != nullptr) framework_->select(command.words, test_);
    timing_.begin(*run.scenario, *run.plan, [&](Exchanged& exchanged) {
      auto plain =
          std::make_unique<TestMachine>(kind_.command(), 0, options_.memory_mib, exchanged);
      plain->start(command, kind_.disk());
      plain->draw_settings(kSpeeds[0]);
      return plain;
    });
    machine_ = std::make_unique<TestMachine>(kind_.command(), run.plan->world.seed,
                                             options_.memory_mib, exchanged_);
    if (options_.on_output) machine_->on_output = options_.on_output;
    machine_->is_traced = run.recorder != nullptr;
    machine_->kernel().mechanics.patches_calls = !options_.is_debugged;
    machine_->start(command, kind_.disk());
    machine_->draw_settings(timing_.speed());
    return BlackBoxCluster::begin(run);
  }
  HeldServer make(const ServerSettings& /*settings*/) override {
    return std::make_unique<IdleServer>();
  }
  void equip(ClientsSettings& clients) override {
    clients.writes = 0;
    run().world->set_alarm(machine_->next_at(), World::kBackendAlarm);
  }
  FormatFaults* format_faults() override { return this; }
  void strike(World& /*world*/, const PlannedFault& fault, std::uint32_t /*index*/,
              Observer& /*observer*/) override {
    if (row_of(fault.kind).takes("holds"))
      timing_.strike(machine_->kernel(), machine_->machine(), fault);
  }

  void happened(const Happening& /*happening*/) override {
    World& world = *run().world;
    const auto slices = machine_->kernel().slices;
    try {
      machine_->advance();
    } catch (CannotRun& limit) {  // such as that of a loop without a call
      add_waits(machine_->kernel(), machine_->machine(), failure_details_);
      limit.waits = failure_details_.waits;
      throw;
    }
    world.digest_decision(machine_->kernel().digest.value());
    // gdb stops only at events, and only where code runs.
    if (run().recorder != nullptr && options_.is_debugged && machine_->kernel().slices != slices)
      run().recorder->note_routine(NodeId(1), "has a turn");
    const Duration limit = options_.time_limit.value_or(TestKind::kUsualLimit);
    if (!machine_->status() && machine_->next_at() <= Time() + limit && !is_too_busy())
      return world.set_alarm(std::max(world.now(), machine_->next_at()), World::kBackendAlarm);
    if (!options_.files_to.empty())
      export_changes(machine_->machine().disk, kind_.disk().end(), options_.files_to);
    if (!machine_->status())
      violate(hang(limit));
    else if (judge_end(machine_->process_end(), {}) == Judgement::violation)
      violate(machine_->failures(failure_details_));
  }
  bool goes_on_at_end(const Aftermath& /*aftermath*/) override { return !machine_->status(); }
  bool can_be_forked() const override { return false; }

  void add_coverage(Coverage& to) const override {
    InstalledFile::require_unchanged();
    const bool is_skipped = framework_ != nullptr && machine_->status() == 0 &&
                            machine_->has_printed(framework_->ran_nothing);
    if (is_skipped) to.observations[{Observation::Kind::remark, test_ + " is skipped"}] = 1;
    const std::uint64_t judged = is_skipped ? 0 : 1;
    to.evidence["test"] = {"passed run", judged, machine_->kernel().holds.empty() ? 0 : judged,
                           "all tests are skipped"};
    to.evidence["test"].faults_are_holds = true;
    machine_->gaps().add_to(to.observations);
    to.work = machine_->kernel().calls;
  }
  std::vector<MadeHold> made_holds() const override { return machine_->kernel().holds; }
  FailureDetails failure_details() const override {
    FailureDetails found = failure_details_;
    found.holds = machine_->kernel().named_holds;
    return found;
  }
  std::string breakpoints(NodeId /*node*/) const override {
    return breakpoints_in(machine_->machine());
  }

 private:
  // The other half of the simulator's limit is left for Go to print its goroutines.
  bool is_too_busy() const {
    return std::max(machine_->kernel().calls, run().world->happenings()) > kMostEvents / 2;
  }

  // The gravest comes first.
  void violate(std::vector<FurtherFailure> failures) {
    for (FurtherFailure& failure : failures) failure.anomaly.insert(0, test_ + ": ");
    checker().verdict().violate({.check = std::string(reports::kTestCheck),
                                 .clause = {},
                                 .sentence = failures.front().sentence + machine_->gaps().caveat(),
                                 .at = run().world->now(),
                                 .anomaly = failures.front().anomaly,
                                 .is_at_extreme_speed = timing_.is_extreme(machine_->kernel()),
                                 .also = {failures.begin() + 1, failures.end()}});
  }

  std::vector<FurtherFailure> hang(Duration limit) {
    const bool is_deadlock = machine_->is_deadlocked(), is_busy = is_too_busy();
    std::vector<FurtherFailure> failures = machine_->failed_checks();
    machine_->add_stacks(failure_details_);
    const std::string spent = is_busy ? reports::counted(kMostEvents / 2, "system call")
                                      : reports::virtual_time(limit.us()) + " of virtual time";
    const FurtherFailure hang =
        is_deadlock
            ? FurtherFailure{"deadlock", "deadlock: all threads wait, and nothing will wake them"}
            : FurtherFailure{"time limit", "it has not ended after " + spent};
    if (is_deadlock || (options_.time_limit && !is_busy)) {
      failures.insert(failures.begin(), hang);
      return failures;
    }
    CannotRun endless(hang.sentence + machine_->gaps().caveat() +
                      "; --time-limit sets a limit at which it fails");
    endless.waits = failure_details_.waits;
    throw CannotRun(endless);
  }

  const TestKind& kind_;
  const TestOptions& options_;
  const Framework* const framework_;
  std::string test_;
  RunTiming timing_{options_.demands, Time() + options_.time_limit.value_or(TestKind::kUsualLimit)};
  Exchanged exchanged_;
  std::unique_ptr<TestMachine> machine_;
  FailureDetails failure_details_;
};

}  // namespace

std::unique_ptr<Cluster> make_test_cluster(const TestKind& kind) {
  return std::make_unique<TestCluster>(kind);
}

}  // namespace quorate::sim::program
