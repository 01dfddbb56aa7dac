// Wraps a user's Server under test. It reports each call to a Witness, and turns a misuse of the
// Env into a named violation. The simulated Env itself trusts its caller.
#pragma once

#include <quorate/server.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>

#include "core/replica/witness.h"

namespace quorate {

class WatchedServer final : public Server,
                            private TestHooks,
                            private Clock,
                            private Sockets,
                            private Disk {
 public:
  // `witness` must outlive this object.
  WatchedServer(const ServerMaker& make, const ServerSettings& settings, Witness& witness);
  ~WatchedServer() override;
  WatchedServer(const WatchedServer&) = delete;
  WatchedServer& operator=(const WatchedServer&) = delete;

  void start(Env& env) override;
  void accepted_peer(Env& env, SocketId socket) override;
  void accepted_client(Env& env, SocketId socket) override;
  void dialed(Env& env, SocketId socket, bool established) override;
  void readable(Env& env, SocketId socket) override;
  void writable(Env& env, SocketId socket) override;
  void synced(Env& env, bool succeeded) override;
  void time_passed(Env& env) override;
  void woken(Env& env) override;
  void on_action(Env& env, const Action& action) override;
  Time next_deadline() const override;
  bool halted() const override { return halted_; }
  std::uint64_t leads() const override { return leads_; }

  const Server& server() const { return *server_; }

 private:
  struct Applied {
    std::uint64_t index = 0;
    std::string command;
    std::uint64_t appends = 0;  // the command is reported once this many appends are durable
  };

  template <class... Arguments>
  void turn(const char* name, void (Server::*call)(Env&, Arguments...), Env& env,
            Arguments... arguments);
  // Returns `holds`. If it is false, reports `misuse`, which ends the run.
  bool require(bool holds, const char* misuse);

  // ---- TestHooks
  void applied(std::uint64_t index, std::string_view command) override {
    applied_.push_back({index, std::string(command), appends_});
  }
  void broken(std::string_view why) override { witness_.broken(settings_.id, why); }
  void note(std::string_view line) override { witness_.noted(settings_.id, line); }
  void reached(std::string_view situation) override { witness_.reached(situation); }
  bool sometimes(std::string_view name) override {
    return env_ != nullptr && !is_ending_ && witness_.sometimes(settings_.id, name);
  }

  // ---- Clock
  Time now() const override;
  Duration wall_clock() const override { return witness_.wall_clock_of(settings_.id); }

  // ---- Sockets
  Result<SocketId> dial(NodeId peer) override;
  Result<Taken> read(SocketId socket, std::span<Byte> to) override;
  Result<std::size_t> write(SocketId socket, ByteSpan bytes) override;
  void close(SocketId socket) override;

  // ---- Disk
  ByteCount begin() const override { return world().disk.begin(); }
  Result<Bytes> read() override { return world().disk.read(); }
  ByteCount known_durable() const override { return world().disk.known_durable(); }
  bool has_room(ByteCount bytes) override { return world().disk.has_room(bytes); }
  Status append(ByteSpan bytes) override;
  Status cut(ByteCount size) override;
  void drop(ByteCount before) override;
  void start_sync() override;

  Env& world() const;  // throws between turns

  ServerSettings settings_;
  Witness& witness_;
  Env* env_ = nullptr;  // null between turns
  Env checked_{*this, *this, *this};
  Time now_;  // the time of the last turn
  // The results of next_deadline(), leads() and halted() after the server's last turn. They are
  // cached, because the system's clock shows this node's time only during a turn.
  Time deadline_ = Time::never();
  std::uint64_t leads_ = 0;
  bool halted_ = false;
  std::set<SocketId> open_;
  std::set<SocketId> unconnected_;  // open sockets whose dial has not succeeded
  std::deque<Applied> applied_;
  ByteCount dropped_;
  std::uint64_t appends_ = 0;
  std::uint64_t sync_covers_ = 0;  // the number of appends that the current sync covers
  std::uint64_t durable_ = 0;      // the number of durable appends
  bool is_syncing_ = false;
  bool is_ending_ = false;
  std::unique_ptr<Server> server_;
};

}  // namespace quorate
