// When can something go wrong in this run, and what? All openings that it leaves to a fault.
//
// Between two things that happen nothing changes: a fault that strikes anywhere between them finds
// the same. So a run has only so many openings, and a list can hold them all: one before each
// instant at which anything happens, and, within a node's turn, one behind each record that it has
// appended, synced, shipped, acknowledged or answered for. Left out are the gaps between what
// happens at one microsecond, and how long a fault lasts: two lengths stand for all.
#pragma once

#include <quorate/units.h>

#include <optional>
#include <span>
#include <vector>

#include "sim/check/verdict.h"
#include "sim/search/run.h"

namespace quorate::sim {

struct Opening {
  Time at;
  // In the middle of a turn: a crash right after that. Nothing: a fault of any kind at that time.
  std::optional<After> after;
};

struct Looked {
  std::optional<Violated> violated;
  std::vector<Opening> openings;  // in the order of their times
};

// Plays the scenario with its own seed, and lists its openings from that time on.
Looked look_for_openings(Runner& runner, const Scenario& scenario, const Rules& rules, Time from);

// Every fault of these kinds that can strike there: each node and each link, for a time that is
// over before anybody has noticed, for one that outlasts every timeout of a usual cluster, and for
// good where that is possible. Requires a scenario with one size of cluster.
std::vector<FaultEntry> faults_at(const Opening& opening, std::span<const FaultKind> kinds,
                                  const Scenario& scenario);

}  // namespace quorate::sim
