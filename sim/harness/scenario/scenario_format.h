// The scenario format for one kind of node: the common keys, its own keys, and what it rejects.
#pragma once

#include <string>

#include "sim/harness/spec/scenario.h"
#include "sim/support/json/fields.h"

namespace quorate::sim {

// The features of users' linked code, and of programs. They are here because the generated page of
// all keys needs them.
inline constexpr Features kLinkedCodeFeatures = kLooseMessages | kDamage | kCommonClients |
                                                kCalledCode | kWallClock | kActions |
                                                kWatchedDisks | kUsersCode | kDatagrams;
inline constexpr Features kProgramFeatures = kNamedFiles | kProcesses | kDamage | kCoarseDamage |
                                             kWallClock | kActions | kWatchedDisks | kUsersCode |
                                             kDatagrams | kCleanStop;

class ScenarioFormat {
 public:
  struct Keys {
    std::vector<reading::Field<Scenario>> top = {};  // further top-level keys, listed after `about`
    // All keys of `cluster`; empty: common_cluster_keys().
    reading::Fields<ClusterSpec> cluster = {};
  };

  // `elects` is the value of Scenario::elects, unless one of the keys sets it.
  ScenarioFormat(Features features, bool elects, Keys keys);
  virtual ~ScenarioFormat() = default;

  const reading::Fields<Scenario>& keys() const { return keys_; }
  const reading::Shape& shape() const { return shape_; }
  bool elects() const { return elects_; }
  Features features() const { return features_; }
  Features features(const Scenario& scenario) const {
    return features_ | kOwnKeys | (scenario.elects ? kElectedLeader : kFixedLeader);
  }

  // Returns the system's own number of nodes, or 0 if any is allowed. A kind may still let a
  // scenario override it.
  virtual std::int64_t fixed_nodes() const { return 0; }
  virtual Offers offers() const { return {}; }
  virtual std::vector<Role> roles() const { return {}; }
  // Returns whether the scenario has a key that exposes the nodes to faults, but is now ignored.
  virtual bool ignores_fault_of(const Scenario& /*scenario*/) const { return false; }
  // Returns the error message for a key that needs the unsupported features `missing`.
  virtual std::string refusal(Features missing) const;
  // Reports the errors that the common checks (scenario_sense.h) can't detect.
  virtual void check(const Scenario& /*scenario*/, const reading::Place& /*whole*/) const {}

 private:
  Features features_;
  bool elects_;
  reading::Fields<Scenario> keys_;
  reading::Shape shape_;
};

}  // namespace quorate::sim
