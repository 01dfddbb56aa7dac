#include "sim/guest/guest_run.h"

#include "sim/guest/guest_nodes.h"
#include "sim/search/run.h"

namespace quorate::sim {

GuestResult run_replicas(const Testing& testing, const Scenario& scenario, std::uint64_t seed,
                         Story story) {
  GuestNodes nodes(testing);
  Runner runner(nodes.kind());
  Trace trace(scenario, runner.world());
  if (story != Story::none) nodes.set_trace(&trace, story == Story::printed);
  const RunOutcome outcome =
      runner.run(scenario, seed, sound_rules(), story == Story::none ? nullptr : &trace);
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
  return result;
}

}  // namespace quorate::sim
