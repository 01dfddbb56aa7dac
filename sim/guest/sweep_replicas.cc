#include "sim/guest/sweep_replicas.h"

#include <filesystem>
#include <set>

#include "sim/commands/cli.h"
#include "sim/guest/guest_run.h"
#include "sim/guest/replay_replicas.h"
#include "sim/guest/shrink_replicas.h"
#include "sim/guest/swarms.h"
#include "sim/process/workers.h"
#include "sim/scenario/scenario_json.h"

namespace quorate::sim {

namespace {

// A sentence each. A sweep keeps those that all its rounds and shards have in common.
std::vector<std::string> not_looked_at(const Coverage& coverage) {
  std::vector<std::string> missing;
  if (coverage.applied == 0)
    missing.push_back(
        "whether all nodes carry out the same commands: no replica calls Host::applied()");
  if (coverage.states == 0)
    missing.push_back("whether all nodes come to the same state: no replica has a state()");
  if (coverage.leader_changes == 0)
    missing.push_back("a change of leader: no replica has leads(), or the first leader stayed");
  if (coverage.faults == 0) missing.push_back("faults: none has struck");
  return missing;
}

}  // namespace

std::string SweptReplicas::program() const {
  return std::filesystem::path(called_as_).filename().string();
}

Scenario SweptReplicas::read(const std::string& name) const {
  return read_replicas_scenario_of(name);
}

Scenario SweptReplicas::parse(std::string_view text, const std::string& name) const {
  return read_replicas_scenario(text, name);
}

std::string SweptReplicas::path_of(const Scenario& scenario) const {
  for (const BuiltInSwarm& swarm : swarms())
    if (swarm.name == scenario.file) return called_as_;  // it is built in
  return scenario.file;
}

std::vector<std::string> SweptReplicas::probes_of(const std::vector<Scenario>&) const {
  const std::set<std::string> sorted(testing_.probes.begin(), testing_.probes.end());
  return {sorted.begin(), sorted.end()};
}

Subject::Covered SweptReplicas::play(const std::vector<Scenario>& scenarios,
                                     const std::vector<PlannedRun>& runs, int jobs,
                                     const TakeRun& take) {
  WorkerSettings settings;
  settings.jobs = static_cast<unsigned>(jobs);
  settings.interrupted = &cli::interrupted();
  const auto play_nth = [&](std::uint64_t nth) {
    const std::int64_t began_us = cli::wall_us();
    GuestResult result = run_replicas(testing_, scenarios[runs[nth].scenario], runs[nth].seed,
                                      runs[nth].needs_trail ? Story::scouted : Story::none);
    result.took_us = cli::wall_us() - began_us;
    return result.encoded();
  };
  Coverage coverage;
  std::int64_t taken_at_us = cli::wall_us();
  const auto take_played = [&](Played&& played) {
    GuestResult result = result_of(played);
    coverage.add(result.coverage);
    // A run that died could not time itself.
    const std::int64_t waited_us = cli::wall_us() - taken_at_us;
    taken_at_us += waited_us;
    return take(runs[played.item], {.digest = result.digest,
                                    .events = result.events,
                                    .took_us = played.death ? waited_us : result.took_us,
                                    .is_judged = result.coverage.undecided == 0,
                                    .violated = std::move(result.violated),
                                    .faults = std::move(result.struck),
                                    .trail = std::move(result.trail)});
  };
  play_all(0, runs.size() - 1, play_nth, take_played, settings);

  Covered covered{.jobs = jobs, .not_looked_at = not_looked_at(coverage)};
  for (const auto& [situation, count] : coverage.reached)
    covered.probes.push_back({situation, count});
  for (const auto& [verb, one] : coverage.requests)
    covered.requests.push_back({verb, one.asked, one.answered});
  return covered;
}

reports::ReplayResult SweptReplicas::replay(const Scenario& scenario, std::uint64_t seed) const {
  return replay_replicas(testing_, scenario, seed, {.program = called_as_});
}

std::string SweptReplicas::shrunk(const Scenario& scenario, std::uint64_t seed) const {
  const std::optional<Shrunk> least =
      shrink_replicas(testing_, scenario, seed, &cli::interrupted(), {});
  return least ? write_replicas_scenario(least->scenario) : "";
}

}  // namespace quorate::sim
