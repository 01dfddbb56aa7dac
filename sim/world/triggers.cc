#include "sim/world/triggers.h"

#include "core/log/record_format.h"

namespace quorate::sim {

namespace {

// The bytes of a frame among which one is to be damaged.
struct Target {
  std::size_t begin = 0;
  std::size_t size = 0;
  Lsn record;
};

std::optional<Target> target_in(const TappedFrame& frame, const ArmedCorruption& armed) {
  if (armed.part == CorruptPart::ack &&
      (frame.kind != TappedKind::ack || (!armed.lsn.is_none() && armed.lsn != frame.lsn)))
    return {};
  if (armed.part != CorruptPart::record) return Target{0, frame.head_bytes, Lsn()};
  const bool is_chunk = frame.kind == TappedKind::chunk && armed.lsn.is_none();
  if (frame.kind != TappedKind::ship && !is_chunk) return {};
  const Lsn lsn = armed.lsn.is_none() ? frame.lsn.next() : armed.lsn;
  if (lsn <= frame.lsn || lsn.value() > frame.lsn.value() + frame.records) return {};
  const auto size_at = [&frame](std::size_t at) {
    return load_le<std::uint32_t>(frame.bytes.data() + at + record_format::kLength) +
           record_format::kPrefix;
  };
  std::size_t begin = frame.head_bytes;
  for (Lsn at = frame.lsn.next(); at < lsn; at = at.next()) begin += size_at(begin);
  return Target{begin, size_at(begin), lsn};
}

}  // namespace

void Triggers::reset(const Choice& choice) {
  choice_ = choice;
  corrupted_ = 0;
  moments_.clear();
  corruptions_.clear();
  holds_.clear();
  fired_.clear();
}

bool Triggers::moment(NodeId node, Moment did, Lsn first, Lsn last) {
  bool dooms = false;
  std::erase_if(moments_, [&](const ArmedMoment& armed) {
    if (armed.node != node || armed.did != did) return false;
    if (!armed.lsn.is_none() && (armed.lsn < first || armed.lsn > last)) return false;
    fired_.push_back(armed.what);
    dooms = dooms || armed.dooms;
    return true;
  });
  return dooms;
}

void Triggers::hold(NodeId from, NodeId to, const TappedFrame& frame, Link& link) {
  std::erase_if(holds_, [&](const ArmedHold& armed) {
    const bool ships = frame.kind == TappedKind::ship && armed.lsn > frame.lsn &&
                       armed.lsn.value() <= frame.lsn.value() + frame.records;
    const bool acknowledges =
        frame.kind == TappedKind::ack && frame.status == 0 && armed.lsn <= frame.lsn;
    if (armed.from != from || armed.to != to || (!ships && !acknowledges)) return false;
    link.hold_us = armed.us;
    if (fired_.empty() || fired_.back() != armed.what) fired_.push_back(armed.what);
    return true;
  });
}

std::optional<Lsn> Triggers::corrupt(NodeId from, NodeId to, const TappedFrame* frame,
                                     Stream& stream, std::uint64_t offset, std::size_t size) {
  for (auto armed = corruptions_.begin(); armed != corruptions_.end(); ++armed) {
    if (armed->from != from || (!armed->to.is_none() && armed->to != to)) continue;
    const std::optional<Target> target =
        frame == nullptr ? Target{0, size, Lsn()} : target_in(*frame, *armed);
    if (!target) continue;
    const std::uint64_t byte =
        offset + target->begin +
        choice_.below(target->size, Purpose::corrupt_at, from.value(), corrupted_);
    const std::uint64_t bit = choice_.below(8, Purpose::corrupt_bit, from.value(), corrupted_++);
    if (byte < stream.read()) return {};  // that part has been read already
    stream.bytes.bytes()[byte - stream.read()] ^= static_cast<Byte>(1u << bit);
    fired_.push_back(armed->what);
    if (--armed->left == 0) corruptions_.erase(armed);
    return target->record;
  }
  return {};
}

}  // namespace quorate::sim
