// Measures how long the replicas take to get what a warm-up has written.
//
// It looks wherever the checks of a run will look for a replica that is behind: at the lines of
// `log_lines.applied`, at each node's answer to a read, and at the outputs of `agree`. A node that
// prints no such line, or refuses the read, is not waited for.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/program/clients/calm_client.h"
#include "sim/program/machines/first_start.h"

namespace quorate::sim::program {

class ReplicaLag {
 public:
  // Both must outlive this object. `timeout` is that of one read.
  ReplicaLag(FirstStart& machines, CalmClient& client, Duration timeout)
      : machines_(machines), client_(client), timeout_(timeout) {}

  // Gives each node some time to print its first `applied` line. Call it after the first write.
  void await_first_lines();
  // Waits until the replicas have the write of `key`, which was the latest. Returns how long they
  // were seen to lack it, or nothing if that is more than `limit`.
  std::optional<Duration> await(const std::string& key, Duration limit);

 private:
  using Indexes = std::map<std::string, std::map<NodeId, std::uint64_t>>;  // by log and node

  const Indexes& applied_indexes();
  bool have_applied(const Indexes& wanted);
  // Returns those of `nodes` that answer a read of `key` with no value.
  NodeSet nodes_without(const std::string& key, NodeSet nodes);
  bool agree(const Role& role, Duration limit);

  FirstStart& machines_;
  const System& system_ = machines_.system();
  CalmClient& client_;
  const Duration timeout_;
  Indexes applied_;
  std::size_t facts_read_ = 0;  // how many of WarmUp::log_facts are in `applied_`
};

}  // namespace quorate::sim::program
