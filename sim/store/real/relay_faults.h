// What becomes of a frame on its way? The faults that a relay makes, without its sockets.
//
// The words are those of the scenarios (sim/docs/reference/faults.md), and each does here what it
// does there. The direction of a relay is seen from who dialed it: to_peer is from the dialer to
// the target. Not thread-safe.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <span>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/wire/frame.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::cli {

class RelayFaults {
 public:
  void delay(sim::Direction direction, Duration by);
  void hold_next(sim::Direction direction, Duration by, Lsn lsn);
  void corrupt_next(sim::CorruptPart part, Lsn lsn, int count, sim::Direction direction);
  void block(sim::Direction direction, bool on);

  // Of to_peer or from_peer.
  bool is_blocked(sim::Direction direction) const { return blocked_[index_of(direction)]; }

  // A whole and sound frame has come, to_peer or from_peer. Changes its bytes, when that is due,
  // and says how long it waits at the least.
  Duration meet(sim::Direction direction, const FrameScan& frame, std::span<Byte> bytes);

 private:
  struct Corruption {
    sim::CorruptPart part = sim::CorruptPart::record;
    Lsn lsn;  // none: any
    int left = 1;
    sim::Direction direction = sim::Direction::both;
  };
  struct Hold {
    sim::Direction direction = sim::Direction::both;
    Duration by;
    Lsn lsn;  // none: any
  };

  static std::size_t index_of(sim::Direction direction) {
    return direction == sim::Direction::to_peer ? 0 : 1;
  }
  static std::span<Byte> part_meant(const Corruption& armed, const FrameScan& frame,
                                    std::span<Byte> bytes);
  void corrupt(sim::Direction direction, const FrameScan& frame, std::span<Byte> bytes);

  Duration delays_[2];
  bool blocked_[2] = {false, false};
  std::vector<Corruption> corruptions_;
  std::vector<Hold> holds_;
};

}  // namespace quorate::cli
