// The changes that calls make to a machine's disk, with their faults and their lines in the trace.
//
// A change that needs disk space fails with ENOSPC if the disk is full.
#pragma once

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// Creates a file at `place`, or fails with EEXIST. The umask is applied.
InodeId create_on_disk(Call& call, const Found& place, std::uint32_t mode);
// Creates a file without a name, but otherwise as if it were in `directory`.
InodeId create_unnamed(Call& call, InodeId directory, std::uint32_t mode);
void link_on_disk(Call& call, const Found& place, InodeId file);
void unlink_on_disk(Call& call, const Found& found);
void rename_on_disk(Call& call, const Found& from, const Found& to, bool exchanges);
// Writes to the page cache. Returns the number of bytes written, which is less than all if the disk
// fills up.
long write_to_disk(Call& call, InodeId file, std::uint64_t offset, std::string bytes);
void resize_on_disk(Call& call, InodeId file, std::uint64_t size);
// Allocates disk space for the range.
void reserve_on_disk(Call& call, InodeId file, std::uint64_t begin, std::uint64_t end);
// Fills the range with zeros. With `frees`, its whole pages become a hole.
void zero_on_disk(Call& call, InodeId file, std::uint64_t begin, std::uint64_t end, bool frees);
// Updates Machine::has_written and Machine::has_data for a change of that file.
void note_write(Machine& machine, InodeId file);
// Sets the file's modification time to the wall clock.
void touch(Call& call, InodeId file);

// Returns what a write must sync, if anything. `flags` are the file's O_ flags, and `own_flags` the
// call's RWF_ flags.
std::optional<FileSystem::Scope> scope_of_write(int flags, int own_flags, std::uint64_t offset,
                                                std::uint64_t size);
// Starts a sync, which waits for the disk and then returns `result` or -EIO. The descriptor may be
// closed meanwhile, so each further try of the call must go straight to await_sync().
long sync_to_disk(Call& call, const FileSystem::Mark& mark, FileNumber opened_as, long result = 0);
inline bool is_syncing(const Call& call) { return call.thread.wait.mark.file != 0; }
long await_sync(Call& call);
// Completes a sync. Returns false if it fails, or if the open file has yet to report an earlier
// failure.
bool finish_sync(Kernel& kernel, Machine& machine, const FileSystem::Mark& mark);

// Fails unless the caller may create or remove the name `found`.
void require_changeable(const Call& call, const Found& found);
// Fails with EROFS or EACCES unless the caller may write to the file.
void require_writable(const Call& call, FileRef file);
// Fails with EROFS if the file is still the host's after Call::for_change().
void require_on_disk(const Call& call, FileRef file);
std::string path_in(const Call& call, const Found& found);

}  // namespace quorate::sim::program
