#include "sim/guest/scenario_player.h"

#include <utility>

#include "sim/guest/guest_run.h"
#include "sim/scenario/scenario_json.h"

namespace quorate::sim {

Scenario for_replicas(Scenario scenario) {
  const ClusterSpec all = std::exchange(scenario.cluster, {});
  scenario.cluster.nodes = all.nodes;
  scenario.cluster.write_timeout_ms = all.write_timeout_ms;
  scenario.cluster.names = all.names;
  const WorkloadSpec usual;
  if (scenario.workload.value_bytes == usual.value_bytes) scenario.workload.value_bytes = {1, 1};
  scenario.workload.pipeline = usual.pipeline;
  scenario.workload.pipelined_percent = usual.pipelined_percent;
  return scenario;
}

ScenarioPlayer::ScenarioPlayer(const Testing& testing, const std::atomic<bool>* interrupted)
    : player_(
          [&testing](std::string_view text) {
            const Scenario asked = read_replicas_scenario(text, "the scenario");
            return run_replicas(testing, asked, asked.seed).encoded();
          },
          {.interrupted = interrupted}) {}

std::optional<Violated> ScenarioPlayer::play(const Scenario& scenario) {
  const std::optional<Played> played =
      player_.play(write_replicas_scenario(for_replicas(scenario)));
  return played ? result_of(*played).violated : std::nullopt;
}

}  // namespace quorate::sim
