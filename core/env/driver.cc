#include "core/env/driver.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/env/client_numbers.h"
#include "core/env/info.h"
#include "core/protocol/founding.h"
#include "core/wire/frame.h"

namespace quorate {

namespace {

constexpr std::size_t kLeastRoom = 256;

// Was that decided about bytes that the disk has refused? `sends` are those that still leave. A
// state that was rebuilt stays so, and builds up again.
bool is_undone(const Fact& fact, const std::vector<Send>& sends) {
  switch (fact.kind) {
    case FactKind::appended:
    case FactKind::snapshot_taken:
    case FactKind::log_cut:
    case FactKind::generation_entered: return true;
    case FactKind::shipped:
    case FactKind::reshipped:
      return std::ranges::none_of(sends, [&fact](const Send& send) {
        const auto* ship = std::get_if<Ship>(&send.message.body);
        return ship != nullptr && send.to == fact.peer && ship->prev_lsn.next() == fact.lsn;
      });
    default: return false;
  }
}

}  // namespace

Driver::Driver(const Start& start, const Rules& rules, std::vector<std::string> addresses,
               Roster roster)
    : config_(start.config),
      rules_(&rules),
      addresses_(std::move(addresses)),
      roster_(std::move(roster)),
      mark_(start.mark) {}

// ---- start

void Driver::start(Env& env) {
  Result<Bytes> file = env.disk.read();
  if (!file && !rules_->planted(Bug::takes_unreadable_for_empty)) return halt(env);
  start_from(env, LogMirror(env.disk.begin(), file ? std::move(file).value() : Bytes()));
}

void Driver::start_from(Env& env, LogMirror file) {
  begin_turn(env);
  WalRecovery found;
  Wal wal = Wal::recover_from(std::move(file), found, mark_, rules_->covered_cuts());
  if (found.unknown_at || !ReplicatedLog::can_read(wal, config_.max_sessions)) {
    effects_.note(found.unknown_at ? Unknown::own_record : Unknown::own_snapshot, NodeId(),
                  wal.snapshot().lsn, found.unknown_at.value_or(ByteCount()));
    return halt(env);
  }
  if (found.torn() && rules_->planted(Bug::takes_damage_for_the_end)) found.loss = mark_.loss;
  if (found.torn() && rules_->planted(Bug::takes_lost_page_for_damage))
    found.loss.records = TailLoss::certain;
  found.loss = rules_->assumed_loss(found.loss, wal.last_lsn());
  if (found.torn() && !rules_->planted(Bug::keeps_torn_tail) && !env.disk.cut(wal.end()))
    return halt(env);
  written_ = wal.end();
  found_.emplace(std::move(wal), found);
  if (rules_->planted(Bug::trusts_page_cache)) durable_ = written_;
  if (durable_ == written_ && !found.torn() && !found.is_corrupt) return start_node(env);
  start_sync(env);
}

SyncMark Driver::current_mark() const {
  if (!node_ && !found_) return mark_;
  SyncMark mark = node_ ? node_->log().wal().mark(node_->doubt().loss())
                        : found_->first.mark(found_->second.loss);
  if (rules_->planted(Bug::mark_lags_behind)) mark.offset = durable_;
  if (rules_->planted(Bug::mark_omits_vote)) mark.vote = NodeId();
  if (rules_->planted(Bug::mark_omits_snapshot)) mark.covered_below = ByteCount();
  return mark;
}

void Driver::start_sync(Env& env) {
  syncing_ = true;
  sync_covers_ = written_;
  mark_ = current_mark();
  env.disk.start_sync();
}

void Driver::start_node(Env& env) {
  node_.emplace(config_, *rules_, std::move(found_->first), found_->second);
  found_.reset();
  // A crash may have come before the hole was punched, or may have undone that.
  if (const ByteCount begin = node_->log().wal().begin(); config_.elects() && !begin.is_none())
    env.disk.drop(begin);
  node_->start(now_, effects_);
  told_ = true;
  // Whoever came before we were ready has been kept waiting.
  for (std::uint32_t slot = 0; slot < connections_.slots(); ++slot)
    if (connections_.at_slot(slot).kind != ConnectionKind::unused)
      read_from(env, connections_.at_slot(slot));
  end_turn(env);
}

// ---- what happens

void Driver::accepted_peer(Env& env, SocketId socket) {
  begin_turn(env);
  if (halted_) return env.sockets.close(socket);
  if (Connection* oldest = connections_.oldest_pending(kMaxPending)) drop(env, *oldest);
  read_from(env, connections_.open(socket, ConnectionKind::pending, NodeId()));
  end_turn(env);
}

void Driver::accepted_client(Env& env, SocketId socket) {
  begin_turn(env);
  if (halted_) return env.sockets.close(socket);
  read_from(env, connections_.open(socket, ConnectionKind::client, NodeId()));
  end_turn(env);
}

void Driver::dialed(Env& env, SocketId socket, bool established) {
  begin_turn(env);
  Connection* connection = connections_.find(socket);
  if (connection == nullptr || !node_) return;
  if (!established) {
    drop(env, *connection);
  } else {
    connection->kind = ConnectionKind::pending;
    connection->out.append(encode_hello(hello()));
    mark(*connection);
    read_from(env, *connection);
  }
  end_turn(env);
}

[[gnu::flatten]] void Driver::readable(Env& env, SocketId socket) {
  begin_turn(env);
  Connection* connection = connections_.find(socket);
  if (connection == nullptr || !node_) return;
  read_from(env, *connection);
  end_turn(env);
}

void Driver::writable(Env& env, SocketId socket) {
  begin_turn(env);
  Connection* connection = connections_.find(socket);
  if (connection == nullptr || !node_) return;
  mark(*connection);
  end_turn(env);
}

[[gnu::flatten]] void Driver::synced(Env& env, bool succeeded) {
  begin_turn(env);
  syncing_ = false;
  if (!succeeded) {
    if (node_ && rules_->planted(Bug::retries_failed_sync)) return woken(env);
    if (node_) node_->step(now_, SyncFailed{}, effects_);
    return halt(env);
  }
  durable_ = std::max(durable_, rules_->durable_after_sync(sync_covers_, written_));
  if (!node_) return start_node(env);
  tell(Synced{durable_});
  end_turn(env);
}

void Driver::time_passed(Env& env) {
  begin_turn(env);
  if (!node_) return;
  if (now_ >= shrink_at_) [[unlikely]]
    shrink_idle_buffers();
  tell(DeadlinePassed{});
  end_turn(env);
}

void Driver::woken(Env& env) {
  begin_turn(env);
  told_ = true;
  end_turn(env);
}

// ---- connections

void Driver::drop(Env& env, Connection& connection) {
  if (connection.kind == ConnectionKind::unused) return;
  const NodeId peer = connection.peer;
  const bool named = connection.kind == ConnectionKind::peer || !peer.is_none();
  connection.kind = ConnectionKind::unused;
  connection.in.release();
  connection.out.release();
  env.sockets.close(connection.socket);
  if (named) forget_sends(peer);
  if (named && node_) tell(PeerGone{peer});
}

// ---- what a turn seldom ends with

void Driver::dial_wanted(Env& env) {
  for (std::size_t i = 0; i < effects_.dials.size(); ++i) dial(env, effects_.dials[i]);
  effects_.dials.clear();
}

void Driver::hang_up(Env& env) {
  for (std::size_t i = 0; i < effects_.hang_ups.size(); ++i)
    if (Connection* connection = connections_.to_peer(effects_.hang_ups[i])) drop(env, *connection);
  effects_.hang_ups.clear();
}

void Driver::check_room(Env& env) {
  for (const RoomQuery& query : std::exchange(effects_.room_queries, {}))
    tell(RoomChecked{query, env.disk.has_room(query.bytes)});
}

// A client with a request or an answer under way is looked at again after its next flush.
void Driver::shrink_idle_buffers() {
  shrink_at_ = Time::never();
  for (std::uint32_t slot = 0; slot < connections_.slots(); ++slot) {
    Connection& connection = connections_.at_slot(slot);
    if (!connection.has_large_buffer()) continue;
    if (now_ < connection.answered_at + kIdle) {
      shrink_at_ = now_ + kIdle;
    } else {
      connection.in.shrink();
      connection.out.shrink();
    }
  }
}

// Clients that were not read from, and may go on.
void Driver::resume(Env& env) {
  for (std::size_t i = 0; i < resumed_.size(); ++i) {
    Connection& connection = connections_.at_slot(resumed_[i]);
    if (connection.kind != ConnectionKind::client) continue;
    take_what_came(env, connection);
    read_from(env, connection);
  }
  resumed_.clear();
}

void Driver::dial(Env& env, NodeId peer) {
  const Result<SocketId> socket = env.sockets.dial(peer);
  if (socket)
    connections_.open(socket.value(), ConnectionKind::dialing, peer);
  else
    tell(PeerGone{peer});
}

void Driver::halt(Env& env) {
  halted_ = true;
  for (std::uint32_t slot = 0; slot < connections_.slots(); ++slot) {
    Connection& connection = connections_.at_slot(slot);
    if (connection.kind == ConnectionKind::unused) continue;
    connection.kind = ConnectionKind::unused;
    env.sockets.close(connection.socket);
  }
  dirty_.clear();
  resumed_.clear();
  facts_on_disk_ = 0;
}

// ---- hellos: a peer is a member of our cluster, and the one that we dialed

Message Driver::hello() const { return {config_.id, node_->log().generation(), node_->hello()}; }

// Returns a view of scratch_.
ByteSpan Driver::encode_hello(const Message& hello) {
  scratch_.clear();
  encode_frame(hello, {}, scratch_);
  if (!roster_.empty()) encode_roster(roster_, hello, scratch_);
  return scratch_;
}

// Any other frame fits, too.
bool Driver::roster_fits(NodeId peer, const FrameScan& frame) {
  if (frame.status != FrameStatus::whole || !is_roster(frame.message)) return true;
  const RosterVerdict verdict = compare_roster(frame, roster_, node_->hello());
  if (verdict == RosterVerdict::differs) effects_.note(FactKind::other_addresses, peer, Lsn());
  if (verdict == RosterVerdict::corrupted) effects_.note(FactKind::frame_damaged, peer, Lsn());
  return verdict == RosterVerdict::fits;
}

// `rest` is what has come after the hello. That normally includes the roster, so the node never
// hears of a stranger. If the roster comes later, it is still before any record, vote or ack.
bool Driver::take_hello(Env& env, Connection& connection, const Message& message, ByteSpan rest) {
  const auto* hello = std::get_if<Hello>(&message.body);
  if (hello == nullptr || message.from.is_none()) return false;
  if (!is_welcome(connection, message.from, *hello) ||
      !roster_fits(message.from, scan_frame(rest))) {
    turn_away(env, connection, config_.id);
    return false;
  }
  if (Connection* before = connections_.of_peer(message.from)) {
    // An empty member of a new cluster that dials the wrong port must not displace ours. If it is
    // ours, with a new disk, the old connection ends within peer_silence.
    if (!node_->shares_origin(*hello)) {
      effects_.note(FactKind::place_taken, message.from, Lsn());
      turn_away(env, connection, message.from);  // Every release refuses a hello in its own name.
      return false;
    }
    drop(env, *before);
  }
  forget_sends(message.from);  // decided in this turn, while it had no connection
  connections_.name(connection, message.from);
  tell(PeerConnected{message.from, message.generation, *hello});
  return true;
}

// Sends our hello on a connection that we have accepted, so that the dialing node can tell why it
// is refused. The write is not retried: a new socket normally has room for it.
void Driver::turn_away(Env& env, const Connection& connection, NodeId sender) {
  if (!connection.peer.is_none()) return;
  Message answer = hello();
  answer.from = sender;
  [[maybe_unused]] const auto sent = env.sockets.write(connection.socket, encode_hello(answer));
}

bool Driver::is_welcome(const Connection& connection, NodeId from, const Hello& hello) {
  if (node_->is_foreign(hello) && !rules_->planted(Bug::trusts_any_cluster)) {
    effects_.note(FactKind::foreign_cluster, from, Lsn(), hello.cluster, node_->hello().cluster);
    return false;
  }
  if (from.value() > config_.members) return false;
  const bool is_dialed = connection.peer.is_none() || connection.peer == from;
  const bool concerns_us = config_.elects() || config_.is_leader() || from == NodeConfig::leader();
  if (is_dialed && concerns_us && from != config_.id) return true;
  effects_.note(FactKind::misplaced, from, Lsn(), connection.peer.value(), config_.id.value());
  return false;
}

// ---- input from peers and clients

// Frame after frame. Less than one may be left.
void Driver::take_frames(Env& env, Connection& connection) {
  while (!connection.in.empty()) {
    const FrameScan scan = scan_frame(connection.in.bytes());
    if (scan.status == FrameStatus::incomplete) return;
    if (scan.status == FrameStatus::damaged && is_unknown_frame(connection.in.bytes())) {
      effects_.note(Unknown::message, connection.peer);
      return drop(env, connection);
    }
    if (scan.status == FrameStatus::damaged || (scan.size > record_format::kMaxValue &&
                                                rules_->planted(Bug::frame_limit_is_value_limit))) {
      damaged_frame(env, connection);
      continue;
    }
    if (connection.kind == ConnectionKind::pending) {
      if (!take_hello(env, connection, scan.message, connection.in.bytes().subspan(scan.size)))
        return drop(env, connection);
    } else if (is_roster(scan.message)) [[unlikely]] {
      if (!roster_fits(connection.peer, scan)) return drop(env, connection);
    } else {
      const ByteSpan frame = connection.in.bytes().first(scan.size);
      tell(PeerSaid{connection.peer, scan.message, frame.subspan(scan.head_size)});
    }
    connection.in.consume(scan.size);
  }
}

void Driver::read_from(Env& env, Connection& connection) {
  if (!node_ || connection.kind == ConnectionKind::dialing) return;
  if (connection.kind == ConnectionKind::client)
    hear_client(env, connection);
  else
    hear_peer(env, connection);
}

// All that has come, or up to where the connection is dropped.
void Driver::hear_peer(Env& env, Connection& connection) {
  static_assert(frame_format::kMaxFrame < kMaxBuffered, "there is room for a frame");
  for (bool had_all = false; !had_all && connection.kind != ConnectionKind::unused;) {
    const Result<Taken> got = env.sockets.read(connection.socket, connection.in.room(kLeastRoom));
    if (!got) {
      if (got.error() != ErrorKind::would_block) drop(env, connection);
      return;
    }
    connection.in.added(got.value().bytes);
    had_all = got.value().is_all;
    take_frames(env, connection);
    most_buffered_ = std::max(most_buffered_, connection.in.size());
  }
}

[[gnu::flatten]] void Driver::hear_client(Env& env, Connection& connection) {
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
                        !rules_->planted(Bug::closes_at_half_close);
      connection.ends = is_over && !connection.held && !connection.out.empty();
      if (connection.ends)
        mark(connection);
      else if (is_over && !connection.held)
        drop(env, connection);
      return;
    }
    connection.in.added(got.value().bytes);
    had_all = got.value().is_all;
    const bool is_before_end = !had_all && got.value().bytes < room.size();
    if (is_before_end && rules_->planted(Bug::drops_what_comes_with_the_end))
      return drop(env, connection);
    take_what_came(env, connection);
    most_buffered_ = std::max(most_buffered_, connection.in.size());
  }
}

void Driver::damaged_frame(Env& env, Connection& connection) {
  effects_.note(FactKind::frame_damaged, connection.peer, Lsn());
  if (rules_->planted(Bug::reads_on_after_damaged_head)) return connection.in.consume(1);
  drop(env, connection);
}

// What was to go out on a connection that is over must not go out on the next one.
void Driver::forget_sends(NodeId peer) {
  const auto is_to = [peer](const Send& send) { return send.to == peer; };
  std::erase_if(effects_.sends, is_to);
}

// What has to wait for its turn does so from now on.
void Driver::take_what_came(Env& env, Connection& connection) {
  connection.waits = take_requests(env, connection);
  if (!connection.waits) return;
  const std::uint64_t come = connection.taken + connection.in.size();
  if (connection.arrivals.empty() || connection.arrivals.back().up_to < come)
    connection.arrivals.push_back({come, now_});
}

// Whether one that has come whole waits for those before it.
bool Driver::take_requests(Env& env, Connection& connection) {
  RespArguments arguments;
  while (connection.kind == ConnectionKind::client && !connection.ends && !connection.in.empty()) {
    if (connection.unanswered >= kMaxUnanswered) return true;
    if (!may_ask(connection)) {  // goes on when it has been flushed
      mark(connection);
      return true;
    }
    const RequestScan scan = scan_request(connection.in.bytes(), arguments);
    scratch_.clear();
    if (scan.status == RespStatus::incomplete) {
      connection.in.consume(scan.consumed);  // empty ones, that nobody answers
      connection.taken += scan.consumed;
      if (connection.in.size() < kMaxBuffered) return false;
      encode_error(scratch_, "ERR Protocol error: the request is too large");
    } else if (scan.status == RespStatus::malformed) {
      encode_error(scratch_, "ERR Protocol error: " + std::string(scan.reason));
    } else {
      const Command command = understand(env, connection, arguments);
      if (connection.unanswered > 0 && must_wait(connection, command)) return true;
      take_request(connection, command, scan.consumed);
      connection.in.consume(scan.consumed);
      connection.taken += scan.consumed;
      if (!connection.in.empty() && rules_->planted(Bug::drops_requests_behind))
        connection.in.clear();
      continue;
    }
    if (connection.unanswered > 0) return true;
    connection.out.append(scratch_);
    connection.ends = true;
    mark(connection);
  }
  return false;
}

// Answers leave in the order of their requests: all but a write waits for the writes before. An
// elected leader reads only when a majority has confirmed it, and would show a write behind the
// read: so that one waits, too. A read behind one that the node has just answered need not, as long
// as there is room for the values of both.
bool Driver::must_wait(const Connection& connection, const Command& command) const {
  if (command.kind != CommandKind::request) return true;
  if (command.request == OperationKind::get && connection.reads && has_answered_last(connection) &&
      connection.out.size() + effects_.values.size() < kMaxAnswers)
    return false;
  if (node_->is_crowded(command.key.size() + command.value.size())) return true;
  const bool is_behind_read = connection.reads && config_.elects();
  return (command.request == OperationKind::get || is_behind_read) &&
         !rules_->planted(Bug::reads_ahead_of_writes) && !rules_->planted(Bug::answers_when_ready);
}

// In this turn, and the answer is about to leave.
bool Driver::has_answered_last(const Connection& connection) const {
  if (effects_.replies.empty()) return false;
  const Reply& last = effects_.replies.back();
  return last.client.value() == connection.socket.value() && last.sequence == connection.requests;
}

// How long ago had the next `size` bytes come? Those that need not wait come just now.
Duration Driver::waited(Connection& connection, std::size_t size) const {
  auto& arrivals = connection.arrivals;
  const std::uint64_t end = connection.taken + size;
  const auto at = std::find_if(arrivals.begin(), arrivals.end(),
                               [end](const Connection::Arrival& a) { return a.up_to >= end; });
  const Duration waited = at == arrivals.end() ? Duration() : now_ - at->at;
  arrivals.erase(arrivals.begin(), at != arrivals.end() && at->up_to == end ? at + 1 : at);
  return waited;
}

// A request's timeout leaves out the time for which the requests before it kept being answered, so
// a pipeline of any length gets through a healthy cluster. But all that are waiting when one times
// out count from their arrival, or they would time out one by one.
Duration Driver::uncounted(const Connection& connection, Duration waited) const {
  const Time arrived = now_ + Duration(-waited.us());
  if (connection.answered_at <= arrived) return {};
  const bool is_behind_timeout = connection.timed_out_at && *connection.timed_out_at >= arrived;
  return is_behind_timeout ? Duration() : connection.answered_at - arrived;
}

// What waits to be told, to this client or in this turn to all, has a bound.
bool Driver::may_ask(const Connection& connection) const {
  return connection.out.size() < kMaxAnswers && effects_.values.size() < kMaxAnswers &&
         effects_.payloads.size() < kMaxAnswers;
}

// What it answers is in scratch_.
Command Driver::understand(Env& env, const Connection& connection, const RespArguments& arguments) {
  const Command command = read_command(arguments, connection.version, scratch_, connection.modes);
  if (command.key == kIdentityKey && is_write(command.request) && config_.elects()) [[unlikely]] {
    encode_error(scratch_, "ERR this key holds the cluster's identity, and is read-only");
    return {};
  }
  if (command.once.is_none()) return command;
  const std::string refusal =
      config_.elects() ? refusal_of_client(command.once.client, env.clock.wall_clock(), *node_)
                       : "ERR ONCE needs the profile replicated_log";
  if (refusal.empty()) return command;
  scratch_.clear();  // the write itself may have been refused
  encode_error(scratch_, refusal);
  return {};
}

// What understand() has answered is in scratch_.
void Driver::take_request(Connection& connection, const Command& command, std::size_t size) {
  const Duration waited = connection.arrivals.empty() ? Duration() : this->waited(connection, size);
  ++connection.requests;
  if (command.kind == CommandKind::request) {
    ++connection.unanswered;
    connection.reads = command.request == OperationKind::get;
    static_assert(kMaxUnanswered <= decltype(connection.is_set_nx)().size());
    connection.is_set_nx[connection.requests % kMaxUnanswered] = command.is_set_nx;
    return tell(ClientRequest{ClientId(connection.socket.value()), connection.requests,
                              command.request, command.key, command.value, command.from,
                              command.once, waited, uncounted(connection, waited)});
  }
  if (command.modes) connection.modes = *command.modes;
  if (command.kind == CommandKind::info) encode_bulk(scratch_, info_text(*node_));
  if (command.kind == CommandKind::hello) {
    connection.version = command.version;
    write_hello(*node_, connection.socket.value(), command.version, scratch_);
  }
  connection.out.append(scratch_);
  connection.ends = command.kind == CommandKind::quit;
  mark(connection);
}

// ---- the end of a turn: append, send, answer, sync

void Driver::append(Env& env) {
  const Wal& wal = node_->log().wal();
  const Status appended = env.disk.append(wal.bytes(written_, wal.end()));
  if (!appended &&
      (appended.error() == ErrorKind::disk_full || !rules_->planted(Bug::ignores_failed_write)))
    return append_refused(appended.error());
  written_ = wal.end();
}

void Driver::encode(const Send& send, Connection& connection) {
  if (std::holds_alternative<Hello>(send.message.body)) [[unlikely]]
    return connection.out.append(encode_hello(send.message));
  const bool has_payload = send.payload_size > 0;
  if (connection.out.size() < kMaxAnswers ||
      !(has_payload || std::holds_alternative<Confirm>(send.message.body)))
    return encode_frame(
        send.message,
        has_payload ? ByteSpan(effects_.payloads).subspan(send.payload_at, send.payload_size)
                    : node_->log().wal().bytes(send.from_byte, send.to_byte),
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

void Driver::send(const Send& send) {
  Connection* connection = connections_.of_peer(send.to);
  if (connection == nullptr) return;
  encode(send, *connection);
  mark(*connection);
}

void Driver::send_all() {
  for (const Send& message : effects_.sends) send(message);
  effects_.sends.clear();
}

void Driver::answer(Connection& connection, ByteSpan bytes) {
  connection.out.append(bytes);
  mark(connection);
  --connection.unanswered;
  connection.answered_at = now_;
}

void Driver::reply(const Reply& reply) {
  const SocketId socket(reply.client.value());
  Connection* connection = connections_.find(socket);
  if (connection == nullptr && rules_->planted(Bug::answers_the_next_client))
    connection = &connections_.at_slot(slot_of(socket));
  if (connection == nullptr || connection->kind != ConnectionKind::client) return;
  ByteSpan text = as_bytes(kRespOk);
  if (reply.kind != ReplyKind::ok) {
    if (reply.kind == ReplyKind::timeout) connection->timed_out_at = now_;
    scratch_.clear();
    write_reply(connection->is_set_nx[reply.sequence % kMaxUnanswered] ? as_set_nx(reply) : reply,
                effects_.values, addresses_, connection->version, scratch_);
    text = scratch_;
  }
  if (reply.sequence != connection->requests - connection->unanswered + 1 &&
      !rules_->planted(Bug::answers_when_ready)) {
    QUORATE_CHECK(reply.sequence > connection->requests - connection->unanswered,
                  "a request is answered once");
    effects_.note(FactKind::answer_kept, NodeId(), Lsn(), reply.sequence, reply.client.value());
    connection->early.push_back({reply.sequence, Bytes(text.begin(), text.end())});
    return;
  }
  answer(*connection, text);
  while (!connection->early.empty()) {
    const std::uint64_t due = connection->requests - connection->unanswered + 1;
    const auto at = std::find_if(connection->early.begin(), connection->early.end(),
                                 [due](const Connection::Answer& a) { return a.request == due; });
    if (at == connection->early.end()) return;
    answer(*connection, at->bytes);
    connection->early.erase(at);
  }
}

[[gnu::flatten]] void Driver::reply_all() {
  for (const Reply& answer : effects_.replies) reply(answer);
  effects_.replies.clear();
}

void Driver::flush(Env& env, Connection& connection) {
  while (!connection.out.empty()) {
    const Result<std::size_t> sent = env.sockets.write(connection.socket, connection.out.bytes());
    if (!sent) {
      most_buffered_ = std::max(most_buffered_, connection.out.size());
      if (sent.error() != ErrorKind::would_block) return drop(env, connection);
      if (connection.out.size() > kMaxBuffered) return drop(env, connection);  // it never reads
      return;
    }
    if (rules_->planted(Bug::drops_unsent_bytes)) return connection.out.clear();
    connection.out.consume(sent.value());
    connection.answered_at = now_;
  }
  if (connection.ends) {
    drop(env, connection);
  } else if (connection.held || (connection.kind == ConnectionKind::client &&
                                 connection.unanswered == 0 && !connection.in.empty())) {
    push(resumed_, slot_of(connection.socket));
  }
  if (connection.has_large_buffer()) [[unlikely]]
    shrink_at_ = std::min(shrink_at_, now_ + kIdle);
}

void Driver::flush(Env& env) {
  for (std::size_t i = 0; i < dirty_.size(); ++i) {
    Connection& connection = connections_.at_slot(dirty_[i]);
    connection.dirty = false;
    if (connection.kind != ConnectionKind::unused) flush(env, connection);
  }
  dirty_.clear();
}

void Driver::perform(Env& env) {
  if (!effects_.halt && node_->log().wal().end() != written_) append(env);
  if (effects_.halt) return halt(env);
  facts_on_disk_ = effects_.facts.size();
  if (!effects_.drop_head.is_none()) [[unlikely]] {
    env.disk.drop(effects_.drop_head);
    effects_.drop_head = ByteCount();
  }
  if (!effects_.sends.empty()) send_all();
  if (!effects_.replies.empty()) reply_all();
  // Always: what was answered to a peer alone, or to nobody, has left no reply behind.
  effects_.values.clear();
  effects_.payloads.clear();
  if (!effects_.dials.empty()) dial_wanted(env);
  if (!effects_.hang_ups.empty()) hang_up(env);
  if (!effects_.room_queries.empty()) check_room(env);
  if (!dirty_.empty()) flush(env);
}

[[gnu::flatten]] void Driver::end_turn(Env& env) {
  if (gathering_ || !node_ || halted_) return;
  if (!told_ && dirty_.empty()) return;  // nothing has come of it, of half a frame for instance
  int rounds = 0;
  do {
    node_->step(now_, TurnEnded{}, effects_);
    told_ = false;
    perform(env);
    if (!resumed_.empty() && ++rounds < kMostRounds) resume(env);
  } while ((told_ || !dirty_.empty()) && !halted_);
  facts_on_disk_ = 0;
  if (halted_ || syncing_) return;
  if (durable_ < written_ || mark_.loss != node_->doubt().loss()) start_sync(env);
}

// ---- a disk that takes no more

// What rests on the refused bytes must not leave, and what was noted of them has not happened.
void Driver::append_refused(ErrorKind why) {
  const auto noted = static_cast<std::ptrdiff_t>(effects_.facts.size());
  if (why == ErrorKind::disk_full)
    node_->step(now_, AppendRefused{written_}, effects_);
  else
    node_->step(now_, SyncFailed{}, effects_);
  if (effects_.halt) effects_.sends.clear();
  Facts& facts = effects_.facts;
  const auto begin = facts.begin() + static_cast<std::ptrdiff_t>(facts_on_disk_);
  const auto end = facts.begin() + noted;
  const auto undone = [this](const Fact& fact) { return is_undone(fact, effects_.sends); };
  facts.erase(std::remove_if(begin, end, undone), end);
}

}  // namespace quorate
