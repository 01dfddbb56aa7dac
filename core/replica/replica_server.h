// Adapts a Replica to the Server interface. It manages connections and frames, and delays messages
// until the log is durable.
//
// Each node dials all others, and sends on the connections that it has dialed. Clients speak RESP2,
// so redis-cli works. When the disk refuses an append or fails a sync, the messages that waited for
// it are dropped, the answers that waited become answer_unknown(), and the process ends unless the
// replica chooses to continue (Replica::on_disk_error).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <quorate/replica.h>
#include <quorate/resp.h>
#include <quorate/server.h>

#include "core/base/buffer.h"
#include "core/base/bytes.h"
#include "core/replica/late_post.h"
#include "core/replica/mode_guard.h"
#include "core/replica/open_requests.h"
#include "core/replica/outbox.h"
#include "core/replica/replica_log.h"
#include "core/replica/witness.h"

namespace quorate {

class ReplicaServer final : public Server, private Host {
 public:
  // `witness` and `late_post` may be null, and must outlive this object.
  ReplicaServer(std::unique_ptr<Replica> replica, const ServerSettings& settings, Witness* witness,
                LatePost* late_post)
      : replica_(std::move(replica)),
        settings_(settings),
        witness_(witness),
        late_post_(late_post),
        speed_(witness == nullptr ? ClockSpeed() : witness->clock_speed()) {}

  ~ReplicaServer() override;
  ReplicaServer(const ReplicaServer&) = delete;
  ReplicaServer& operator=(const ReplicaServer&) = delete;

  void start(Env& env) override;
  void accepted_peer(Env& env, SocketId socket) override;
  void accepted_client(Env& env, SocketId socket) override;
  void dialed(Env& env, SocketId socket, bool established) override;
  void readable(Env& env, SocketId socket) override;
  void writable(Env& env, SocketId socket) override;
  void synced(Env& env, bool succeeded) override;
  void time_passed(Env& env) override;
  void on_action(Env& env, const Action& action) override;
  Time next_deadline() const override;
  bool halted() const override { return halted_; }
  std::uint64_t leads() const override { return leads_; }

  // Calls Replica::on_orderly_exit(). No turn may follow.
  void exit_orderly();

  const Replica& replica() const { return *replica_; }
  // The size of the messages, with their frames, that wait for the disk or for room in a socket.
  std::size_t unsent_bytes() const;

 private:
  enum class Kind : std::uint8_t { none, client, from_peer, to_peer };
  struct Line {  // a connection
    SocketId socket;
    Kind kind = Kind::none;
    bool is_up = false;
    std::uint32_t peer = 0;  // 0 until the peer's hello has arrived
    OpenRequests requests;
    ModeGuard modes;
    Buffer in, out;
  };
  using Output = Outbox::Entry;

  // ---- Host
  Node self() const override { return settings_.id.value(); }
  Node members() const override { return settings_.members; }
  Node founders() const override { return settings_.founders; }
  Duration now() const override;
  Duration wall_clock() const override;
  std::uint64_t random() override;
  void send(Node to, Text message) override;
  void send_now(Node to, Text message) override;
  std::uint64_t append(Text record) override;
  std::uint64_t replace_log(std::span<const Text> records) override;
  void wake_after(Duration after) override;
  void stop() override { stops_ = may_act("stop()") || stops_; }
  void answer_ok(const RequestId& to) override { answer(to, resp::ok()); }
  void answer_value(const RequestId& to, std::optional<Text> value) override {
    answer(to, resp::value(value));
  }
  void answer_count(const RequestId& to, std::int64_t count) override {
    answer(to, resp::count(count));
  }
  void answer_elsewhere(const RequestId& to, Node leader) override {
    answer(to, resp::elsewhere(leader));
  }
  void answer_unknown(const RequestId& to) override { answer(to, resp::unknown()); }
  void answer_not_understood(const RequestId& to, Text why) override {
    answer(to, resp::not_understood(why));
  }
  void applied(std::uint64_t index, Text command) override;
  void broken(Text why) override;
  void note(Text line) override;
  void reached(Text situation) override;
  bool sometimes(Text name) override;

  void answer(const RequestId& to, std::string_view bytes);
  bool may_act(const char* function);
  bool may_send(Node to, std::size_t size);
  void transmit(Node to, Text message);

  // Calls the replica. Its messages and answers wait until the call's appends are durable.
  template <class Call>
  void call(const char* name, std::uint32_t from, std::string_view text, Call call);
  void start_damaged(const ReplicaLog::Records& records);
  void store(const auto& write, const char* function);
  void disk_failed(std::size_t first_lost);
  void end_turn();
  void release();
  void leave(const Output& output, std::string_view text);
  void leave_answer(const RequestId& to, std::string_view bytes);
  void deliver(std::uint32_t from, std::string_view message);
  void release_stale();
  void note_message(const char* which, std::uint32_t from, const char* fate);
  void ask(Line& line, const RespArguments& words);
  void act(const Action& action);
  std::string act_for_client(const RespArguments& words);

  // ---- connections
  Line* find(SocketId socket);
  Line& open(SocketId socket, Kind kind);
  void close(Line& line);
  void dial_due();
  void dial(std::uint32_t peer);
  void hear(SocketId socket);
  bool take_frames(SocketId socket);
  bool take_requests(SocketId socket);
  void flush(Line& line);

  std::unique_ptr<Replica> replica_;
  ServerSettings settings_;
  Witness* witness_;
  LatePost* late_post_;
  ClockSpeed speed_;
  Env* env_ = nullptr;  // dangles between turns
  Time now_;            // the time of the last call
  ReplicaLog log_;
  std::vector<Line> lines_;              // indexed by the socket's slot
  std::vector<std::uint32_t> to_peers_;  // by node: slot + 1 of the connection that was dialed
  std::vector<Time> dial_at_;            // by node
  Time next_dial_;                       // the earliest `dial_at_` of the unconnected peers
  Outbox outbox_;
  std::vector<SocketId> resumed_;  // clients whose next requests need not wait any longer
  std::string request_;            // scratch space
  Time wake_at_ = Time::never();
  std::uint64_t drawn_ = 0;
  std::uint64_t drawn_between_calls_ = 0;
  std::uint64_t leads_ = 0;  // Replica::leads() after the last call
  bool is_in_call_ = false;
  bool is_ending_ = false;
  std::uint64_t refused_appends_ = 0;  // the appends that the disk refused in the current call
  int failures_in_call_ = 0;           // the depth of nested calls of on_disk_error()
  bool stops_ = false;
  bool halted_ = false;
};

}  // namespace quorate
