// The machine of one run of a test: its speed, its output, and how the test has ended.
#pragma once

#include "sim/check/verdict.h"
#include "sim/program/lone_machine.h"
#include "sim/program/output/ending.h"
#include "sim/program/suite/test_command.h"
#include "sim/program/suite/test_timing.h"
#include "sim/run/failure_details.h"

namespace quorate::sim::program {

class TestMachine final : public LoneMachine {
 public:
  static constexpr std::size_t kLongestLine = 4000;

  // `test` and `exchanged` must outlive it.
  TestMachine(const TestCommand& test, std::uint64_t seed, std::uint64_t memory_mib,
              Exchanged& exchanged);

  // After start().
  void draw_settings(const Speed& speed) {
    times_ = draw_machine_settings(kernel(), machine(), speed);
  }
  // The last of its output.
  Lines lines(bool hides_values = true) const;
  bool has_printed(std::string_view text) const { return output_.find(text) != output_.npos; }
  // Of a command that has ended.
  ProcessEnd process_end() const;
  // Of a command that has failed: at least one, and the gravest first.
  std::vector<FurtherFailure> failures(FailureDetails& failure_details) const;
  // These two are of a command that has not ended.
  std::vector<FurtherFailure> failed_checks() const;
  bool is_deadlocked();
  // Adds all stacks. Go programs end by that, as they are made to print their goroutines.
  void add_stacks(FailureDetails& to);

  Duration sync_time(Party /*machine*/) override { return times_.sync; }
  Duration name_time() override { return times_.name; }
  Duration loopback_delay() override { return times_.loopback; }
  Duration wall_step(Party /*machine*/) const override { return times_.wall_step; }
  void exited(Party party, const Exit& exit) override { LoneMachine::exited(party, exit_ = exit); }

  std::function<void(int, std::string_view)> on_output = [](int, std::string_view) {};

 private:
  void hear(std::string_view bytes) override;
  std::vector<FurtherFailure> named(const endings::Causes& checks) const;

  const TestCommand& test_;
  MachineTimes times_;
  std::string output_;
  Exit exit_;
};

}  // namespace quorate::sim::program
