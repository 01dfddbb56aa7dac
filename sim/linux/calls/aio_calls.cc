// The kernel's asynchronous I/O: io_submit() and its kin.
//
// A request reads or writes the page cache at once, and is complete after the time of a sync.

// Before glibc 2.36, <sys/mount.h> does not compile after <linux/fs.h>, which <linux/aio_abi.h>
// includes. In a unity build, a later file may need it.
// clang-format off
#include <sys/mount.h>
// clang-format on

#include <fcntl.h>
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>

#include "sim/linux/calls/disk_changes.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/calls/timers.h"
#include "sim/linux/calls/transfer.h"

namespace quorate::sim::program {

namespace {

AioContext& context_of(Call& call, Address id) {
  require(call.process.aio.contains(id), EINVAL);
  return call.process.aio[id];
}

// libaio looks for a ring of events at the context's id, and makes the call if it finds zeros.
long sys_io_setup(Call& call, unsigned most, Address to) {
  require(call.get<Address>(to) == 0 && most > 0, EINVAL);
  const Address id = call.space().find_room(kPage, false);
  call.space().map(id, {.end = id + kPage, .protection = PROT_READ});
  call.process.aio[id] = {};
  return call.put(to, id);
}

long sys_io_destroy(Call& call, Address id) {
  const auto& requests = context_of(call, id).requests;
  if (!std::ranges::all_of(requests, &AioContext::Request::has_ended))
    return call.wait(Until::news_despite_signal);
  call.process.aio.erase(id);
  call.space().unmap(id, kPage);
  call.kernel.agenda.stir(call.machine.party);  // a thread that waits for its events gets EINVAL
  return 0;
}

// Returns the request's result.
long transfer_now(Call& call, const iocb& block, FileRef file) {
  const int code = block.aio_lio_opcode;
  if (code == IOCB_CMD_FSYNC || code == IOCB_CMD_FDSYNC) return 0;
  const Buffers buffers =
      code == IOCB_CMD_PREADV || code == IOCB_CMD_PWRITEV
          ? Buffers::of_vector(call, block.aio_buf, static_cast<long>(block.aio_nbytes))
          : Buffers(call, block.aio_buf, block.aio_nbytes);
  try {
    if (code == IOCB_CMD_PWRITE || code == IOCB_CMD_PWRITEV)
      return write_to_disk(call, file.inode, block.aio_offset, buffers.gather(0, buffers.size()));
    std::string bytes(std::min<std::uint64_t>(buffers.size(), size_of(call.disk, file)), '\0');
    bytes.resize(read_file(call.disk, file, block.aio_offset, bytes));
    buffers.scatter(0, bytes);
    return std::ssize(bytes);
  } catch (const CallFails& failure) {
    return -failure.error;
  }
}

AioContext::Request start_request(Call& call, Address at) {
  const auto block = call.get<iocb>(at);
  const auto descriptor = static_cast<int>(block.aio_fildes);
  const int code = block.aio_lio_opcode, flags = call.file(descriptor).flags;
  const bool reads = code == IOCB_CMD_PREAD || code == IOCB_CMD_PREADV;
  const bool writes = code == IOCB_CMD_PWRITE || code == IOCB_CMD_PWRITEV;
  const bool syncs = code == IOCB_CMD_FSYNC || code == IOCB_CMD_FDSYNC;
  if (code == IOCB_CMD_POLL) call.lacks("io_submit(IOCB_CMD_POLL)", EINVAL);
  const FileRef file = call.file_as<DiskFile>(descriptor, EINVAL).file;
  require((reads || writes || syncs) && block.aio_offset >= 0, EINVAL);
  require(syncs || (flags & O_ACCMODE) != (reads ? O_WRONLY : O_RDONLY), EBADF);
  AioContext::Request request;
  if ((block.aio_flags & IOCB_FLAG_RESFD) != 0) {
    call.file_as<EventCounter>(static_cast<int>(block.aio_resfd), EINVAL);
    request.counter = call.file(static_cast<int>(block.aio_resfd)).number;
  }
  const long result = transfer_now(call, block, file);
  request.event = {block.aio_data, at, static_cast<std::uint64_t>(result), 0};
  std::optional<FileSystem::Scope> scope;
  if (syncs) scope = {code == IOCB_CMD_FDSYNC};
  if (writes && result > 0)
    scope = scope_of_write(flags, block.aio_rw_flags, block.aio_offset, result);
  if (file.inode != 0 && scope) request.mark = call.disk.mark(file.inode, *scope, call.now());
  if (writes && result > 0 && !scope && (flags & O_DIRECT) != 0)
    request.direct = call.disk.mark_direct(file.inode, block.aio_offset, result);
  request.mark.opened_as = call.file(descriptor).number;
  request.ends_at = call.now() + call.kernel.disks().sync_time(call.machine.party);
  call.machine.next_timer_at = std::min(call.machine.next_timer_at, request.ends_at);
  return request;
}

long sys_io_submit(Call& call, Address id, long count, Address blocks) {
  require(count >= 0, EINVAL);
  AioContext& context = context_of(call, id);
  for (long nth = 0; nth < count; ++nth) {
    try {
      context.requests.push_back(start_request(call, call.get<Address>(blocks + 8 * nth)));
    } catch (const CallFails& failure) {
      return nth > 0 ? nth : -failure.error;
    }
  }
  return count;
}

long sys_io_getevents(Call& call, Address id, long least, long most, Address to, Address timeout) {
  auto& requests = context_of(call, id).requests;
  require(least >= 0 && least <= most, EINVAL);
  const long ended = std::ranges::count_if(requests, &AioContext::Request::has_ended);
  if (const long waits = ended < least ? call.wait(Until::news_or_signal, call.after(timeout)) : 0;
      waits == kWaits || ended == 0)
    return waits;
  long given = 0;
  for (auto request = requests.begin(); request != requests.end() && given < most;) {
    if (request->has_ended) call.put(to + sizeof(io_event) * given++, request->event);
    request = request->has_ended ? requests.erase(request) : request + 1;
  }
  return given;
}

}  // namespace

Time finish_due_aio(Kernel& kernel, Machine& machine, Process& process) {
  Time next = Time::never();
  for (auto& [id, context] : process.aio) {
    for (AioContext::Request& request : context.requests) {
      if (request.ends_at > kernel.now()) next = std::min(next, request.ends_at);
      if (request.ends_at > kernel.now() || std::exchange(request.has_ended, true)) continue;
      if (request.direct) machine.disk.complete_direct(*request.direct, kernel.now());
      if (request.mark.file != 0 && !finish_sync(kernel, machine, request.mark))
        request.event[2] = static_cast<std::uint64_t>(-EIO);
      if (const auto file = machine.files.find(request.counter); file != machine.files.end()) {
        ++file->second.as<EventCounter>()->count;
        ++file->second.as<EventCounter>()->news;
      }
      kernel.agenda.stir(machine.party);
    }
  }
  return next;
}

CallRows aio_calls() {
  return {row<sys_io_setup>(SYS_io_setup), row<sys_io_destroy>(SYS_io_destroy),
          with_gaps(row<sys_io_submit>(SYS_io_submit), "no IOCB_CMD_POLL"),
          row<sys_io_getevents>(SYS_io_getevents), row<returns<-EINVAL>>(SYS_io_cancel)};
}

}  // namespace quorate::sim::program
