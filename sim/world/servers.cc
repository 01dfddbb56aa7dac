#include "sim/world/servers.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "sim/world/world.h"

namespace quorate::sim {

namespace {

// What is looked for has mostly just been written. memmem() took 11 % of a default sweep.
bool has_near_end(std::string_view text, std::string_view bytes) {
  for (std::size_t end = text.size(); end > 0;) {
    const void* const found = ::memrchr(text.data(), bytes.front(), end);
    if (found == nullptr) return false;
    end = static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
    if (text.substr(end).starts_with(bytes)) return true;
  }
  return false;
}

}  // namespace

void Servers::started(World& world, NodeId node) {
  past_[node] = {.led = {}, .file_size = world.disk(node).size()};
  world.triggers().moment(node, Moment::start, Lsn(), Lsn());
}

Servers::TurnEnd Servers::end_turn(World& world, NodeId node, Server& server, Observer& observer) {
  observer.turn_ended(node);
  if (world.is_cut_short(node)) return {};
  if (server.halted()) return {true, {}};
  Past& past = past_[node];
  const Generation led(server.leads());
  if (std::exchange(past.led, led) < led) world.elected(node);
  if (const NodeSet told = std::exchange(past.told, 0); told != 0) {
    // A follower answers one node, and a pre-vote stores nothing.
    const ByteCount size = world.disk(node).size();
    if (std::exchange(past.file_size, size) != size && led.is_none() && !std::has_single_bit(told))
      world.triggers().moment(node, Moment::candidacy, Lsn(), Lsn());
  }
  return {false, server.next_deadline()};
}

void Servers::sent(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes) {
  world.digest_bytes(bytes);
  past_[from].told |= bit(to);
  if (world.triggers().has_moments()) world.moment(from, Moment::ship);
  if (!world.triggers().has_corruptions()) return;
  world.triggers().corrupt(from, to, stream, stream.written - bytes.size(),
                           [&](const ArmedCorruption&) {
                             return ByteRange{0, bytes.size()};
                           });
}

void Servers::stored(World& world, NodeId node, Moment did, ByteSpan /*bytes*/) {
  world.moment(node, did);
}

Servers::Copy Servers::holds(const World& world, NodeId node, std::string_view bytes) const {
  const SimDisk& disk = world.disk(node);
  const ByteCount from = bytes == world.triggers().newest() ? disk.dropped : ByteCount();
  const std::string_view file = as_text(ByteSpan(disk.file));
  const std::size_t first = std::min(from, disk.size()).value();
  const std::size_t durable = std::max(first, disk.durable.value());
  if (has_near_end(file.substr(first, durable - first), bytes)) return Copy::durable;
  const std::size_t overlap = std::min(durable - first, bytes.size());
  return has_near_end(file.substr(durable - overlap), bytes) ? Copy::unsynced : Copy::none;
}

void Servers::answered(World& world, NodeId node, SocketId /*client*/) {
  if (world.triggers().has_moments()) world.moment(node, Moment::reply);
}

}  // namespace quorate::sim
