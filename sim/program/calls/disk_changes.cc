#include "sim/program/calls/disk_changes.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>

#include "reports/words.h"
#include "sim/program/calls/mapping.h"

namespace quorate::sim::program {

namespace {

bool is_mapped_for_stores(const Machine& machine, InodeId file) {
  const auto takes_stores = [file](const auto& entry) {
    return entry.second.shared == kSharedFile + file && (entry.second.protection & PROT_WRITE) != 0;
  };
  return std::ranges::any_of(machine.processes, [&](const auto& entry) {
    return entry.second.space && std::ranges::any_of(entry.second.space->regions(), takes_stores);
  });
}

// A store of the same bytes makes a page dirty again, and nobody sees it. So a file that can get
// stores stays dirty.
void fail_sync(Machine& machine, const FileSystem::Mark& mark) {
  if (!is_mapped_for_stores(machine, mark.file)) machine.disk.fail_sync(mark);
  Inode& inode = machine.disk.edit(mark.file);
  inode.untold.insert({mark.opened_as, inode.mapped_by});
  for (auto& [number, file] : machine.files)
    if (const DiskFile* const on_disk = file.as<DiskFile>();
        on_disk != nullptr && on_disk->file.inode == mark.file)
      inode.untold.insert(number);
}

}  // namespace

void touch(Call& call, InodeId file) {
  call.disk.edit(file).modified_ns = call.clock_ns(CLOCK_REALTIME) - kEpochSeconds * 1'000'000'000;
}

std::string path_in(const Call& call, const Found& found) {
  const std::string directory = path_of(call.disk, found.directory);
  return directory + (directory == "/" ? "" : "/") + found.name;
}

void require_changeable(const Call& call, const Found& found) {
  require(found.directory.inode != 0 && found.file.installed == nullptr, EROFS);
  require(call.disk.at(found.directory.inode).links > 0, ENOENT);
}

InodeId create_on_disk(Call& call, const Found& found, std::uint32_t mode) {
  require(!found.file, EEXIST);
  require_changeable(call, found);
  const InodeId id = call.disk.create(mode & ~call.process.umask);
  call.disk.link(found.directory.inode, found.name, id, call.now());
  touch(call, id);
  touch(call, found.directory.inode);
  if (call.is_traced()) call.note("creates " + path_in(call, found) + (S_ISDIR(mode) ? "/" : ""));
  call.did(Moment::append);
  return id;
}

void write_to_disk(Call& call, InodeId file, std::uint64_t offset, std::string_view bytes) {
  require(offset < std::uint64_t{1} << 44, EFBIG);
  const std::uint64_t size = call.disk.at(file).data.size(), end = offset + bytes.size();
  require(end <= size || call.kernel.surroundings().takes_room(call.machine.party, end - size),
          ENOSPC);
  call.disk.write(file, offset, bytes, call.now());
  touch(call, file);
  if (call.is_traced())
    call.note("writes " + reports::counted(bytes.size(), "byte") + " to " +
              call.disk.path_of(file) + " at " + reports::grouped(offset));
  call.did(Moment::append);
}

void resize_on_disk(Call& call, InodeId file, std::uint64_t size) {
  require(size < std::uint64_t{1} << 44, EFBIG);
  if (size < call.disk.at(file).data.size()) call.did(Moment::truncation);
  call.disk.resize(file, size, call.now());
  touch(call, file);
  if (call.is_traced())
    call.note("sets the size of " + call.disk.path_of(file) + " to " + reports::grouped(size));
  call.did(Moment::append);
}

std::optional<FileSystem::Scope> scope_of_write(int flags, int own_flags, std::uint64_t offset,
                                                std::uint64_t size) {
  if ((flags & O_DSYNC) == 0 && (own_flags & (RWF_DSYNC | RWF_SYNC)) == 0) return {};
  return {{(flags & O_SYNC) != O_SYNC && (own_flags & RWF_SYNC) == 0, offset, offset + size}};
}

long sync_to_disk(Call& call, const FileSystem::Mark& mark, FileNumber opened_as, long result) {
  Wait& wait = call.thread.wait;
  wait.has_begun = true;
  wait.deadline = call.now() + call.kernel.surroundings().sync_time(call.machine.party);
  wait.progress = result;
  wait.mark = mark;
  wait.mark.opened_as = opened_as;
  return await_sync(call);
}

long await_sync(Call& call) {
  const Wait& wait = call.thread.wait;
  if (call.wait(Until::deadline) == kWaits) return kWaits;
  return finish_sync(call.kernel, call.machine, wait.mark) ? static_cast<long>(wait.progress)
                                                           : -EIO;
}

bool finish_sync(Kernel& kernel, Machine& machine, const FileSystem::Mark& mark) {
  Surroundings& around = kernel.surroundings();
  const bool fails = !machine.disk.at(mark.file).is_in_memory && around.fails_sync(machine.party);
  fails ? fail_sync(machine, mark) : machine.disk.sync(mark);
  const bool is_told = machine.disk.edit(mark.file).untold.erase(mark.opened_as) > 0;
  if (around.is_traced)
    around.note(machine.party,
                (fails     ? "fails to sync "
                 : is_told ? "learns of a failed sync of "
                           : "has synced ") +
                    machine.disk.path_of(mark.file),
                is_told ? Topic::other : Topic::sync);
  if (!is_told) around.did(machine.party, Moment::sync);
  return !is_told;
}

}  // namespace quorate::sim::program
