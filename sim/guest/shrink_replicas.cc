#include "sim/guest/shrink_replicas.h"

#include <utility>

#include "core/protocol/rules.h"
#include "sim/guest/scenario_player.h"

namespace quorate::sim {

std::optional<Shrunk> shrink_replicas(
    const Testing& testing, const Scenario& scenario, std::uint64_t seed,
    const std::atomic<bool>* interrupted,
    const std::function<void(const std::string& is, std::uint64_t runs)>& progress) {
  ScenarioPlayer player(testing, interrupted);
  ShrinkOptions options;
  options.interrupted = interrupted;
  options.progress = progress;
  options.play = [&player](const Scenario& candidate) { return player.play(candidate); };
  std::optional<Shrunk> shrunk = shrink(scenario, seed, sound_rules(), options);
  if (shrunk) shrunk->scenario = for_replicas(std::move(shrunk->scenario));
  return shrunk;
}

}  // namespace quorate::sim
