// Shared mappings, for mmap() and shmat(). All shared memory is a file, with or without a name.
#pragma once

#include "sim/linux/calls/call.h"
#include "sim/linux/kernel/mappings.h"

namespace quorate::sim::program {

void map_shared(Call& call, InodeId file, std::uint64_t offset, Address at, std::uint64_t size,
                int protection, bool stays_read_only = false);

}  // namespace quorate::sim::program
