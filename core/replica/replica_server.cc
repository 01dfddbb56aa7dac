#include "core/replica/replica_server.h"

#include <quorate/words.h>

#include <algorithm>
#include <stdexcept>

#include "core/base/mix.h"
#include "core/base/parse_number.h"
#include "core/replica/replica_frame.h"
#include "core/wire/resp.h"

namespace quorate {

namespace {

constexpr Duration kRedial = milliseconds(20);
constexpr std::chrono::hours kNever(24 * 365);  // a longer timer would overflow a clock
// What may wait for a peer that doesn't read. Beyond that the connection is given up.
constexpr std::size_t kMostUnsent = std::size_t{64} << 20;
constexpr std::size_t kUsualBuffer = 4096;
constexpr int kMostDiskErrors = 8;

}  // namespace

// ---- a turn

ReplicaServer::~ReplicaServer() {
  is_ending_ = true;
  if (witness_ != nullptr) witness_->call_begins(settings_.id, "its destructor", 0, {});
  replica_.reset();
  if (witness_ != nullptr) witness_->call_ends(settings_.id);
}

void ReplicaServer::start(Env& env) {
  env_ = &env;
  to_peers_.assign(settings_.members + 1, 0);
  next_dial_ = env.clock.now();
  dial_at_.assign(settings_.members + 1, next_dial_);
  ReplicaLog::Records records;
  if (!log_.open(env.disk, records)) {
    halted_ = true;
    return;
  }
  release_stale();
  if (log_.damaged_at()) {
    start_damaged(records);
  } else {
    std::vector<Text> views;
    views.reserve(records.size());
    for (const auto& record : records) views.emplace_back(*record);
    call("start", 0, {}, [&] { replica_->start(*this, views); });
  }
  end_turn();
}

void ReplicaServer::start_damaged(const ReplicaLog::Records& records) {
  const std::vector<std::optional<Text>> views(records.begin(), records.end());
  call("start_damaged", 0, {}, [&] {
    if (!replica_->start_damaged(*this, views))
      throw std::runtime_error("the log is damaged at byte " + std::to_string(*log_.damaged_at()) +
                               ", within its synced part, and start_damaged() has refused it");
  });
}

void ReplicaServer::exit_orderly() {
  is_ending_ = true;
  const auto exit = [this] { replica_->on_orderly_exit(*this); };
  if (witness_ == nullptr) return exit();
  witness_->watch(settings_.id, "on_orderly_exit", 0, {}, exit);
}

template <class Call>
void ReplicaServer::call(const char* name, std::uint32_t from, std::string_view text, Call call) {
  if (halted_) return;
  const std::size_t before = outbox_.entries().size();
  now_ = env_->clock.now();
  const auto whole_call = [&] {
    is_in_call_ = true;
    call();
    is_in_call_ = false;
    const std::uint64_t led = std::exchange(leads_, replica_->leads());
    if (leads_ > led) release_stale();
  };
  if (witness_ == nullptr)
    whole_call();
  else if (!witness_->watch(settings_.id, name, from, text, whole_call))
    halted_ = true;
  is_in_call_ = false;
  // What it has said by send_now() is not among them.
  for (Output& output : outbox_.entries().subspan(before)) output.after = log_.written();
  if (stops_) halted_ = true;
  if (refused_appends_ > 0) disk_failed(before);
}

// What is said from `first_lost` on has waited for appends that are lost.
void ReplicaServer::disk_failed(std::size_t first_lost) {
  for (Output& output : outbox_.entries().subspan(first_lost)) {
    output.is_lost = true;
    output.after = log_.written();
  }
  refused_appends_ = 0;
  // A replica that answers each error with another append would never return.
  if (++failures_in_call_ > kMostDiskErrors) halted_ = true;
  call("on_disk_error", 0, {}, [this] {
    if (!replica_->on_disk_error(*this, log_.appends())) stops_ = true;
  });
  --failures_in_call_;
}

void ReplicaServer::end_turn() {
  if (halted_) return;
  if (next_dial_ != Time::never() && env_->clock.now() >= next_dial_) dial_due();
  log_.sync(env_->disk);
  release();
  if (resumed_.empty()) return;
  for (const SocketId socket : std::exchange(resumed_, {}))
    if (!take_requests(socket)) close(*find(socket));
  end_turn();
}

void ReplicaServer::release() {
  outbox_.release(log_.durable(), [this](const Output& output, Text text) { leave(output, text); });
}

void ReplicaServer::leave(const Output& output, std::string_view text) {
  if (output.kind == Output::Kind::answer)
    return output.is_lost ? leave_answer(output.asked, resp::unknown())
                          : leave_answer(output.asked, text);
  if (output.is_lost) return;
  if (output.kind == Output::Kind::message) return transmit(static_cast<Node>(output.number), text);
  if (witness_ != nullptr) witness_->applied(settings_.id, output.number, text);
}

void ReplicaServer::leave_answer(const RequestId& to, std::string_view bytes) {
  Line* const line = find(SocketId(to.client));
  if (line == nullptr) return;
  if (line->modes.waits() && to.number == line->requests.last()) {
    line->modes.answered(bytes);
    resumed_.push_back(line->socket);
  }
  line->requests.leave(to.number, bytes, line->out);
  flush(*line);
}

void ReplicaServer::accepted_peer(Env& env, SocketId socket) {
  env_ = &env;
  open(socket, Kind::from_peer);
  hear(socket);
  end_turn();
}

void ReplicaServer::accepted_client(Env& env, SocketId socket) {
  env_ = &env;
  open(socket, Kind::client);
  hear(socket);
  end_turn();
}

void ReplicaServer::dialed(Env& env, SocketId socket, bool established) {
  env_ = &env;
  if (Line* line = find(socket)) {
    line->is_up = established;
    established ? flush(*line) : close(*line);
  }
  end_turn();
}

void ReplicaServer::readable(Env& env, SocketId socket) {
  env_ = &env;
  hear(socket);
  end_turn();
}

void ReplicaServer::writable(Env& env, SocketId socket) {
  env_ = &env;
  if (Line* line = find(socket)) flush(*line);
  end_turn();
}

void ReplicaServer::synced(Env& env, bool succeeded) {
  env_ = &env;
  if (!succeeded) {
    if (!log_.sync_failed()) halted_ = true;
    disk_failed(0);
    return end_turn();
  }
  const std::uint64_t before = log_.durable_appends();
  if (log_.synced(env.disk)) release();
  if (log_.durable_appends() > before)
    call("on_durable", 0, {}, [this] { replica_->on_durable(*this, log_.durable_appends()); });
  end_turn();
}

void ReplicaServer::time_passed(Env& env) {
  env_ = &env;
  if (late_post_ != nullptr)
    for (LatePost::Message due; late_post_->take_due(env.clock.now(), due);) {
      note_message("an older message", due.from, "arrives");
      const std::uint64_t led = leads_;
      call("on_message", due.from, due.text,
           [&] { replica_->on_message(*this, due.from, due.text); });
      if (leads_ > led) return end_turn();  // or the next one might depose it before anybody sees
    }
  if (env.clock.now() >= wake_at_) {
    wake_at_ = Time::never();
    call("on_timer", 0, {}, [this] { replica_->on_timer(*this); });
  }
  end_turn();
}

void ReplicaServer::on_action(Env& env, const Action& action) {
  env_ = &env;
  act(action);
  end_turn();
}

Time ReplicaServer::next_deadline() const {
  const Time next = std::min(wake_at_, next_dial_);
  return late_post_ == nullptr ? next : std::min(next, late_post_->first_due());
}

void ReplicaServer::deliver(std::uint32_t from, std::string_view message) {
  if (witness_ != nullptr)
    if (const char* const fate = witness_->withholds(NodeId(from), settings_.id, message))
      return note_message("a message", from, fate);
  if (late_post_ != nullptr && late_post_->is_on() &&
      !late_post_->takes(env_->clock.now(), from, message))
    return note_message("a message", from, "is held back");
  call("on_message", from, message, [&] { replica_->on_message(*this, from, message); });
}

void ReplicaServer::release_stale() {
  if (late_post_ != nullptr) late_post_->release_stale(env_->clock.now());
}

void ReplicaServer::note_message(const char* which, std::uint32_t from, const char* fate) {
  if (witness_ != nullptr && witness_->is_recorded())
    note(std::string(which) + " from node-" + std::to_string(from) + " " + fate);
}

void ReplicaServer::ask(Line& line, const RespArguments& words) {
  const RequestId id{line.socket.value(), line.requests.add()};
  std::string own_answer(line.modes.refusal(words));
  if (own_answer.empty() && ModeGuard::is(words[0], "QUORATE.ACTION"))
    own_answer = act_for_client(words);
  if (!own_answer.empty())
    return outbox_.push({Output::Kind::answer, 0, id, log_.written()}, own_answer);
  request_.clear();
  for (const std::string_view word : words) append_word(request_, word);
  call("on_request", 0, request_, [&] { replica_->on_request(*this, id, request_); });
}

void ReplicaServer::act(const Action& action) {
  call("on_action", 0, action.name, [&] { replica_->on_action(*this, action); });
}

// Returns the answer.
std::string ReplicaServer::act_for_client(const RespArguments& words) {
  const auto node = parse_number<Node>(words.size() == 3 ? words[2] : "0");
  if (words.size() < 2 || words.size() > 3 || !node || *node > settings_.members)
    return resp::not_understood("QUORATE.ACTION takes a name, and may take a node from 1 to " +
                                std::to_string(settings_.members));
  act({words[1], *node});
  return resp::ok();
}

// ---- connections

ReplicaServer::Line* ReplicaServer::find(SocketId socket) {
  const std::uint32_t slot = slot_of(socket);
  const bool is_here = !socket.is_none() && slot < lines_.size() &&
                       lines_[slot].kind != Kind::none && lines_[slot].socket == socket;
  return is_here ? &lines_[slot] : nullptr;
}

ReplicaServer::Line& ReplicaServer::open(SocketId socket, Kind kind) {
  const std::uint32_t slot = slot_of(socket);
  if (slot >= lines_.size()) lines_.resize(slot + std::size_t{1});
  // Clients come and go all the time, so a line keeps its storage.
  Line& line = lines_[slot];
  line.socket = socket;
  line.kind = kind;
  line.is_up = kind != Kind::to_peer;
  line.peer = 0;
  line.modes = {};
  line.requests.clear();
  for (Buffer* buffer : {&line.in, &line.out}) {
    buffer->clear();
    if (buffer->room(0).size() > kUsualBuffer) buffer->release();
  }
  return line;
}

void ReplicaServer::close(Line& line) {
  if (line.kind == Kind::to_peer) {
    to_peers_[line.peer] = 0;
    dial_at_[line.peer] = env_->clock.now() + kRedial;
    next_dial_ = std::min(next_dial_, dial_at_[line.peer]);
  }
  env_->sockets.close(line.socket);
  line.kind = Kind::none;
}

void ReplicaServer::dial_due() {
  next_dial_ = Time::never();
  for (std::uint32_t peer = 1; peer <= settings_.members; ++peer) {
    if (peer == settings_.id.value()) continue;
    if (to_peers_[peer] == 0 && env_->clock.now() >= dial_at_[peer]) dial(peer);
    if (to_peers_[peer] == 0) next_dial_ = std::min(next_dial_, dial_at_[peer]);
  }
}

void ReplicaServer::dial(std::uint32_t peer) {
  const Result<SocketId> socket = env_->sockets.dial(NodeId(peer));
  if (!socket) {
    dial_at_[peer] = env_->clock.now() + kRedial;
    return;
  }
  Line& line = open(socket.value(), Kind::to_peer);
  line.peer = peer;
  to_peers_[peer] = slot_of(socket.value()) + 1;
  Byte name[4];
  store_le(name, settings_.id.value());
  append_replica_frame(line.out, ReplicaFrameKind::hello, 0, name);
}

void ReplicaServer::flush(Line& line) {
  while (line.is_up && !line.out.empty()) {
    const Result<std::size_t> taken = env_->sockets.write(line.socket, line.out.bytes());
    if (!taken) {
      if (taken.error() != ErrorKind::would_block) close(line);
      return;
    }
    line.out.consume(taken.value());
  }
}

// Each of these looks for the line anew: what it brings about may open others, and so move it.
void ReplicaServer::hear(SocketId socket) {
  while (Line* line = find(socket)) {
    const Result<Taken> got = env_->sockets.read(socket, line->in.room(512));
    if (!got) {
      if (got.error() != ErrorKind::would_block) close(*line);
      return;
    }
    line->in.added(got.value().bytes);
    const bool is_sound = line->kind == Kind::client ? take_requests(socket) : take_frames(socket);
    line = find(socket);
    if (line != nullptr && !is_sound) close(*line);
    if (got.value().is_all) return;
  }
}

bool ReplicaServer::take_frames(SocketId socket) {
  while (Line* line = find(socket)) {
    ReplicaFrame frame;
    const ReplicaFrameScan scan = scan_replica_frame(line->in.bytes(), 0, frame);
    if (scan != ReplicaFrameScan::whole) return scan == ReplicaFrameScan::incomplete;
    if (line->peer == 0) {
      if (frame.kind != ReplicaFrameKind::hello || frame.body.size() != 4) return false;
      line->peer = load_le<std::uint32_t>(frame.body.data());
      line->in.consume(frame.size);
      if (line->peer == 0 || line->peer > settings_.members) return false;
      continue;
    }
    line->in.consume(frame.size);  // the bytes stay until the next read
    deliver(line->peer, as_text(frame.body));
  }
  return true;
}

bool ReplicaServer::take_requests(SocketId socket) {
  while (Line* line = find(socket)) {
    if (line->modes.waits()) break;
    RespArguments arguments;
    const RequestScan scan = scan_request(line->in.bytes(), arguments);
    if (scan.status != RespStatus::whole) return scan.status == RespStatus::incomplete;
    line->in.consume(scan.consumed);  // the bytes stay until the next read
    ask(*line, arguments);
  }
  return true;
}

std::size_t ReplicaServer::unsent_bytes() const {
  std::size_t bytes = 0;
  for (const Output& output : outbox_.entries())
    if (output.kind == Output::Kind::message) bytes += ReplicaFrame::kHead + output.size;
  for (const Line& line : lines_)
    if (line.kind == Kind::to_peer) bytes += line.out.size();
  return bytes;
}

// ---- Host

// A process that has ended does nothing more, whatever its destructors ask for.
bool ReplicaServer::may_act(const char* function) {
  if (!is_in_call_ && !is_ending_) [[unlikely]]
    broken(std::string(function) +
           " outside of a call of this replica: from another node's call, "
           "an invariant, or a const function");
  return is_in_call_;
}

Host::Duration ReplicaServer::now() const {
  const bool is_known = is_in_call_ || witness_ == nullptr;
  return Duration(speed_.for_node((is_known ? now_ : witness_->clock_of(settings_.id, now_)).us()));
}

Host::Duration ReplicaServer::wall_clock() const {
  if (witness_ != nullptr) return Duration(witness_->wall_clock_of(settings_.id).us());
  return Duration(is_in_call_ ? env_->clock.wall_clock().us() : 0);
}

std::uint64_t ReplicaServer::random() {
  // describe() is called only for a trace, and must not change the run.
  const std::uint64_t nth = is_in_call_ ? ++drawn_ : --drawn_between_calls_;
  const std::uint64_t seed = settings_.seed + (witness_ == nullptr ? 0 : witness_->seed_offset());
  return mix(seed + nth * 0x9E3779B97F4A7C15u);
}

bool ReplicaServer::may_send(Node to, std::size_t size) {
  if (!may_act("send()")) return false;
  if (to == settings_.id.value()) {
    broken("send() to node " + std::to_string(to) + ": a node can't send to itself");
    return false;
  }
  if (to == 0 || to > settings_.members) {
    broken("send() to node " + std::to_string(to) + ": the nodes are 1 to " +
           std::to_string(settings_.members));
    return false;
  }
  if (witness_ != nullptr) witness_->sends(size);
  if (size <= ReplicaFrame::kLongest) return true;
  broken("send() of " + std::to_string(size) + " bytes: at most " +
         std::to_string(ReplicaFrame::kLongest));
  return false;
}

void ReplicaServer::send(Node to, Text message) {
  if (may_send(to, message.size())) outbox_.push({Output::Kind::message, to}, message);
}

void ReplicaServer::send_now(Node to, Text message) {
  if (may_send(to, message.size()) && refused_appends_ == 0) transmit(to, message);
}

void ReplicaServer::transmit(Node to, Text message) {
  if (halted_) return;
  if (witness_ != nullptr && witness_->diverts(settings_.id, NodeId(to), message)) return;
  if (to_peers_[to] == 0) return;  // lost: there is no connection
  Line& line = lines_[to_peers_[to] - 1];
  if (line.out.size() > kMostUnsent) return close(line);
  append_replica_frame(line.out, ReplicaFrameKind::message, 0, as_bytes(message));
  flush(line);
}

// After one append has failed, the rest of its call fail too: a log has no holes.
void ReplicaServer::store(const auto& write, const char* function) {
  if (may_act(function) && !halted_ && (refused_appends_ > 0 || !write())) ++refused_appends_;
}

std::uint64_t ReplicaServer::append(Text record) {
  if (witness_ != nullptr) witness_->appends(record.size());
  store([&] { return log_.append(env_->disk, record); }, "append()");
  return log_.appends() + refused_appends_;
}

std::uint64_t ReplicaServer::replace_log(std::span<const Text> records) {
  store([&] { return log_.replace(env_->disk, records); }, "replace_log()");
  if (witness_ != nullptr) witness_->replaced_log();
  return log_.appends() + refused_appends_;
}

void ReplicaServer::wake_after(Duration after) {
  if (!may_act("wake_after()")) return;
  wake_at_ = Time::never();
  if (after >= kNever) return;
  const std::int64_t us = after.count() > 0 ? speed_.for_simulation(after.count()) : 0;
  wake_at_ = env_->clock.now() + microseconds(us);
}

void ReplicaServer::answer(const RequestId& to, std::string_view bytes) {
  if (to == RequestId{} || !may_act("an answer")) return;
  Line* line = find(SocketId(to.client));
  if (line == nullptr) return;  // the client has gone
  if (!line->requests.answer(to.number))
    return broken("a request is answered twice: number " + std::to_string(to.number) +
                  " of its connection");
  outbox_.push({Output::Kind::answer, 0, to}, bytes);
}

void ReplicaServer::applied(std::uint64_t index, Text command) {
  if (!may_act("applied()")) return;
  outbox_.push({Output::Kind::applied, index}, command);
}

void ReplicaServer::broken(Text why) {
  if (witness_ != nullptr) witness_->broken(settings_.id, why);
}

void ReplicaServer::note(Text line) {
  if (witness_ != nullptr) witness_->noted(settings_.id, line);
}

void ReplicaServer::reached(Text situation) {
  if (witness_ != nullptr) witness_->reached(situation);
}

bool ReplicaServer::sometimes(Text name) {
  return is_in_call_ && witness_ != nullptr && witness_->sometimes(settings_.id, name);
}

}  // namespace quorate
