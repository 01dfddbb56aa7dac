// Byte streams between two parties, and the links that carry them.
//
// Plain data, which Network moves. Parties are nodes (by their id) and clients. A pipe is one
// connection with two ends: end 0 has dialed end 1. A stream is one direction of it, named by the
// end that reads it. A link is one direction between two parties, whichever pipe carries the bytes.
// Streams behave like TCP's: bytes come in order or the pipe ends, and bytes that a partition
// delays arrive when it is over, unless their sender has lost power.
#pragma once

#include <quorate/env.h>
#include <quorate/units.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

#include "core/base/buffer.h"
#include "core/base/bytes.h"
#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

// 1 .. kMaxNodes are nodes, kFirstClient + n is client n (counted from 0).
using Party = std::uint32_t;
inline constexpr Party kFirstClient = kMaxNodes + 1;
constexpr bool is_client(Party party) { return party >= kFirstClient; }
// Returns the party's key (`whom`) for random draws. Clients must be numbered from 8, or run
// digests would change.
constexpr std::uint32_t whom_of(Party party) {
  if (party <= kMaxPeers) return party;
  return is_client(party) ? party - kFirstClient + kMaxPeers + 1 : party + 1000;
}

// The number of bytes that a socket accepts before it reports that it is full.
inline constexpr std::size_t kSocketBuffer = 256 << 10;

struct Arrival {
  Time at;
  std::uint64_t up_to = 0;  // the stream offset up to which bytes arrive
};

// A queue of pending arrivals, ordered by time. It usually has a handful at most. Popped entries
// stay in the array until the queue is empty, or their room is needed.
class Arrivals {
 public:
  bool empty() const { return first_ == end_; }
  // front() and back() require !empty().
  const Arrival& front() const { return places_[first_]; }
  Arrival& back() { return places_[end_ - 1]; }
  void push(const Arrival& arrival) {
    if (end_ == places_.size()) make_room();
    places_[end_++] = arrival;
  }
  void pop() {
    if (++first_ == end_) clear();
  }
  void clear() { first_ = end_ = 0; }
  // Delays every pending arrival to `at` or later.
  void hold_until(Time at) {
    for (std::size_t i = first_; i < end_; ++i) places_[i].at = std::max(places_[i].at, at);
  }

 private:
  [[gnu::noinline]] void make_room();

  std::vector<Arrival> places_;  // the pending arrivals are [first_, end_)
  std::uint32_t first_ = 0;
  std::uint32_t end_ = 0;
};

struct Stream {
  Buffer bytes;               // written and not read yet
  std::uint64_t written = 0;  // offset after the last byte written
  std::uint64_t arrived = 0;  // offset up to which the reader may read
  Arrivals arrivals;
  Time last_at;               // the time of the last scheduled arrival; nothing overtakes it
  Time heard_at;              // the time of the last actual arrival, or else of the dial
  Time held_until;            // the time of the event that delivers all delayed arrivals
  bool ends = false;          // the writer has closed: the last arrival is the end
  bool ended = false;         // the reader gets no more than what has arrived
  bool writer_waits = false;  // the writer was told that there is no room
  Bytes tap;                  // for Tap::sent(): a partly written frame

  void clear();
  std::uint64_t read() const { return written - bytes.size(); }  // offset up to which it was read
  std::size_t readable() const { return static_cast<std::size_t>(arrived - read()); }
  // Moves `count` bytes to `to`. Requires count <= readable().
  void take(std::size_t count, Byte* to) {
    std::memcpy(to, bytes.bytes().data(), count);
    bytes.consume(count);
  }
  void drop_arrivals() {
    arrivals.clear();
    ends = false;
  }
  // Makes the bytes readable whose arrival is due.
  void arrive(Time now) {
    heard_at = now;
    while (!arrivals.empty() && arrivals.front().at <= now) {
      arrived = arrivals.front().up_to;
      arrivals.pop();
    }
    if (ends && arrivals.empty()) ended = true;
  }
};

// Where a node listens.
enum class Port : std::uint8_t { peers, clients };

struct Pipe {
  bool in_use = false;
  std::uint32_t use = 0;  // incremented at each reuse, to detect stale references
  Party ends[2] = {0, 0};
  Port port = Port::peers;
  SocketId sockets[2];  // set only for ends that are nodes
  bool open[2] = {false, false};
  bool vanished[2] = {false, false};  // that end lost power and told nobody
  bool refused = false;
  bool awaits_accept = false;  // end 1 is open on its machine, but its process has not seen it yet
  bool broken = false;         // cut: what is written goes nowhere
  Stream to[2];                // to[e] is read by end e
};

struct Link {
  std::uint64_t whom = 0;      // identifies the link in random draws
  std::uint64_t messages = 0;  // the number of writes so far; each gets its own random draws
  Time blocked_until;          // the end of a partition
  Time slow_until;
  std::int64_t slow_us = 0;
  Time lossy_until;  // the end of a `drop` fault, which affects only whole messages
  // Since this time, every message has arrived within longest_hop(), partitions aside: nothing was
  // delayed, held, forged, cut off or stuck in a backlog.
  Time late_until;
  Time full_at;              // when a socket was last full
  Time shortened_until;      // after a short write, the socket is full until this time
  std::int64_t hold_us = 0;  // the next message is delayed by this time
  std::uint32_t dials = 0;   // counts the dials between the two parties, either way
};

}  // namespace quorate::sim
