// The writes that follow the final reads: where several nodes take writes without faults, each of
// them must do so again after the faults. A trial has found those nodes (node_survey.h).
//
// A node that takes no new key is asked for one that it has confirmed, in this run or in the trial.
// Its *rivals* are the nodes that have refused all its keys in the trial. If it refuses definitely,
// and a rival takes that key now, its shard has got another leader, which is sound. Otherwise a
// node that takes no write is a violation if the system promises that every node serves, or if no
// rival takes the key and one of these holds:
//
// - In the trial, another node has taken exactly the same keys. Shards never do, and a router takes
//   more than any one of several shards.
// - Two other nodes take the key, and its own answer is no definite refusal.
//
// In all other cases it is the warning `stuck_node`. A member that has joined since the trial must
// serve once it has, if all the others take any key.
//
// The nodes are asked in rounds, at growing intervals, until `recover_within_ms` has passed. These
// writes come last because a write may repair a replica that the reads should have found stale.
#pragma once

#include <functional>
#include <string>

#include "reports/model/observation.h"
#include "sim/harness/check/check.h"
#include "sim/harness/spec/serving_nodes.h"

namespace quorate::sim {

struct FinalWritesSettings {
  // Returns the nodes that clients may ask and that are required to serve. If it is null, no final
  // writes are made.
  std::function<NodeSet()> healthy_nodes = {};
  ServingNodes serving = {};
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
  void plan(const event::Settling& settling);
  NodeSet nodes_that_must_serve() const;
  NodeSet twins() const;
  NodeId suspect() const;
  NodeSet rivals_of_suspect() const { return settings_.serving.rivals_of(suspect()); }
  bool has_own_keys() const { return settings_.has_registers && !settings_.every_node_serves; }
  std::string_view own_key_of(NodeId node) const;
  bool is_last_round() const { return round_at_ >= began_at_ + within_; }
  void begin_round(Time at, bool tries_own_keys = false);
  NodeId next_in_round() const;
  void end_round();
  bool cannot_be_shard(NodeId node) const;
  void report(NodeId node);

  FinalWritesSettings settings_;
  // The nodes that have confirmed a write without a redirect, and each one's last such write.
  NodeSet have_written_ = 0;
  PerNode<Time> written_at_{};  // when it began
  PerNode<std::string> own_keys_;
  bool has_stuck_node_ = false;

  Time faults_over_at_ = Time::never();  // the end of the faults that the writes follow
  Time began_at_;
  Duration within_;
  NodeSet nodes_ = 0;
  NodeSet awaited_ = 0;  // the nodes that have yet to take a write

  // The present round.
  Time round_at_;
  bool tries_own_keys_ = false;  // it follows at once on one with a spare key
  NodeSet asked_ = 0;
  NodeSet confirmed_ = 0;
  NodeSet refused_ = 0;              // definitely, with Outcome::error
  PerNode<std::uint32_t> probes_{};  // the Request::number of each node's last write
  NodeId next_;                      // none: the writes are over
};

}  // namespace quorate::sim
