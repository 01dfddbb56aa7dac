// The connections of a driver: what has come in on each and what is still to go out, in a table by
// their sockets' slots. A reference into the table is good until the next open().
//
// A connection belongs to a client, or to a peer: a peer's is pending until it has said hello, and
// only then has a name.
#pragma once

#include <bitset>
#include <cstddef>
#include <quorate/env.h>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/buffer.h"
#include "core/base/ids.h"
#include "core/env/client_protocol.h"
#include "core/wire/resp.h"

namespace quorate {

// What may be buffered for one connection, one way.
inline constexpr std::size_t kMaxBuffered = std::size_t{4} << 20;
// Answers that may wait for room or for the end of the turn: who has so many gets no further.
inline constexpr std::size_t kMaxAnswers = std::size_t{1} << 20;
// The least room that a read is given.
inline constexpr std::size_t kLeastRoom = 256;

enum class ConnectionKind : std::uint8_t {
  unused,
  client,
  dialing,  // to `peer`; not established yet
  pending,  // established; its first frame must be a hello, from `peer` if that is set
  peer,
};

struct Connection {
  SocketId socket;
  ConnectionKind kind = ConnectionKind::unused;
  NodeId peer;
  bool dirty = false;  // `out` is to be flushed at the end of the turn
  bool ends = false;   // closed as soon as `out` is flushed
  bool held = false;   // a client's, not read from although there may be more, or its end
  RespVersion version = RespVersion::two;  // a client's, as it has asked for
  RefusedModes modes;                      // likewise
  Buffer in;
  Buffer out;
  // For a client's requests that wait behind earlier ones: the time by which the connection had
  // delivered a given number of bytes.
  struct Arrival {
    std::uint64_t up_to = 0;
    Time at;
  };
  std::vector<Arrival> arrivals;
  Time answered_at;                  // when an answer was last queued, or taken by the socket
  std::optional<Time> timed_out_at;  // when a request last timed out
  bool waits = false;            // one that has come whole has to wait for its turn
  std::uint64_t taken = 0;       // bytes of requests that have not, or no more
  std::uint64_t requests = 0;    // a client's, so far
  std::uint32_t unanswered = 0;  // those of them that wait for their answer
  bool reads = false;            // the last of them was a read
  std::bitset<128> is_set_nx;    // of each unanswered request, at its number modulo the size
  struct Answer {
    std::uint64_t request = 0;
    Bytes bytes;
  };
  std::vector<Answer>
      early;  // answers whose turn has not come: they leave in the order of the requests

  bool has_large_buffer() const {
    return kind == ConnectionKind::client && (in.is_large() || out.is_large());
  }
};

class Connections {
 public:
  // Requires that the socket's slot is not in use.
  Connection& open(SocketId socket, ConnectionKind kind, NodeId peer);
  // It has said hello as that peer, and is the one by which the peer is spoken to from now on.
  // Requires that there is no other.
  void name(Connection& connection, NodeId peer);

  // Null where there is none (any more).
  Connection* find(SocketId socket) {
    const std::uint32_t slot = slot_of(socket);
    if (slot >= by_slot_.size()) return nullptr;
    Connection& connection = by_slot_[slot];
    const bool is_open = connection.kind != ConnectionKind::unused && connection.socket == socket;
    return is_open ? &connection : nullptr;
  }
  Connection* of_peer(NodeId peer) {
    if (peer.value() >= slot_of_peer_.size()) return nullptr;
    Connection& connection = by_slot_[slot_of_peer_[peer.value()]];
    const bool is_its = connection.kind == ConnectionKind::peer && connection.peer == peer;
    return is_its ? &connection : nullptr;
  }
  // The same, or else the one by which it is being dialed.
  Connection* to_peer(NodeId peer);
  // Of those that wait for their first hello from nobody in particular: the oldest, if there are at
  // least `limit`.
  Connection* oldest_pending(std::size_t limit);

  Connection& at_slot(std::uint32_t slot) { return by_slot_[slot]; }
  std::size_t slots() const { return by_slot_.size(); }
  std::size_t buffer_memory() const;

 private:
  std::vector<Connection> by_slot_;          // never fewer than there were
  std::vector<std::uint32_t> slot_of_peer_;  // good only if that connection is still the peer's
};

}  // namespace quorate
