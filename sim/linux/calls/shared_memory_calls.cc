// System V shared memory. A segment is a file without a name, and attaching it maps that file.
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/stat.h>

#include <algorithm>

#include "sim/linux/calls/mapping.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/fresh_disk.h"

namespace quorate::sim::program {

namespace {

std::uint64_t attachments_of(const Machine& machine, InodeId file) {
  std::uint64_t count = 0;
  for (const auto& [pid, process] : machine.processes)
    if (process.space)
      count += std::ranges::count_if(process.space->regions(), [file](const auto& one) {
        return one.second.shared == kSharedFile + file && one.second.offset == 0;
      });
  return count;
}

// Its id is the number of its inode. One that was removed lasts until it is detached.
SharedSegment& segment_of(Call& call, InodeId id) {
  const auto found = call.machine.segments.find(id);
  require(found != call.machine.segments.end() &&
              (!found->second.is_removed || attachments_of(call.machine, id) > 0),
          EINVAL);
  return found->second;
}

long sys_shmget(Call& call, int key, std::uint64_t size, int flags) {
  for (const auto& [id, segment] : call.machine.segments) {
    if (key == IPC_PRIVATE || segment.key != key) continue;
    require((flags & IPC_CREAT) == 0 || (flags & IPC_EXCL) == 0, EEXIST);
    require(size <= call.disk.at(id).data.size(), EINVAL);
    return id;
  }
  require(key == IPC_PRIVATE || (flags & IPC_CREAT) != 0, ENOENT);
  require(size > 0 && size <= 64 * kGiB, EINVAL);
  require((flags & SHM_HUGETLB) == 0, ENOMEM);
  const InodeId id = call.disk.create(S_IFREG | (flags & 0777));
  call.disk.resize(id, size, call.now());
  call.disk.edit(id).links = 1;  // it outlasts the processes
  call.machine.segments[id] = {key, call.process.pid};
  return id;
}

long sys_shmat(Call& call, InodeId id, Address wish, int flags) {
  segment_of(call, id);
  const std::uint64_t size = page_up(call.disk.at(id).data.size());
  const Address at = wish == 0 ? call.space().find_room(size, false) : wish;
  require(at % kPage == 0 && is_for_programs(at, size) && call.space().is_free(at, size), EINVAL);
  map_shared(call, id, 0, at, size, (flags & SHM_RDONLY) != 0 ? PROT_READ : PROT_READ | PROT_WRITE);
  return static_cast<long>(at);
}

long sys_shmdt(Call& call, Address at) {
  const auto region = call.space().regions().find(at);
  require(region != call.space().regions().end() && region->second.offset == 0, EINVAL);
  const auto id = static_cast<InodeId>(region->second.shared);
  segment_of(call, id);
  call.space().unmap(at, page_up(call.disk.at(id).data.size()));
  return 0;
}

long sys_shmctl(Call& call, InodeId id, int command, Address to) {
  SharedSegment& segment = segment_of(call, id);
  if (command == IPC_RMID) segment = {IPC_PRIVATE, segment.creator, true};
  if (command == IPC_RMID || command == SHM_LOCK || command == SHM_UNLOCK) return 0;
  if (command != IPC_STAT) call.lacks("shmctl(" + std::to_string(command) + ')', EINVAL);
  shmid_ds status{};
  status.shm_perm.__key = segment.key;
  status.shm_perm.uid = status.shm_perm.cuid = call.process.credentials.user.effective;
  status.shm_perm.gid = status.shm_perm.cgid = call.process.credentials.group.effective;
  status.shm_perm.mode = call.disk.at(id).mode & 0777;
  status.shm_segsz = call.disk.at(id).data.size();
  status.shm_cpid = segment.creator;
  status.shm_nattch = attachments_of(call.machine, id);
  return call.put(to, status);
}

}  // namespace

CallRows shared_memory_calls() {
  return {
      row<sys_shmget>(SYS_shmget), row<sys_shmat>(SYS_shmat), row<sys_shmdt>(SYS_shmdt),
      with_gaps(row<sys_shmctl>(SYS_shmctl), "only IPC_STAT, IPC_RMID, SHM_LOCK and SHM_UNLOCK")};
}

}  // namespace quorate::sim::program
