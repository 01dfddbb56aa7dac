#include "sim/cli/own_nodes.h"

#include <algorithm>
#include <utility>

#include "sim/cli/scenario_library.h"
#include "sim/commands/cli.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/run.h"
#include "sim/search/shrink.h"

namespace quorate::cli {

namespace {

std::vector<sim::ProbeId> reachable_probes(const std::vector<sim::Scenario>& scenarios) {
  std::vector<sim::ProbeId> probes;
  for (std::size_t i = 0; i < sim::kProbes; ++i) {
    const auto probe = static_cast<sim::ProbeId>(i);
    const auto has_it = [probe](const sim::Scenario& one) { return is_of(probe, one.profile); };
    if (std::any_of(scenarios.begin(), scenarios.end(), has_it)) probes.push_back(probe);
  }
  return probes;
}

}  // namespace

OwnNodes::OwnNodes(const Rules& rules, std::string mistake, bool with_history)
    : rules_(rules),
      mistake_(std::move(mistake)),
      with_history_(with_history),
      pool_(rules, wall_us) {}

sim::Scenario OwnNodes::read(const std::string& name) const { return read_scenario(name); }

sim::Scenario OwnNodes::parse(std::string_view text, const std::string& name) const {
  return sim::read_scenario_text(text, name, sim::probe_names());
}

std::string OwnNodes::path_of(const sim::Scenario& scenario) const {
  return scenario_path(scenario.file);
}

std::vector<std::string> OwnNodes::probes_of(const std::vector<sim::Scenario>& scenarios) const {
  std::vector<std::string> names;
  for (const sim::ProbeId probe : reachable_probes(scenarios))
    names.emplace_back(probe_name(probe));
  return names;
}

OwnNodes::Covered OwnNodes::play(const std::vector<sim::Scenario>& scenarios,
                                 const std::vector<sim::PlannedRun>& runs, int jobs,
                                 const sim::TakeRun& take) {
  sim::Probes probes;
  Covered covered{.jobs = pool_.play(scenarios, runs, jobs, take, probes)};
  for (const sim::ProbeId probe : reachable_probes(scenarios))
    covered.probes.push_back({std::string(probe_name(probe)), probes.count(probe)});
  return covered;
}

reports::ReplayResult OwnNodes::replay(const sim::Scenario& scenario, std::uint64_t seed) const {
  return sim::replay(scenario, seed, rules_, mistake_, {.history = with_history_});
}

std::string OwnNodes::shrunk(const sim::Scenario& scenario, std::uint64_t seed) const {
  sim::ShrinkOptions options;
  options.mistake = mistake_;
  options.interrupted = &interrupted();
  const std::optional<sim::Shrunk> least = sim::shrink(scenario, seed, rules_, options);
  return least ? sim::write_scenario(least->scenario) : "";
}

}  // namespace quorate::cli
