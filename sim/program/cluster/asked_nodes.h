// The nodes at which the clients have tried their requests in one run.
#pragma once

#include <map>

#include "sim/harness/spec/node_set.h"
#include "sim/harness/world/world.h"

namespace quorate::sim::program {

class AskedNodes {
 public:
  void count_try() { ++tries_; }
  void add(NodeId node, bool is_write, Time at) {
    (is_write ? last_writes_ : last_reads_)[node] = at;
    ever_asked_ |= bit(node);
  }

  // Returns whether the writes (or, without `of_writes`, the reads) since `since` have reached some
  // of `nodes` but not all. Further tries may then find a node that serves.
  bool have_skipped_one_of(NodeSet nodes, bool of_writes, Time since) const {
    if (count_of(ever_asked_) == 1 && tries_ >= kTriesOfFixedClient) return false;
    NodeSet asked = 0;
    for (const auto& [node, at] : of_writes ? last_writes_ : last_reads_)
      if (at >= since) asked |= bit(node);
    return asked != 0 && (nodes & ~asked) != 0;
  }

 private:
  // A client that draws one of three nodes hardly ever draws the same one this often.
  static constexpr std::uint64_t kTriesOfFixedClient = 12;

  std::map<NodeId, Time> last_writes_, last_reads_;
  NodeSet ever_asked_ = 0;
  std::uint64_t tries_ = 0;
};

}  // namespace quorate::sim::program
