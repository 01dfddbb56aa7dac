// What the families of calls share to move bytes: scattered buffers, and the ways to files and
// sockets.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/program/calls/call.h"

namespace quorate::sim::program {

// A program's buffers, as one sequence of bytes. Functions fail with EFAULT.
class Buffers {
 public:
  Buffers(const Call& call, Address at, std::size_t size);
  Buffers(const Call& call, std::string_view own);  // bytes of the kernel's, to gather from
  static Buffers of_vector(const Call& call, Address iovecs, long count);

  std::size_t size() const { return size_; }
  // Both require that it has so many bytes after `from`.
  std::string gather(std::size_t from, std::size_t count) const;
  void scatter(std::size_t from, std::string_view bytes) const;

 private:
  struct Part {
    Address at;
    std::size_t size;
  };

  template <class Act>
  void each_part(std::size_t from, std::size_t count, Act act) const;

  const Call& call_;
  Part first_;
  std::vector<Part> others_;
  std::string_view own_;
  std::size_t size_;
};

// `flags` are MSG_... For a datagram, `from` gets its sender and `whole_size` its size.
long receive(Call& call, OpenFile& file, const Buffers& to, int flags, Endpoint* from = nullptr,
             std::size_t* whole_size = nullptr);
long send(Call& call, OpenFile& file, const Buffers& from, int flags, const Endpoint& to = {});
// Sends SIGPIPE, and returns -EPIPE.
long broken_pipe(Call& call);

// Gives a new file the name that was not found. The umask is applied.
InodeId create_on_disk(Call& call, const Found& found, std::uint32_t mode);
// Into the page cache. Fails with ENOSPC.
void write_to_disk(Call& call, InodeId file, std::uint64_t offset, std::string_view bytes);
void resize_on_disk(Call& call, InodeId file, std::uint64_t size);
// Takes the disk's time, and then returns `result` or -EIO.
long sync_to_disk(Call& call, InodeId file, long result = 0);
// The end of any sync. False: it has failed.
bool finish_sync(Kernel& kernel, Machine& machine, InodeId file, FileSystem::Mark mark);

// Completes the asynchronous requests that are due, and returns when the next one is.
Time finish_due_aio(Kernel& kernel, Machine& machine, Process& process);
// Sends the signals of its timers that are due, and returns when the next one is.
Time fire_due_timers(Kernel& kernel, Machine& machine, Process& process);

}  // namespace quorate::sim::program
