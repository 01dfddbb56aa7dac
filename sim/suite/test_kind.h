// A user's test programs as a kind of node: each of their tests is a scenario, on one machine.
#pragma once

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/prepared.h"
#include "sim/suite/test_program.h"

namespace quorate::sim::program {

class TestKind final : public NodeKind {
 public:
  TestKind();
  // Builds and lists the tests. `stored` holds the tests that saved failures or --test refer to.
  // Returns notes for the user. Throws BadInput, ScenarioError and CannotRun.
  std::vector<std::string> load(const Arguments& words, const std::set<std::string>& stored);
  // In place of load(): loads only one of the programs that an earlier load() has found. `prefix`
  // begins the names of its tests.
  void load_program(Invocation program, std::string prefix);
  // Returns the secret values in the program's arguments, by name. A variable's name has its `$`. A
  // pack stores them, since it lacks their sources.
  TextsByName secrets_in_arguments(const TestProgram& program) const;

  const Invocation& invocation() const { return *invocation_; }
  const std::deque<TestProgram>& programs() const { return programs_; }
  // Throws FaultySystem if the command has no such test.
  const Test& test_of(const Scenario& scenario) const;
  // Returns the run's simulated date. Empty for a saved failure that has none.
  std::string date_of(const Scenario& scenario) const;
  // Returns the seed of the first failure that diagnose() has seen in `test`, or 0.
  std::uint64_t telling_seed(const std::string& test) const { return failed_seeds_[test]; }

  reports::ShellCommand arguments() const override;
  std::string repro(const std::string& file, std::uint64_t seed) const override;
  std::string subject(std::span<const Scenario> scenarios) const override;
  reports::SystemId system_id() const override;
  Prepared prepare(const std::vector<Scenario>& /*scenarios*/) const override { return prepared_; }
  std::unique_ptr<Cluster> make_cluster() const override;
  void diagnose(const Scenario& scenario, const Violated& seen,
                reports::ReplayResult& story) const override;
  const ScenarioFormat& format() const override;
  std::vector<NamedScenario> scenarios() const override;
  bool covers(const std::string& test) const override { return tests_.contains(test); }
  std::optional<std::uint64_t> together_of(const Scenario& scenario) const override;
  bool has_failed_before(const Scenario& scenario) const override;
  void fit(Scenario& scenario) const override;
  void pin(Scenario& scenario) const override;
  std::vector<ScenarioChange> simplifications() const override;

  TestOptions options;

 private:
  std::vector<std::string> load_built_programs();
  void list_by_running(TestProgram& program);
  void take_tests();
  const Arguments& typed_words() const;
  // The options that change a run.
  Arguments run_options() const;
  // Returns whether the user's unchanged CTest or Meson command passes. Requires such a command.
  // The first call runs all its tests, in the simulator.
  bool passes_as_typed() const;

  std::optional<Invocation> invocation_;
  std::deque<TestProgram> programs_;
  std::map<std::string, const Test*> tests_;  // by name
  reports::ShellVariables shell_variables_;   // stand for secrets in the printed commands
  std::string scenario_text_;
  Prepared prepared_;
  std::shared_ptr<void> installed_files_;
  mutable RunTiming::WeightsByTest weights_;  // kept here, since each run has a new cluster
  mutable std::map<std::string, std::uint64_t> failed_seeds_;
  mutable std::optional<bool> passes_as_typed_;
};

}  // namespace quorate::sim::program
