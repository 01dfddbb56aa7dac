#include "sim/program/calls/disk_changes.h"

#include <sys/stat.h>

#include "reports/words.h"

namespace quorate::sim::program {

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
  const InodeId id = call.disk.create(mode & ~call.process.umask, call.now());
  call.disk.link(found.directory.inode, found.name, id, call.now());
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
  if (call.is_traced())
    call.note("writes " + reports::counted(bytes.size(), "byte") + " to " +
              call.disk.path_of(file) + " at " + reports::grouped(offset));
  call.did(Moment::append);
}

void resize_on_disk(Call& call, InodeId file, std::uint64_t size) {
  require(size < std::uint64_t{1} << 44, EFBIG);
  if (size < call.disk.at(file).data.size()) call.did(Moment::truncation);
  call.disk.resize(file, size, call.now());
  if (call.is_traced())
    call.note("sets the size of " + call.disk.path_of(file) + " to " + reports::grouped(size));
  call.did(Moment::append);
}

long sync_to_disk(Call& call, InodeId file, FileSystem::Scope scope, long result) {
  Wait& wait = call.thread.wait;
  Time done = wait.deadline;
  if (!wait.has_begun) {
    wait.mark = call.disk.mark(file, scope, call.now());
    done = call.now() + call.kernel.surroundings().sync_time(call.machine.party);
  }
  if (call.wait(Until::deadline, done) == kWaits) return kWaits;
  return finish_sync(call.kernel, call.machine, wait.mark) ? result : -EIO;
}

bool finish_sync(Kernel& kernel, Machine& machine, const FileSystem::Mark& mark) {
  Surroundings& around = kernel.surroundings();
  const bool fails = around.fails_sync(machine.party);
  if (around.is_traced)
    around.note(machine.party,
                (fails ? "fails to sync " : "has synced ") + machine.disk.path_of(mark.file),
                fails ? Topic::other : Topic::sync);
  if (fails) {
    machine.disk.fail_sync(mark);
    return false;
  }
  machine.disk.sync(mark);
  around.did(machine.party, Moment::sync);
  return true;
}

}  // namespace quorate::sim::program
