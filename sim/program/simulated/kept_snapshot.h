// The snapshot of a warm-up, which a worker keeps as long as it has the memory.
//
// All snapshots of a process must fit into its memory_share(), together with a run. To make room,
// the one that was used least recently is dropped. Its owner then repeats the warm-up.
#pragma once

#include <optional>

#include "sim/linux/scheduler/snapshot.h"

namespace quorate::sim::program {

class KeptSnapshot {
 public:
  KeptSnapshot() = default;
  KeptSnapshot(const KeptSnapshot&) = delete;
  KeptSnapshot& operator=(const KeptSnapshot&) = delete;
  ~KeptSnapshot();

  // Returns null if there is none, or if it was dropped. The pointer is valid until a keep().
  const Snapshot* use();
  // May drop all other snapshots, but never this one.
  void keep(Snapshot snapshot);

 private:
  std::optional<Snapshot> snapshot_;
};

}  // namespace quorate::sim::program
