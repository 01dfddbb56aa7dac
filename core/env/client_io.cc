#include "core/env/client_io.h"

#include <algorithm>

#include "core/env/client_numbers.h"
#include "core/env/info.h"
#include "core/protocol/founding.h"

namespace quorate {

// ---- requests

[[gnu::flatten]] void ClientIo::hear(DriverState& state, Env& env, Connection& connection) {
  bool had_all = false;
  while (connection.kind != ConnectionKind::unused && !connection.ends) {
    if (connection.in.size() >= kMaxBuffered) return;
    // One that doesn't take its answers, or has enough under way, is not read from.
    connection.held =
        connection.unanswered >= kMaxUnanswered || connection.out.size() >= kMaxAnswers ||
        (connection.waits &&
         (connection.in.size() >= kMaxWaiting || connection.arrivals.size() >= kMaxArrivals));
    if (connection.held || had_all) return;
    std::span<Byte> room = connection.in.room(kLeastRoom);
    if (connection.waits)
      room = room.first(std::min(room.size(), kMaxWaiting - connection.in.size()));
    const Result<Taken> got = env.sockets.read(connection.socket, room);
    if (!got) {
      const bool is_over = got.error() != ErrorKind::would_block;
      // One that has said all may wait for answers still, or for its turn to ask: then it is looked
      // at again.
      connection.held = is_over && (connection.unanswered > 0 || connection.waits) &&
                        !state.planted(Bug::closes_at_half_close);
      connection.ends = is_over && !connection.held && !connection.out.empty();
      if (connection.ends)
        state.flush_later(connection);
      else if (is_over && !connection.held)
        state.drop(env, connection);
      return;
    }
    connection.in.added(got.value().bytes);
    had_all = got.value().is_all;
    const bool is_before_end = !had_all && got.value().bytes < room.size();
    if (is_before_end && state.planted(Bug::drops_what_comes_with_the_end))
      return state.drop(env, connection);
    take_what_came(state, env, connection);
    state.note_buffered(connection.in.size());
  }
}

void ClientIo::resume(DriverState& state, Env& env) {
  for (std::size_t i = 0; i < resumed_.size(); ++i) {
    Connection& connection = state.connections.at_slot(resumed_[i]);
    if (connection.kind != ConnectionKind::client) continue;
    take_what_came(state, env, connection);
    hear(state, env, connection);
  }
  resumed_.clear();
}

// What has to wait for its turn does so from now on.
void ClientIo::take_what_came(DriverState& state, Env& env, Connection& connection) {
  connection.waits = take_requests(state, env, connection);
  if (!connection.waits) return;
  const std::uint64_t come = connection.taken + connection.in.size();
  if (connection.arrivals.empty() || connection.arrivals.back().up_to < come)
    connection.arrivals.push_back({come, state.now});
}

// Whether one that has come whole waits for those before it.
bool ClientIo::take_requests(DriverState& state, Env& env, Connection& connection) {
  RespArguments arguments;
  while (connection.kind == ConnectionKind::client && !connection.ends && !connection.in.empty()) {
    if (connection.unanswered >= kMaxUnanswered) return true;
    if (!may_ask(state, connection)) {  // goes on when it has been flushed
      state.flush_later(connection);
      return true;
    }
    const RequestScan scan = scan_request(connection.in.bytes(), arguments);
    state.scratch.clear();
    if (scan.status == RespStatus::incomplete) {
      connection.in.consume(scan.consumed);  // empty ones, that nobody answers
      connection.taken += scan.consumed;
      if (connection.in.size() < kMaxBuffered) return false;
      encode_error(state.scratch, "ERR Protocol error: the request is too large");
    } else if (scan.status == RespStatus::malformed) {
      encode_error(state.scratch, "ERR Protocol error: " + std::string(scan.reason));
    } else {
      const Command command = understand(state, env, connection, arguments);
      if (connection.unanswered > 0 && must_wait(state, connection, command)) return true;
      take_request(state, connection, command, scan.consumed);
      connection.in.consume(scan.consumed);
      connection.taken += scan.consumed;
      if (!connection.in.empty() && state.planted(Bug::drops_requests_behind))
        connection.in.clear();
      continue;
    }
    if (connection.unanswered > 0) return true;
    connection.out.append(state.scratch);
    connection.ends = true;
    state.flush_later(connection);
  }
  return false;
}

// Answers leave in the order of their requests: all but a write waits for the writes before. An
// elected leader reads only when a majority has confirmed it, and would show a write behind the
// read: so that one waits, too. A read behind one that the node has just answered need not, as long
// as there is room for the values of both.
bool ClientIo::must_wait(const DriverState& state, const Connection& connection,
                         const Command& command) {
  if (command.kind != CommandKind::request) return true;
  if (command.request == OperationKind::get && connection.reads &&
      has_answered_last(state, connection) &&
      connection.out.size() + state.effects.values.size() < kMaxAnswers)
    return false;
  if (state.node->is_crowded(command.key.size() + command.value.size())) return true;
  const bool is_behind_read = connection.reads && state.node->config().elects();
  return (command.request == OperationKind::get || is_behind_read) &&
         !state.planted(Bug::reads_ahead_of_writes) && !state.planted(Bug::answers_when_ready);
}

// In this turn, and the answer is about to leave.
bool ClientIo::has_answered_last(const DriverState& state, const Connection& connection) {
  if (state.effects.replies.empty()) return false;
  const Reply& last = state.effects.replies.back();
  return last.client.value() == connection.socket.value() && last.sequence == connection.requests;
}

// How long ago had the next `size` bytes come? Those that need not wait come just now.
Duration ClientIo::time_waited(Connection& connection, Time now, std::size_t size) {
  auto& arrivals = connection.arrivals;
  const std::uint64_t end = connection.taken + size;
  const auto at = std::find_if(arrivals.begin(), arrivals.end(),
                               [end](const Connection::Arrival& a) { return a.up_to >= end; });
  const Duration waited = at == arrivals.end() ? Duration() : now - at->at;
  arrivals.erase(arrivals.begin(), at != arrivals.end() && at->up_to == end ? at + 1 : at);
  return waited;
}

// A request's timeout leaves out the time for which the requests before it kept being answered, so
// a pipeline of any length gets through a healthy cluster. But all that are waiting when one times
// out count from their arrival, or they would time out one by one.
Duration ClientIo::uncounted(const Connection& connection, Time now, Duration waited) {
  const Time arrived = now + Duration(-waited.us());
  if (connection.answered_at <= arrived) return {};
  const bool is_behind_timeout = connection.timed_out_at && *connection.timed_out_at >= arrived;
  return is_behind_timeout ? Duration() : connection.answered_at - arrived;
}

// What waits to be told, to this client or in this turn to all, has a bound.
bool ClientIo::may_ask(const DriverState& state, const Connection& connection) {
  return connection.out.size() < kMaxAnswers && state.effects.values.size() < kMaxAnswers &&
         state.effects.payloads.size() < kMaxAnswers;
}

// What it answers is in state.scratch.
Command ClientIo::understand(DriverState& state, Env& env, const Connection& connection,
                             const RespArguments& arguments) {
  const Command command =
      read_command(arguments, connection.version, state.scratch, connection.modes);
  if (command.key == kIdentityKey && is_write(command.request) && state.node->config().elects())
      [[unlikely]] {
    encode_error(state.scratch, "ERR this key holds the cluster's identity, and is read-only");
    return {};
  }
  if (command.once.is_none()) return command;
  const std::string refusal =
      state.node->config().elects()
          ? refusal_of_client(command.once.client, env.clock.wall_clock(), *state.node)
          : "ERR ONCE needs the profile replicated_log";
  if (refusal.empty()) return command;
  state.scratch.clear();  // the write itself may have been refused
  encode_error(state.scratch, refusal);
  return {};
}

// What understand(state) has answered is in state.scratch.
void ClientIo::take_request(DriverState& state, Connection& connection, const Command& command,
                            std::size_t size) {
  const Duration waited =
      connection.arrivals.empty() ? Duration() : time_waited(connection, state.now, size);
  ++connection.requests;
  if (command.kind == CommandKind::request) {
    ++connection.unanswered;
    connection.reads = command.request == OperationKind::get;
    static_assert(kMaxUnanswered <= decltype(connection.is_set_nx)().size());
    connection.is_set_nx[connection.requests % kMaxUnanswered] = command.is_set_nx;
    return state.tell(ClientRequest{ClientId(connection.socket.value()), connection.requests,
                                    command.request, command.key, command.value, command.from,
                                    command.once, waited,
                                    uncounted(connection, state.now, waited)});
  }
  if (command.modes) connection.modes = *command.modes;
  if (command.kind == CommandKind::info) encode_bulk(state.scratch, info_text(*state.node));
  if (command.kind == CommandKind::hello) {
    connection.version = command.version;
    write_hello(*state.node, connection.socket.value(), command.version, state.scratch);
  }
  connection.out.append(state.scratch);
  connection.ends = command.kind == CommandKind::quit;
  state.flush_later(connection);
}

// ---- answers

[[gnu::flatten]] void ClientIo::reply_all(DriverState& state) const {
  for (const Reply& each : state.effects.replies) reply(state, each);
  state.effects.replies.clear();
}

void ClientIo::reply(DriverState& state, const Reply& reply) const {
  const SocketId socket(reply.client.value());
  Connection* connection = state.connections.find(socket);
  if (connection == nullptr && state.planted(Bug::answers_the_next_client))
    connection = &state.connections.at_slot(slot_of(socket));
  if (connection == nullptr || connection->kind != ConnectionKind::client) return;
  ByteSpan text = as_bytes(kRespOk);
  if (reply.kind != ReplyKind::ok) {
    if (reply.kind == ReplyKind::timeout) connection->timed_out_at = state.now;
    state.scratch.clear();
    write_reply(connection->is_set_nx[reply.sequence % kMaxUnanswered] ? as_set_nx(reply) : reply,
                state.effects.values, addresses_, connection->version, state.scratch);
    text = state.scratch;
  }
  if (reply.sequence != connection->requests - connection->unanswered + 1 &&
      !state.planted(Bug::answers_when_ready)) {
    QUORATE_CHECK(reply.sequence > connection->requests - connection->unanswered,
                  "a request is answered once");
    state.effects.note(FactKind::answer_kept, NodeId(), Lsn(), reply.sequence,
                       reply.client.value());
    connection->early.push_back({reply.sequence, Bytes(text.begin(), text.end())});
    return;
  }
  answer(state, *connection, text);
  while (!connection->early.empty()) {
    const std::uint64_t due = connection->requests - connection->unanswered + 1;
    const auto at = std::find_if(connection->early.begin(), connection->early.end(),
                                 [due](const Connection::Answer& a) { return a.request == due; });
    if (at == connection->early.end()) return;
    answer(state, *connection, at->bytes);
    connection->early.erase(at);
  }
}

void ClientIo::answer(DriverState& state, Connection& connection, ByteSpan bytes) {
  connection.out.append(bytes);
  state.flush_later(connection);
  --connection.unanswered;
  connection.answered_at = state.now;
}

void ClientIo::flushed(const Connection& connection, Time now) {
  if (connection.held || (connection.unanswered == 0 && !connection.in.empty()))
    push(resumed_, slot_of(connection.socket));
  if (connection.has_large_buffer()) [[unlikely]]
    shrink_at_ = std::min(shrink_at_, now + kIdle);
}

// A client with a request or an answer under way is looked at again after its next flush.
void ClientIo::shrink_idle_buffers(DriverState& state) {
  if (state.now < shrink_at_) return;
  shrink_at_ = Time::never();
  for (std::uint32_t slot = 0; slot < state.connections.slots(); ++slot) {
    Connection& connection = state.connections.at_slot(slot);
    if (!connection.has_large_buffer()) continue;
    if (state.now < connection.answered_at + kIdle) {
      shrink_at_ = state.now + kIdle;
    } else {
      connection.in.shrink();
      connection.out.shrink();
    }
  }
}

}  // namespace quorate
