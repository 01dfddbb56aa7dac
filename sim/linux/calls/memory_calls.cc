// The calls on a process's memory.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "sim/linux/calls/disk_changes.h"
#include "sim/linux/calls/mapping.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/loader.h"

namespace quorate::sim::program {

namespace {

constexpr int kAnyAccess = PROT_READ | PROT_WRITE | PROT_EXEC;
constexpr std::uint64_t kLargestMapping = std::uint64_t{1} << 46;

// Returns the size in whole pages.
std::uint64_t mapped_range(const Call& call, Address at, std::uint64_t size) {
  require(at % kPage == 0, EINVAL);
  require(size <= kLargestMapping && call.space().allows(at, page_up(size), 0), ENOMEM);
  return page_up(size);
}

// A hint is no promise. Those of Go and the JVM would take them out of their windows, and so out of
// this process. But a sanitizer, which has strayed already, relies on its hints, and so does a JIT
// that wants a few pages near the program's code.
bool takes_hint(const Space& space, Address wish, std::uint64_t size) {
  const Window window = space.window();
  const bool is_near_code =
      is_low(wish, size) || (window.holds(wish, size) && wish < window.mappings());
  return is_near_code
             ? size <= 16 << 20
             : window.holds(wish, size) || (space.has_strayed() && is_for_programs(wish, size));
}

// One that tries random addresses, as tcmalloc does, is kept out of the other windows.
bool is_offered(const Process& process, Address at, std::uint64_t size) {
  return process.space->is_free(at, size) &&
         !(process.tries_addresses && touches_windows(at, size) &&
           !process.space->window().holds(at, size));
}

Address place_of(const Call& call, Address wish, std::uint64_t size, int flags, bool is_library) {
  const Space& space = call.space();
  if ((flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0) {
    require(wish % kPage == 0, EINVAL);
    if (!is_for_programs(wish, size) && is_within(wish, size, kLowBegin, 2 * kLargestMapping))
      call.kernel.observer().exceeds("a mapping at the simulator's own addresses");
    require(is_for_programs(wish, size), wish == 0 ? EPERM : ENOMEM);
    if ((flags & MAP_FIXED_NOREPLACE) != 0 && !is_offered(call.process, wish, size)) {
      call.process.tries_addresses = true;
      fail(EEXIST);
    }
    return wish;
  }
  wish = page_down(wish);
  if (takes_hint(space, wish, size) && is_offered(call.process, wish, size)) return wish;
  const Address found = (flags & MAP_32BIT) != 0 ? space.first_fit(kGiB, kLowEnd, size)
                                                 : space.find_room(size, is_library);
  if (found == 0 && (flags & MAP_32BIT) == 0)
    call.kernel.observer().exceeds("more than 15 TiB of addresses");
  require(found != 0, ENOMEM);
  return found;
}

long sys_mmap(Call& call, Address wish, std::uint64_t length, int protection, int flags,
              int descriptor, std::uint64_t offset) {
  require(offset % kPage == 0, EINVAL);
  FileRef file;
  const bool is_shared = (flags & MAP_SHARED) != 0;
  bool is_read_only = false;
  if ((flags & MAP_ANONYMOUS) == 0) {
    const int access = call.file(descriptor).flags & O_ACCMODE;
    is_read_only = access == O_RDONLY;
    file = call.file_as<DiskFile>(descriptor, ENODEV).file;
    require(
        access == O_RDWR || (access == O_RDONLY && !(is_shared && (protection & PROT_WRITE) != 0)),
        EACCES);
    if (file.inode != 0 && call.disk.at(file.inode).special == Special::zero) file = {};
    require(!file || S_ISREG(mode_of(call.disk, file)), ENODEV);
    require(!is_shared || (flags & MAP_SYNC) == 0, EOPNOTSUPP);  // no persistent memory
    // Stores into such a mapping are no calls, so the right to make them counts as a write.
    if (is_shared && (protection & PROT_WRITE) != 0 && file.inode != 0 &&
        !call.disk.at(file.inode).is_in_memory)
      note_write(call.machine, file.inode);
    if (is_shared && file.inode != 0)
      call.disk.edit(file.inode).mapped_by = call.file(descriptor).number;
  }
  require(length > 0 && (flags & (MAP_SHARED | MAP_PRIVATE)) != 0, EINVAL);
  require(length <= kLargestMapping && (flags & MAP_HUGETLB) == 0, ENOMEM);
  require(!file || offset < kLargestMapping, EOVERFLOW);
  const std::uint64_t size = page_up(length);
  const Address at = place_of(call, wish, size, flags, (flags & MAP_DENYWRITE) != 0);
  protection &= kAnyAccess;
  if (is_shared && !file) {
    file.inode = call.disk.create(S_IFREG);
    call.disk.resize(file.inode, size, call.now());
    offset = 0;
  }
  if (!file)
    call.space().map(at, {.end = at + size, .protection = protection});
  else if (is_shared && file.installed == nullptr)
    map_shared(call, file.inode, offset, at, size, protection, is_read_only);
  else
    map_privately(call.space(), call.disk, file, offset, at, size, protection);
  return static_cast<long>(at);
}

long sys_munmap(Call& call, Address at, std::uint64_t size) {
  require(at % kPage == 0 && size > 0 && size <= kLargestMapping && at < 2 * kLargestMapping,
          EINVAL);
  call.space().unmap(at, page_up(size));
  return 0;
}

long sys_mprotect(Call& call, Address at, std::uint64_t length, int protection) {
  const std::uint64_t size = mapped_range(call, at, length);
  require((protection & ~(kAnyAccess | PROT_GROWSDOWN)) == 0, EINVAL);
  // That would split the program's data into two regions, and double the cost of its turns.
  if (at == call.process.relocations && protection == PROT_READ) return 0;
  if (call.disk.has_mirrors() && (protection & PROT_WRITE) != 0)
    for (Address next = at; next < at + size;) {
      const Region& region = call.space().region_at(next)->second;
      require(!region.stays_read_only, EACCES);
      if (region.shared > kSharedFile)
        call.disk.edit(static_cast<InodeId>(region.shared)).may_have_stores = true;
      next = region.end;
    }
  if (size == 0) return 0;
  // That is how ld.so makes the stack executable for a library.
  const Address from = (protection & PROT_GROWSDOWN) != 0 ? call.space().region_at(at)->first : at;
  call.space().protect(from, at + size - from, protection & kAnyAccess);
  return 0;
}

long sys_madvise(Call& call, Address at, std::uint64_t length, int advice) {
  // Those that change what a fork() gives are refused, as by Linux before 4.14.
  require(advice >= 0 && advice <= MADV_PAGEOUT && advice != MADV_WIPEONFORK &&
              advice != MADV_KEEPONFORK && advice != MADV_REMOVE,
          EINVAL);
  const std::uint64_t size = mapped_range(call, at, length);
  if (size > 0 && (advice == MADV_DONTNEED || advice == MADV_FREE)) call.space().discard(at, size);
  return 0;
}

long sys_mremap(Call& call, Address at, std::uint64_t old_length, std::uint64_t length, int flags,
                Address wish) {
  Space& space = call.space();
  const std::uint64_t old_size = page_up(old_length), size = page_up(length);
  require(at % kPage == 0 && size > 0 && old_size > 0 && size <= kLargestMapping &&
              (flags == 0 || (flags & ~MREMAP_FIXED) == MREMAP_MAYMOVE),
          EINVAL);
  require(space.allows(at, old_size, 0), EFAULT);
  const auto& [last_at, last] = *space.region_at(at + old_size - 1);
  Region added = last;
  added.offset += at + old_size - last_at;
  Address to = at;
  if ((flags & MREMAP_FIXED) != 0) {
    require(wish + size <= at || at + old_size <= wish, EINVAL);
    to = place_of(call, wish, size, MAP_FIXED, false);
  } else if (size > old_size &&
             !(space.is_free(at + old_size, size - old_size) && space.window().holds(at, size))) {
    require(flags != 0, ENOMEM);
    to = place_of(call, 0, size, 0, false);
  }
  if (size < old_size) space.unmap(at + size, old_size - size);
  if (to != at) space.move(at, std::min(size, old_size), to);
  added.end = to + size;
  if (size > old_size) space.map(to + old_size, std::move(added));
  return static_cast<long>(to);
}

long sys_brk(Call& call, Address wanted) {
  Space& space = call.space();
  const Address old_end = page_up(space.heap_end), end = page_up(wanted);
  if (wanted < space.window().heap() || wanted >= space.window().stack() ||
      (end > old_end && !space.is_free(old_end, end - old_end)))
    return static_cast<long>(space.heap_end);
  if (end > old_end) space.map(old_end, {.end = end, .protection = PROT_READ | PROT_WRITE});
  if (end < old_end) space.unmap(end, old_end - end);
  return static_cast<long>(space.heap_end = wanted);
}

// Of several mappings in the range, only the last takes time and can fail.
long sys_msync(Call& call, Address at, std::uint64_t length, int flags) {
  require((flags & ~(MS_SYNC | MS_ASYNC | MS_INVALIDATE)) == 0 &&
              (flags & (MS_SYNC | MS_ASYNC)) != (MS_SYNC | MS_ASYNC),
          EINVAL);
  if (is_syncing(call)) return await_sync(call);
  const Address end = at + mapped_range(call, at, length);
  FileSystem::Mark last;
  while (at < end && (flags & MS_SYNC) != 0) {
    const auto& [begin, region] = *call.space().region_at(at);
    const auto file = static_cast<InodeId>(region.shared);
    const FileSystem::Scope scope{true, region.offset + (at - begin),
                                  region.offset + (std::min(end, region.end) - begin)};
    at = region.end;
    if (file == 0 || call.disk.at(file).links == 0) continue;
    if (last.file != 0) call.disk.sync(last);
    last = call.disk.mark(file, scope, call.now());
  }
  return last.file == 0 ? 0 : sync_to_disk(call, last, call.disk.at(last.file).mapped_by);
}

long sys_mincore(Call& call, Address at, std::uint64_t length, Address to) {
  const std::uint64_t pages = mapped_range(call, at, length) / kPage;
  require(call.space().allows(to, pages, PROT_WRITE), EFAULT);
  call.write(to, std::string(pages, '\1'));
  return 0;
}

}  // namespace

void map_shared(Call& call, InodeId file, std::uint64_t offset, Address at, std::uint64_t size,
                int protection, bool stays_read_only) {
  call.space().map(at, {.end = at + size,
                        .protection = protection,
                        .path = call.disk.mirror(file).path(),
                        .offset = offset,
                        .shared = kSharedFile + file,
                        .stays_read_only = stays_read_only});
  if ((protection & PROT_WRITE) != 0) call.disk.edit(file).may_have_stores = true;
}

CallRows memory_calls() {
  return {row<sys_mmap>(SYS_mmap),
          row<sys_munmap>(SYS_munmap),
          row<sys_mprotect>(SYS_mprotect),
          row<sys_madvise>(SYS_madvise),
          row<sys_mremap>(SYS_mremap),
          row<sys_brk>(SYS_brk),
          row<sys_msync>(SYS_msync),
          row<sys_mincore>(SYS_mincore),
          row<returns<0>>(SYS_mlock),
          row<returns<0>>(SYS_mlock2),
          row<returns<0>>(SYS_munlock),
          row<returns<0>>(SYS_mlockall),
          row<returns<0>>(SYS_munlockall),
          row<returns<-ENOSYS>>(SYS_mbind),
          row<returns<-ENOSYS>>(SYS_get_mempolicy),
          row<returns<-ENOSYS>>(SYS_set_mempolicy),
          row<returns<-ENOSYS>>(SYS_pkey_alloc)};
}

}  // namespace quorate::sim::program
