// What the parts of a driver share: the node, the effects of the present turn, and the connections.
//
// Like NodeState it is a value that is passed to each call, so a copy of a driver needs no fixing.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/push.h"
#include "core/env/connections.h"
#include "core/protocol/node.h"

namespace quorate {

struct DriverState {
  const Rules* rules = nullptr;
  std::optional<Node> node;  // Empty until the log is read and durable.
  Time now;
  Effects effects;
  bool is_told = false;  // The node has had an event since it last ended a turn.
  Connections connections;
  std::vector<std::uint32_t> dirty;  // The slots to flush at the end of the turn.
  Bytes scratch;
  std::size_t most_buffered = 0;

  bool planted(Bug bug) const { return rules->planted(bug); }
  // Gives the node an event. The end of the turn performs its effects.
  template <class Happened>
  void tell(const Happened& happened) {
    node->step(now, happened, effects);
    is_told = true;
  }
  void note_buffered(std::size_t bytes) { most_buffered = std::max(most_buffered, bytes); }
  void flush_later(Connection& connection) {
    if (connection.dirty) return;
    connection.dirty = true;
    push(dirty, slot_of(connection.socket));
  }
  // What was to go out on a connection that is over must not go out on the next one.
  [[gnu::cold, gnu::noinline]] void forget_sends(NodeId peer) {
    std::erase_if(effects.sends, [peer](const Send& send) { return send.to == peer; });
  }
  // Closes the connection, and tells the node if it was a peer's.
  [[gnu::noinline]] void drop(Env& env, Connection& connection) {
    if (connection.kind == ConnectionKind::unused) return;
    const NodeId peer = connection.peer;
    const bool named = connection.kind == ConnectionKind::peer || !peer.is_none();
    connection.kind = ConnectionKind::unused;
    connection.in.release();
    connection.out.release();
    env.sockets.close(connection.socket);
    if (named) forget_sends(peer);
    if (named && node) tell(PeerGone{peer});
  }
};

}  // namespace quorate
