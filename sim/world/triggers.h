// Faults that wait for something a node does: an append, a sync, a frame that goes by.
//
// Each is armed with a number of its owner's, `what`, which appears in fired() when it goes off.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/protocol/facts.h"
#include "sim/spec/scenario.h"
#include "sim/world/choice.h"
#include "sim/world/pipe.h"

namespace quorate::sim {

// Goes off right after the node has done that.
struct ArmedMoment {
  NodeId node;  // none: any
  Moment did = Moment::append;
  Lsn lsn;  // none: the next one, whatever its LSN
  std::uint32_t what = 0;
  bool dooms = false;  // the rest of the node's turn has no effect
};

// A byte that is to be changed when a frame that fits goes by.
struct ArmedCorruption {
  NodeId from;
  NodeId to;
  CorruptPart part = CorruptPart::record;
  Lsn lsn;  // none: any
  std::int64_t left = 1;
  std::uint32_t what = 0;  // fires with each damaged frame
};

// A message that is to be held when it goes by.
struct ArmedHold {
  NodeId from;
  NodeId to;
  Lsn lsn;  // a ship that carries it; of a follower: an ack that speaks for it
  std::int64_t us = 0;
  std::uint32_t what = 0;
};

class Triggers {
 public:
  void reset(const Choice& choice);

  void arm(const ArmedMoment& moment) { moments_.push_back(moment); }
  void arm(const ArmedCorruption& corruption) { corruptions_.push_back(corruption); }
  void arm(const ArmedHold& hold) { holds_.push_back(hold); }
  bool has_moments() const { return !moments_.empty(); }
  bool has_corruptions() const { return !corruptions_.empty(); }
  bool has_holds() const { return !holds_.empty(); }
  // In order. The caller clears it.
  std::vector<std::uint32_t>& fired() { return fired_; }
  // The node that set off that moment. Requires that it has fired.
  NodeId actor_of(std::uint32_t what) const { return actors_[what]; }

  // The node has done that to the records `first` to `last`. Returns whether its turn is doomed.
  [[gnu::cold, gnu::noinline]] bool moment(NodeId node, Moment did, Lsn first, Lsn last);
  // Its turn is over: sets off the moments that show neither on a disk nor on a wire.
  [[gnu::noinline]] void decided(NodeId node, const Facts& facts);
  // A frame has been written, and its arrival is not scheduled yet: may hold up the link.
  [[gnu::cold, gnu::noinline]] void hold(NodeId from, NodeId to, const TappedFrame& frame,
                                         Link& link);
  // May flip a bit of the `size` bytes at `offset` of the stream. They are `frame`, or of an
  // unknown format if that is null. Returns the damaged record, which is none if no record was hit.
  [[gnu::cold, gnu::noinline]] std::optional<Lsn> corrupt(NodeId from, NodeId to,
                                                          const TappedFrame* frame, Stream& stream,
                                                          std::uint64_t offset, std::size_t size);

 private:
  Choice choice_;
  std::uint64_t corrupted_ = 0;
  std::vector<ArmedMoment> moments_;
  std::vector<ArmedCorruption> corruptions_;
  std::vector<ArmedHold> holds_;
  std::vector<std::uint32_t> fired_;
  std::vector<NodeId> actors_;  // by `what`
};

}  // namespace quorate::sim
