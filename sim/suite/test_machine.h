// The machine of one run of a test: its speed, its output, and how the test has ended.
#pragma once

#include "reports/model/difference.h"
#include "sim/harness/run/failure_details.h"
#include "sim/program/output/ending.h"
#include "sim/suite/frameworks/framework.h"
#include "sim/suite/invocation.h"
#include "sim/suite/lone_machine.h"
#include "sim/suite/test_options.h"
#include "sim/suite/tool_report.h"

namespace quorate::sim::program {

// A snapshot of a test program that has loaded its tests, and waits to be told which one to run.
struct TestImage {
  LoneMachine::Image machine;
  std::string output;
  Duration wall_step;
};

// A failure as the output or the end of a process shows it.
struct SeenFailure {
  std::string sentence;
  endings::Finding finding = {};
  std::string test = {};  // the test's name in the output
  bool is_check = false;  // a check has failed; false: the failure is the end of the process

  // Returns a failure that has only this signature.
  static SeenFailure named(const endings::Signature& signature, std::string sentence) {
    return {std::move(sentence), {.signature = signature}};
  }
};

class TestMachine final : public LoneMachine {
 public:
  static constexpr std::size_t kLongestLine = 4000;

  // `invocation` and `exchanged` must outlive the machine.
  TestMachine(const Invocation& invocation, std::uint64_t seed, const TestOptions& options,
              Exchanged& exchanged);

  // Call one of these two, and then draw_settings(). resume() uses only `launch.files`.
  void start(const Launch& launch, FileSystem disk);
  void resume(const TestImage& image, const Launch& launch);
  void draw_settings(const Speed& speed);

  // Returns whether a process has stopped, as it does to wait for the choice of a test.
  bool has_stopped() const;
  // Returns a snapshot, or nullopt if the command has ended or the machine can't be copied.
  std::optional<TestImage> image();

  // From now on, notes where the progress of `framework` stands whenever the command uses a thread,
  // a process, a timer or a socket.
  void watch_concurrency(const Framework& framework);
  // Returns concurrent_tests() for what was noted. `outputs` are this machine's.
  std::set<std::string> concurrent_tests_in(const Outputs& outputs) const;

  // Only the end of a long output is kept.
  std::string_view printed_so_far() const { return output_; }
  Outputs outputs() const;
  // Returns the machine's disk without kExchangeFolder.
  FileSystem users_files() const;
  // Requires that the command has ended.
  ProcessEnd process_end() const;
  // Returns at least one failure, the most severe first. Requires that the command has failed.
  // `usual_exit_code` is FrameworkTraits::failure_exit_code.
  std::vector<SeenFailure> failures(int usual_exit_code, FailureDetails& failure_details) const;
  // The next two functions are for a command that has not ended.
  std::vector<SeenFailure> failed_checks() const;
  // Adds all stacks to `to`, and returns whether the command is deadlocked. The command can't
  // continue afterwards, since its runtime is made to print those stacks.
  bool examine_hang(FailureDetails& to);

  // Returns the differences from the user's machine that may have made the command fail.
  reports::Differences differences() const;
  // Whether a process that has ended would have been checked for leaks on a real machine.
  bool has_skipped_leak_check();

  Duration sync_time(Party /*machine*/) override { return times_.sync; }
  Duration name_time() override { return times_.name; }
  Duration loopback_delay() override { return times_.loopback; }
  Duration wall_step(Party /*machine*/) const override { return times_.wall_step; }
  void exited(Party party, const Exit& exit) override { LoneMachine::exited(party, exit_ = exit); }
  void direct_child_ended(const Exit& exit) override;
  void called(const Call& call, long number, long result) override;

  std::function<void(int, std::string_view)> on_output = [](int, std::string_view) {};
  std::string_view hidden_bytes;  // as in FrameworkTraits

 private:
  void hear(int descriptor, std::string_view bytes) override;
  bool waits_forever();
  std::string without_hidden_bytes(std::string text) const;
  endings::Lines lines_of(const std::string& output) const;
  endings::Lines lines() const { return lines_of(output_); }
  // Returns the lines around all[line], in the form that a report may show.
  std::vector<std::string> excerpt_at(const endings::Lines& all, std::size_t line) const;
  // Like failures(), for one process with the output `all` and this `exit`.
  std::vector<SeenFailure> failures_of(const endings::Lines& all, const Exit& exit,
                                       int usual_exit_code, FailureDetails& failure_details) const;
  std::vector<SeenFailure> failures_under_tool(const ToolFailure& test,
                                               FailureDetails& failure_details) const;

  const Invocation& invocation_;
  std::optional<Duration> images_wall_step_;
  MachineTimes times_;
  std::string output_;
  std::string tap_;  // as in Outputs
  Exit exit_;
  std::vector<Exit> children_;  // the exits of a declared test's direct children, in order
  const Framework* watched_ = nullptr;
  std::vector<std::size_t>
      marks_;  // for concurrent_tests(); in the output, they count all its bytes
};

}  // namespace quorate::sim::program
