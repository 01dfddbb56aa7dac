// The changes that calls make to a machine's disk, with their faults and their lines in the trace.
#pragma once

#include "sim/program/calls/call.h"

namespace quorate::sim::program {

// Gives a new file the name that was not found. The umask is applied.
InodeId create_on_disk(Call& call, const Found& found, std::uint32_t mode);
// Into the page cache. Fails with ENOSPC.
void write_to_disk(Call& call, InodeId file, std::uint64_t offset, std::string_view bytes);
void resize_on_disk(Call& call, InodeId file, std::uint64_t size);
// Takes the disk's time, and then returns `result` or -EIO.
long sync_to_disk(Call& call, InodeId file, FileSystem::Scope scope, long result = 0);
// The end of any sync. False: it has failed.
bool finish_sync(Kernel& kernel, Machine& machine, const FileSystem::Mark& mark);

// Fails unless a name can be made or removed there.
void require_changeable(const Call& call, const Found& found);
std::string path_in(const Call& call, const Found& found);

}  // namespace quorate::sim::program
