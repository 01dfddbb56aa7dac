#include "sim/program/preflight/serving_trial.h"

#include "sim/harness/run/runs.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/system/choices.h"
#include "sim/program/system/scenario_extras.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program {

namespace {

// So that the scenario's name and the seed replay the run.
std::uint64_t seed_that_draws(const NodeKind& kind, const Scenario& trial, std::int64_t nodes,
                              const TextsByName& chosen) {
  for (std::uint64_t seed = trial.seed;; ++seed) {
    const Scenario drawn = pinned(kind, trial, seed);
    if (drawn.cluster.nodes.min == nodes && extras_of(drawn).chosen == chosen) return seed;
  }
}

}  // namespace

std::optional<Swarm> serving_trial(const System& system, const Swarm& calm) {
  const bool has_sizes = system.sizes.min < system.sizes.max;
  if (!system.has_client() || !system.aims_clients() ||
      (!has_sizes && count_of(system.asked_role().founders) < 2))
    return {};
  reading::JsonValue whole = reading::parse_json(calm.text, calm.name);
  auto& keys = std::get<reading::JsonObject>(whole.held);
  set_member(keys, "about", "Writes at each node, and no faults.");
  set_member(keys, "reads_at_end", false);
  set_member(keys, "checks_each_node", true);
  const auto part = [&keys](const char* name) -> reading::JsonObject& {
    return std::get<reading::JsonObject>(
        std::ranges::find(keys, name, &reading::JsonMember::key)->value.held);
  };
  set_member(part("workload"), "writes", std::int64_t{1});
  set_member(part("workload"), "clients", std::int64_t{1});
  if (system.is_linearizable) set_member(part("workload"), "reads_percent", std::int64_t{0});
  if (has_sizes)
    set_member(part("cluster"), "nodes",
               reading::JsonObject{{"min", system.sizes.min}, {"max", system.sizes.max}});
  return Swarm{kServingTrial, json_text(whole), /*is_default=*/false};
}

ServingTrials make_serving_trials(const NodeKind& kind, const System& system,
                                  const Scenario& trial) {
  ServingTrials trials;
  const Range sizes = trial.cluster.nodes;
  try {
    for (std::int64_t nodes = std::max<std::int64_t>(sizes.min, 2); nodes <= sizes.max; ++nodes)
      for (const TextsByName& chosen : combinations_of(system.choices)) {
        const std::uint64_t seed = seed_that_draws(kind, trial, nodes, chosen);
        const RunResult run =
            run_one(kind, trial, seed, {.checks_repeats = false, .finds_cause_of_loss = false});
        if (run.is_given_up()) trials.have_verdicts = false;
        if (run.has_failed() && !trials.failing_seed) trials.failing_seed = seed;
        if (!run.has_failed() && run.coverage.serving_nodes)
          trials.by_cluster[name_of_cluster(nodes, chosen)] = *run.coverage.serving_nodes;
      }
  } catch (const CannotRun&) {
    trials.have_verdicts = false;  // the next run says why
  }
  return trials;
}

}  // namespace quorate::sim::program
