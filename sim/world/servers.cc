#include "sim/world/servers.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "sim/world/world.h"

namespace quorate::sim {

void Servers::started(World& world, NodeId node) {
  led_[node.value() - 1] = Generation();
  world.triggers().moment(node, Moment::start, Lsn(), Lsn());
}

Servers::TurnEnd Servers::end_turn(World& world, NodeId node, Server& server, Observer& observer) {
  observer.turn_ended(node);
  if (world.is_cut_short(node)) return {};
  if (server.halted()) return {true, {}};
  if (const Generation led(server.leads()); std::exchange(led_[node.value() - 1], led) < led)
    world.triggers().moment(node, Moment::election, Lsn(), Lsn());
  return {false, server.next_deadline()};
}

void Servers::sent(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes) {
  world.digest_bytes(bytes);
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
  const ByteSpan searched = ByteSpan(disk.file).subspan(std::min(from, disk.size()).value());
  if (searched.empty()) return Copy::none;
  const auto* const found = static_cast<const Byte*>(
      ::memmem(searched.data(), searched.size(), bytes.data(), bytes.size()));
  if (found == nullptr) return Copy::none;
  return found + bytes.size() <= disk.file.data() + disk.durable.value() ? Copy::durable
                                                                         : Copy::unsynced;
}

void Servers::answered(World& world, NodeId node, SocketId /*client*/) {
  if (world.triggers().has_moments()) world.moment(node, Moment::reply);
}

}  // namespace quorate::sim
