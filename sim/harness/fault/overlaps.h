// Resolves overlaps between faults that temporarily set a level: the delay of a link, disk or node,
// or a disk's size limit. The World stores one value for each, and this class chooses that value.
//
// Of several delays, the longest applies. Of several limits on a disk, the latest applies. When
// that fault ends, the others apply again for the rest of their time.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/harness/world/world.h"

namespace quorate::sim {

class Overlaps {
 public:
  // The caller must call update() when the world's alarm number `alarm` goes off. The alarm is set
  // only if faults overlap.
  explicit Overlaps(std::uint32_t alarm) : alarm_(alarm) {}
  void clear() { levels_.clear(); }

  void slow_link(World& world, Party from, Party to, Duration by, Time until);
  void slow_disk(World& world, NodeId node, Duration by, Time until);
  void slow_node(World& world, NodeId node, Duration by, Time until);
  void fill_disk(World& world, NodeId node, ByteCount room, Time until);
  void update(World& world);

 private:
  struct Target {
    enum class Kind : std::uint8_t { link_delay, sync_delay, turn_delay, disk_limit };

    Kind kind = Kind::link_delay;
    Party node = 0;
    Party peer = 0;  // only for a link
    friend bool operator==(const Target&, const Target&) = default;
  };
  struct Level {
    Target target;
    std::int64_t amount = 0;  // microseconds, or SimDisk::full_at
    Time until;
    bool has_alarm = false;
  };

  void add(World& world, const Level& level);
  void drop_ended(Time now);
  // Requires that the target has a level.
  void apply(World& world, Target target);

  std::uint32_t alarm_;
  std::vector<Level> levels_;  // in the order in which they began
};

}  // namespace quorate::sim
