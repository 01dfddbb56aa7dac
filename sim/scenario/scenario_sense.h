// Does a scenario make sense as a whole? What no single key can say: that the nodes exist, that a
// link has two ends, that the probes are known.
#pragma once

#include <span>
#include <string_view>

#include "sim/json/place.h"
#include "sim/spec/scenario.h"

namespace quorate::sim::reading {

enum class Played { fixed_leader, elected_leader, replicas };

// Complains (ScenarioError) about the first thing that makes none; `whole` is the scenario's place.
// Names in expect.reached must be among known_probes, unless that is empty.
void check_sense(const Scenario& scenario, const Place& whole, Played played,
                 std::span<const std::string_view> known_probes);

// The key of the cluster whose time is over before the next heartbeat comes, so that a sound
// cluster breaks its own connections, or has an election again and again. Empty: there is none.
std::string_view shorter_than_a_heartbeat(const Scenario& scenario);

}  // namespace quorate::sim::reading
