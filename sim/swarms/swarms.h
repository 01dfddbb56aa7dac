// The swarms that come with quorate: one set of files for replicas and for programs.
//
// The files contain keys for both kinds of node, and are trimmed to the keys, faults and events
// that a kind supports. A file or a variation may list what it `needs`: faults, actions, events
// that only some kinds report, `loose_messages`, or words that a kind defines. If a need is unmet,
// or none of its faults is supported, a variation is dropped, and a swarm is left out of the
// default sweep.
//
// To add a swarm: write sim/swarms/NAME.json for a failover of 200 ms, and add it to that folder's
// meson.build and swarms.cc. It must not be specific to one system. Each new swarm takes runs away
// from the others, so for a new fault just add a line to `composed` (sim/swarms/composed.json).
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/run/node_kind.h"
#include "sim/support/json/json_value.h"

namespace quorate::sim {

// The durations in the files are for a failover that takes this long: two election timeouts.
inline constexpr std::int64_t kFailoverOfSwarmsMs = 200;

struct Swarm {
  std::string name;
  std::string text;
  bool is_default = true;
};

// A sweep of replicas makes thousands of runs, so one swarm that combines all faults is enough. A
// sweep of programs makes only hundreds, so each specialised swarm gets its own runs, with the
// variations of shapes.json. Their shares of the runs differ between one node and a cluster.
enum class Sweep : std::uint8_t { of_cheap_runs, of_one_node, of_cluster };

// Returns the swarms, trimmed for `format`. `uses` returns whether the nodes support a key such as
// "workload.keys", a fault, an action, or another entry of `needs`. If `uses` is empty, every key
// of the format counts as supported. `adapt` may change each swarm.
std::vector<Swarm> trimmed_swarms(
    const ScenarioFormat& format, Sweep sweep,
    const std::function<bool(std::string_view)>& uses = {},
    const std::function<void(const std::string& name, reading::JsonObject&)>& adapt = {});

// The results point into `swarms`, which must outlive them.
std::vector<NamedScenario> named_scenarios(const std::vector<Swarm>& swarms);

}  // namespace quorate::sim
