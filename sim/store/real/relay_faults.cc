#include "sim/store/real/relay_faults.h"

#include <algorithm>
#include <variant>

#include "core/log/record_codec.h"
#include "core/log/record_format.h"

namespace quorate::cli {

using sim::CorruptPart;
using sim::Direction;

namespace {

bool covers(Direction meant, Direction direction) {
  return meant == Direction::both || meant == direction;
}

// Is that one of the records that it carries, or the LSN that it is about?
bool is_about(const MessageBody& body, Lsn lsn) {
  if (lsn.is_none()) return true;
  const auto carries = [lsn](const auto& frame) {
    return lsn > frame.prev_lsn && lsn.value() <= frame.prev_lsn.value() + frame.records;
  };
  if (const auto* ship = std::get_if<Ship>(&body)) return carries(*ship);
  if (const auto* give = std::get_if<Give>(&body)) return carries(*give);
  if (const auto* ack = std::get_if<Ack>(&body)) return ack->lsn == lsn;
  if (const auto* hello = std::get_if<Hello>(&body)) return hello->last_lsn == lsn;
  if (const auto* beat = std::get_if<Heartbeat>(&body)) return beat->high_water_mark == lsn;
  const auto* fetch = std::get_if<Fetch>(&body);
  return fetch != nullptr && fetch->prev_lsn == lsn;
}

// The bytes of the record that is so many behind the first.
std::span<Byte> nth_record(std::span<Byte> records, std::uint64_t nth) {
  for (;; --nth) {
    if (records.size() < record_format::kFixed) return {};
    const std::size_t size = claimed_size(records);
    if (size > records.size()) return {};
    if (nth == 0) return records.first(size);
    records = records.subspan(size);
  }
}

}  // namespace

void RelayFaults::delay(Direction direction, Duration by) {
  for (const Direction one : {Direction::to_peer, Direction::from_peer})
    if (covers(direction, one)) delays_[index_of(one)] = by;
}

void RelayFaults::hold_next(Direction direction, Duration by, Lsn lsn) {
  holds_.push_back({direction, by, lsn});
}

void RelayFaults::corrupt_next(CorruptPart part, Lsn lsn, int count, Direction direction) {
  if (count > 0) corruptions_.push_back({part, lsn, count, direction});
}

void RelayFaults::block(Direction direction, bool on) {
  for (const Direction one : {Direction::to_peer, Direction::from_peer})
    if (covers(direction, one)) blocked_[index_of(one)] = on;
}

Duration RelayFaults::meet(Direction direction, const FrameScan& frame, std::span<Byte> bytes) {
  const MessageBody& body = frame.message.body;
  Duration wait = delays_[index_of(direction)];
  const auto hold = std::find_if(holds_.begin(), holds_.end(), [&](const Hold& h) {
    return covers(h.direction, direction) && is_about(body, h.lsn);
  });
  if (hold != holds_.end()) {
    wait = wait + hold->by;
    holds_.erase(hold);
  }
  corrupt(direction, frame, bytes);
  return wait;
}

// None: that frame is not meant.
std::span<Byte> RelayFaults::part_meant(const Corruption& armed, const FrameScan& frame,
                                        std::span<Byte> bytes) {
  const MessageBody& body = frame.message.body;
  const std::span<Byte> head = bytes.first(frame.head_size);
  if (armed.part == CorruptPart::head && armed.lsn.is_none()) return head;
  if (!is_about(body, armed.lsn)) return {};
  if (armed.part == CorruptPart::ack)
    return std::holds_alternative<Ack>(body) ? head : bytes.first(0);
  const auto* ship = std::get_if<Ship>(&body);
  if (ship == nullptr || ship->records == 0) return {};
  if (armed.part == CorruptPart::head) return head;
  return nth_record(bytes.subspan(frame.head_size),
                    armed.lsn.is_none() ? 0 : armed.lsn.value() - ship->prev_lsn.value() - 1);
}

// The last byte of the part: of a record that is one of its value, so that all else stays readable;
// of a head or an ack it is one that only the CRC protects.
void RelayFaults::corrupt(Direction direction, const FrameScan& frame, std::span<Byte> bytes) {
  for (std::size_t i = 0; i < corruptions_.size(); ++i) {
    Corruption& armed = corruptions_[i];
    if (!covers(armed.direction, direction)) continue;
    const std::span<Byte> part = part_meant(armed, frame, bytes);
    if (part.empty()) continue;
    part.back() = static_cast<Byte>(part.back() ^ 1);
    if (--armed.left == 0)
      corruptions_.erase(corruptions_.begin() + static_cast<std::ptrdiff_t>(i));
    return;
  }
}

}  // namespace quorate::cli
