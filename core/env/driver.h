// The driver connects a node to the world: it turns what happens there into the node's events, and
// performs the node's effects. Its three parts are in peer_io.h, client_io.h and disk_io.h.
//
// Each public call is one turn: it takes what has happened, lets the node decide, appends, sends,
// and only then begins a sync, so that a leader ships before its own disk is done. Whoever runs it
// (simulator or poll loop) calls
// - start() once, then the call that fits whenever something happens,
// - time_passed() when next_deadline() has come, after all that has arrived by then was told,
// - facts() after each call, to learn what was decided.
// Several happenings that were learned of together can be told as one turn, between begin() and
// end().
// A driver with its node is a value: it keeps no reference to its Env and can be copied.
#pragma once

#include <quorate/env.h>
#include <quorate/server.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/env/client_io.h"
#include "core/env/disk_io.h"
#include "core/env/peer_io.h"
#include "core/env/start.h"

namespace quorate {

class Driver final : public Server {
 public:
  // So often a turn goes on with clients whose requests had to wait for others; the rest is for the
  // next one. Who always has more to ask would keep the node from all else.
  static constexpr int kMostRounds = 64;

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
    if (!state_.node || halted_) return Time::never();
    if (clients_.may_resume()) [[unlikely]]
      return state_.now;
    return std::min(state_.node->next_deadline(), clients_.shrink_at());
  }
  // What was decided in the last turn.
  const Facts& facts() const { return state_.effects.facts; }
  // The node has stopped for good: it must be started anew, from its disk.
  bool halted() const override { return halted_; }
  std::uint64_t leads() const override {
    return state_.node && state_.node->leads() ? state_.node->log().generation().value() : 0;
  }

  // Its cluster number, with the log's origin as far as that is known (cluster_number.h).
  std::uint64_t cluster() const {
    return state_.node ? state_.node->config().cluster : config_.cluster;
  }
  // Returns the mark that describes the log as it is now. Requires that the file has the whole log,
  // as it does between turns and when a sync begins.
  SyncMark current_mark() const { return disk_.current_mark(state_); }
  // The mark of the last sync that has begun. The caller stores it durably after the log, and only
  // then calls synced(). A mark that can't be stored is a failed sync.
  const SyncMark& sync_mark() const { return disk_.sync_mark(); }
  // Null before the node has started.
  const Node* node() const { return state_.node ? &*state_.node : nullptr; }
  // The most that any connection has held in a buffer at the end of its turn so far, in bytes.
  std::size_t most_buffered() const { return state_.most_buffered; }
  // The memory that the buffers of all connections take up now, in bytes.
  std::size_t buffer_memory() const { return state_.connections.buffer_memory(); }

 private:
  [[gnu::cold, gnu::noinline]] void start_node(Env& env);
  [[gnu::cold, gnu::noinline]] void halt(Env& env);
  // Of the turn before only the facts are left: perform() takes the rest off its lists.
  void begin_turn(Env& env) {
    if (gathering_) return;
    state_.now = env.clock.now();
    state_.effects.facts.clear();
  }
  void read_from(Env& env, Connection& connection);
  [[gnu::noinline]] void end_turn(Env& env);
  // Performs the effects that follow the append. Each may bring about more.
  void perform(Env& env);
  void flush(Env& env, Connection& connection);

  NodeConfig config_;
  DriverState state_;
  PeerIo peers_;
  ClientIo clients_;
  DiskIo disk_;
  bool halted_ = false;
  bool gathering_ = false;  // between begin() and end()
};

}  // namespace quorate
