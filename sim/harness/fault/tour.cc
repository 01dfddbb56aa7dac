#include "sim/harness/fault/tour.h"

#include <algorithm>
#include <utility>

namespace quorate::sim {

const Tour::Step* Tour::step_before(Time time) const {
  const Step* last = nullptr;
  for (const Step& step : steps)
    if (step.fault.at < time) last = &step;
  return last;
}

Tour tour_of(const Scenario& scenario, std::uint64_t seed, std::uint64_t combinations) {
  Plan plan;
  const Episode episode = draw_plan(scenario, seed, plan).random_faults.episode;
  Tour tour{.episode = episode,
            .combination = draw_combination(Choice(plan.world.seed), combinations),
            .combinations = combinations,
            .nodes = plan.world.nodes,
            .spares = plan.world.spares,
            .clients = plan.clients,
            .keys = plan.keys,
            .writes = plan.writes,
            .burst = plan.burst,
            .value_bytes = plan.value_bytes,
            .think = plan.think,
            .period = plan.period};
  std::ranges::stable_sort(plan.faults, {}, &PlannedFault::at);
  for (PlannedFault& fault : plan.faults) {
    const std::string_view action = std::exchange(fault.action, {});
    tour.steps.push_back({fault, std::string(action)});
  }
  return tour;
}

void repeat_faults(const Tour& tour, Time until, Plan& plan) {
  plan.world.nodes = std::max(plan.world.nodes, tour.nodes);
  if (tour.spares > 0) plan.world.spares = tour.spares;
  for (const auto& [fault, action] : tour.steps)
    if (fault.at <= until) plan.faults.emplace_back(fault).action = action;
}

void repeat_load(const Tour& tour, Time until, Plan& plan) {
  // One burst begins at once, and the last one after `until`.
  const std::int64_t bursts = 2 + until.us() / std::max<std::int64_t>(tour.period.us(), 1);
  plan.clients = std::max(plan.clients, tour.clients);
  plan.writes = static_cast<std::uint32_t>(
      std::min<std::int64_t>(bursts * tour.burst * plan.clients, tour.writes));
  plan.burst = tour.burst;
  plan.think = tour.think;
  plan.period = tour.period;
  plan.overdue_writes = 0;  // the site may need all of these writes
}

}  // namespace quorate::sim
