// The swarms that come with quorate: one set of files for replicas and for programs.
//
// The files have keys of both. Each kind gets them trimmed to the keys, faults and events that it
// has. A file or a variation may list what it `needs`: faults, actions, the events that only some
// kinds show, `loose_messages`, or words of a kind's own. Without those, or without any of its
// faults, it has no point: a variation is left out, and a swarm is no part of the default sweep.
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

// A sweep of replicas has thousands of runs, so the union swarm reaches every theme. A sweep of
// programs has only hundreds, so each theme gets its own runs, with the variations of shapes.json.
// The themes have different shares on one node and in a cluster.
enum class Sweep : std::uint8_t { of_cheap_runs, of_one_node, of_cluster };

// `uses`: whether these nodes have a key such as "workload.keys", a fault, an action, or another
// word of `needs`. If `uses` is empty, every key of the format counts as supported. `adapt` may
// change each swarm.
std::vector<Swarm> trimmed_swarms(
    const ScenarioFormat& format, Sweep sweep,
    const std::function<bool(std::string_view)>& uses = {},
    const std::function<void(const std::string& name, reading::JsonObject&)>& adapt = {});

// The results point into `swarms`, which must outlive them.
std::vector<NamedScenario> named_scenarios(const std::vector<Swarm>& swarms);

}  // namespace quorate::sim
