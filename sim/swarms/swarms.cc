// The table of the built-in swarms, and their trimming for each kind of node.
//
// The swarms of a cluster were written for the situations that 42 fixed bugs of 13 public systems
// need. The list gives each situation, the swarms that create it, and the fixes on GitHub, as
// repository@commit or repository#number. It is model-labelled, from the fixes and their
// descriptions. These bugs were not run under quorate.
//
// - A node catches up, and later leads: `catch_ups`.
//     apache/zookeeper@e5dd60bf05, apache/zookeeper@4cadbb1a64, rabbitmq/ra@919a648442,
//     camunda/camunda#4451
// - Writes or a local snapshot overlap an install: `catch_ups`, `lagging_nodes`.
//     apache/zookeeper@148c2cd6ba, rabbitmq/ra@de94f929f4
// - Data is deleted while a node is away: `catch_ups`.
//     jgroups-extras/jgroups-raft#301, superfly/litefs@8a42ed5089
// - The leader fails during a catch-up: `catch_ups`.
//     apache/zookeeper@efbd660e1c, apache/kvrocks@f402be06d5
// - A node crashes during a catch-up, or just after it: `lagging_nodes`, `struck_sites`.
//     apache/zookeeper@315abde35e, apache/zookeeper@b978dfb949, apache/zookeeper@0706b40afa,
//     datafuselabs/openraft@674e78aa17, datafuselabs/openraft@946dc3f910, camunda/camunda#10463
// - A node restarts after a truncation or a compaction: `catch_ups`.
//     apache/zookeeper@43eedab16b, datafuselabs/openraft@71a290cd0a,
//     datafuselabs/openraft@04e4060674
// - A deposed leader returns with entries that nobody else has: `catch_ups`, `crashes_in_repairs`.
//     apache/zookeeper@27d045af5c, eBay/NuRaft@5214005c40, superfly/litefs@887ba87992,
//     apache/kafka#4882, tarantool/tarantool@ffa6ac15f1, rabbitmq/ra@3faf67a3d4
// - Elections overlap other messages: `quorums`, `old_messages`.
//     redpanda-data/redpanda#19, rabbitmq/ra@3b90473653
// - A node restarts while nobody writes: `idle_clusters`.
//     datafuselabs/openraft@681d04dac6, tikv/tikv#6648
// - A connection breaks, is refused, or is left half open: `broken_streams`, `partitions`.
//     apache/kvrocks#284, apache/kvrocks@b4110204e3, tarantool/tarantool@176a5609fa
// - A fault interrupts an operator's action: `troubled_actions`, `changing_members`.
//     eBay/NuRaft@306fe0f384, rabbitmq/ra@82e5ca2f10, tarantool/tarantool@eb90846902
// - Two threads race: `held_sites`, `late_threads`.
//     eBay/NuRaft@cc0fa3db2e
// - A follower loses its disk, or a write fails: `damaged_disks`, `full_pipelines`.
//     atomix/atomix#1069, apache/zookeeper@19d85670a3
// - The nodes first start in an unlucky order: `early_crashes`, `partitions`.
//     tarantool/tarantool@c1c7778221
// - The data is so large that a step outlasts a timeout: none.
//     tarantool/tarantool@f7e6686a43
// - A request of a kind that no workload has: only the user's own test.
//     apache/zookeeper@46b2018dbe, apache/kvrocks@72e6d42f42
#include "sim/swarms/swarms.h"

#include <algorithm>

#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/scenario/scenario_sense.h"
#include "sim/support/json/json_text.h"
#include "sim/swarms/swarm_files.h"

namespace quorate::sim {

namespace {

using namespace reading;

struct SwarmRow {
  std::string_view name;
  std::int64_t shares_of_one_node = 0;
  std::int64_t shares_of_cluster = 0;
  bool is_for_cheap = false;     // it is in the default sweep of cheap runs
  bool is_on_demand = false;     // it joins the default sweep only if the first runs call for it
  std::string_view salt = name;  // a renamed swarm keeps its runs
};

// A slow system gets only the first few, so those cover the main families of faults. Simple ones
// follow: what they find is quickly read. Shares divide the cost of a sweep, not its runs;
// sim/swarms/benchmark has what the mix of a cluster finds.
constexpr SwarmRow kSwarmRows[] = {
    {"calm"},
    {"small", 0, 0, true},
    {"early_crashes", 3, 1},
    {"power_cuts", 1, 1},
    {"partitions", 1, 4},
    {"struck_sites", 10, 9},
    {"deposed_leaders", 3, 4},
    {"bad_disks", 1, 8},
    {"slow_links", 2, 2},
    {"suffering_clients", 2, 1},
    {"contention", 14, 14},
    {"held_sites", 4, 2},
    {"busy_operators", 3, 1},
    {"troubled_actions", 3, 3},
    {"lost_processes", 3, 3, false, true},
    {"crashes", 3, 8},
    {"full_pipelines", 0, 12},
    {"broken_streams", 0, 4},
    {"lagging_nodes", 5, 5},
    {"catch_ups", 0, 4},
    {"old_messages", 0, 14},
    {"idle_clusters", 0, 5},
    {"dense", 4, 2},
    {"quorums", 2, 2},
    {"late_threads", 1, 1},
    {"crashes_in_repairs", 1, 1},
    {"damaged_disks", 3, 3},
    {"upgrades", 1, 1},
    {"changing_members", 2, 2},
    {"replaced_members", 0, 2},
    {"leader_gone", 1, 4},
    {"damaged_bytes", 1, 1},
    {"long_runs", 3, 5},
    {"long_values", 8, 18, false, true},  // about a tenth of the sweep
    {"union_swarm", 2, 1, true},
    {"composed", 0, 40},  // about a quarter of the sweep
    {"short_reigns"},
    {"each_restart", 1, 1, false, true, "tour"},
};

JsonObject file_called(std::string_view name) {
  const auto* const file =
      std::ranges::find(kSwarmFiles, name, [](const auto& one) { return one.first; });
  return *parse_json(file->second, std::string(name)).object();
}

JsonList& variations_of(JsonObject& swarm) {
  auto found = std::ranges::find(swarm, "variations", &JsonMember::key);
  if (found == swarm.end()) found = swarm.insert(found, {"variations", JsonList()});
  return std::get<JsonList>(found->value.held);
}

// A variation without a chance of its own gets the shape's keys that it lacks.
void complete_from_shape(JsonObject& variation, const JsonObject& shape) {
  if (find(variation, "chance_percent") != nullptr) return;
  for (const JsonMember& member : shape)
    if (find(variation, member.key) == nullptr) variation.push_back(member);
}

void add_shapes(JsonObject& swarm, const JsonList& shapes) {
  const auto name_of = [](const JsonValue& one) { return *find(*one.object(), "name")->text(); };
  const bool has_spares = find(*find(swarm, "cluster")->object(), "spares") != nullptr;
  JsonList& own = variations_of(swarm);
  // In front, so that its own variations override them.
  auto place = own.begin();
  for (const JsonValue& shape : shapes) {
    if (const auto same = std::ranges::find(own, name_of(shape), name_of); same != own.end())
      complete_from_shape(std::get<JsonObject>(same->held), *shape.object());
    else if (!has_spares || find(*shape.object(), "cluster") == nullptr)
      place = own.insert(place, shape) + 1;
  }
}

void make_costly(const SwarmRow& row, std::int64_t shares, const JsonList& shapes,
                 JsonObject& swarm) {
  std::int64_t salt = 0;
  for (const char c : row.salt) salt = (salt * 257 + c) % 999'999'937;
  swarm.insert(swarm.begin() + 1, {{"salt", salt}, {"shares", shares}});
  auto& faults =
      std::get<JsonObject>(std::ranges::find(swarm, "random_faults", &JsonMember::key)->value.held);
  if (find(faults, "spreads_load") == nullptr)
    faults.insert(faults.begin(), {"spreads_load", true});
  faults.insert(faults.begin(), {"provokes_events", true});
  add_shapes(swarm, shapes);
}

// Lets seeds draw more faults, wherever the count is a range. Faults at sites need the course of
// their tour, and procedures follow one another, so those keep their counts.
void widen_counts(JsonObject& object) {
  constexpr std::int64_t kFactor = 3;
  if (find(object, "site_percent") != nullptr || find(object, "procedures") != nullptr) return;
  for (auto& [key, value] : object) {
    if (key == "variations")
      for (JsonValue& one : std::get<JsonList>(value.held))
        widen_counts(std::get<JsonObject>(one.held));
    auto* const inner = std::get_if<JsonObject>(&value.held);
    if (inner == nullptr || key == "upgrade") continue;  // a node is upgraded only once
    if (key != "count") {
      widen_counts(*inner);
      continue;
    }
    JsonValue& most = std::ranges::find(*inner, "max", &JsonMember::key)->value;
    most = kFactor * most.number()->as_int64().value_or(1);
  }
}

class Trimmer {
 public:
  Trimmer(const ScenarioFormat& format, const std::function<bool(std::string_view)>& uses)
      : features_(format.features() | kElectedLeader | kOwnKeys),
        events_(visible_events(features_)),
        uses_(uses) {}

  // Of a swarm or a variation. Returns whether it has a point.
  bool trim(JsonObject& whole, const Shape& shape) const {
    const JsonValue* const needs = find(whole, "needs");
    const bool has_needs =
        needs == nullptr || std::ranges::all_of(*needs->list(), [this](const JsonValue& word) {
          return has(*word.text());
        });
    const bool had_faults = has_faults(whole);
    trim_keys(whole, shape, "");
    const auto changes = [](const JsonMember& one) { return one.value.object() != nullptr; };
    return has_needs && had_faults == has_faults(whole) && std::ranges::any_of(whole, changes);
  }

 private:
  static bool has_faults(const JsonObject& whole) {
    const JsonValue* const all = find(whole, "random_faults");
    const auto is_fault = [](const JsonMember& one) {
      return from_text<FaultKind>(one.key).has_value();
    };
    return all != nullptr && std::ranges::any_of(*all->object(), is_fault);
  }

  bool has(std::string_view word) const {
    if (word == "candidacy" || word == "truncation" || word == "syncing")
      return std::ranges::contains(events_, word);
    if (word == "programs") return has_all(features_, kProcesses);
    if (word == "loose_messages") return has_all(features_, kLooseMessages);
    const std::optional<FaultKind> kind = from_text<FaultKind>(word);
    return (!kind || has_all(features_, row_of(*kind).features)) && (!uses_ || uses_(word));
  }

  void trim_keys(JsonObject& object, const Shape& shape, const std::string& part) const {
    std::erase_if(object, [&](JsonMember& member) {
      const auto key = std::ranges::find(shape.keys, member.key, &KeyShape::key);
      if (key == shape.keys.end() || !has_all(features_, key->use.scope)) return true;
      if (part == "random_faults") return from_text<FaultKind>(member.key) && !trim_fault(member);
      if (!part.empty()) return uses_ && !uses_(part + '.' + member.key);
      if (auto* const variations = std::get_if<JsonList>(&member.value.held)) {
        std::erase_if(*variations, [&](JsonValue& one) {
          return !trim(std::get<JsonObject>(one.held), key->shape.items.front());
        });
        return variations->empty();
      }
      auto* const inner = std::get_if<JsonObject>(&member.value.held);
      if (inner != nullptr) trim_keys(*inner, key->shape, member.key);
      return inner != nullptr && inner->empty();
    });
  }

  // False: it is left out. Without any of its events it strikes at a drawn time.
  bool trim_fault(JsonMember& fault) const {
    bool is_left = has(fault.key);
    std::erase_if(std::get<JsonObject>(fault.value.held), [&](JsonMember& member) {
      auto* const words = std::get_if<JsonList>(&member.value.held);
      if (words == nullptr || member.key == "sites" || member.key == "procedures") return false;
      std::erase_if(*words, [&](const JsonValue& word) {
        return member.key == "after" ? !std::ranges::contains(events_, *word.text())
                                     : uses_ && !uses_(*word.text());
      });
      is_left = is_left && (member.key == "after" || !words->empty());
      return words->empty();
    });
    return is_left;
  }

  Features features_;
  Words events_;
  const std::function<bool(std::string_view)>& uses_;
};

}  // namespace

std::vector<Swarm> trimmed_swarms(
    const ScenarioFormat& format, Sweep sweep, const std::function<bool(std::string_view)>& uses,
    const std::function<void(const std::string& name, JsonObject&)>& adapt) {
  const bool is_costly = sweep != Sweep::of_cheap_runs;
  const Trimmer trimmer(format, uses);
  JsonObject shapes = file_called("shapes");
  std::vector<Swarm> swarms;
  for (const SwarmRow& row : kSwarmRows) {
    const std::string name(row.name);
    const std::int64_t shares =
        sweep == Sweep::of_one_node ? row.shares_of_one_node : row.shares_of_cluster;
    JsonObject swarm = file_called(name);
    if (sweep == Sweep::of_cluster && name != "each_restart") widen_counts(swarm);
    if (is_costly && name != "calm")
      make_costly(row, shares, name == "each_restart" ? JsonList() : variations_of(shapes), swarm);
    const bool has_point = trimmer.trim(swarm, format.shape());
    if (!has_point && !is_costly) continue;
    if (adapt) adapt(name, swarm);
    const bool is_default = is_costly ? shares > 0 && !row.is_on_demand : row.is_for_cheap;
    swarms.push_back({name, json_text(swarm), has_point && is_default});
  }
  return swarms;
}

std::vector<NamedScenario> named_scenarios(const std::vector<Swarm>& swarms) {
  std::vector<NamedScenario> all;
  all.reserve(swarms.size());
  for (const Swarm& swarm : swarms) all.push_back({swarm.name, swarm.text, {}, swarm.is_default});
  return all;
}

}  // namespace quorate::sim
