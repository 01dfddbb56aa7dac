// Helpers for the calls that transfer bytes: scatter/gather buffers, and socket I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// A program's buffers, as one sequence of bytes. Functions fail with EFAULT.
class Buffers {
 public:
  Buffers(const Call& call, Address at, std::size_t size);
  Buffers(const Call& call, std::string_view own);  // wraps the kernel's own bytes, for gather()
  // Wraps a kernel buffer, for scatter().
  static Buffers into(const Call& call, std::span<char> own);
  static Buffers of_vector(const Call& call, Address iovecs, long count);

  std::size_t size() const { return size_; }
  // Both require that the range lies within size().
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
  char* own_room_ = nullptr;
  std::size_t size_;
};

// The metadata of received bytes.
struct Receipt {
  Endpoint from, to;              // set for a datagram
  std::size_t whole_size = 0;     // the size of a datagram or record before truncation
  int sender = 0;                 // on a Unix socket: the sender's pid
  std::vector<FileNumber> files;  // the files passed with SCM_RIGHTS, which the caller must release
};

// `flags` are MSG_... The overload without a Receipt closes any files passed with SCM_RIGHTS.
long receive(Call& call, OpenFile& file, const Buffers& to, int flags, Receipt& receipt);
long receive(Call& call, OpenFile& file, const Buffers& to, int flags, Endpoint* from = nullptr);
long send(Call& call, OpenFile& file, const Buffers& from, int flags, const Endpoint& to = {},
          const std::vector<FileNumber>& files = {});
// Sends SIGPIPE, and returns -EPIPE.
long broken_pipe(Call& call);

}  // namespace quorate::sim::program
