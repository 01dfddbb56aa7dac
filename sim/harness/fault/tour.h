// The plan of a tour: a run that discovers the programs' call sites (sim/harness/run/tours.h).
// Other runs repeat the beginning of a tour to reach the same sites.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Returns the index of the combination of system settings that a run uses.
inline std::uint64_t draw_combination(const Choice& choice, std::uint64_t combinations) {
  return choice.below(combinations, Purpose::program_choice, 0, 0);
}

struct Tour {
  struct Step {
    PlannedFault fault;
    std::string action;  // replaces `fault.action`, which would point into a scenario
  };

  std::vector<Step> steps = {};  // sorted by time
  Episode episode = Episode::none;
  std::uint64_t combination = 0, combinations = 1;  // see draw_combination()
  // The remaining fields mean the same as in Plan.
  std::uint32_t nodes = 1, spares = 0;
  std::uint32_t clients = 1, keys = 1, writes = 0, burst = 1;
  std::size_t value_bytes = 0;
  Duration think = {}, period = {};

  // Returns the last step that begins before `time`, or null.
  const Step* step_before(Time time) const;
};

Tour tour_of(const Scenario& scenario, std::uint64_t seed, std::uint64_t combinations);

// Gives the plan the tour's faults up to `until`, and its spare nodes. The tour must outlive the
// plan.
void repeat_faults(const Tour& tour, Time until, Plan& plan);
// Gives the plan the tour's requests, at the same pace, up to `until`.
void repeat_load(const Tour& tour, Time until, Plan& plan);

// For sim/support/workers/packing.h.
void members(auto& each, Tour::Step& of) { each.all_of(of, of.fault, of.action); }
void members(auto& each, Tour& of) {
  each.all_of(of, of.steps, of.episode, of.combination, of.combinations, of.nodes, of.spares,
              of.clients, of.keys, of.writes, of.burst, of.value_bytes, of.think, of.period);
}

}  // namespace quorate::sim
