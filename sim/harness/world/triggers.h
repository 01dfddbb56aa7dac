// Faults that wait for something a node does: an append, a sync, a frame that goes by.
//
// The caller gives each trigger an id, `what`, which appears in fired() when the trigger fires. A
// node's turn is everything that it does in response to one event.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/choice.h"
#include "sim/harness/world/known_values.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim {

// Fires right after `node` has done `did`.
struct ArmedMoment {
  NodeId node;  // one node, or a group_of() nodes; none: any node
  Moment did = Moment::append;
  Lsn lsn;  // none: the next one, whatever its LSN
  std::uint32_t what = 0;
  bool dooms = false;  // the rest of the node's turn has no effect
  // If set, this moment must occur first, and only the node at which it occurred can fire.
  std::optional<Moment> since = {};
  std::int64_t nth = 1;
};

// Corrupts a byte when a matching frame is sent.
struct ArmedCorruption {
  NodeId from;
  NodeId to;
  CorruptPart part = CorruptPart::record;
  Lsn lsn;  // none: any
  std::int64_t left = 1;
  std::uint32_t what = 0;  // fires with each damaged frame
};

// Delays a matching message when it is sent.
struct ArmedHold {
  NodeId from;
  NodeId to;
  Lsn lsn;  // matches a ship that carries this LSN, or a follower's ack that covers it
  std::int64_t us = 0;
  std::uint32_t what = 0;
};

// Fires in each step in which a value may have too few copies, until it is disarmed.
struct ArmedWatch {
  std::uint32_t what = 0;
};

struct ByteRange {
  std::size_t begin = 0;
  std::size_t size = 0;
};

class Triggers {
 public:
  void reset(const Choice& choice);
  void change_dice(const Choice& choice) { choice_ = choice; }

  void arm(const ArmedMoment& moment) { moments_.push_back(moment); }
  void arm(const ArmedCorruption& corruption) { corruptions_.push_back(corruption); }
  void arm(const ArmedHold& hold) { holds_.push_back(hold); }
  void disarm(std::uint32_t what) {
    std::erase_if(moments_, [what](const ArmedMoment& armed) { return armed.what == what; });
  }
  // If several watches are armed, only the first fires.
  void arm(ArmedWatch watch) { watches_.push_back(watch); }
  void disarm_watch() { watches_.erase(watches_.begin()); }
  bool has_moments() const { return !moments_.empty(); }
  bool has_corruptions() const { return !corruptions_.empty(); }
  bool has_holds() const { return !holds_.empty(); }
  // Returns the ids of the triggers that have fired, in order. The caller clears the list.
  std::vector<std::uint32_t>& fired() { return fired_; }
  // Returns the node that fired the ArmedMoment `what`. Requires that it has fired.
  NodeId actor_of(std::uint32_t what) const { return actors_[what]; }

  // Reports that `node` has done `did` to the records `first` to `last`. Returns whether the rest
  // of its turn is to have no effect.
  [[gnu::cold, gnu::noinline]] bool moment(NodeId node, Moment did, Lsn first = {}, Lsn last = {});
  // Fires a watch for `value`. Called when a node applies its write.
  void confirm(std::string_view value) {
    if (watches_.empty() || value.empty()) return;
    if (confirmed_.empty()) fired_.push_back(watches_.front().what);
    confirmed_.emplace_back(value);
  }
  // Called when a client's write of `value` has succeeded, or a client has read it.
  void learn(std::string_view key, std::string_view value) {
    if (!watches_.empty() && !value.empty() && known_.add(key, value)) confirm(value);
  }
  // Called when a node may have lost what it had stored.
  void doubt_copies() {
    for (const KnownValues::Known& known : known_.newest())
      if (!known.is_tested) confirm(known.value);
  }
  // They are followed only while a watch is armed.
  KnownValues& known() { return known_; }
  const KnownValues& known() const { return known_; }
  // Sets the state machine's latest value, which every later snapshot must contain; empty if it is
  // unknown. confirm() is called for it again whenever a node drops a part of its file.
  void set_newest(std::string_view value) { newest_ = value; }
  const std::string& newest() const { return newest_; }
  // Returns the values for which a watch has fired. The caller clears the list.
  std::vector<std::string>& confirmed() { return confirmed_; }
  // Called after a message is written and before its arrival is scheduled. Delays the link if an
  // ArmedHold waits for an LSN for which `carries` returns true.
  [[gnu::cold, gnu::noinline]] void hold(NodeId from, NodeId to, Link& link,
                                         const std::function<bool(Lsn)>& carries);
  // May flip a bit of the message at `offset` in the stream, and returns whether it did. `target`
  // returns the bytes of the message that a corruption may hit, or an empty range for none.
  [[gnu::cold, gnu::noinline]] bool corrupt(
      NodeId from, NodeId to, Stream& stream, std::uint64_t offset,
      const std::function<ByteRange(const ArmedCorruption&)>& target);

 private:
  Choice choice_;
  std::uint64_t corrupted_ = 0;
  std::vector<ArmedMoment> moments_;
  std::vector<ArmedCorruption> corruptions_;
  std::vector<ArmedHold> holds_;
  std::vector<ArmedWatch> watches_;
  std::vector<std::string> confirmed_;
  std::string newest_;
  KnownValues known_;
  std::vector<std::uint32_t> fired_;
  std::vector<NodeId> actors_;  // by `what`
};

}  // namespace quorate::sim
