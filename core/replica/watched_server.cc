#include "core/replica/watched_server.h"

#include <algorithm>
#include <stdexcept>

namespace quorate {

namespace {

// The world of a process that has ended, for its destructors: nothing has an effect.
struct Void final : Sockets, Disk {
  Result<SocketId> dial(NodeId) override { return ErrorKind::refused; }
  Result<Taken> read(SocketId, std::span<Byte>) override { return ErrorKind::closed; }
  Result<std::size_t> write(SocketId, ByteSpan bytes) override { return bytes.size(); }
  void close(SocketId) override {}
  ByteCount begin() const override { return {}; }
  Result<Bytes> read() override { return ErrorKind::io_error; }
  Status append(ByteSpan) override { return Done{}; }
  Status cut(ByteCount) override { return Done{}; }
  void drop(ByteCount) override {}
  void start_sync() override {}
};

}  // namespace

WatchedServer::WatchedServer(const ServerMaker& make, const ServerSettings& settings,
                             Witness& witness)
    : settings_(settings), witness_(witness) {
  settings_.test = this;
  server_ = make(settings_);
}

WatchedServer::~WatchedServer() {
  Void nothing;
  Env env{*this, nothing, nothing};
  env_ = &env;
  is_ending_ = true;
  witness_.watch(settings_.id, "its destructor", 0, {}, [this] { server_.reset(); });
  env_ = nullptr;
}

template <class... Arguments>
void WatchedServer::turn(const char* name, void (Server::*call)(Env&, Arguments...), Env& env,
                         Arguments... arguments) {
  const std::size_t before = applied_.size();
  now_ = env.clock.now();
  const bool has_returned = witness_.watch(settings_.id, name, 0, {}, [&] {
    env_ = &env;
    (*server_.*call)(checked_, arguments...);
    env_ = nullptr;
    deadline_ = server_->next_deadline();
    leads_ = server_->leads();
    halted_ = server_->halted();
  });
  env_ = nullptr;
  halted_ = halted_ || !has_returned;
  for (std::size_t i = before; i < applied_.size(); ++i) applied_[i].appends = appends_;
  for (; !applied_.empty() && applied_.front().appends <= durable_; applied_.pop_front())
    witness_.applied(settings_.id, applied_.front().index, applied_.front().command);
}

void WatchedServer::start(Env& env) { turn("start", &Server::start, env); }

void WatchedServer::accepted_peer(Env& env, SocketId socket) {
  open_.insert(socket);
  turn("accepted_peer", &Server::accepted_peer, env, socket);
}

void WatchedServer::accepted_client(Env& env, SocketId socket) {
  open_.insert(socket);
  turn("accepted_client", &Server::accepted_client, env, socket);
}

void WatchedServer::dialed(Env& env, SocketId socket, bool established) {
  if (established) unconnected_.erase(socket);
  turn("dialed", &Server::dialed, env, socket, established);
}

void WatchedServer::readable(Env& env, SocketId socket) {
  turn("readable", &Server::readable, env, socket);
}

void WatchedServer::writable(Env& env, SocketId socket) {
  turn("writable", &Server::writable, env, socket);
}

void WatchedServer::synced(Env& env, bool succeeded) {
  is_syncing_ = false;
  if (succeeded) durable_ = sync_covers_;
  turn("synced", &Server::synced, env, succeeded);
}

void WatchedServer::time_passed(Env& env) { turn("time_passed", &Server::time_passed, env); }

void WatchedServer::woken(Env& env) { turn("woken", &Server::woken, env); }

void WatchedServer::on_action(Env& env, const Action& action) {
  turn<const Action&>("on_action", &Server::on_action, env, action);
}

Time WatchedServer::next_deadline() const {
  if (deadline_ == Time::never() || deadline_ <= Time()) return deadline_;
  return Time(witness_.clock_speed().for_simulation(deadline_.us()));
}

// ---- the Env's contract

Time WatchedServer::now() const {
  const Time shown = env_ != nullptr && !is_ending_ ? now_ : witness_.clock_of(settings_.id, now_);
  return Time(witness_.clock_speed().for_node(shown.us()));
}

Env& WatchedServer::world() const {
  if (env_ == nullptr)
    throw std::logic_error("an Env is used after the call that it was passed to");
  return *env_;
}

bool WatchedServer::require(bool holds, const char* misuse) {
  if (!holds && !is_ending_) broken(misuse);
  return holds;
}

Result<SocketId> WatchedServer::dial(NodeId peer) {
  const bool is_peer = !peer.is_none() && peer.value() <= settings_.members && peer != settings_.id;
  if (!require(is_peer, "dial() of a node that is not another member")) return ErrorKind::refused;
  const Result<SocketId> socket = world().sockets.dial(peer);
  if (socket) {
    open_.insert(socket.value());
    unconnected_.insert(socket.value());
  }
  return socket;
}

Result<Taken> WatchedServer::read(SocketId socket, std::span<Byte> to) {
  if (!require(open_.contains(socket), "read() from a socket that is closed") ||
      !require(!to.empty(), "read() into an empty buffer"))
    return ErrorKind::closed;
  return world().sockets.read(socket, to);
}

Result<std::size_t> WatchedServer::write(SocketId socket, ByteSpan bytes) {
  if (!require(open_.contains(socket), "write() to a socket that is closed") ||
      !require(!unconnected_.contains(socket), "write() before dialed() has reported success") ||
      !require(!bytes.empty(), "write() of no bytes"))
    return ErrorKind::closed;
  return world().sockets.write(socket, bytes);
}

void WatchedServer::close(SocketId socket) {
  unconnected_.erase(socket);
  if (require(open_.erase(socket) == 1, "close() of a socket that is closed"))
    world().sockets.close(socket);
}

Status WatchedServer::append(ByteSpan bytes) {
  const Status status = world().disk.append(bytes);
  if (status) ++appends_;
  return status;
}

Status WatchedServer::cut(ByteCount size) {
  if (!require(size >= std::max(dropped_, begin()), "cut() within the part that was dropped"))
    return ErrorKind::io_error;
  return world().disk.cut(size);
}

void WatchedServer::drop(ByteCount before) {
  dropped_ = std::max(dropped_, before);
  world().disk.drop(before);
}

void WatchedServer::start_sync() {
  if (!require(!is_syncing_, "start_sync() while a sync is under way: wait for synced()")) return;
  is_syncing_ = true;
  sync_covers_ = appends_;
  world().disk.start_sync();
}

}  // namespace quorate
