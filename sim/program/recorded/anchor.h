// The point in a node's calls at which a real run injects a fault, and the node's way there.
#pragma once

#include "sim/program/recorded/recorded_run.h"

namespace quorate::sim::program {

// A node's calls on files, in their order.
using FileCalls = std::vector<CallClass>;

struct Anchor {
  NodeId node, meant;      // the latter may be "the leader"
  std::uint32_t life = 1;  // its starts so far
  std::size_t fault = 0;   // of RealPlan::scenario, which strikes just after `at`
  Time since, at;
  bool is_since_try = false;  // otherwise since the node's previous fault, or time 0
  std::uint32_t answers = 0;  // requests that have succeeded by then
  FileCalls calls = {};       // in that time. Further ones are held
  // To other nodes after the last call. Further ones are held, too.
  std::uint32_t sends = UINT32_MAX;
  bool follows_answer = false;  // which was sent after the last call
};

// Counts the calls of a real node against those of an anchor. Only their numbers matter, since
// threads may make them in another order.
class Approach {
 public:
  explicit Approach(FileCalls wanted);

  void add(const CallClass& call);

  const FileCalls& made() const { return made_; }
  bool lacks(const CallClass& call) const;
  // Returns the classes of which a call is still to come, in the order of their first use.
  FileCalls missing() const;
  bool has_last_call() const { return wanted_.empty() || !lacks(wanted_.back()); }

 private:
  FileCalls wanted_, made_;
  CallCounts left_;
  bool has_surplus_ = false;
};

// Returns the `real` calls up to the one that is nearest to the last of the `wanted` calls, which
// are a part of `simulated`. Returns no calls if the two lists have nothing in common.
FileCalls up_to_nearest_call(const FileCalls& real, const FileCalls& wanted,
                             const RecordedRun& simulated);

}  // namespace quorate::sim::program
