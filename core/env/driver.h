// Where does a node meet the world? Here, and nowhere else.
//
// The driver frames and parses bytes, keeps the connections, performs a node's effects and turns
// what happens in the world into its events. Each public call is one turn: it takes what has
// happened, lets the node decide, appends, sends, and only then begins a sync, so that a leader
// ships before its own disk is done. Whoever runs it (simulator or poll loop) calls
// - start() once, then the call that fits whenever something happens,
// - time_passed() when next_deadline() has come, after all that has arrived by then was told,
// - facts() after each call, to learn what was decided.
// Several happenings that were learned of together can be told as one turn, between begin() and
// end().
// A driver with its node is a value: it keeps no reference to its Env and can be copied.
//
// Bounds: a peer's connection buffers at most one frame coming in, and going out what the leader's
// window allows; a client's at most one request and kMaxWaiting of those that wait for their turn
// behind others, and it is read from only while its answers leave.
#pragma once

#include <quorate/env.h>
#include <quorate/server.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/base/push.h"
#include "core/env/client_protocol.h"
#include "core/env/connections.h"
#include "core/env/roster.h"
#include "core/env/start.h"
#include "core/protocol/node.h"

namespace quorate {

class Driver final : public Server {
 public:
  // A client may have so many writes under way on one connection before it is made to wait.
  static constexpr std::uint32_t kMaxUnanswered = 128;
  // What may have come of a client and wait for its turn behind them, in bytes and in pieces: each
  // request's timeout may count from its arrival, so it has to be seen when that is.
  static constexpr std::size_t kMaxWaiting = std::size_t{1} << 20;
  static constexpr std::size_t kMaxArrivals = 256;
  // Connections that have not said hello yet; the oldest gives way.
  static constexpr std::size_t kMaxPending = 64;
  // What may be buffered for one connection, one way.
  static constexpr std::size_t kMaxBuffered = std::size_t{4} << 20;

  // So often a turn goes on with clients whose requests had to wait for others; the rest is for the
  // next one. Who always has more to ask would keep the node from all else.
  static constexpr int kMostRounds = 64;

  // Answers that may wait for room or for the end of the turn: who has so many gets no further.
  static constexpr std::size_t kMaxAnswers = std::size_t{1} << 20;

  // A client that has had no answer for this long gives its large buffers back. Freeing them after
  // each answer made reads of 500 KB three times slower.
  static constexpr Duration kIdle = milliseconds(100);

  // `rules` must outlive the driver and its copies. Who must ask another node is told where that
  // one's clients find it: node n is at addresses[n - 1], where that is known.
  Driver(const Start& start, const Rules& rules, std::vector<std::string> addresses = {},
         Roster roster = {});

  // Reads the log, and starts the node as soon as what it found is durable: bytes that a crashed
  // process had not synced may be in the file and still be lost. If the log has something that a
  // newer release wrote, it notes that and halts, and has not touched the disk.
  void start(Env& env) override;
  // The same with a mirror of the disk's file that the caller has made.
  void start_from(Env& env, LogMirror file);

  void accepted_peer(Env& env, SocketId socket) override;
  void accepted_client(Env& env, SocketId socket) override;
  void dialed(Env& env, SocketId socket, bool established) override;
  void readable(Env& env, SocketId socket) override;
  void writable(Env& env, SocketId socket) override;
  void synced(Env& env, bool succeeded) override;
  void time_passed(Env& env) override;
  // Woken for nothing.
  void woken(Env& env) override;

  // Until end() the calls above are parts of one turn: what follows from them goes out at its end,
  // so that the writes of many clients are one ship to each follower and one sync.
  void begin(Env& env) {
    begin_turn(env);
    gathering_ = true;
  }
  void end(Env& env) {
    gathering_ = false;
    end_turn(env);
  }

  Time next_deadline() const override {
    if (!node_ || halted_) return Time::never();
    if (!resumed_.empty()) [[unlikely]]
      return now_;
    return std::min(node_->next_deadline(), shrink_at_);
  }
  // What was decided in the last turn.
  const Facts& facts() const { return effects_.facts; }
  // The node has stopped for good: it must be started anew, from its disk.
  bool halted() const override { return halted_; }
  std::uint64_t leads() const override {
    return node_ && node_->leads() ? node_->log().generation().value() : 0;
  }

  // Its cluster number, with the log's origin as far as that is known (cluster_number.h).
  std::uint64_t cluster() const { return node_ ? node_->config().cluster : config_.cluster; }
  // Returns the mark that describes the log as it is now. Requires that the file has the whole log,
  // as it does between turns and when a sync begins.
  SyncMark current_mark() const;
  // The mark of the last sync that has begun. The caller stores it durably after the log, and only
  // then calls synced(). A mark that can't be stored is a failed sync.
  const SyncMark& sync_mark() const { return mark_; }
  // Null before the node has started.
  const Node* node() const { return node_ ? &*node_ : nullptr; }
  // The most that any connection has held in a buffer at the end of its turn so far, in bytes.
  std::size_t most_buffered() const { return most_buffered_; }
  // The memory that the buffers of all connections take up now, in bytes.
  std::size_t buffer_memory() const { return connections_.buffer_memory(); }

 private:
  // Closes the connection; tells the node if it was a peer's.
  [[gnu::noinline]] void drop(Env& env, Connection& connection);

  void start_sync(Env& env);
  [[gnu::cold, gnu::noinline]] void start_node(Env& env);
  // Of the turn before only the facts are left: perform() takes the rest off its lists.
  void begin_turn(Env& env) {
    if (gathering_) return;
    now_ = env.clock.now();
    effects_.facts.clear();
  }
  // To be followed by end_turn(), or another perform().
  template <class Happened>
  void tell(const Happened& happened) {
    node_->step(now_, happened, effects_);
    told_ = true;
  }
  [[gnu::noinline]] void end_turn(Env& env);

  void read_from(Env& env, Connection& connection);
  void hear_peer(Env& env, Connection& connection);
  [[gnu::noinline]] void hear_client(Env& env, Connection& connection);
  void take_frames(Env& env, Connection& connection);
  [[gnu::cold, gnu::noinline]] bool take_hello(Env& env, Connection& connection,
                                               const Message& message, ByteSpan rest);
  Message hello() const;
  [[gnu::cold, gnu::noinline]] ByteSpan encode_hello(const Message& hello);
  [[gnu::cold, gnu::noinline]] bool roster_fits(NodeId peer, const FrameScan& frame);
  void turn_away(Env& env, const Connection& connection, NodeId sender);
  bool is_welcome(const Connection& connection, NodeId from, const Hello& hello);
  [[gnu::cold, gnu::noinline]] void damaged_frame(Env& env, Connection& connection);
  Command understand(Env& env, const Connection& connection, const RespArguments& arguments);
  void take_what_came(Env& env, Connection& connection);
  bool take_requests(Env& env, Connection& connection);
  void take_request(Connection& connection, const Command& command, std::size_t size);
  bool must_wait(const Connection& connection, const Command& command) const;
  bool has_answered_last(const Connection& connection) const;
  Duration waited(Connection& connection, std::size_t size) const;
  Duration uncounted(const Connection& connection, Duration waited) const;
  bool may_ask(const Connection& connection) const;
  [[gnu::cold, gnu::noinline]] void forget_sends(NodeId peer);

  // The effects; each may bring about more. What is performed is taken off its list.
  void perform(Env& env);
  void send_all();
  [[gnu::noinline]] void reply_all();
  [[gnu::cold, gnu::noinline]] void dial_wanted(Env& env);
  [[gnu::cold, gnu::noinline]] void hang_up(Env& env);
  [[gnu::cold, gnu::noinline]] void check_room(Env& env);
  [[gnu::cold, gnu::noinline]] void shrink_idle_buffers();
  [[gnu::noinline]] void resume(Env& env);
  void append(Env& env);
  [[gnu::cold, gnu::noinline]] void append_refused(ErrorKind why);
  void send(const Send& send);
  void encode(const Send& send, Connection& connection);
  void reply(const Reply& reply);
  void answer(Connection& connection, ByteSpan bytes);
  [[gnu::cold, gnu::noinline]] void dial(Env& env, NodeId peer);
  void flush(Env& env);
  void flush(Env& env, Connection& connection);
  void mark(Connection& connection) {
    if (connection.dirty) return;
    connection.dirty = true;
    push(dirty_, slot_of(connection.socket));
  }
  [[gnu::cold, gnu::noinline]] void halt(Env& env);

  NodeConfig config_;
  const Rules* rules_;
  std::optional<Node> node_;
  std::optional<std::pair<Wal, WalRecovery>> found_;  // read, not durable yet
  Time now_;                                          // of the present turn
  Effects effects_;
  std::size_t facts_on_disk_ = 0;  // noted before the last append: the disk has what they speak of
  Connections connections_;
  std::vector<std::uint32_t> dirty_;    // slots to flush
  std::vector<std::uint32_t> resumed_;  // clients that may go on, in the next turn if not in this
  Bytes scratch_;
  Time shrink_at_ = Time::never();  // when shrink_idle_buffers() is due
  ByteCount written_;      // up to here the file has what the log has
  ByteCount durable_;      // up to here it is durable
  ByteCount sync_covers_;  // what the sync under way will have made durable
  bool syncing_ = false;
  bool halted_ = false;
  bool told_ = false;  // the node was told something since it has last ended a turn
  std::size_t most_buffered_ = 0;
  bool gathering_ = false;  // between begin() and end()
  std::vector<std::string> addresses_;
  Roster roster_;
  SyncMark mark_;
};

}  // namespace quorate
