#include "sim/suite/test_cluster.h"

#include "reports/model/warning.h"
#include "sim/harness/run/black_box_cluster.h"
#include "sim/harness/run/recorder.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/build_id.h"
#include "sim/linux/scheduler/breakpoints.h"
#include "sim/program/cluster/end_rules.h"
#include "sim/program/cluster/idle_server.h"
#include "sim/program/simulated/disk_export.h"
#include "sim/program/simulated/waits.h"
#include "sim/suite/blame.h"
#include "sim/suite/run_outcome.h"
#include "sim/suite/tests_together.h"
#include "sim/support/endings/groups.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kLongestSkipReason = 200;
constexpr const char* kAdviceOnTogether = "; --without together runs the tests only one by one";

class TestCluster final : public BlackBoxCluster {
 public:
  TestCluster(const TestKind& kind, RunTiming::WeightsByTest& weights)
      : kind_(kind), options_(kind.options), timing_(options_.demands, weights) {}

  Checker& begin(const RunContext& run) override {
    machine_.reset();
    if (run.attempt == 0) exchanged_ = {};
    failure_details_ = {};
    skip_reason_.reset();
    remarks_.clear();
    failed_tests_.clear();
    together_.clear();
    test_ = &kind_.test_of(*run.scenario);
    const TestProgram& program = *test_->program;
    const std::string date = kind_.date_of(*run.scenario);
    timing_.begin(*run.scenario, *run.plan, date, Time() + time_limit(), [&](Exchanged& exchanged) {
      return program.start_quietly(*test_, date, exchanged);
    });
    machine_ = program.start(*test_, {run.plan->world.seed, date}, timing_.speed(), exchanged_);
    machine_->is_traced = run.recorder != nullptr;
    if (is_together()) machine_->watch_concurrency(*program.framework());
    return BlackBoxCluster::begin(run);
  }
  HeldServer make(const ServerSettings& /*settings*/) override {
    return std::make_unique<IdleServer>();
  }
  void equip(ClientsSettings& clients) override {
    clients.writes = 0;
    run().world->set_alarm(machine_->next_at(), World::kBackendAlarm);
  }
  void reseeded() override { machine_->kernel().choice = run().world->choice(); }
  void apply(const Effect& effect) override {
    if (const auto* const hold = std::get_if<effects::HoldThreads>(&effect))
      timing_.strike(machine_->kernel(), machine_->machine(), hold->fault);
  }

  void happened(const Happening& /*happening*/) override try {
    World& world = *run().world;
    const auto slices = machine_->kernel().slices;
    advance();
    if (options_.is_debugged && is_hidden_from_gdb(machine_->machine()))
      throw FaultySystem(
          "--gdb: this program needs a process of its own, which gdb can't see. That is so with "
          "sanitizers and Go's -race; sweep a build without them");
    world.digest_decision(machine_->kernel().digest.value());
    // gdb stops only at events, and only where code runs.
    if (run().recorder != nullptr && options_.is_debugged && machine_->kernel().slices != slices)
      run().recorder->note_routine(NodeId(1), "has a turn");
    if (!machine_->status() && run().suite_ends_at_us != INT64_MAX) end_if_out_of_time();
    if (!machine_->status() && machine_->next_at() <= Time() + time_limit() && !is_too_busy())
      return world.set_alarm(std::max(world.now(), machine_->next_at()), World::kBackendAlarm);
    if (!options_.files_to.empty())
      export_changes(machine_->users_files(), test_->program->disk().end(), options_.files_to);
    conclude();
  } catch (CannotRun& why) {  // the tests that have ended by then keep their results
    if (is_together()) {
      const Outputs outputs = machine_->outputs();
      note_each_test(outputs, results_in(outputs));
      why.tests = together_;
    }
    throw;
  }
  bool continues_at_end(const Aftermath& /*aftermath*/) override { return !machine_->status(); }
  bool can_be_forked() const override { return false; }

  void add_coverage(Coverage& to) const override {
    InstalledFile::require_unchanged();
    to.skip_reason = skip_reason_;
    to.tests = together_;
    to.repeats_imports = test_->program->repeats_imports(*test_, run().plan->world.seed);
    for (const std::string& remark : remarks_)
      to.observations[{Observation::Kind::remark, remark}] = 1;
    const std::uint64_t judged = skip_reason_ ? 0 : 1;
    to.evidence["test"] = {"passed run", judged, machine_->kernel().holds.empty() ? 0 : judged,
                           "all tests are skipped"};
    to.evidence["test"].faults_are_holds = true;
    to.not_looked_at.emplace_back(
        "coarse times of files: here they are exact, but on Linux they can be 4 ms behind");
    machine_->gaps().add_to(to.observations);
    to.work = machine_->kernel().calls;
    if (run().lists_build_ids)
      to.build_ids = build_ids_in(machine_->kernel(), *machine_->kernel().code_of_ended);
    if (machine_->has_skipped_leak_check())
      reports::warn(to.observations, reports::WarningName::unchecked_leaks,
                    "AddressSanitizer does not look for leaks here, since that needs ptrace");
  }
  std::vector<MadeHold> made_holds() const override { return machine_->kernel().holds; }
  FailureDetails failure_details() const override {
    FailureDetails found = failure_details_;
    found.holds = machine_->kernel().named_holds;
    return found;
  }
  reports::Differences differences() const override { return machine_->differences(); }
  std::string breakpoints(NodeId /*node*/) const override {
    return breakpoints_in(machine_->machine());
  }

 private:
  bool is_together() const { return test_->scope == Test::Scope::together; }

  TestResults results_in(const Outputs& outputs) {
    const Framework* const framework = test_->program->framework();
    const TestResults results = framework != nullptr ? framework->results(outputs) : TestResults();
    if (options_.on_results) test_ = &options_.on_results(results);
    return results;
  }

  void advance() try {
    const std::uint64_t printed = machine_->machine().bytes_printed;
    machine_->advance();
    // The limit on busy loops is meant for one test, and a framework prints between its tests.
    if (is_together() && machine_->machine().bytes_printed > printed)
      machine_->kernel().counted_passes = 0;
  } catch (CannotRun& limit) {  // such as that of a loop without a call
    add_waits(waits_on(machine_->kernel(), machine_->machine(), failure_details_),
              failure_details_);
    limit.waits = failure_details_.waits;
    if (!is_together() || dynamic_cast<CannotRunAny*>(&limit) != nullptr ||
        dynamic_cast<FaultySystem*>(&limit) != nullptr)
      throw;
    CannotRun advised(limit.what() + std::string(kAdviceOnTogether));
    advised.waits = limit.waits;
    throw CannotRun(advised);
  }

  void end_if_out_of_time() {
    if (wall_us() < run().suite_ends_at_us) return;
    const TestResults results = test_->program->framework()->results(machine_->outputs());
    std::string why = "it has not ended in its share of the time (--for)";
    for (const auto& [state, words] : {std::pair{TestResult::State::failed, " has failed"},
                                       {TestResult::State::running, " still runs"}})
      if (const auto one = std::ranges::find(results.tests, state, &TestResult::state);
          one != results.tests.end() && !one->name.empty())
        why += "; " + reading::shown(one->name, kLongestSkipReason) + words;
    throw CannotRun(why);
  }

  // The other half of the simulator's limit is left for Go to print its goroutines.
  bool is_too_busy() const {
    return std::max(machine_->kernel().calls, run().world->happenings()) > kMostEvents / 2;
  }

  // The user's limit is for each test.
  Duration time_limit() const {
    const auto tests = std::max(static_cast<std::int64_t>(test_->together_of()), std::int64_t{1});
    if (!options_.time_limit) return test_->program->time_limit().value_or(kUsualTimeLimit);
    return microseconds(std::min(options_.time_limit->us(), INT64_MAX / 2 / tests) * tests);
  }

  void conclude() {
    const Outputs outputs = machine_->outputs();
    const TestResults results = results_in(outputs);
    judge(outputs, results);
    if (is_together()) note_each_test(outputs, results);
  }

  void note_each_test(const Outputs& outputs, const TestResults& results) {
    std::vector<ListedTest> listed;
    std::set<std::string> failed;
    for (const Test& test : test_->program->tests()) {
      if (test.is_listed()) listed.push_back(test.listed);
      if (failed_tests_.contains(test.name)) failed.insert(test.listed.name);
    }
    together_ = tests_together(listed, results, failed, machine_->concurrent_tests_in(outputs));
    for (reports::RunTogether& test : together_)
      if (!test.skip_reason.empty())
        test.skip_reason = reading::shown(
            test_->program->invocation().without_values(test.skip_reason), kLongestSkipReason);
  }

  void judge(const Outputs& outputs, const TestResults& results) {
    const Framework* const framework = test_->program->framework();
    if (!machine_->status()) return violate(blame(*test_, results, hang(time_limit())));
    if (is_together() && run().plan->world.seed == 0)
      remarks_ = differences_from_list(*test_->program, results);

    const bool has_failed = judge_end(machine_->process_end(), {}) == Judgement::violation;
    const RunOutcome outcome = outcome_of(*test_, outputs, results, has_failed);
    const std::string reason = test_->program->invocation().without_values(outcome.reason);
    switch (outcome.kind) {
      case RunOutcome::Kind::passed: return;
      case RunOutcome::Kind::undecided: throw CannotRun(reason);
      case RunOutcome::Kind::skipped: skip_reason_ = with_gaps(reason); return;
      case RunOutcome::Kind::failed:
        if (!reason.empty())
          return violate(
              blame(*test_, results,
                    {SeenFailure::named({.message = endings::without_numbers(reason)}, reason)}));
        return violate(
            blame(*test_, results,
                  machine_->failures(framework != nullptr ? framework->traits.failure_exit_code : 0,
                                     failure_details_)));
    }
  }

  std::string with_gaps(const std::string& skip_reason) const {
    const std::string text = reading::shown(skip_reason, kLongestSkipReason);
    const std::vector<std::string> gaps = machine_->gaps().lacking();
    if (gaps.empty()) return text;
    return text + (text.empty() ? "" : "; ") +
           "the simulator lacks what it has asked for: " + join(gaps, ", ");
  }

  // The gravest comes first.
  void violate(std::vector<FurtherFailure> failures) {
    if (const auto limit = machine_->gaps().limit_met();
        limit && machine_->gaps().has_crashed_at_limit)
      throw CannotRun("it has failed after " + *limit);
    for (const FurtherFailure& failure : failures) failed_tests_.insert(failure.test);
    checker().verdict().violate({.check = std::string(reports::kTestCheck),
                                 .clause = {},
                                 .sentence = failures.front().sentence,
                                 .at = run().world->now(),
                                 .is_at_extreme_speed = timing_.is_extreme(machine_->kernel()),
                                 .also = {failures.begin() + 1, failures.end()},
                                 .test = failures.front().test,
                                 .finding = failures.front().finding});
  }

  std::vector<SeenFailure> hang(Duration limit) {
    const bool is_busy = is_too_busy();
    std::vector<SeenFailure> failures = machine_->failed_checks();
    const bool is_deadlock = machine_->examine_hang(failure_details_);
    const std::string spent = is_busy ? reports::counted(kMostEvents / 2, "system call")
                                      : reports::virtual_time(limit.us()) + " of simulated time";
    const SeenFailure hang =
        is_deadlock ? SeenFailure::named({.kind = "deadlock"},
                                         "deadlock: threads wait, and nothing will wake them")
                    : SeenFailure::named({.kind = "time limit"}, "it has not ended after " + spent);
    if (is_deadlock || ((options_.time_limit || test_->program->time_limit()) && !is_busy)) {
      failures.insert(failures.begin(), hang);
      return failures;
    }
    CannotRun endless(
        hang.sentence + machine_->gaps().caveat() +
        (is_together() ? kAdviceOnTogether : "; --time-limit sets a limit at which it fails"));
    endless.waits = failure_details_.waits;
    throw CannotRun(endless);
  }

  const TestKind& kind_;
  const TestOptions& options_;
  const Test* test_ = nullptr;
  RunTiming timing_;
  Exchanged exchanged_;
  std::unique_ptr<TestMachine> machine_;
  FailureDetails failure_details_;
  std::optional<std::string> skip_reason_;
  std::vector<std::string> remarks_;
  std::set<std::string> failed_tests_;  // the names of their scenarios
  std::vector<reports::RunTogether> together_;
};

}  // namespace

std::unique_ptr<Cluster> make_test_cluster(const TestKind& kind,
                                           RunTiming::WeightsByTest& weights) {
  return std::make_unique<TestCluster>(kind, weights);
}

}  // namespace quorate::sim::program
