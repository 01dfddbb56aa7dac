#include "sim/store/example_run.h"

#include "sim/run/runner.h"
#include "sim/store/general_swarm.h"
#include "sim/store/nodes/store_settings.h"
#include "sim/store/store_kind.h"

namespace quorate::sim {

std::optional<std::string> command_that_shows(const Mistake& mistake,
                                              std::span<const Scenario> scenarios) {
  constexpr std::uint64_t kMostSeeds = 5'000;
  const StoreKind kind(mistake);
  Runner runner(kind);
  const Scenario* shortest = nullptr;
  std::uint64_t happenings = Runner::kMostHappenings;
  for (const Scenario& scenario : scenarios) {
    if (profile_of(scenario) != mistake.profile) continue;
    const RunResult outcome = runner.run(scenario, scenario.seed);
    if (!outcome.violated || outcome.happenings >= happenings) continue;
    shortest = &scenario;
    happenings = outcome.happenings;
  }
  const auto command = [&kind](const Scenario& scenario, std::uint64_t seed) {
    return command_for(kind, "replay", scenario.file, seed) + " --trace";
  };
  if (shortest != nullptr) return command(*shortest, shortest->seed);
  const Scenario swarm = swarm_for(mistake.profile);
  for (std::uint64_t seed = 0; seed < kMostSeeds; ++seed)
    if (runner.run(swarm, seed).violated) return command(swarm, seed);
  return {};
}

}  // namespace quorate::sim
