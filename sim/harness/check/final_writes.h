// The writes that follow the final reads: where followers take writes, each node that has ever
// confirmed one must do so again after the faults.
//
// Nothing tells for certain which node leads, and a former leader may rightly refuse writes. So a
// node that refuses is stuck only if the run shows that more than one node takes writes at a time:
//
// - before the first fault, it and another node confirmed writes in turn within one failover; or
// - two other nodes confirm a write each time that it refuses one.
//
// Shards look the same, so from the second round on all nodes are asked to write a key that the
// refusing node has itself confirmed. Its shard may have got another leader since. So it is a
// violation only if one of the two signs holds for a single key, or if the system promises that
// every node serves. Otherwise it is a warning. A router and the leader of a shard also share a
// key. So a definite refusal, as a shard would give, counts only if all nodes have confirmed one
// key.
//
// The nodes are asked in rounds, at growing intervals, until `recover_within_ms` has passed. These
// writes come last because a write may repair a replica that the reads should have found stale.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "reports/model/observation.h"
#include "sim/harness/check/check.h"

namespace quorate::sim {

struct FinalWritesSettings {
  // Returns the nodes that clients may ask and that are required to serve. If it is null, no final
  // writes are made.
  std::function<NodeSet()> healthy_nodes = {};
  // If true, a stuck node is a violation whatever the keys, and at least one write is made.
  bool every_node_serves = false;
  bool has_registers = false;  // only then can a write be given its key
  Duration failover = {};
};

class FinalWrites : public Check {
 public:
  FinalWrites() = default;
  explicit FinalWrites(FinalWritesSettings settings) : settings_(std::move(settings)) {}

  bool are_under_way(const event::Settling& settling) const {
    return !next_.is_none() && settling.may_write && settling.faults_over_at == faults_over_at_;
  }
  void on(const event::Settling& settling);
  void on(const event::RequestEnded& ended);
  void add_to(reports::Observations& to) const;

 private:
  // The confirmed writes without a redirect, of one key or of all.
  struct Writes {
    NodeSet nodes = 0;
    PerNode<Time> last_at{};  // when each node's last one began
  };

  bool probes_own_keys() const { return settings_.has_registers && !settings_.every_node_serves; }
  void plan(const event::Settling& settling);
  void note_write(const Request& request);
  // Adds the write. Returns the nodes that it shows to take turns.
  NodeSet add_turn(const Request& request, Writes& to) const;
  void begin_round(Time at);
  NodeId next_in_round() const;
  void end_round();
  bool cannot_be_shard(NodeId node) const;
  void report(NodeId node);

  FinalWritesSettings settings_;
  Writes writes_;
  std::map<std::string, Writes> writes_by_key_;  // only those before the first fault
  PerNode<std::string> own_keys_;                // the key of each node's last confirmed write
  NodeSet took_turns_ = 0;
  NodeSet took_turns_at_one_key_ = 0;
  bool has_stuck_node_ = false;

  Time faults_over_at_ = Time::never();  // the end of the faults that the writes follow
  Time began_at_;
  Duration within_;
  NodeSet nodes_ = 0;
  NodeSet awaited_ = 0;   // the nodes that have yet to take a write
  NodeSet outvoted_ = 0;  // two others have confirmed their own key whenever they have refused it

  // The present round.
  Time round_at_;
  std::string key_;  // empty: the workload chooses
  NodeSet asked_ = 0;
  NodeSet confirmed_ = 0;
  NodeSet refused_ = 0;              // definitely, with Outcome::error
  PerNode<std::uint32_t> probes_{};  // the Request::number of each node's last write
  NodeId next_;                      // none: the writes are over
};

}  // namespace quorate::sim
