// Shared mappings, for mmap() and shmat(). All shared memory is a file, with or without a name.
#pragma once

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// The value of Region::shared for a mapped file is kSharedFile + its inode.
inline constexpr std::uint64_t kSharedFile = std::uint64_t{1} << 63;

void map_shared(Call& call, InodeId file, std::uint64_t offset, Address at, std::uint64_t size,
                int protection, bool stays_read_only = false);

}  // namespace quorate::sim::program
