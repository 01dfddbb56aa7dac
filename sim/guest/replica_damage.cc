#include "sim/guest/replica_damage.h"

#include <algorithm>
#include <vector>

#include "core/replica/replica_frame.h"

namespace quorate::sim {

namespace {

// The durable and undamaged frames that the replica's next start will need.
std::vector<ByteRange> needed_frames(const SimDisk& disk) {
  std::vector<ByteRange> frames;
  const ByteSpan file = ByteSpan(disk.file).first(disk.durable.value());
  for (std::size_t at = disk.dropped.value(); at < file.size();) {
    ReplicaFrame frame;
    if (scan_replica_frame(file.subspan(at), at, frame) != ReplicaFrameScan::whole) {
      if (at >= disk.known_durable.value()) break;  // a torn tail, and not earlier damage
      ++at;
      continue;
    }
    if (frame.kind == ReplicaFrameKind::log) frames.clear();
    frames.push_back({at, frame.size});
    at += frame.size;
  }
  return frames;
}

}  // namespace

void ReplicaDamage::strike(World& world, const PlannedFault& fault, std::uint32_t index,
                           Observer& observer) {
  SimDisk& disk = world.disk(fault.node);
  std::vector<ByteRange> frames = needed_frames(disk);
  if (frames.empty()) return;
  if (fault.among_last > 0 && fault.among_last < std::ssize(frames))
    frames.erase(frames.begin(), frames.end() - fault.among_last);
  const auto draw = [&](std::uint64_t bound, std::uint64_t which) {
    return world.choice().below(bound, Purpose::damage_at, fault.node.value(),
                                index + which * 1000);
  };
  const ByteRange frame = frames[draw(frames.size(), 0)];
  // Or else the damage could not be told from a torn tail.
  disk.known_durable = std::max(disk.known_durable, ByteCount(frame.begin + frame.size));
  world.damage(fault.node, frame.begin + draw(frame.size, 1),
               static_cast<std::uint8_t>(1u << draw(8, 2)), observer);
}

}  // namespace quorate::sim
