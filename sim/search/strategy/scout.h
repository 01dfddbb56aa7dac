// Watches one run and notes the situations that it reaches:
//
//   - a probe, with the order of magnitude of its count
//   - a pair of faults, one after the other
//   - a pair of a node's decisions, one after the other
//   - a fault or a decision in an abstract state: whether a node is down, how many lead, and
//     whether this one leads, has been replaced, has unsynced bytes
//   - a decision on an abstract log: behind or beyond what is committed, diverging from it, empty
//     after a snapshot, of an old generation, damaged
//
// Users' replicas report no decisions; their changes of leadership stand in for them.
#pragma once

#include <bitset>
#include <cstdint>
#include <string_view>

#include "core/protocol/config.h"
#include "sim/search/run.h"
#include "sim/search/strategy/trail.h"

namespace quorate::sim {

class Scout final : public Narrator {
 public:
  // To be passed to the next run of `runner`.
  explicit Scout(const Runner& runner) : runner_(runner) {}

  void struck(Time at, const PlannedFault& fault) override;
  void decided(Time at, NodeId node, const Facts& facts) override;
  // A probe of a user's own.
  void reached(std::string_view probe, std::uint64_t count);

  // Call it once, after the run.
  Trail finish();

 private:
  enum class Sort {
    probe,
    fault_pair,
    fault_in_state,
    decision_pair,
    decision_in_state,
    decision_on_log
  };

  void note(Sort sort, std::uint64_t one, std::uint64_t other);
  void note_decision(NodeId node, std::uint64_t decision);
  std::uint64_t state_at(NodeId node) const;
  std::uint64_t log_at(NodeId node) const;

  const Runner& runner_;
  Trail trail_;
  std::bitset<kSituations> seen_;
  PerNode<std::uint64_t> last_decision_{};
  PerNode<Generation> leads_{};
  Generation newest_;  // in which a node has led
  std::uint64_t last_fault_ = 0;
};

}  // namespace quorate::sim
