// A user's test program as a kind of node: each of its tests is a scenario, on one machine.
#pragma once

#include "sim/program/suite/test_machine.h"
#include "sim/run/node_kind.h"

namespace quorate::sim::program {

struct TestOptions {
  bool is_whole = false;                    // the command is one test
  std::optional<Duration> time_limit = {};  // the user's, beyond which a test fails
  std::uint64_t memory_mib = LoneCommand().memory_mib;
  Demands demands = {};
  // These are for a single run.
  std::string files_to = {};
  std::function<void(int, std::string_view)> on_output = {};
  bool is_debugged = false;
};

class TestKind final : public NodeKind {
 public:
  static constexpr Duration kUsualLimit = milliseconds(3'600'000);

  struct Outcome {
    int status = 0;
    std::vector<std::string> lines;
    std::string file;
  };

  TestKind();
  // Lists the tests. Throws BadInput, ScenarioError and CannotRun.
  void load(const Arguments& words);

  const TestCommand& command() const { return *command_; }
  const FileSystem& disk() const;
  // Runs the program with those arguments, without holds, and reads a file that it may have
  // written.
  Outcome run_calmly(const Arguments& words, const std::string& file = {}) const;
  // Of the first failure that diagnose() has seen in that test; otherwise 0.
  std::uint64_t telling_seed(const std::string& test) const { return failed_seeds_[test]; }

  std::string repro(const std::string& file, std::uint64_t seed) const override;
  reports::SystemId system_id() const override;
  std::unique_ptr<Cluster> make_cluster() const override;
  void diagnose(const Scenario& scenario, const Violated& seen,
                reports::ReplayResult& story) const override;
  const ScenarioFormat& format() const override;
  std::vector<NamedScenario> scenarios() const override;
  bool covers(const std::string& test) const override { return tests_.contains(test); }
  void fit(Scenario& scenario) const override;
  void pin(Scenario& scenario) const override;
  std::vector<ScenarioChange> simplifications() const override;

  TestOptions options;

 private:
  std::vector<std::string> list_tests(const Arguments& words) const;
  // The options that change a run, and the command, with a space before each.
  std::string run_arguments(const Arguments& words) const;

  std::optional<TestCommand> command_;
  std::set<std::string> tests_;
  std::string scenario_text_;
  std::shared_ptr<void> installed_files_;
  mutable std::optional<FileSystem> disk_;
  mutable std::map<std::string, std::uint64_t> failed_seeds_;
};

}  // namespace quorate::sim::program
