#include "sim/guest/explore_replicas.h"

#include <sstream>
#include <string>

#include "sim/guest/guest_nodes.h"
#include "sim/guest/scenario_player.h"
#include "sim/search/openings.h"

namespace quorate::sim {

namespace {

// Requires a run that doesn't end its process.
std::vector<Opening> openings_of(const Testing& testing, const Scenario& scenario, Time from) {
  const std::optional<Played> played = play_one([&] {
    GuestNodes nodes(testing);
    Runner runner(nodes.kind());
    std::string times;
    for (const Opening& opening : look_for_openings(runner, scenario, sound_rules(), from).openings)
      times += std::to_string(opening.at.us()) + ' ';
    return times;
  });
  std::vector<Opening> openings;
  std::istringstream times(played ? played->answer : "");
  for (std::int64_t us = 0; times >> us;) openings.push_back({Time(us), {}});
  return openings;
}

}  // namespace

Explored explore_replicas(const Testing& testing, const Scenario& scenario, std::uint64_t seed,
                          ExploreOptions options) {
  ScenarioPlayer player(testing, options.interrupted);
  options.jobs = 1;
  options.kinds = {FaultKind::crash,     FaultKind::partition, FaultKind::pause,
                   FaultKind::cut,       FaultKind::hold,      FaultKind::slow_disk,
                   FaultKind::disk_full, FaultKind::fail_sync};
  options.play = [&player](const Scenario& candidate) { return player.play(candidate); };
  options.look = [&](const Scenario& candidate, Time from) {
    Looked looked{player.play(candidate), {}};
    if (!looked.violated) looked.openings = openings_of(testing, candidate, from);
    return looked;
  };
  Explored explored = explore(scenario, seed, sound_rules(), options);
  if (explored.broken) explored.broken->scenario = for_replicas(explored.broken->scenario);
  return explored;
}

}  // namespace quorate::sim
