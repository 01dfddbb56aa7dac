// An anchor is the point in a node's system calls at which a real run injects a fault. This file
// also tracks the node's progress towards it.
//
// A real node may never make the anchor's call. The fault then falls back to the nearest call that
// the node does make, which is the first of these:
// - the last call of the same kind on the same file;
// - a similar call that the simulated run lacks, such as fsync() for fdatasync(), or the same call
//   on a file with another name;
// - by the same rules, the call before the anchor.
//
// If the node has already run past that call, the next try aims at it.
#pragma once

#include "sim/program/recorded/recorded_run.h"

namespace quorate::sim::program {

// A node's calls on files, in their order.
using FileCalls = std::vector<CallClass>;

struct Anchor {
  NodeId node, meant;      // `meant` is `node`, or a placeholder for the current leader
  std::uint32_t life = 1;  // how often the node has started so far
  // An index into the faults of RealPlan::scenario; injected just after `at`.
  std::size_t fault = 0;
  Time since, at;
  // If true, `since` is when a client began a try; otherwise it is the node's previous fault, or 0.
  bool is_since_try = false;
  std::uint32_t answers = 0;  // the requests that have succeeded by `at`
  FileCalls calls = {};       // the calls from `since` to `at`; further calls are held
  // The number of sends to other nodes after the last of `calls`. Further sends are held, too.
  std::uint32_t sends = UINT32_MAX;
  bool follows_answer = false;  // an answer was sent between the last of `calls` and `at`
};

// Counts the calls of a real node against those of an anchor. Only the count per class matters,
// since threads may make them in another order.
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
