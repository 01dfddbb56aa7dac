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
  if (armed.part == CorruptPart::forward || armed.part == CorruptPart::repair) {
    const bool fits = armed.part == CorruptPart::repair ? frame.kind == TappedKind::give
                                                        : frame.kind == TappedKind::forward ||
                                                              frame.kind == TappedKind::forwarded;
    if (!fits || frame.bytes.size() == frame.head_bytes) return {};
    return Target{frame.head_bytes, frame.bytes.size() - frame.head_bytes, Lsn()};
  }
  if (armed.part == CorruptPart::ack &&
      (frame.kind != TappedKind::ack || (!armed.lsn.is_none() && armed.lsn != frame.lsn)))
    return {};
  if (armed.part != CorruptPart::record) return Target{0, frame.head_bytes, Lsn()};
  const bool is_chunk = frame.kind == TappedKind::chunk && armed.lsn.is_none();
  if (frame.kind != TappedKind::ship && !is_chunk) return {};
  const Lsn lsn = armed.lsn.is_none() ? frame.lsn.next() : armed.lsn;
  if (lsn <= frame.lsn || lsn.value() > frame.lsn.value() + frame.records) return {};
  // A node with a mistake may send garbage, so no length is trusted.
  Target record{frame.head_bytes, 0, frame.lsn};
  while (record.record < lsn) {
    record.begin += record.size;
    const ByteSpan rest = frame.bytes.subspan(record.begin);
    if (rest.size() < record_format::kFixed) return {};
    record.size = std::size_t{load_le<std::uint32_t>(rest.data() + record_format::kLength)} +
                  record_format::kPrefix;
    if (record.size > rest.size()) return {};
    record.record = record.record.next();
  }
  return record;
}

std::optional<Moment> moment_in(const Fact& fact) {
  switch (fact.kind) {
    case FactKind::quorum_reached: return Moment::commit;
    case FactKind::elected: return Moment::election;
    case FactKind::log_cut: return Moment::truncation;
    case FactKind::snapshot_taken: return Moment::snapshot;
    case FactKind::snapshot_wanted: return Moment::transfer;
    case FactKind::snapshot_installed: return Moment::install;
    case FactKind::started: return Moment::start;
    case FactKind::damage_found: return Moment::repair;
    default: return {};
  }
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
    if (armed.did != did || (armed.node != node && !armed.node.is_none())) return false;
    if (!armed.lsn.is_none() && (armed.lsn < first || armed.lsn > last)) return false;
    fired_.push_back(armed.what);
    if (actors_.size() <= armed.what) actors_.resize(armed.what + 1);
    actors_[armed.what] = node;
    dooms = dooms || armed.dooms;
    return true;
  });
  return dooms;
}

void Triggers::decided(NodeId node, const Facts& facts) {
  for (const Fact& fact : facts)
    if (const std::optional<Moment> did = moment_in(fact)) moment(node, *did, Lsn(), fact.lsn);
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
