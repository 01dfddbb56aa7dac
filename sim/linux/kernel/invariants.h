// Assertions of the simulated kernel that take more than a line. A verdict rests on each of them:
// without it, a bug of the simulator would look like a lost write or a hang of the user's program.
//
// They throw InvariantBroken, which ends the command as a bug in quorate. No program can cause
// that.
#pragma once

#include <cstdint>

#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

struct Machine;  // kernel.h

// What a power loss must leave of a file: the bytes that its readers see, except in the pages that
// it has changed since their last sync. This does not rely on the bytes of Inode::durable_data.
class SyncedBytes {
 public:
  explicit SyncedBytes(const Inode& file);

  // `seen` is Inode::data from before the power loss, and `left` is what the disk has after it.
  void assert_kept(const Contents& seen, const Contents& left) const;

 private:
  std::uint64_t size_;  // the least that the file has had since its last sync
  Extents unsynced_;
};

// Asserts that each open file counts exactly the descriptors and waiting calls that refer to it.
// Otherwise a socket would close too early, or never. Requires that no call is being performed.
void assert_references(const Machine& machine);

}  // namespace quorate::sim::program
