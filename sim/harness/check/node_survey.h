// Finds out which nodes take writes. It ends a run without faults, and judges nothing. FinalWrites
// holds the runs with faults to its result.
//
// First each node is asked to write the same few keys. What it refuses is tried once more later,
// since it may still be joining. This tells shards and routers from nodes that take any key.
//
// Then all nodes are asked twice in turn, and only those that confirm both writes count. So two
// leaders that have merely followed each other do not.
//
// The keys are tried node by node, since a client program is restarted for each change of its node.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/check/check.h"
#include "sim/harness/spec/serving_nodes.h"

namespace quorate::sim {

struct NodeSurveySettings {
  NodeSet nodes = 0;           // the nodes to ask; 0: there is no survey
  bool has_registers = false;  // only then can a write be given its key
  bool may_overwrite = true;   // otherwise each write gets a new key
  std::int64_t most_writes = INT64_MAX;
  Duration failover = {};
};

// Returns whether the node that was asked has itself confirmed the write.
bool is_confirmed_directly(const event::RequestEnded& write);

class NodeSurvey : public Check {
 public:
  NodeSurvey() = default;
  explicit NodeSurvey(const NodeSurveySettings& settings) : settings_(settings) {}

  bool is_under_way() const { return !probes_.empty(); }
  void on(const event::Settling& settling);
  void on(const event::RequestEnded& ended);
  // Returns nothing before the survey is complete.
  std::optional<ServingNodes> result() const;

 private:
  enum class Stage : std::uint8_t { unplanned, keys, refused_keys, turns, done };
  using KeySet = std::uint32_t;  // by the index in `keys_`
  struct Probe {
    NodeId node;
    std::optional<std::size_t> key;  // the index in `keys_`; none: the workload chooses
  };

  void begin_next_stage();
  void plan_missing_keys();
  void plan_turns();
  void name_keys(const std::string& first);
  bool is_shard(NodeId node) const;

  NodeSurveySettings settings_;
  Stage stage_ = Stage::unplanned;
  std::deque<Probe> probes_;  // those that are left of the stage
  Time stage_at_;
  std::vector<std::string> keys_;  // empty: the workload chooses
  PerNode<KeySet> taken_{};
  NodeSet missed_turn_ = 0;
};

}  // namespace quorate::sim
