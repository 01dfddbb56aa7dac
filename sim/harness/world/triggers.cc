#include "sim/harness/world/triggers.h"

#include <algorithm>
#include <utility>

namespace quorate::sim {

void Triggers::reset(const Choice& choice) {
  choice_ = choice;
  corrupted_ = 0;
  moments_.clear();
  corruptions_.clear();
  holds_.clear();
  watches_.clear();
  confirmed_.clear();
  newest_.clear();
  known_ = {};
  fired_.clear();
}

bool Triggers::moment(NodeId node, Moment did, Lsn first, Lsn last) {
  bool dooms = false;
  for (ArmedMoment& armed : moments_) {
    if (armed.since.value_or(armed.did) != did || !contains(candidates_for(armed.node), node))
      continue;
    if (std::exchange(armed.since, {}))
      armed.node = node;
    else if (armed.lsn.is_none() || (armed.lsn >= first && armed.lsn <= last))
      --armed.nth;
  }
  std::erase_if(moments_, [&](const ArmedMoment& armed) {
    if (armed.nth > 0) return false;
    fired_.push_back(armed.what);
    if (actors_.size() <= armed.what) actors_.resize(armed.what + 1);
    actors_[armed.what] = node;
    dooms = dooms || armed.dooms;
    return true;
  });
  return dooms;
}

void Triggers::hold(NodeId from, NodeId to, Link& link, const std::function<bool(Lsn)>& carries) {
  std::erase_if(holds_, [&](const ArmedHold& armed) {
    if (armed.from != from || armed.to != to || !carries(armed.lsn)) return false;
    link.hold_us = std::max(link.hold_us, armed.us);
    if (fired_.empty() || fired_.back() != armed.what) fired_.push_back(armed.what);
    return true;
  });
}

bool Triggers::corrupt(NodeId from, NodeId to, Stream& stream, std::uint64_t offset,
                       const std::function<ByteRange(const ArmedCorruption&)>& target) {
  for (auto armed = corruptions_.begin(); armed != corruptions_.end(); ++armed) {
    if (armed->from != from || !contains(candidates_for(armed->to), to)) continue;
    const ByteRange aimed = target(*armed);
    if (aimed.size == 0) continue;
    const std::uint64_t byte =
        offset + aimed.begin +
        choice_.below(aimed.size, Purpose::corrupt_at, from.value(), corrupted_);
    const std::uint64_t bit = choice_.below(8, Purpose::corrupt_bit, from.value(), corrupted_++);
    if (byte < stream.read()) return false;  // that part has been read already
    stream.bytes.bytes()[byte - stream.read()] ^= static_cast<Byte>(1u << bit);
    fired_.push_back(armed->what);
    if (--armed->left == 0) corruptions_.erase(armed);
    return true;
  }
  return false;
}

}  // namespace quorate::sim
