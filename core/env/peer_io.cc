#include "core/env/peer_io.h"

namespace quorate {

namespace {

Message own_hello(const Node& node) {
  return {node.config().id, node.log().generation(), node.hello()};
}

}  // namespace

// ---- dialing

void PeerIo::dial_wanted(DriverState& state, Env& env) {
  for (std::size_t i = 0; i < state.effects.dials.size(); ++i) {
    const NodeId peer = state.effects.dials[i];
    if (const Result<SocketId> socket = env.sockets.dial(peer))
      state.connections.open(socket.value(), ConnectionKind::dialing, peer);
    else
      state.tell(PeerGone{peer});
  }
  state.effects.dials.clear();
}

void PeerIo::established(DriverState& state, Env& env, Connection& connection) const {
  connection.kind = ConnectionKind::pending;
  connection.out.append(encode_hello(state, own_hello(*state.node)));
  state.flush_later(connection);
  hear(state, env, connection);
}

void PeerIo::hang_up(DriverState& state, Env& env) {
  for (std::size_t i = 0; i < state.effects.hang_ups.size(); ++i)
    if (Connection* connection = state.connections.to_peer(state.effects.hang_ups[i]))
      state.drop(env, *connection);
  state.effects.hang_ups.clear();
}

// ---- hellos: a peer is a member of our cluster, and the one that we dialed

// Returns a view of state.scratch.
ByteSpan PeerIo::encode_hello(DriverState& state, const Message& hello) const {
  state.scratch.clear();
  encode_frame(hello, {}, state.scratch);
  if (!roster_.empty()) encode_roster(roster_, hello, state.scratch);
  return state.scratch;
}

// Any other frame fits, too.
bool PeerIo::roster_fits(DriverState& state, NodeId peer, const FrameScan& frame) const {
  if (frame.status != FrameStatus::whole || !is_roster(frame.message)) return true;
  const RosterVerdict verdict = compare_roster(frame, roster_, state.node->hello());
  if (verdict == RosterVerdict::differs) state.effects.note(FactKind::other_addresses, peer, Lsn());
  if (verdict == RosterVerdict::corrupted) state.effects.note(FactKind::frame_damaged, peer, Lsn());
  return verdict == RosterVerdict::fits;
}

// `rest` is what has come after the hello. That normally includes the roster, so the node never
// hears of a stranger. If the roster comes later, it is still before any record, vote or ack.
bool PeerIo::take_hello(DriverState& state, Env& env, Connection& connection,
                        const Message& message, ByteSpan rest) const {
  const auto* hello = std::get_if<Hello>(&message.body);
  if (hello == nullptr || message.from.is_none()) return false;
  if (!is_welcome(state, connection, message.from, *hello) ||
      !roster_fits(state, message.from, scan_frame(rest))) {
    turn_away(state, env, connection, state.node->config().id);
    return false;
  }
  if (Connection* before = state.connections.of_peer(message.from)) {
    // An empty member of a new cluster that dials the wrong port must not displace ours. If it is
    // ours, with a new disk, the old connection ends within peer_silence.
    if (!state.node->shares_origin(*hello)) {
      state.effects.note(FactKind::place_taken, message.from, Lsn());
      turn_away(state, env, connection,
                message.from);  // Every release refuses a hello in its own name.
      return false;
    }
    state.drop(env, *before);
  }
  state.forget_sends(message.from);  // decided in this turn, while it had no connection
  state.connections.name(connection, message.from);
  state.tell(PeerConnected{message.from, message.generation, *hello});
  return true;
}

// Sends our hello on a connection that we have accepted, so that the dialing node can tell why it
// is refused. The write is not retried: a new socket normally has room for it.
void PeerIo::turn_away(DriverState& state, Env& env, const Connection& connection,
                       NodeId sender) const {
  if (!connection.peer.is_none()) return;
  Message answer = own_hello(*state.node);
  answer.from = sender;
  [[maybe_unused]] const auto sent =
      env.sockets.write(connection.socket, encode_hello(state, answer));
}

bool PeerIo::is_welcome(DriverState& state, const Connection& connection, NodeId from,
                        const Hello& hello) {
  const NodeConfig& config = state.node->config();
  if (state.node->is_foreign(hello) && !state.planted(Bug::trusts_any_cluster)) {
    state.effects.note(FactKind::foreign_cluster, from, Lsn(), hello.cluster,
                       state.node->hello().cluster);
    return false;
  }
  if (from.value() > config.members) return false;
  const bool is_dialed = connection.peer.is_none() || connection.peer == from;
  const bool concerns_us = config.elects() || config.is_leader() || from == NodeConfig::leader();
  if (is_dialed && concerns_us && from != config.id) return true;
  state.effects.note(FactKind::misplaced, from, Lsn(), connection.peer.value(), config.id.value());
  return false;
}

// ---- frames that arrive

void PeerIo::hear(DriverState& state, Env& env, Connection& connection) const {
  static_assert(frame_format::kMaxFrame < kMaxBuffered, "there is room for a frame");
  for (bool had_all = false; !had_all && connection.kind != ConnectionKind::unused;) {
    const Result<Taken> got = env.sockets.read(connection.socket, connection.in.room(kLeastRoom));
    if (!got) {
      if (got.error() != ErrorKind::would_block) state.drop(env, connection);
      return;
    }
    connection.in.added(got.value().bytes);
    had_all = got.value().is_all;
    take_frames(state, env, connection);
    state.note_buffered(connection.in.size());
  }
}

// Frame after frame. Less than one may be left.
void PeerIo::take_frames(DriverState& state, Env& env, Connection& connection) const {
  while (!connection.in.empty()) {
    const FrameScan scan = scan_frame(connection.in.bytes());
    if (scan.status == FrameStatus::incomplete) return;
    if (scan.status == FrameStatus::damaged && is_unknown_frame(connection.in.bytes())) {
      state.effects.note(Unknown::message, connection.peer);
      return state.drop(env, connection);
    }
    if (scan.status == FrameStatus::damaged ||
        (scan.size > record_format::kMaxValue && state.planted(Bug::frame_limit_is_value_limit))) {
      damaged_frame(state, env, connection);
      continue;
    }
    if (connection.kind == ConnectionKind::pending) {
      if (!take_hello(state, env, connection, scan.message,
                      connection.in.bytes().subspan(scan.size)))
        return state.drop(env, connection);
    } else if (is_roster(scan.message)) [[unlikely]] {
      if (!roster_fits(state, connection.peer, scan)) return state.drop(env, connection);
    } else {
      const ByteSpan frame = connection.in.bytes().first(scan.size);
      state.tell(PeerSaid{connection.peer, scan.message, frame.subspan(scan.head_size)});
    }
    connection.in.consume(scan.size);
  }
}

void PeerIo::damaged_frame(DriverState& state, Env& env, Connection& connection) {
  state.effects.note(FactKind::frame_damaged, connection.peer, Lsn());
  if (state.planted(Bug::reads_on_after_damaged_head)) return connection.in.consume(1);
  state.drop(env, connection);
}

// ---- frames that leave

void PeerIo::send_all(DriverState& state) const {
  for (const Send& send : state.effects.sends) {
    Connection* connection = state.connections.of_peer(send.to);
    if (connection == nullptr) continue;
    encode(state, send, *connection);
    state.flush_later(*connection);
  }
  state.effects.sends.clear();
}

void PeerIo::encode(DriverState& state, const Send& send, Connection& connection) const {
  if (std::holds_alternative<Hello>(send.message.body)) [[unlikely]]
    return connection.out.append(encode_hello(state, send.message));
  const bool has_payload = send.payload_size > 0;
  if (connection.out.size() < kMaxAnswers ||
      !(has_payload || std::holds_alternative<Confirm>(send.message.body)))
    return encode_frame(
        send.message,
        has_payload ? ByteSpan(state.effects.payloads).subspan(send.payload_at, send.payload_size)
                    : state.node->log().wal().bytes(send.from_byte, send.to_byte),
        connection.out);
  // Nobody keeps more for a peer that takes it slowly. A part of a snapshot is asked for again, and
  // so is whether we still lead; of a client's request the time ends, as if it had been lost on its
  // way.
  const auto* answer = std::get_if<Forwarded>(&send.message.body);
  if (answer == nullptr) return;
  Message busy = send.message;
  busy.body = Forwarded{answer->ticket, ReplyKind::busy, 0};
  encode_frame(busy, {}, connection.out);
}

}  // namespace quorate
