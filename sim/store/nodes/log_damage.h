// The faults damage_disk and wipe_disk, on the log of a node of the store that is about to start.
#pragma once

#include <vector>

#include "sim/harness/fault/fault.h"
#include "sim/store/nodes/store_servers.h"

namespace quorate::sim {

// Returns the log that recovery would find if the disk lost all that is not synced.
Wal recover_durable(const SimDisk& disk, const SyncMark& mark);

class LogDamage {
 public:
  // `servers` must outlive this object.
  explicit LogDamage(StoreServers& servers) : servers_(servers) {}
  // Begins a run.
  void reset() { changes_.clear(); }

  // Whether the fault may leave a majority without their promises, while an earlier leader runs
  // that has not heard of the victim's generation, or while one of that majority has already copied
  // such a leader's log. That majority would go on from there (X10).
  bool may_revive_deposed_leader(const World& world, const PlannedFault& fault) const;
  // Returns whether the log has changed. `index` is the fault's position in the plan.
  bool inject(World& world, const PlannedFault& fault, std::uint32_t index, Observer& observer);

 private:
  struct Place {  // A record's byte range in its file.
    std::size_t begin = 0;
    std::size_t size = 0;
  };
  struct Change {
    NodeId node;
    std::size_t byte = 0;
    Byte bits = 0;  // The mask of the flipped bits.
  };

  std::vector<Place> targets(const SimDisk& disk, const PlannedFault& fault) const;
  bool damage(SimDisk& disk, const PlannedFault& fault, std::uint32_t index, const Choice& choice);
  void flip(SimDisk& disk, NodeId node, std::size_t byte, Byte bits);

  StoreServers& servers_;
  std::vector<Change> changes_;  // The damage so far.
};

}  // namespace quorate::sim
