// The two tiers of the store's checks.
//
// A Guarantee is judged from disks, wires and clients, so it would hold for any implementation of
// the protocol. A Diagnostic also looks into the node: at its memory and the decisions that it
// reports (core/protocol/facts.h). It finds a bug earlier and names it better, but trusts the
// node's own account.
#pragma once

#include <algorithm>

#include "sim/harness/check/check.h"
#include "sim/store/check/health.h"

namespace quorate::sim {

class Guarantee : public Check {
 public:
  static constexpr Tier kTier = Tier::guarantee;

 protected:
  const StoreEvidence& evidence() const {
    return static_cast<const StoreEvidence&>(Check::evidence());
  }
  const NodeConfig& cluster_config() const { return evidence().config(); }
  const NodeConfig& config_of(NodeId node) const { return evidence().servers->config(node); }
  const DiskLog& log(NodeId node) const { return evidence().logs[node]; }
  const Ledger& ledger() const { return evidence().ledger; }
};

class Diagnostic : public Guarantee {
 public:
  static constexpr Tier kTier = Tier::diagnostic;

 protected:
  const Health& health() const { return *evidence().health; }
  const Driver* driver_on(NodeId node) const { return driver_of(world(), node); }
  const Node* running_on(NodeId node) const { return running_node(world(), node); }
  // Returns whether the node's current or last turn has a fact of this kind.
  bool has_decided(NodeId node, FactKind kind) const {
    return std::ranges::contains(evidence().servers->decided(world(), node), kind, &Fact::kind);
  }
  // Like StoreEvidence::lacks_records(), for a message or an answer. The facts of its turn are told
  // after it, and may end the doubt.
  bool sends_without_records(NodeId node) const {
    return evidence().lacks_records(node) &&
           !(driver_on(node) != nullptr && has_decided(node, FactKind::doubt_ended));
  }
};

}  // namespace quorate::sim
