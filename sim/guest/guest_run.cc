#include "sim/guest/guest_run.h"

#include "sim/guest/guest_nodes.h"
#include "sim/search/run.h"
#include "sim/search/strategy/scout.h"

namespace quorate::sim {

GuestResult run_replicas(const Testing& testing, const Scenario& scenario, std::uint64_t seed,
                         Story story) {
  GuestNodes nodes(testing);
  Runner runner(nodes.kind());
  Trace trace(scenario, runner.world());
  Scout scout(runner);
  Narrator* narrator = story == Story::scouted ? &scout : nullptr;
  if (story == Story::kept || story == Story::printed) {
    nodes.set_trace(&trace, story == Story::printed);
    narrator = &trace;
  }
  const RunOutcome outcome = runner.run(scenario, seed, sound_rules(), narrator);
  GuestResult result;
  result.digest = outcome.digest;
  result.events = outcome.happenings;
  result.ended_at_us = outcome.ended_at.us();
  result.nodes = outcome.followers + 1;
  result.commands = outcome.committed.value();
  result.answers = outcome.answers;
  result.violated = outcome.violated;
  result.coverage = nodes.coverage(outcome.faults);
  result.struck = struck_faults(runner, scenario);
  if (story == Story::kept) result.trace = std::move(trace.lines());
  if (story == Story::scouted) {
    for (const auto& [probe, count] : result.coverage.reached) scout.reached(probe, count);
    result.trail = scout.finish();
  }
  return result;
}

}  // namespace quorate::sim
