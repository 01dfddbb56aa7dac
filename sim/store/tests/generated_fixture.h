// For the tests that generate pages from the keys of scenarios: which kinds of node have a key.
#pragma once

#include <doctest/doctest.h>

#include <string>

#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/schema_fixture.h"
#include "sim/store/store_format.h"

namespace quorate::sim {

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
    return names;
  }
};

inline Kinds kinds_with(std::string_view name, Features needed) {
  const Features of_store = features_of(store_format()) | kOwnKeys;
  // ProgramFormat accepts these two names with a warning, since release 0.2.0 did.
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
