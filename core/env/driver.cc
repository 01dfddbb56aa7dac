#include "core/env/driver.h"

#include <utility>

namespace quorate {

Driver::Driver(const Start& start, const Rules& rules, std::vector<std::string> addresses,
               Roster roster)
    : config_(start.config),
      peers_(std::move(roster)),
      clients_(std::move(addresses)),
      disk_(start.mark) {
  state_.rules = &rules;
}

// ---- start and halt

void Driver::start(Env& env) {
  Result<Bytes> file = env.disk.read();
  if (!file && !state_.planted(Bug::takes_unreadable_for_empty)) return halt(env);
  start_from(env, LogMirror(env.disk.begin(), file ? std::move(file).value() : Bytes()));
}

void Driver::start_from(Env& env, LogMirror file) {
  begin_turn(env);
  if (!disk_.recover(state_, env, config_, std::move(file))) return halt(env);
  if (!disk_.is_syncing()) start_node(env);
}

void Driver::start_node(Env& env) {
  disk_.make_node(state_, env, config_);
  state_.node->start(state_.now, state_.effects);
  state_.is_told = true;
  // Whoever came before we were ready has been kept waiting.
  for (std::uint32_t slot = 0; slot < state_.connections.slots(); ++slot)
    read_from(env, state_.connections.at_slot(slot));
  end_turn(env);
}

void Driver::halt(Env& env) {
  halted_ = true;
  for (std::uint32_t slot = 0; slot < state_.connections.slots(); ++slot) {
    Connection& connection = state_.connections.at_slot(slot);
    if (connection.kind == ConnectionKind::unused) continue;
    connection.kind = ConnectionKind::unused;
    env.sockets.close(connection.socket);
  }
  state_.dirty.clear();
}

// ---- what happens

void Driver::accepted_peer(Env& env, SocketId socket) {
  begin_turn(env);
  if (halted_) return env.sockets.close(socket);
  if (Connection* oldest = state_.connections.oldest_pending(PeerIo::kMaxPending))
    state_.drop(env, *oldest);
  read_from(env, state_.connections.open(socket, ConnectionKind::pending, NodeId()));
  end_turn(env);
}

void Driver::accepted_client(Env& env, SocketId socket) {
  begin_turn(env);
  if (halted_) return env.sockets.close(socket);
  read_from(env, state_.connections.open(socket, ConnectionKind::client, NodeId()));
  end_turn(env);
}

void Driver::dialed(Env& env, SocketId socket, bool established) {
  begin_turn(env);
  Connection* connection = state_.connections.find(socket);
  if (connection == nullptr || !state_.node) return;
  if (established)
    peers_.established(state_, env, *connection);
  else
    state_.drop(env, *connection);
  end_turn(env);
}

[[gnu::flatten]] void Driver::readable(Env& env, SocketId socket) {
  begin_turn(env);
  Connection* connection = state_.connections.find(socket);
  if (connection == nullptr || !state_.node) return;
  read_from(env, *connection);
  end_turn(env);
}

void Driver::read_from(Env& env, Connection& connection) {
  if (!state_.node || connection.kind == ConnectionKind::dialing) return;
  if (connection.kind == ConnectionKind::client)
    ClientIo::hear(state_, env, connection);
  else
    peers_.hear(state_, env, connection);
}

void Driver::writable(Env& env, SocketId socket) {
  begin_turn(env);
  Connection* connection = state_.connections.find(socket);
  if (connection == nullptr || !state_.node) return;
  state_.flush_later(*connection);
  end_turn(env);
}

[[gnu::flatten]] void Driver::synced(Env& env, bool succeeded) {
  begin_turn(env);
  disk_.sync_ended(state_, succeeded);
  if (!succeeded) {
    if (state_.node && state_.planted(Bug::retries_failed_sync)) return woken(env);
    if (state_.node) state_.node->step(state_.now, SyncFailed{}, state_.effects);
    return halt(env);
  }
  if (!state_.node) return start_node(env);
  state_.tell(Synced{disk_.durable(), sync_mark().loss == state_.node->doubt().loss()});
  end_turn(env);
}

void Driver::time_passed(Env& env) {
  begin_turn(env);
  if (!state_.node) return;
  clients_.shrink_idle_buffers(state_);
  state_.tell(DeadlinePassed{});
  end_turn(env);
}

void Driver::woken(Env& env) {
  begin_turn(env);
  state_.is_told = true;
  end_turn(env);
}

// ---- the end of a turn: append, send, answer, sync

[[gnu::flatten]] void Driver::end_turn(Env& env) {
  if (gathering_ || !state_.node || halted_) return;
  // Nothing has come of the turn, of half a frame for instance.
  if (!state_.is_told && state_.dirty.empty()) return;
  int rounds = 0;
  do {
    state_.node->step(state_.now, TurnEnded{}, state_.effects);
    state_.is_told = false;
    disk_.write(state_, env);
    if (state_.effects.halt) return halt(env);
    perform(env);
    if (clients_.may_resume() && ++rounds < kMostRounds) clients_.resume(state_, env);
  } while (state_.is_told || !state_.dirty.empty());
  disk_.end_turn(state_, env);
}

void Driver::perform(Env& env) {
  Effects& effects = state_.effects;
  if (!effects.sends.empty()) peers_.send_all(state_);
  if (!effects.replies.empty()) clients_.reply_all(state_);
  // Always: what was answered to a peer alone, or to nobody, has left no reply behind.
  effects.values.clear();
  effects.payloads.clear();
  if (!effects.dials.empty()) PeerIo::dial_wanted(state_, env);
  if (!effects.hang_ups.empty()) PeerIo::hang_up(state_, env);
  if (!effects.room_queries.empty()) DiskIo::check_room(state_, env);
  for (const std::uint32_t slot : state_.dirty) {
    Connection& connection = state_.connections.at_slot(slot);
    connection.dirty = false;
    if (connection.kind != ConnectionKind::unused) flush(env, connection);
  }
  state_.dirty.clear();
}

void Driver::flush(Env& env, Connection& connection) {
  while (!connection.out.empty()) {
    const Result<std::size_t> sent = env.sockets.write(connection.socket, connection.out.bytes());
    if (!sent) {
      state_.note_buffered(connection.out.size());
      const bool never_reads = connection.out.size() > kMaxBuffered;
      if (sent.error() != ErrorKind::would_block || never_reads) state_.drop(env, connection);
      return;
    }
    if (state_.planted(Bug::drops_unsent_bytes)) return connection.out.clear();
    connection.out.consume(sent.value());
    connection.answered_at = state_.now;
  }
  if (connection.ends)
    state_.drop(env, connection);
  else if (connection.kind == ConnectionKind::client)
    clients_.flushed(connection, state_.now);
}

}  // namespace quorate
