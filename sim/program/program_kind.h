// Ordinary Linux programs as a kind of node (sim/docs/reference/programs.md).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/prepared.h"
#include "sim/program/preflight/preflight_cache.h"
#include "sim/program/preflight/serving_trial.h"
#include "sim/program/preflight/value_sizes.h"
#include "sim/program/system/system.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

struct ProgramOptions {
  reports::ShellCommand arguments;  // see NodeKind::arguments()
  std::string file;                 // the system file; empty: there is none
  bool traces_calls = false;
  bool patches_calls = true;
  bool shares_process = true;
  reports::SystemId id = {};
  // Receives a warning about anything in the user's files that is suspicious but not an error.
  std::function<void(const std::string&)> warn = [](const std::string&) {};
};

class RunRecorder;
class ProgramFormat;
class Launcher;
class WarmUps;

class ProgramKind final : public NodeKind {
 public:
  explicit ProgramKind(std::string program);
  ~ProgramKind() override;

  // Required before any run. Throws CannotRun if this machine can't run programs.
  void load(System system, ProgramOptions options);
  const System& system() const { return system_; }
  // Leaves the secrets in the results and events of runs. Requires that there has been no run.
  void show_secrets() { mutable_traits().secrets = {}; }

  Prepared prepare(const std::vector<Scenario>& scenarios) const override;
  std::vector<std::string> learn(const Tours& tours) const override;
  // Adapts `scenario` to the system. Limits the values of a built-in swarm, or of a copy of one, to
  // a size that the programs support, and that is cheap (value_costs.h). If a long value has
  // crashed them, `calm` gets values of that size, or `long_values` after a slow trial. The
  // system's `recover_within_ms` replaces the scenario's. A scenario whose faults aim at call sites
  // gets the list of sites, and one with `checks_each_node` gets what the trials have shown about
  // each node.
  void fit(Scenario& scenario) const override;

  reports::ShellCommand arguments() const override { return options_.arguments; }
  std::string subject(std::span<const Scenario> /*scenarios*/) const override {
    return options_.file.empty() ? "the program of --run" : options_.file;
  }
  reports::SystemId system_id() const override { return options_.id; }
  std::unique_ptr<Cluster> make_cluster() const override;
  // Returns a cluster that records each traced run, so that real processes can repeat it.
  std::unique_ptr<Cluster> make_cluster(RunRecorder* run_recorder) const;
  bool allows_events(std::uint64_t count) const override;
  std::string advice_on(const Scenario& scenario, std::uint64_t seed,
                        const Violated& violated) const override;
  std::string remark_on(const Scenario& scenario, std::uint64_t seed,
                        const Violated& violated) const override;
  std::string followed_in(const std::string& sentence) const override;
  const ScenarioFormat& format() const override;
  std::vector<NamedScenario> scenarios() const override;
  void pin(Scenario& scenario) const override;
  std::vector<ScenarioChange> simplifications() const override;
  std::span<const About> checks() const override { return checks_; }

 private:
  Scenario calm() const;
  // These two make trial runs, unless the result is already in memory or in the PreflightCache.
  const ValueSizes& find_value_sizes(Trials trials = Trials::quick) const;
  std::string remedy_for(const Scenario& scenario, const Violated& violated) const;
  NodeSet find_applying_nodes() const;
  const std::vector<std::uint64_t>& find_harmless_signs() const;
  const ServingTrials& find_serving_nodes() const;
  // Returns whether the scenario has costly values in all its runs, and not only in variations.
  bool asks_for_costly_values(const Scenario& scenario) const;
  void fit_values(Scenario& scenario) const;
  const std::vector<Site>& find_sites() const;
  PreflightCache cache(const std::string& question) const;
  PreflightCache cache_of_sites() const;
  TourPlan plan_tours() const;
  reports::Observations warnings_if_unobserved(const Role& role) const;
  // Returns a copy of `scenario` for each combination of the settings.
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
  mutable std::optional<NodeSet> applying_nodes_;
  mutable std::optional<std::vector<std::uint64_t>> harmless_signs_;
  mutable std::optional<ServingTrials> serving_trials_;
  mutable std::map<Trials, ValueSizes> value_sizes_;  // set by find_value_sizes()
  mutable std::optional<std::vector<Site>> sites_;
  mutable std::shared_ptr<const std::vector<Tour>> tours_;
  // Keyed by nodes, spares and settings, which decide the disks that machines begin with.
  mutable std::map<std::tuple<std::uint32_t, std::uint32_t, TextsByName>, std::unique_ptr<Launcher>>
      launchers_;
  // Keyed by nodes, spares, settings, whether pids are distinct, whether the warm-up is skipped,
  // and the harmless signs. Used only in worker processes.
  mutable std::map<
      std::tuple<std::uint32_t, std::uint32_t, TextsByName, bool, bool, std::vector<std::uint64_t>>,
      std::unique_ptr<WarmUps>>
      warm_ups_;
};

}  // namespace quorate::sim::program
