// read(), write() and their kin, on every kind of descriptor.
#include <fcntl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <climits>
#include <cstring>

#include "sim/linux/calls/disk_changes.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/calls/transfer.h"
#include "sim/linux/kernel/signals.h"
#include "sim/linux/kernel/watches.h"

namespace quorate::sim::program {

namespace {

using Offset = std::optional<std::uint64_t>;  // none: the file's position

constexpr std::size_t kLargestTransfer = 0x7fff'f000;
constexpr std::size_t kLargestToDevice = 1 << 20;      // a writer expects short writes
constexpr std::size_t kLargestFromDevice = 256 << 20;  // but `dd` takes a short read for a block

long would_wait(const Call& call, const OpenFile& file) {
  return (file.flags & O_NONBLOCK) != 0 ? -EAGAIN : call.wait(Until::news);
}

void require_aligned(const OpenFile& file, std::uint64_t offset, std::size_t size) {
  constexpr std::uint64_t kDirectUnit = 512;
  require((file.flags & O_DIRECT) == 0 || (offset | size) % kDirectUnit == 0, EINVAL);
}

template <class Value>
long give(const Buffers& to, const Value& value) {
  to.scatter(0, {reinterpret_cast<const char*>(&value), sizeof value});
  return sizeof value;
}

// ---- reading

std::string bytes_of_file(Call& call, const DiskFile& file, std::uint64_t at, std::size_t most) {
  require(!S_ISDIR(mode_of(call.disk, file.file)), EISDIR);
  const Special special =
      file.file.inode == 0 ? Special::none : call.disk.at(file.file.inode).special;
  std::string bytes;
  if (special == Special::none) {
    const std::uint64_t size = size_of(call.disk, file.file);
    bytes.resize(std::min<std::uint64_t>(most, size - std::min(size, at)));
    bytes.resize(read_file(call.disk, file.file, at, bytes));
  } else if (special == Special::zero || special == Special::full || special == Special::random) {
    if (most > kLargestFromDevice)
      call.kernel.observer().exceeds("more than " + std::to_string(kLargestFromDevice >> 20) +
                                     " MiB in one read of a device");
    bytes.resize(std::min(most, kLargestFromDevice));
    if (special == Special::random) call.kernel.fill_randomly(call.machine, bytes);
  } else if (at < file.text.size()) {
    bytes = file.text.substr(at, most);
  }
  return bytes;
}

void consume(Call& call, Pipe& pipe, std::size_t count) {
  if (pipe.is_full()) {
    ++pipe.news;
    call.kernel.agenda.stir(call.machine.party);
  }
  pipe.bytes.consume(count);
}

long read_pipe(Call& call, const OpenFile& file, Pipe& pipe, const Buffers& to) {
  if (pipe.bytes.empty() && to.size() > 0) return pipe.writers == 0 ? 0 : would_wait(call, file);
  const std::size_t count = std::min(to.size(), pipe.bytes.size());
  to.scatter(0, as_text(pipe.bytes.bytes().first(count)));
  consume(call, pipe, count);
  return static_cast<long>(count);
}

long read_signal(Call& call, const OpenFile& file, const SignalReader& reader, const Buffers& to) {
  require(to.size() >= sizeof(signalfd_siginfo), EINVAL);
  const std::optional<Signal> signal = take_signal(call.machine, call.thread, reader.signals);
  if (!signal) return would_wait(call, file);
  signalfd_siginfo info{};
  info.ssi_signo = signal->number;
  info.ssi_code = signal->code;
  info.ssi_pid = signal->sender;
  info.ssi_uid = info_of(*signal, call.process).si_uid;
  info.ssi_status = info.ssi_int = static_cast<int>(signal->value);
  info.ssi_ptr = signal->value;
  return give(to, info);
}

long read_events(Call& call, const OpenFile& file, Watcher& watcher, const Buffers& to) {
  if (watcher.events.empty()) return would_wait(call, file);
  std::string bytes;
  auto event = watcher.events.begin();
  for (; event != watcher.events.end() && bytes.size() + event->size() <= to.size(); ++event)
    bytes += *event;
  require(!bytes.empty(), EINVAL);
  to.scatter(0, bytes);
  watcher.events.erase(watcher.events.begin(), event);
  return std::ssize(bytes);
}

// A fault may make it fail.
void read_from_drive(Call& call, InodeId inode) {
  require(inode == 0 || !call.disk.at(inode).is_stored() ||
              !call.kernel.disks().fails_read(call.machine.party),
          EIO);
}

long read_from(Call& call, int descriptor, const Buffers& to, Offset offset) {
  OpenFile& file = call.file(descriptor);
  require((file.flags & O_ACCMODE) != O_WRONLY && (file.flags & O_PATH) == 0, EBADF);
  if (DiskFile* const on_disk = file.as<DiskFile>()) {
    const std::uint64_t at = offset.value_or(on_disk->position);
    std::string bytes = bytes_of_file(call, *on_disk, at, to.size());
    if (bytes.empty()) return 0;
    require_aligned(file, at, to.size());
    const InodeId inode = on_disk->file.inode;
    read_from_drive(call, inode);
    if ((file.flags & O_DIRECT) != 0 && inode != 0) call.disk.show_disk(inode, at, bytes);
    to.scatter(0, bytes);
    if (inode == 0) call.kernel.installed_bytes_read += bytes.size();
    if (call.machine.has_watches) notify_of_file(call.kernel, call.machine, inode, IN_ACCESS);
    if (!offset) on_disk->position += bytes.size();
    return std::ssize(bytes);
  }
  require(!offset, ESPIPE);
  if (file.as<SocketEnd>() != nullptr) return to.size() == 0 ? 0 : receive(call, file, to, 0);
  if (const PipeEnd* const end = file.as<PipeEnd>())
    return read_pipe(call, file, call.machine.pipes.at(end->pipe), to);
  if (const SignalReader* const reader = file.as<SignalReader>())
    return read_signal(call, file, *reader, to);
  if (Watcher* const watcher = file.as<Watcher>()) return read_events(call, file, *watcher, to);
  require(file.as<Epoll>() == nullptr && file.as<ProcessHandle>() == nullptr, EINVAL);
  require(to.size() >= sizeof(std::uint64_t), EINVAL);
  std::uint64_t count = 0;
  if (EventCounter* const counter = file.as<EventCounter>()) {
    if (counter->count == UINT64_MAX - 1) call.kernel.agenda.stir(call.machine.party);
    count = counter->is_semaphore ? std::min<std::uint64_t>(counter->count, 1) : counter->count;
    counter->count -= count;
  } else if (Timer* const timer = file.as<Timer>()) {
    count = timer->take_expirations(call.now());
    if (count > 0) call.kernel.agenda.add(timer->expires_at, Due::Kind::news, call.machine.party);
  }
  return count == 0 ? would_wait(call, file) : give(to, count);
}

// ---- writing

// Whether a kill could end that write early.
bool can_be_torn(const Call& call, OpenFile& file, std::uint64_t at, std::size_t size) {
  const InodeId inode = file.as<DiskFile>()->file.inode;
  return page_down(at) != page_down(at + size - 1) && (file.flags & (O_DIRECT | O_DSYNC)) == 0 &&
         !FileSystem::is_shared(inode) && call.disk.at(inode).failed_pages.empty();
}

constexpr std::size_t kKeptWords = 8 << 10;  // bytes, at least

void add_words(std::string& kept, std::string_view bytes) {
  kept += bytes;
  if (kept.size() > 2 * kKeptWords) kept.erase(0, kept.size() - kKeptWords);
}

std::string last_words_in(const Buffers& from) {
  const std::size_t count = std::min(from.size(), kKeptWords);
  return from.gather(from.size() - count, count);
}

bool are_logs_watched(const Call& call) {
  return call.kernel.observer().watches_logs && call.process.command.is_of_node();
}

// Standard output and error may share an open file, but each has its own buffer in the program.
void report_log_lines(Call& call, int descriptor, OpenFile& file, std::string_view bytes) {
  const std::uint64_t writer =
      static_cast<std::uint64_t>(call.thread.id) << 32 | static_cast<std::uint32_t>(descriptor);
  const DiskFile* const on_disk = file.as<DiskFile>();
  const std::string path = on_disk == nullptr ? "" : call.disk.path_of(on_disk->file.inode);
  for (const std::string& line : file.logged.add(bytes, writer))
    call.kernel.observer().logged(call.machine.party, path.substr(path.rfind('/') + 1), line);
}

// Like write_to_disk(). After a failed or short write the program may or may not write the rest, so
// the line that it has interrupted is not reported.
long write_to_log_file(Call& call, int descriptor, OpenFile& file, std::uint64_t at,
                       const std::string& bytes) {
  LineAssembler intact = file.logged;
  file.logged.drop_line();  // in case the write throws
  const long size = write_to_disk(call, file.as<DiskFile>()->file.inode, at, bytes);
  file.logged = std::move(intact);
  report_log_lines(call, descriptor, file, {bytes.data(), static_cast<std::size_t>(size)});
  if (size < std::ssize(bytes)) file.logged.drop_line();
  return size;
}

// `own_flags`: RWF_...
long write_file(Call& call, int descriptor, OpenFile& file, const Buffers& from, Offset offset,
                int own_flags) {
  DiskFile& on_disk = *file.as<DiskFile>();
  const InodeId inode = on_disk.file.inode;
  require(call.disk.at(inode).special != Special::full, ENOSPC);
  if (call.disk.at(inode).special == Special::assertions) {
    const std::string bytes = from.gather(0, std::min(from.size(), kLargestToDevice));
    call.kernel.write_assertions(call.machine, call.process, bytes);
    return std::ssize(bytes);
  }
  if (call.disk.at(inode).special != Special::none || from.size() == 0)
    return static_cast<long>(from.size());
  const std::uint64_t at = (file.flags & O_APPEND) != 0 ? call.disk.at(inode).data.size()
                                                        : offset.value_or(on_disk.position);
  require_aligned(file, at, from.size());
  const bool may_tear =
      call.kernel.disks().may_tear_writes && can_be_torn(call, file, at, from.size());
  Contents before = may_tear ? call.disk.at(inode).data : Contents();
  std::string bytes = from.gather(0, from.size());
  if (call.process.command.is_of_node() && call.kernel.observer().is_diagnostic(bytes))
    add_words(call.process.own_words, bytes);
  const bool is_log = are_logs_watched(call) && call.kernel.observer().is_log_file(
                                                    call.machine.party, call.disk.path_of(inode));
  const long size = is_log ? write_to_log_file(call, descriptor, file, at, bytes)
                           : write_to_disk(call, inode, at, std::move(bytes));
  if (may_tear && std::cmp_equal(size, from.size()) && (own_flags & (RWF_DSYNC | RWF_SYNC)) == 0)
    call.machine.last_write = {call.process.pid,
                               inode,
                               at,
                               from.size(),
                               std::move(before),
                               call.kernel.calls,
                               call.kernel.slices,
                               offset ? 0 : file.number};
  if (!offset) on_disk.position = at + size;
  const auto scope = scope_of_write(file.flags, own_flags, at, size);
  if (!scope && (file.flags & O_DIRECT) != 0)
    call.disk.complete_direct(call.disk.mark_direct(inode, at, size), call.now());
  return scope ? sync_to_disk(call, call.disk.mark(inode, *scope, call.now()), file.number, size)
               : size;
}

long write_pipe(Call& call, const OpenFile& file, Pipe& pipe, const Buffers& from) {
  std::uint64_t& done = call.thread.wait.progress;
  if (from.size() == 0) return 0;
  // A server that dies of this can't say so, and the exit code of its pipeline hides it.
  if (pipe.readers == 0 && call.is_traced() && call.process.has_listened)
    call.note(call.process.name + " gets SIGPIPE: nobody reads the pipe to which it writes",
              Topic::trouble);
  if (pipe.readers == 0) return done > 0 ? static_cast<long>(done) : broken_pipe(call);
  const std::size_t room = pipe.room();
  if (room >= std::min<std::size_t>(from.size() - done, PIPE_BUF)) {
    const std::string bytes = from.gather(done, std::min(room, from.size() - done));
    pipe.bytes.append(as_bytes(bytes));
    done += bytes.size();
    ++pipe.news;
    call.kernel.agenda.stir(call.machine.party);
  }
  const long waits = done == from.size() ? 0 : would_wait(call, file);
  return waits == kWaits || done == 0 ? waits : static_cast<long>(done);
}

long write_counter(Call& call, const OpenFile& file, EventCounter& counter, const Buffers& from) {
  std::uint64_t amount = 0;
  require(from.size() >= sizeof amount, EINVAL);
  std::memcpy(&amount, from.gather(0, sizeof amount).data(), sizeof amount);
  require(amount != UINT64_MAX, EINVAL);
  if (amount >= UINT64_MAX - counter.count) return would_wait(call, file);
  counter.count += amount;
  ++counter.news;
  call.kernel.agenda.stir(call.machine.party);
  return sizeof amount;
}

// Not what goes to /dev/null, by which a script says that it expects errors.
void keep_own_words(Call& call, int descriptor, OpenFile& file, const Buffers& from) {
  if (!call.process.command.is_of_node()) return;
  const DiskFile* const on_disk = file.as<DiskFile>();
  const bool is_kept =
      (file.as<Log>() != nullptr && (!call.process.is_main || !call.process.own_words.empty())) ||
      (descriptor == STDERR_FILENO &&
       (on_disk != nullptr ? call.disk.at(on_disk->file.inode).special == Special::none
                           : file.as<PipeEnd>() != nullptr));
  if (is_kept) add_words(call.process.own_words, last_words_in(from));
}

long write_to(Call& call, int descriptor, const Buffers& from, Offset offset, int own_flags = 0) {
  if (is_syncing(call)) return await_sync(call);
  OpenFile& file = call.file(descriptor);
  require((file.flags & O_ACCMODE) != O_RDONLY, EBADF);
  keep_own_words(call, descriptor, file, from);
  if (file.as<DiskFile>() != nullptr)
    return write_file(call, descriptor, file, from, offset, own_flags);
  require(!offset, ESPIPE);
  if (file.as<SocketEnd>() != nullptr) return send(call, file, from, 0);
  if (const PipeEnd* const end = file.as<PipeEnd>())
    return write_pipe(call, file, call.machine.pipes.at(end->pipe), from);
  if (EventCounter* const counter = file.as<EventCounter>())
    return write_counter(call, file, *counter, from);
  Log* const log = file.as<Log>();
  require(log != nullptr, EINVAL);
  const std::string bytes = from.gather(0, std::min(from.size(), kLargestToDevice));
  call.kernel.print(call.machine, call.process, *log, bytes);
  if (are_logs_watched(call)) report_log_lines(call, descriptor, file, bytes);
  call.is_idle = true;
  return std::ssize(bytes);
}

// ---- the calls

Offset offset_of(long offset) {
  require(offset >= 0, EINVAL);
  return offset;
}

long sys_read(Call& call, int descriptor, Address to, std::size_t size) {
  return read_from(call, descriptor, {call, to, size}, {});
}
long sys_pread(Call& call, int descriptor, Address to, std::size_t size, long offset) {
  return read_from(call, descriptor, {call, to, size}, offset_of(offset));
}
long sys_readv(Call& call, int descriptor, Address to, long count) {
  return read_from(call, descriptor, Buffers::of_vector(call, to, count), {});
}
long sys_preadv(Call& call, int descriptor, Address to, long count, long offset) {
  return read_from(call, descriptor, Buffers::of_vector(call, to, count), offset_of(offset));
}
long sys_preadv2(Call& call, int descriptor, Address to, long count, long offset) {
  return offset == -1 ? sys_readv(call, descriptor, to, count)
                      : sys_preadv(call, descriptor, to, count, offset);
}

long sys_write(Call& call, int descriptor, Address from, std::size_t size) {
  return write_to(call, descriptor, {call, from, size}, {});
}
long sys_pwrite(Call& call, int descriptor, Address from, std::size_t size, long offset) {
  return write_to(call, descriptor, {call, from, size}, offset_of(offset));
}
long sys_writev(Call& call, int descriptor, Address from, long count) {
  return write_to(call, descriptor, Buffers::of_vector(call, from, count), {});
}
long sys_pwritev(Call& call, int descriptor, Address from, long count, long offset) {
  return write_to(call, descriptor, Buffers::of_vector(call, from, count), offset_of(offset));
}
long sys_pwritev2(Call& call, int descriptor, Address from, long count, long offset,
                  long /*high_offset*/, int flags) {
  require((flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT)) == 0, EOPNOTSUPP);
  return write_to(call, descriptor, Buffers::of_vector(call, from, count),
                  offset == -1 ? Offset() : offset_of(offset), flags);
}

// ---- from one descriptor to another

// A descriptor, and where the program keeps the offset to be used in place of its position.
struct Side {
  int descriptor;
  Address offset_at;

  Offset offset(const Call& call) const {
    return offset_at == 0 ? Offset() : offset_of(call.get<long>(offset_at));
  }
  void advance(const Call& call, long count) const {
    if (offset_at != 0) call.put(offset_at, call.get<long>(offset_at) + count);
  }
};

long copy_from_file(Call& call, Side from, Side to, std::size_t size) {
  require((call.file(from.descriptor).flags & O_ACCMODE) != O_WRONLY, EBADF);
  DiskFile& source = call.file_as<DiskFile>(from.descriptor, EINVAL);
  const std::string bytes =
      bytes_of_file(call, source, from.offset(call).value_or(source.position), size);
  if (!bytes.empty() && !is_syncing(call)) read_from_drive(call, source.file.inode);
  const long count = write_to(call, to.descriptor, {call, bytes}, to.offset(call));
  if (count <= 0) return count;
  if (from.offset_at == 0) source.position += count;
  from.advance(call, count);
  to.advance(call, count);
  return count;
}

long sys_sendfile(Call& call, int to, int from, Address offset, std::size_t size) {
  return copy_from_file(call, {from, offset}, {to, 0}, std::min(size, Pipe::kUsualSize));
}

long sys_copy_file_range(Call& call, int from, Address from_offset, int to, Address to_offset,
                         std::size_t size, unsigned flags) {
  const Side in{from, from_offset}, out{to, to_offset};
  const DiskFile &source = call.file_as<DiskFile>(from, EINVAL),
                 &target = call.file_as<DiskFile>(to, EINVAL);
  require(flags == 0, EINVAL);
  for (const FileRef file : {source.file, target.file})
    require(S_ISREG(mode_of(call.disk, file)), S_ISDIR(mode_of(call.disk, file)) ? EISDIR : EINVAL);
  require((call.file(to).flags & O_APPEND) == 0, EBADF);
  const std::uint64_t begin = in.offset(call).value_or(source.position);
  const std::uint64_t place = out.offset(call).value_or(target.position);
  const std::uint64_t left = std::max(size_of(call.disk, source.file), begin) - begin;
  require(source.file != target.file || is_syncing(call) ||
              std::max(begin, place) - std::min(begin, place) >= std::min(size, left),
          EINVAL);
  return copy_from_file(call, in, out, std::min(size, kLargestTransfer));
}

Pipe* pipe_of(const Call& call, OpenFile& file) {
  const PipeEnd* const end = file.as<PipeEnd>();
  return end == nullptr ? nullptr : &call.machine.pipes.at(end->pipe);
}

// At least one side is a pipe. With `keeps` both are, and the bytes also stay in the first.
long splice_bytes(Call& call, Side from, Side to, std::size_t size, unsigned flags, bool keeps) {
  if (size == 0) return 0;
  OpenFile &in = call.file(from.descriptor), &out = call.file(to.descriptor);
  Pipe *const source = pipe_of(call, in), *const target = pipe_of(call, out);
  require((source == nullptr || from.offset_at == 0) && (target == nullptr || to.offset_at == 0),
          ESPIPE);
  require((in.flags & O_ACCMODE) != O_WRONLY && (out.flags & O_ACCMODE) != O_RDONLY, EBADF);
  require(source != target && (!keeps || (source != nullptr && target != nullptr)), EINVAL);
  require(target != nullptr || (out.flags & O_APPEND) == 0, EINVAL);
  const auto wait_for = [&](const OpenFile& file) {
    return (flags & SPLICE_F_NONBLOCK) != 0 ? -EAGAIN : would_wait(call, file);
  };
  if (source != nullptr && source->bytes.empty()) return source->writers == 0 ? 0 : wait_for(in);
  if (target != nullptr && target->readers == 0) return broken_pipe(call);
  if (target != nullptr && target->is_full()) return wait_for(out);
  size = std::min(size, target != nullptr ? target->room() : Pipe::kUsualSize);
  if (in.as<DiskFile>() != nullptr) return copy_from_file(call, from, to, size);
  std::string bytes(source == nullptr ? "" : as_text(source->bytes.bytes()).substr(0, size));
  if (source == nullptr) {
    bytes.resize(size);
    const long got =
        read_from(call, from.descriptor, Buffers::into(call, bytes), from.offset(call));
    if (got <= 0) return got;
    bytes.resize(got);
    call.thread.wait.progress = 0;
  }
  long count = write_to(call, to.descriptor, {call, bytes}, to.offset(call));
  // What a socket has taken must leave the pipe before another reader comes.
  if (count == kWaits && !is_syncing(call) && call.thread.wait.progress > 0)
    count = static_cast<long>(call.thread.wait.progress);
  if (count <= 0) return count;
  if (source != nullptr && !keeps)
    consume(call, *source, std::min<std::size_t>(count, bytes.size()));
  to.advance(call, count);
  return count;
}

long sys_splice(Call& call, int from, Address from_offset, int to, Address to_offset,
                std::size_t size, unsigned flags) {
  return splice_bytes(call, {from, from_offset}, {to, to_offset}, size, flags, false);
}
long sys_tee(Call& call, int from, int to, std::size_t size, unsigned flags) {
  return splice_bytes(call, {from, 0}, {to, 0}, size, flags, true);
}

}  // namespace

Buffers::Buffers(const Call& call, Address at, std::size_t size)
    : call_(call), first_{at, std::min(size, kLargestTransfer)}, size_(first_.size) {
  require(static_cast<long>(size) >= 0, EFAULT);
}

Buffers::Buffers(const Call& call, std::string_view own)
    : call_(call), first_{}, own_(own), size_(own.size()) {}

Buffers Buffers::into(const Call& call, std::span<char> own) {
  Buffers all(call, 0, own.size());
  all.own_room_ = own.data();
  return all;
}

Buffers Buffers::of_vector(const Call& call, Address iovecs, long count) {
  require(count >= 0 && count <= IOV_MAX, EINVAL);
  Buffers all(call, 0, 0);
  all.others_ = call.get<Part>(iovecs, count);
  for (Part& part : all.others_) {
    require(static_cast<long>(part.size) >= 0, EINVAL);
    all.size_ += part.size = std::min(part.size, kLargestTransfer - all.size_);
  }
  return all;
}

// Calls act(address, place among those bytes, size).
template <class Act>
void Buffers::each_part(std::size_t from, std::size_t count, Act act) const {
  for (std::size_t nth = 0, done = 0; done < count; ++nth) {
    const Part& part = nth == 0 ? first_ : others_[nth - 1];
    const std::size_t skipped = std::min(from, part.size);
    const std::size_t size = std::min(part.size - skipped, count - done);
    act(part.at + skipped, done, size);
    from -= skipped;
    done += size;
  }
}

std::string Buffers::gather(std::size_t from, std::size_t count) const {
  if (!own_.empty()) return std::string(own_.substr(from, count));
  std::string bytes;
  each_part(from, count, [&](Address at, std::size_t place, std::size_t size) {
    require(size <= kPage || call_.space().allows(at, size, 0), EFAULT);  // before it takes memory
    bytes.resize(place + size);
    call_.read(at, std::span(bytes).subspan(place));
  });
  call_.kernel.digest.add(as_bytes(bytes));
  return bytes;
}

void Buffers::scatter(std::size_t from, std::string_view bytes) const {
  if (own_room_ != nullptr) return void(bytes.copy(own_room_ + from, bytes.size()));
  each_part(from, bytes.size(), [&](Address at, std::size_t place, std::size_t size) {
    call_.write(at, bytes.substr(place, size));
  });
}

long broken_pipe(Call& call) {
  send_signal(call.kernel, call.machine, call.process, {SIGPIPE, SI_USER, call.process.pid},
              &call.thread);
  return -EPIPE;
}

CallRows transfer_calls() {
  return {row<sys_read>(SYS_read),         row<sys_pread>(SYS_pread64),
          row<sys_readv>(SYS_readv),       row<sys_preadv>(SYS_preadv),
          row<sys_preadv2>(SYS_preadv2),   row<sys_write>(SYS_write),
          row<sys_pwrite>(SYS_pwrite64),   row<sys_writev>(SYS_writev),
          row<sys_pwritev>(SYS_pwritev),   row<sys_pwritev2>(SYS_pwritev2),
          row<sys_sendfile>(SYS_sendfile), row<sys_copy_file_range>(SYS_copy_file_range),
          row<sys_splice>(SYS_splice),     row<sys_tee>(SYS_tee)};
}

}  // namespace quorate::sim::program
