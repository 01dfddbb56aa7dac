// The calls on descriptors as such: closing, duplicating, flags and locks. And pipes and eventfds.
#include <fcntl.h>
#include <linux/close_range.h>
#include <linux/sockios.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>
#include <bit>
#include <climits>
#include <cstring>

#include "sim/linux/calls/interfaces.h"
#include "sim/linux/calls/table.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

// With SO_LINGER, the last close waits for that long until the peer has all bytes.
bool lingers(Call& call, const OpenFile& file) {
  const auto* const end = std::get_if<SocketEnd>(&file.what);
  if (end == nullptr || (file.descriptors > 1 && !call.thread.wait.has_begun)) return false;
  Socket& socket = call.kernel.network[end->socket];
  const int seconds = socket.linger_seconds().value_or(0);
  socket.is_lingering = seconds > 0 && call.kernel.network.unacknowledged(socket) > 0;
  return socket.is_lingering &&
         call.wait(Until::news, call.after(milliseconds(1000L * seconds))) == kWaits;
}

long sys_close(Call& call, int descriptor) {
  const OpenFile* const file = call.find_file(descriptor);
  if (file == nullptr) return -EBADF;  // daemons try thousands
  if (lingers(call, *file)) return kWaits;
  call.kernel.close(call.machine, call.process, descriptor);
  return 0;
}

long sys_close_range(Call& call, unsigned first, unsigned last, unsigned flags) {
  require(first <= last && (flags & ~(CLOSE_RANGE_CLOEXEC | CLOSE_RANGE_UNSHARE)) == 0, EINVAL);
  for (std::size_t one = first; one <= last && one < call.process.descriptors.size(); ++one) {
    if (call.process.descriptors[one].file == 0) continue;
    if ((flags & CLOSE_RANGE_CLOEXEC) != 0)
      call.process.descriptors[one].closes_at_exec = true;
    else
      call.kernel.close(call.machine, call.process, static_cast<int>(one));
  }
  return 0;
}

bool is_within_limit(const Call& call, int descriptor) {
  return descriptor >= 0 &&
         static_cast<std::uint64_t>(descriptor) < limit_of(call.process, RLIMIT_NOFILE).soft;
}

long sys_dup(Call& call, int descriptor) {
  return call.kernel.install(call.machine, call.process, call.file(descriptor), false);
}

long sys_dup3(Call& call, int descriptor, int copy, int flags) {
  require(descriptor != copy && (flags & ~O_CLOEXEC) == 0, EINVAL);
  OpenFile& file = call.file(descriptor);
  require(is_within_limit(call, copy), EBADF);
  if (call.find_file(copy) != nullptr) sys_close(call, copy);
  return call.kernel.install(call.machine, call.process, file, flags != 0, copy);
}

long sys_dup2(Call& call, int descriptor, int copy) {
  call.file(descriptor);
  return descriptor == copy ? copy : sys_dup3(call, descriptor, copy, 0);
}

// ---- locks

const FileLock* lock_in_the_way(const Call& call, const FileLock& wanted) {
  for (const auto& [party, machine] : call.kernel.machines) {
    const bool is_own = party == call.machine.party;
    if (!is_own && !FileSystem::is_shared(wanted.file.inode)) continue;
    for (const FileLock& held : machine.locks)
      if (held.file == wanted.file && held.is_flock == wanted.is_flock &&
          (!is_own || held.owner != wanted.owner) && held.begin < wanted.end &&
          wanted.begin < held.end && (held.is_exclusive || wanted.is_exclusive))
        return &held;
  }
  return nullptr;
}

// Whether the holder of that lock waits, through others, for one of the caller's. As on Linux, only
// the record locks of processes count, and only short circles on one machine are found.
bool closes_circle(const Call& call, const FileLock* held) {
  constexpr int kLongestCircle = 10;
  for (int step = 0; held != nullptr && step <= kLongestCircle; ++step) {
    if (FileSystem::is_shared(held->file.inode)) return false;
    const std::uint64_t holder = std::exchange(held, nullptr)->owner;
    if (holder == static_cast<std::uint64_t>(call.process.pid)) return true;
    for (const auto& [id, thread] : call.machine.threads) {
      const auto wanted = call.machine.wanted_locks.find(id);
      if (held == nullptr && thread.wait.has_begun && thread.registers.rax == SYS_fcntl &&
          wanted != call.machine.wanted_locks.end() && wanted->second.owner == holder)
        held = lock_in_the_way(call, wanted->second);
    }
  }
  return false;
}

// What the owner holds of that range is given up first.
long set_lock(Call& call, const FileLock& wanted, bool unlocks, bool waits) {
  if (const FileLock* const held = unlocks ? nullptr : lock_in_the_way(call, wanted)) {
    if (!waits) return -EAGAIN;
    require(wanted.owner >= FileLock::kOfOpenFile || !closes_circle(call, held), EDEADLK);
    call.machine.wanted_locks[call.thread.id] = wanted;
    return call.wait(Until::news);
  }
  std::vector<FileLock> locks;
  for (FileLock held : call.machine.locks) {
    const bool is_own =
        held.file == wanted.file && held.is_flock == wanted.is_flock && held.owner == wanted.owner;
    if (is_own && held.end > wanted.end)
      locks.emplace_back(held).begin = std::max(held.begin, wanted.end);
    if (is_own) held.end = std::min(held.end, wanted.begin);
    if (held.begin < held.end) locks.push_back(held);
  }
  if (!unlocks) locks.push_back(wanted);
  call.machine.locks = std::move(locks);
  call.kernel.locks_changed(call.machine);
  return 0;
}

long sys_flock(Call& call, int descriptor, int how) {
  const FileRef file = call.file_as<DiskFile>(descriptor, EINVAL).file;
  const int type = how & ~LOCK_NB;
  require(type == LOCK_SH || type == LOCK_EX || type == LOCK_UN, EINVAL);
  const std::uint64_t owner = FileLock::kOfOpenFile + call.file(descriptor).number;
  const FileLock wanted{file, true, owner, 0, UINT64_MAX, type == LOCK_EX};
  // Unlike with a record lock, a conversion first gives up the old lock, even if it then fails.
  const auto is_converted = [&](const FileLock& held) {
    return held.is_flock && held.owner == owner && held.is_exclusive != wanted.is_exclusive;
  };
  if (std::erase_if(call.machine.locks, is_converted) > 0) call.kernel.locks_changed(call.machine);
  return set_lock(call, wanted, type == LOCK_UN, (how & LOCK_NB) == 0);
}

long lock_record(Call& call, OpenFile& file, int command, Address at) {
  const DiskFile* const on_disk = file.as<DiskFile>();
  require(on_disk != nullptr, EBADF);
  auto given = call.get<struct flock>(at);
  const std::uint64_t base = given.l_whence == SEEK_CUR   ? on_disk->position
                             : given.l_whence == SEEK_END ? size_of(call.disk, on_disk->file)
                                                          : 0;
  const std::uint64_t start = base + given.l_start, end = start + given.l_len;
  const FileLock wanted{
      on_disk->file,
      false,
      command >= F_OFD_GETLK ? FileLock::kOfOpenFile + file.number : call.process.pid,
      given.l_len < 0 ? end : start,
      given.l_len == 0  ? UINT64_MAX
      : given.l_len < 0 ? start
                        : end,
      given.l_type == F_WRLCK};
  require(static_cast<long>(wanted.begin) >= 0 && given.l_type >= 0 && given.l_type <= F_UNLCK,
          EINVAL);
  if (command != F_GETLK && command != F_OFD_GETLK) {
    const int unfit = given.l_type == F_WRLCK ? O_RDONLY : O_WRONLY;
    require(given.l_type == F_UNLCK || (file.flags & O_ACCMODE) != unfit, EBADF);
    return set_lock(call, wanted, given.l_type == F_UNLCK,
                    command == F_SETLKW || command == F_OFD_SETLKW);
  }
  given.l_type = F_UNLCK;
  if (const FileLock* const held = lock_in_the_way(call, wanted)) {
    given.l_type = held->is_exclusive ? F_WRLCK : F_RDLCK;
    given.l_whence = SEEK_SET;
    given.l_start = static_cast<off_t>(held->begin);
    given.l_len = held->end == UINT64_MAX ? 0 : static_cast<off_t>(held->end - held->begin);
    given.l_pid = held->owner < FileLock::kOfOpenFile ? static_cast<pid_t>(held->owner) : -1;
  }
  return call.put(at, given);
}

// ---- flags

long resize_pipe(Call& call, Pipe& pipe, unsigned wanted) {
  require(wanted <= 1U << 31, EINVAL);
  const std::size_t size = std::bit_ceil(std::max<std::size_t>(wanted, kPage));
  require(size <= Pipe::kLargestSize, EPERM);
  require(size >= pipe.bytes.size(), EBUSY);
  pipe.size = size;
  ++pipe.news;
  call.kernel.agenda.stir(call.machine.party);
  return static_cast<long>(size);
}

long ask_for_notice(Call& call, OpenFile& file, std::uint32_t events) {
  DiskFile* const directory = file.as<DiskFile>();
  if ((events & ~DN_MULTISHOT) == 0) {
    if (directory != nullptr) directory->notice = {};
    return 0;
  }
  require(directory != nullptr && S_ISDIR(mode_of(call.disk, directory->file)), ENOTDIR);
  directory->file = call.for_change(directory->file);
  directory->notice = {call.process.pid, directory->notice.events | events};
  call.machine.has_watches = true;
  return 0;
}

// As on Linux, most kinds of file ignore O_ASYNC. Returns whether the flag is now as wanted.
bool set_async(Call& call, OpenFile& file, bool is_wanted) {
  if (is_wanted == ((file.flags & O_ASYNC) != 0)) return true;
  if (file.as<SocketEnd>() == nullptr && file.as<PipeEnd>() == nullptr &&
      file.as<Watcher>() == nullptr)
    return false;
  file.flags ^= O_ASYNC;
  IoNotice& notice = call.machine.io_notices[file.number];
  notice.news = call.kernel.news_of(call.machine, call.thread, file);
  notice.events = call.kernel.poll(call.machine, call.thread, file);
  return true;
}

long get_owner(Call& call, const OpenFile& file, Address to) {
  const int owner = call.machine.io_notices[file.number].owner;
  return call.put(to, f_owner_ex{owner < 0 ? F_OWNER_PGRP : F_OWNER_PID, std::abs(owner)});
}

long sys_fcntl(Call& call, int descriptor, int command, Address argument) {
  constexpr int kChangeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
  OpenFile& file = call.file(descriptor);
  bool& closes_at_exec = call.process.descriptors[descriptor].closes_at_exec;
  const auto number = static_cast<int>(argument);
  call.is_idle = true;
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      require(is_within_limit(call, number), EINVAL);
      return call.kernel.install(call.machine, call.process, file, command != F_DUPFD, number);
    case F_GETFD: return closes_at_exec ? FD_CLOEXEC : 0;
    case F_SETFD: closes_at_exec = (number & FD_CLOEXEC) != 0; return 0;
    case F_GETFL: return file.flags;
    case F_SETFL:
      set_async(call, file, (number & O_ASYNC) != 0);
      file.flags = (file.flags & ~kChangeable) | (number & kChangeable);
      return 0;
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return lock_record(call, file, command, argument);
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ: {
      Pipe& pipe = call.machine.pipes.at(call.file_as<PipeEnd>(descriptor, EBADF).pipe);
      return command == F_GETPIPE_SZ ? static_cast<long>(pipe.size)
                                     : resize_pipe(call, pipe, number);
    }
    case F_SETOWN:
      require(number != INT_MIN, EINVAL);
      require(number <= 0 || call.machine.processes.contains(number), ESRCH);
      call.machine.io_notices[file.number].owner = number;
      return 0;
    case F_GETOWN_EX: return get_owner(call, file, argument);  // the C library's F_GETOWN
    case F_NOTIFY: return ask_for_notice(call, file, number);
    case F_SET_RW_HINT: return 0;
    default: call.lacks("fcntl(" + std::to_string(command) + ')', EINVAL);
  }
}

std::size_t readable_bytes(const Call& call, OpenFile& file) {
  if (const PipeEnd* const end = file.as<PipeEnd>())
    return call.machine.pipes.at(end->pipe).bytes.size();
  if (const DiskFile* const on_disk = file.as<DiskFile>())
    return size_of(call.disk, on_disk->file) - on_disk->position;
  if (const Watcher* const watcher = file.as<Watcher>()) {
    std::size_t sum = 0;
    for (const std::string& event : watcher->events) sum += event.size();
    return sum;
  }
  require(file.as<SocketEnd>() != nullptr, ENOTTY);
  const Socket& socket = call.kernel.network[file.as<SocketEnd>()->socket];
  require(socket.state != Socket::State::listening, EINVAL);
  if (socket.has_byte_out_of_band()) return socket.urgent->offset;
  return socket.datagrams.empty() ? socket.in.size() : socket.datagrams.front().bytes.size();
}

long sys_ioctl(Call& call, int descriptor, unsigned request, Address argument) {
  constexpr unsigned kOfTerminals = 'T';
  OpenFile& file = call.file(descriptor);
  switch (request) {
    case FIONBIO:
      file.flags = (file.flags & ~O_NONBLOCK) | (call.get<int>(argument) != 0 ? O_NONBLOCK : 0);
      return 0;
    case FIOCLEX:
    case FIONCLEX: return sys_fcntl(call, descriptor, F_SETFD, request == FIOCLEX ? FD_CLOEXEC : 0);
    case FIONREAD: return call.put(argument, static_cast<int>(readable_bytes(call, file)));
    case TIOCOUTQ: {
      const Socket& socket =
          call.kernel.network[call.file_as<SocketEnd>(descriptor, ENOTTY).socket];
      return call.put(argument, static_cast<int>(call.kernel.network.unacknowledged(socket)));
    }
    case SIOCATMARK: {
      const Socket& socket =
          call.kernel.network[call.file_as<SocketEnd>(descriptor, ENOTTY).socket];
      return call.put(argument, socket.urgent && socket.urgent->offset == 0 ? 1 : 0);
    }
    case FIOASYNC: return set_async(call, file, call.get<int>(argument) != 0) ? 0 : -ENOTTY;
    default:
      if (_IOC_TYPE(request) == kOfTerminals || file.as<DiskFile>() != nullptr) return -ENOTTY;
      if (const std::optional<long> result = ask_about_interface(call, request, argument))
        return *result;
      call.lacks("ioctl(0x" + reports::hex16(request).substr(8) + ')', ENOTTY);
  }
}

// ---- pipes and eventfds

long sys_pipe2(Call& call, Address to, int flags) {
  require((flags & ~(O_CLOEXEC | O_NONBLOCK)) == 0, EINVAL);
  call.put(to, std::array{-1, -1});
  const std::uint64_t number = ++call.machine.numbers_given;
  call.machine.pipes[number].readers = 1;
  const int reader = call.install(PipeEnd{number}, flags | O_RDONLY);
  call.machine.pipes[number].writers = 1;
  try {
    return call.put(to, std::array{reader, call.install(PipeEnd{number}, flags | O_WRONLY)});
  } catch (const CallFails&) {
    sys_close(call, reader);
    throw;
  }
}
long sys_pipe(Call& call, Address to) { return sys_pipe2(call, to, 0); }

long sys_eventfd2(Call& call, unsigned count, int flags) {
  require((flags & ~(EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE)) == 0, EINVAL);
  return call.install(EventCounter{count, (flags & EFD_SEMAPHORE) != 0},
                      O_RDWR | (flags & ~EFD_SEMAPHORE));
}
long sys_eventfd(Call& call, unsigned count) { return sys_eventfd2(call, count, 0); }

}  // namespace

CallRows descriptor_calls() {
  return {
      row<sys_close>(SYS_close),
      row<sys_close_range>(SYS_close_range),
      row<sys_dup>(SYS_dup),
      row<sys_dup2>(SYS_dup2),
      row<sys_dup3>(SYS_dup3),
      row<sys_flock>(SYS_flock),
      with_gaps(row<sys_fcntl>(SYS_fcntl), "no leases or seals, and no F_SETSIG or F_SETOWN_EX"),
      with_gaps(row<sys_ioctl>(SYS_ioctl),
                "only the common requests on descriptors, sockets and interfaces; there are no "
                "terminals"),
      row<sys_pipe>(SYS_pipe),
      row<sys_pipe2>(SYS_pipe2),
      row<sys_eventfd>(SYS_eventfd),
      row<sys_eventfd2>(SYS_eventfd2)};
}

}  // namespace quorate::sim::program
