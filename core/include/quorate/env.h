// The world as a Server sees it: a clock, sockets and a disk.
//
// The simulator and the poll(2) backend both implement these, and pass the same contract tests.
// Nothing blocks and nothing calls back: what happens later (bytes arrive, a sync completes) is a
// new call of the Server. An Env is valid only during the call that it is passed to. In a test its
// clock may also be read between calls, and what a destructor does with it has no effect.
#pragma once

#include <quorate/result.h>
#include <quorate/units.h>

#include <cstddef>
#include <cstdint>
#include <span>

namespace quorate {

// A connection's end. The low 32 bits are a small number that may be used again once the connection
// is closed; all 64 are never used again while the Env lives. 0 is none.
using SocketId = Id<struct SocketIdTag, std::uint64_t>;

constexpr std::uint32_t slot_of(SocketId id) { return static_cast<std::uint32_t>(id.value()); }

class Clock {
 public:
  virtual ~Clock() = default;
  // Monotonic, and the same throughout one turn.
  virtual Time now() const = 0;
  // Since 1970. It may step forward and back.
  virtual Duration wall_clock() const { return now() - Time(); }
};

// What a read has taken.
struct Taken {
  std::size_t bytes = 0;
  bool is_all = false;  // there is no more now: the next read would only say would_block
};

// Non-blocking byte streams, all of a node's. What is written arrives in order, cut and joined
// anywhere, or the connection ends.
class Sockets {
 public:
  virtual ~Sockets() = default;
  // Begins to connect to that member. Server::dialed() follows, unless this returns an error.
  virtual Result<SocketId> dial(NodeId peer) = 0;
  // Takes at least one byte, maybe fewer than there are, and says how many. would_block: none now,
  // Server::readable() follows when there are. closed: the other side has closed, and all is read.
  // Read until an error or `is_all`: bytes that are left may not be announced again.
  virtual Result<Taken> read(SocketId socket, std::span<Byte> to) = 0;
  // Takes at least one byte, maybe fewer than given, and says how many. would_block: no room now,
  // Server::writable() follows when there is. Requires bytes.
  virtual Result<std::size_t> write(SocketId socket, ByteSpan bytes) = 0;
  // Frees the socket; what was written is still sent as far as that can be.
  virtual void close(SocketId socket) = 0;
};

// One append-only file. A place in it is its distance from where the file once began.
class Disk {
 public:
  virtual ~Disk() = default;
  // What is before that place was dropped and is not read; what follows may have been dropped, too.
  virtual ByteCount begin() const = 0;
  // The whole file from begin() on, as it is now; that says nothing of what is durable.
  virtual Result<Bytes> read() = 0;
  // At a start: earlier processes had made the file durable at least up to there, which includes
  // all that they dropped. It may lag. Beyond it a power cut may have left pages of zeros.
  virtual ByteCount known_durable() const { return ByteCount(UINT64_MAX); }
  // All of it or nothing (disk_full, io_error).
  virtual Status append(ByteSpan bytes) = 0;
  // Whether an append of that many bytes would find room now.
  virtual bool has_room(ByteCount /*bytes*/) { return true; }
  // Drops what comes after `size`.
  virtual Status cut(ByteCount size) = 0;
  // What is before that place is needed no longer, and its room may be given back: all of it, a
  // part or nothing, now or later. After a crash it may be there again, or zeros in its stead.
  virtual void drop(ByteCount before) = 0;
  // Begins to make durable what was appended so far. Server::synced() follows.
  // Requires that none is under way.
  virtual void start_sync() = 0;
};

struct Env {
  Clock& clock;
  Sockets& sockets;
  Disk& disk;
};

}  // namespace quorate
