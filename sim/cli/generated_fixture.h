// For the tests that generate pages from the keys of scenarios: the keys of all kinds of node, and
// which kinds have each.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/schema_fixture.h"
#include "sim/program/system/program_format.h"
#include "sim/store/store_format.h"
#include "sim/suite/test_timing.h"

namespace quorate::sim {

// The scope of the keys that only `quorate test` has.
inline constexpr Features kTestKeys = 1U << 31;

// Adds the keys of `other` that `to` lacks, with that scope, and widens the limits of the rest.
inline void merge_keys(const reading::Shape& other, Features scope, reading::Shape& to) {
  to.limits.max = std::max(to.limits.max, other.limits.max);
  if (!to.items.empty()) merge_keys(other.items.at(0), scope, to.items[0]);
  std::vector<reading::KeyShape> keys(to.keys.begin(), to.keys.end());
  for (const reading::KeyShape& key : other.keys) {
    const auto known = std::ranges::find(keys, key.key, &reading::KeyShape::key);
    if (known != keys.end())
      merge_keys(key.shape, scope, known->shape);
    else
      keys.emplace_back(key).use.scope |= scope;
  }
  to.set_keys(std::move(keys));
}

// Returns every key that a parser of scenarios accepts. Replicas have none of their own.
inline reading::Shape shape_of_all_scenarios() {
  reading::Shape all = store_format().shape();
  const program::System system;
  merge_keys(program::ProgramFormat(system, {}).shape(), kProcesses, all);
  merge_keys(ScenarioFormat(0, true, program::test_keys()).shape(), kTestKeys, all);
  return all;
}

// The kinds of node that have a key or a fault.
struct Kinds {
  bool fixed_leader, elected_leader;  // the profiles of the store
  bool replicas, programs;

  reading::Words names() const {
    reading::Words names;
    if (fixed_leader && elected_leader)
      names.push_back("the store");
    else if (fixed_leader || elected_leader)
      names.push_back(fixed_leader ? "ack_quorum" : "replicated_log");
    if (replicas) names.push_back("replicas");
    if (programs) names.push_back("programs");
    if (names.empty()) names.push_back("`quorate test`");
    return names;
  }
};

inline Kinds kinds_with(std::string_view name, Features needed) {
  const Features of_store = features_of(store_format()) | kOwnKeys;
  // ProgramFormat accepts these two names with a warning, since stored scenarios have them.
  const bool is_ignored = name == "join_percent" || name == "wake_up";
  return {has_all(of_store | kFixedLeader, needed), has_all(of_store | kElectedLeader, needed),
          has_all(kLinkedCodeFeatures | kElectedLeader, needed),
          has_all(kProgramFeatures | kElectedLeader, needed) && !is_ignored};
}

inline Kinds kinds_with(const reading::KeyShape& key) {
  if (key.key == "profile") return {true, true, false, false};
  const bool names_fault = key.key == "fault";  // this key's only allowed word is the fault's kind
  return kinds_with(names_fault ? key.shape.words.front() : key.key, key.use.scope);
}

// Returns the key's description, followed by the kinds of node that have it unless all do.
inline std::string meaning_of(const reading::KeyShape& key) {
  REQUIRE_MESSAGE(!key.use.about.empty(), std::string(key.key), " needs a sentence");
  const std::string about(key.use.about);
  const Kinds kinds = kinds_with(key);
  if (kinds.fixed_leader && kinds.elected_leader && kinds.replicas)
    return kinds.programs ? about : about + " (not programs)";
  return about + " (only " + reading::joined(kinds.names()) + ")";
}

}  // namespace quorate::sim
