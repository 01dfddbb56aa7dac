#include "sim/linux/calls/disk_changes.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <bit>

#include "sim/linux/interface/machine_paths.h"
#include "sim/linux/kernel/mappings.h"
#include "sim/linux/kernel/watches.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kLargestFile = std::uint64_t{1} << 44;

// A store of the same bytes makes a page dirty again, and nobody sees it. So a file that can get
// stores stays dirty.
void fail_sync(Machine& machine, const FileSystem::Mark& mark) {
  if (!is_mapped(machine, mark.file, {}, PROT_WRITE)) machine.disk.fail_sync(mark);
  Inode& inode = machine.disk.edit(mark.file);
  inode.untold.insert({mark.opened_as, inode.mapped_by});
  for (const auto& [number, file] : machine.files)
    if (file.is_on(mark.file)) inode.untold.insert(number);
  for (const auto& [number, file] : machine.files) machine.untold_of_disk.insert(number);
}

// Whether the fault `fail_call` strikes this call, which is about to use that file or directory.
bool has_injected_error(const Call& call, InodeId id, CallError error) {
  return call.kernel.observer().watches_calls && !call.disk.at(id).is_in_memory &&
         call.kernel.disks().fails_call(call, error);
}

void take_room(const Call& call, InodeId in, std::uint64_t bytes) {
  require(
      call.disk.at(in).is_in_memory || call.kernel.disks().takes_room(call.machine.party, bytes),
      ENOSPC);
}

// Before a name is made in that directory.
void take_room_for_name(const Call& call, InodeId directory, std::uint64_t bytes) {
  require(!has_injected_error(call, directory, CallError::eio), EIO);
  require(bytes == 0 || !has_injected_error(call, directory, CallError::enospc), ENOSPC);
  take_room(call, directory, bytes);
}

std::uint64_t room_for_name(const Found& place) { return place.file ? 0 : 8 + place.name.size(); }

// Linux cuts a write at the end of a page. The files of a run are short, so here a page may also
// end within the last one, but only where a record of that size and alignment could cross it.
std::size_t part_that_fits(const Call& call, InodeId file, std::uint64_t offset, std::size_t size) {
  const Inode& inode = call.disk.at(file);
  const auto needed = [&](std::size_t count) {
    const auto [begin, end] = inode.extent_of(offset, count);
    return end - begin - inode.extents.bytes_within(begin, end);
  };
  if (call.kernel.observer().watches_calls && needed(size) > 0 &&
      has_injected_error(call, file, CallError::enospc)) {
    const std::uint64_t last_page = page_down(offset + size - 1);
    require(last_page > offset && call.kernel.disks().takes_part(call), ENOSPC);
    return last_page - offset;
  }
  const std::optional<std::uint64_t> room = call.kernel.disks().room(call.machine.party);
  if (!room || inode.is_in_memory ||
      call.kernel.disks().takes_room(call.machine.party, needed(size)))
    return size;
  std::size_t fits = 0;
  for (std::size_t step = std::bit_floor(size); step > 0; step /= 2)
    if (fits + step < size && needed(fits + step) <= *room) fits += step;
  if (page_down(offset + fits) >= offset)
    fits = page_down(offset + fits) - offset;
  else
    fits -= fits % (std::size_t{1} << std::countr_zero(offset | size));
  require(fits > 0, ENOSPC);
  take_room(call, file, needed(fits));
  return fits;
}

// `event`: of inotify.
void name_changed(Call& call, const Found& place, InodeId file, std::uint32_t event,
                  std::uint32_t cookie = 0) {
  // A name can be data, too.
  const std::uint32_t mode = call.disk.at(file).mode;
  if (!call.disk.at(place.directory.inode).is_in_memory && !S_ISSOCK(mode) && !S_ISFIFO(mode))
    note_write(call.machine, file);
  call.kernel.agenda.now = call.now() + call.kernel.disks().name_time();
  touch(call, place.directory.inode);
  notify(call.kernel, call.machine, place.directory.inode,
         event | (S_ISDIR(call.disk.at(file).mode) ? IN_ISDIR : 0), place.name, cookie);
}

void has_lost_name(Call& call, InodeId file) {
  if (!S_ISDIR(call.disk.at(file).mode)) notify(call.kernel, call.machine, file, IN_ATTRIB);
  call.kernel.release_if_unused(call.machine, file);
}

void bytes_changed(Call& call, InodeId file) {
  touch(call, file);
  notify_of_file(call.kernel, call.machine, file, IN_MODIFY);
  if (!call.disk.at(file).is_in_memory) note_write(call.machine, file);
  call.did(Moment::append);
}

bool is_only_for_root(const FileSystem& disk, FileRef file) {
  if (!disk.is_of_test()) return false;
  const std::string path = path_of(disk, file) + '/';
  const auto has_it = [&path](const std::string& folder) { return path.starts_with(folder + '/'); };
  return (file.inode == FileSystem::kRoot || std::ranges::any_of(kSystemFolders, has_it)) &&
         std::ranges::none_of(disk.users_folders, has_it);
}

[[noreturn]] void refuse_change(const Call& call, const std::string& path, int error) {
  call.kernel.observer().meets_read_only(path);
  fail(error);
}

}  // namespace

// Runtimes and start scripts write scratch files even for a program that keeps no data: the JVM
// has /tmp/hsperfdata_USER, and Python its bytecode.
void note_write(Machine& machine, InodeId file) {
  machine.has_written = true;
  if (machine.has_data) return;
  const std::string path = machine.disk.path_of(file);
  const bool is_scratch =
      machine.disk.is_scratch(file) || path.ends_with(".pid") || path.contains("/__pycache__");
  machine.has_data = !is_scratch;
}

// Linux takes this time from a clock that ticks every 1 to 4 ms. Here it is exact, because
// computing takes no time: with ticks, two writes with 100 ms of work between them would get the
// same time.
void touch(Call& call, InodeId file) {
  call.disk.edit(file).modified_ns =
      call.clock_ns(CLOCK_REALTIME) - call.kernel.settings.epoch_seconds * 1'000'000'000;
}

std::string path_in(const Call& call, const Found& found) {
  const std::string directory = path_of(call.disk, found.directory);
  return directory + (directory == "/" ? "" : "/") + found.name;
}

void require_writable(const Call& call, FileRef file) {
  if (file.installed != nullptr && !call.disk.may_change(*file.installed))
    refuse_change(call, path_of(call.disk, file), EROFS);
  if (is_only_for_root(call.disk, file)) refuse_change(call, path_of(call.disk, file), EACCES);
  call.require_permission(file, W_OK);
}

void require_on_disk(const Call& call, FileRef file) {
  if (file.inode == 0) refuse_change(call, path_of(call.disk, file), EROFS);
}

void require_changeable(const Call& call, const Found& found) {
  if (found.directory.inode == 0 || found.file.installed != nullptr)
    refuse_change(call, path_in(call, found), EROFS);
  const Inode& directory = call.disk.at(found.directory.inode);
  require(directory.links > 0 && directory.special == Special::none, ENOENT);
  if (starts_empty(call.disk, found.directory.inode))
    call.kernel.observer().changes_entry(path_in(call, found));
  if (is_only_for_root(call.disk, found.directory))
    refuse_change(call, path_in(call, found), EACCES);
  call.require_permission(found.directory, W_OK | X_OK);
  require(!found.file || call.disk.at(found.file.inode).special != Special::assertions, EBUSY);
}

InodeId create_unnamed(Call& call, InodeId directory, std::uint32_t mode) {
  const InodeId id = call.disk.create(mode & ~call.process.umask, directory);
  call.disk.edit(id).owner = call.process.credentials.owner();
  if (const Inode& above = call.disk.at(directory); (above.mode & S_ISGID) != 0)
    call.disk.edit(id).owner.group = above.owner.group;
  call.disk.edit(id).is_in_memory = call.disk.at(directory).is_in_memory;
  touch(call, id);
  call.disk.edit(id).accessed_ns = call.disk.at(id).modified_ns;
  return id;
}

InodeId create_on_disk(Call& call, const Found& place, std::uint32_t mode) {
  require(!place.file, EEXIST);
  const Found found = call.for_change(place);
  require_changeable(call, found);
  const InodeId directory = found.directory.inode;
  take_room_for_name(call, directory, room_for_name(found) + (S_ISDIR(mode) ? kPage : 0));
  const InodeId id = create_unnamed(call, directory, mode);
  if (S_ISDIR(mode)) call.disk.edit(id).extents.add(0, kPage);
  call.disk.link(directory, found.name, id, call.now());
  name_changed(call, found, id, IN_CREATE);
  if (call.is_traced()) call.note("creates " + path_in(call, found) + (S_ISDIR(mode) ? "/" : ""));
  call.did(Moment::append);
  return id;
}

void link_on_disk(Call& call, const Found& place, InodeId file) {
  take_room_for_name(call, place.directory.inode, room_for_name(place));
  if (call.is_traced())
    call.note("links " + call.disk.path_of(file) + " to " + path_in(call, place));
  call.disk.link(place.directory.inode, place.name, file, call.now());
  notify(call.kernel, call.machine, file, IN_ATTRIB);
  name_changed(call, place, file, IN_CREATE);
  call.did(Moment::append);
}

void unlink_on_disk(Call& call, const Found& found) {
  require(!has_injected_error(call, found.directory.inode, CallError::eio), EIO);
  call.disk.unlink(found.directory.inode, found.name, call.now());
  if (call.is_traced()) call.note("removes " + path_in(call, found));
  has_lost_name(call, found.file.inode);
  name_changed(call, found, found.file.inode, IN_DELETE);
  call.did(Moment::append);
  call.did(Moment::truncation);
}

void rename_on_disk(Call& call, const Found& from, const Found& to, bool exchanges) {
  take_room_for_name(call, to.directory.inode, room_for_name(to));
  (call.disk.*(exchanges ? &FileSystem::exchange : &FileSystem::rename))(
      from.directory.inode, from.name, to.directory.inode, to.name, call.now());
  if (call.is_traced())
    call.note((exchanges ? "exchanges " : "renames ") + path_in(call, from) +
              (exchanges ? " and " : " to ") + path_in(call, to));
  const auto has_moved = [&](const Found& old_place, const Found& place) {
    const auto cookie = static_cast<std::uint32_t>(++call.machine.numbers_given);
    name_changed(call, old_place, old_place.file.inode, IN_MOVED_FROM, cookie);
    name_changed(call, place, old_place.file.inode, IN_MOVED_TO, cookie);
    notify(call.kernel, call.machine, old_place.file.inode, IN_MOVE_SELF);
  };
  has_moved(from, to);
  if (to.file) exchanges ? has_moved(to, from) : has_lost_name(call, to.file.inode);
  call.did(Moment::append);
  call.did(Moment::truncation);
}

long write_to_disk(Call& call, InodeId file, std::uint64_t offset, std::string bytes) {
  require(offset < kLargestFile, EFBIG);
  if (bytes.empty()) return 0;
  require(!call.disk.at(file).is_stored() || !call.kernel.disks().fails_write(call.machine.party),
          EIO);
  const std::size_t size = part_that_fits(call, file, offset, bytes.size());
  bytes.resize(size);
  call.disk.write(file, offset, std::move(bytes), call.now());
  if (call.is_traced())
    call.note("writes " + reports::counted(size, "byte") + " to " + call.disk.path_of(file) +
              " at " + reports::grouped(offset));
  bytes_changed(call, file);
  return static_cast<long>(size);
}

void resize_on_disk(Call& call, InodeId file, std::uint64_t size) {
  require(size < kLargestFile, EFBIG);
  if (call.disk.at(file).special == Special::assertions) return;
  if (const Inode& inode = call.disk.at(file); size <= inode.data.size() && !inode.is_in_memory)
    call.kernel.disks().gives_room(call.machine.party, inode.extents.bytes_within(size));
  if (size < call.disk.at(file).data.size()) call.did(Moment::truncation);
  call.disk.resize(file, size, call.now());
  if (call.is_traced())
    call.note("sets the size of " + call.disk.path_of(file) + " to " + reports::grouped(size));
  bytes_changed(call, file);
}

void reserve_on_disk(Call& call, InodeId file, std::uint64_t begin, std::uint64_t end) {
  require(end < kLargestFile, EFBIG);
  const std::uint64_t needed = end - begin - call.disk.at(file).extents.bytes_within(begin, end);
  require(needed == 0 || !has_injected_error(call, file, CallError::enospc), ENOSPC);
  take_room(call, file, needed);
  call.disk.edit(file).extents.add(begin, end);
}

void zero_on_disk(Call& call, InodeId file, std::uint64_t begin, std::uint64_t end, bool frees) {
  call.disk.fill_with_zeros(file, begin, end, call.now());
  if (Inode& inode = call.disk.edit(file); frees && page_up(begin) < page_down(end)) {
    if (!inode.is_in_memory)
      call.kernel.disks().gives_room(call.machine.party,
                                     inode.extents.bytes_within(page_up(begin), page_down(end)));
    inode.extents.remove(page_up(begin), page_down(end));
  }
  if (call.is_traced())
    call.note("erases " + reports::counted(end - begin, "byte") + " of " + call.disk.path_of(file) +
              " at " + reports::grouped(begin));
  bytes_changed(call, file);
}

std::optional<FileSystem::Scope> scope_of_write(int flags, int own_flags, std::uint64_t offset,
                                                std::uint64_t size) {
  if ((flags & O_DSYNC) == 0 && (own_flags & (RWF_DSYNC | RWF_SYNC)) == 0) return {};
  return {{(flags & O_SYNC) != O_SYNC && (own_flags & RWF_SYNC) == 0, offset, offset + size}};
}

long sync_to_disk(Call& call, const FileSystem::Mark& mark, FileNumber opened_as, long result) {
  Wait& wait = call.thread.wait;
  wait.has_begun = true;
  wait.began_at = call.now();
  wait.deadline = call.now() + call.kernel.disks().sync_time(call.machine.party);
  wait.progress = result;
  wait.mark = mark;
  wait.mark.opened_as = opened_as;
  wait.mark.is_doomed = has_injected_error(call, mark.file, CallError::eio);
  call.did(Moment::syncing);
  return await_sync(call);
}

long await_sync(Call& call) {
  const Wait& wait = call.thread.wait;
  if (call.wait(Until::deadline) == kWaits) return kWaits;
  return finish_sync(call.kernel, call.machine, wait.mark) ? static_cast<long>(wait.progress)
                                                           : -EIO;
}

bool finish_sync(Kernel& kernel, Machine& machine, const FileSystem::Mark& mark) {
  const bool fails = !machine.disk.at(mark.file).is_in_memory &&
                     kernel.disks().fails_sync(machine.party, mark.is_doomed);
  fails ? fail_sync(machine, mark) : machine.disk.sync(mark);
  const bool is_told = machine.disk.edit(mark.file).untold.erase(mark.opened_as) > 0;
  if (kernel.trace().is_traced && fails)
    kernel.trace().note_loss(machine.party, {mark.file, machine.disk.path_of(mark.file)}, true);
  else if (kernel.trace().is_traced)
    kernel.trace().note(
        machine.party,
        (is_told ? "learns of a failed sync of " : "has synced ") + machine.disk.path_of(mark.file),
        is_told ? Topic::trouble : Topic::sync);
  if (!is_told) kernel.observer().did(machine.party, Moment::sync);
  return !is_told;
}

}  // namespace quorate::sim::program
