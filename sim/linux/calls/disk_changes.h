// The changes that calls make to a machine's disk, with their faults and their lines in the trace.
//
// Those that need room fail with ENOSPC.
#pragma once

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// Gives a new file the name that was not found. The umask is applied.
InodeId create_on_disk(Call& call, const Found& place, std::uint32_t mode);
// Without a name. It would get one in that directory.
InodeId create_unnamed(Call& call, InodeId directory, std::uint32_t mode);
void link_on_disk(Call& call, const Found& place, InodeId file);
void unlink_on_disk(Call& call, const Found& found);
void rename_on_disk(Call& call, const Found& from, const Found& to, bool exchanges);
// Into the page cache. Returns how many bytes a full disk has taken.
long write_to_disk(Call& call, InodeId file, std::uint64_t offset, std::string bytes);
void resize_on_disk(Call& call, InodeId file, std::uint64_t size);
// Gives that range room on the disk.
void reserve_on_disk(Call& call, InodeId file, std::uint64_t begin, std::uint64_t end);
// With `frees`, the whole pages of that range become a hole.
void zero_on_disk(Call& call, InodeId file, std::uint64_t begin, std::uint64_t end, bool frees);
// Updates Machine::has_written and Machine::has_data for a change of that file.
void note_write(Machine& machine, InodeId file);
// Sets its time to that of the wall clock.
void touch(Call& call, InodeId file);

// What a write of those bytes must sync, by the flags of its file (O_) and its own (RWF_).
std::optional<FileSystem::Scope> scope_of_write(int flags, int own_flags, std::uint64_t offset,
                                                std::uint64_t size);
// Takes the disk's time, and then returns `result` or -EIO. The descriptor may be closed meanwhile,
// so each further try of the call must go straight to await_sync().
long sync_to_disk(Call& call, const FileSystem::Mark& mark, FileNumber opened_as, long result = 0);
inline bool is_syncing(const Call& call) { return call.thread.wait.mark.file != 0; }
long await_sync(Call& call);
// The end of any sync. False: it has failed, or another one has since this open file last asked.
bool finish_sync(Kernel& kernel, Machine& machine, const FileSystem::Mark& mark);

// Fails unless a name can be made or removed there.
void require_changeable(const Call& call, const Found& found);
// Of the permissions of the node's own files, only those to write and to execute are enforced.
void require_writable(const Call& call, FileRef file);
std::string path_in(const Call& call, const Found& found);

}  // namespace quorate::sim::program
