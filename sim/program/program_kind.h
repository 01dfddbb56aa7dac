// Ordinary Linux programs as a kind of node (sim/docs/programs.md).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "sim/harness/run/node_kind.h"
#include "sim/program/preflight/learn_sites.h"
#include "sim/program/preflight/trial_run.h"
#include "sim/program/system/system.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

struct ProgramOptions {
  std::vector<std::string> arguments;  // see NodeKind::arguments()
  std::string file;                    // the system file; empty: there is none
  bool traces_calls = false;
  bool patches_calls = true;
  bool shares_process = true;
  std::string files_to;  // a real folder that gets the nodes' files at the end of each run
  reports::SystemId id = {};
  // Gets a sentence on what is doubtful in the user's files, but can't be refused.
  std::function<void(const std::string&)> warn = [](const std::string&) {};
};

class RunRecorder;
class ProgramFormat;

class ProgramKind final : public NodeKind {
 public:
  explicit ProgramKind(std::string program);
  ~ProgramKind() override;

  // Required before any run. Throws CannotRun if this machine can't run programs.
  void load(System system, ProgramOptions options);
  const System& system() const { return system_; }
  // See trial_run.h.
  void try_out() const override;

  std::optional<reports::SourceLine> source() const override {
    if (options_.file.empty()) return {};
    return reports::SourceLine{options_.file, 1};
  }
  reports::ShellCommand arguments() const override { return {options_.arguments}; }
  reports::SystemId system_id() const override { return options_.id; }
  std::unique_ptr<Cluster> make_cluster() const override;
  // One that records each traced run, for a real run to follow.
  std::unique_ptr<Cluster> make_cluster(RunRecorder* run_recorder) const;
  std::string why_runs_may_differ() const override {
    return "Or a program executes CPUID or RDRAND in code that it generates, or that has neither "
           "symbols nor unwind tables: there the real processor answers";
  }
  bool allows_events(std::uint64_t count) const override;
  bool any_majority_suffices() const override {
    return system_.survives_minority || system_.may_lose_nodes();
  }
  std::string remark_on(const Scenario& scenario, std::uint64_t seed,
                        const Violated& violated) const override;
  std::string followed_in(const std::string& sentence) const override;
  const ScenarioFormat& format() const override;
  std::vector<NamedScenario> scenarios() const override;
  // Keeps the values of a shipped swarm, or of a copy of one, as short as the programs need them.
  // If a long value has crashed them, `calm` gets values of that size, and the default sweep has
  // it. The system's `recover_within_ms` replaces the scenario's. One that aims at sites gets them.
  void fit(Scenario& scenario) const override;
  bool adds_to_default(const std::string& scenario) const override;
  void pin(Scenario& scenario) const override;
  std::vector<ScenarioChange> simplifications() const override;
  std::span<const About> checks() const override { return checks_; }
  std::vector<PlannedDrill> drills() const override { return drills_; }
  std::vector<std::string> caveats() const override;

 private:
  struct Size;

  Scenario calm() const;
  const ValueSizes& value_sizes() const;
  const LearnedSites& learned_sites() const;
  // That scenario, once for each combination of the settings.
  std::vector<Scenario> with_each_choice(const Scenario& scenario) const;
  void plan_drills();
  std::string remark_on_cache(const Scenario& scenario, std::uint64_t seed) const;
  std::string remark_on_disk(const Scenario& scenario, std::uint64_t seed) const;

  System system_;
  ProgramOptions options_;
  std::shared_ptr<void> installed_files_;  // see InstalledFile::share()
  std::unique_ptr<ProgramFormat> format_;
  std::vector<Swarm> scenarios_;
  std::vector<About> checks_;
  std::vector<PlannedDrill> drills_;
  mutable std::optional<ValueSizes> value_sizes_;  // once they have been tried out
  mutable std::optional<LearnedSites> learned_sites_;
  // By nodes, spares and settings. Only in a worker.
  mutable std::map<std::tuple<std::uint32_t, std::uint32_t, TextsByName>, std::unique_ptr<Size>>
      sizes_;
};

}  // namespace quorate::sim::program
