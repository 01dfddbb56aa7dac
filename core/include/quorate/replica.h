// The interface for replication code that works with messages and log records, and has no sockets,
// files or clock of its own.
//
// You derive from Replica. Your class gets each event as a method call, and responds by calling its
// Host. The same object runs in the simulator (quorate/test.h) and on real sockets
// (quorate/serve.h).
//
// Durability: the messages and answers of a call are delayed until everything that was appended by
// the end of that call is durable. So a replica may append its vote and send it in either order,
// and need not wait for the disk. Use send_now() for a message that may leave earlier.
//
// One call into the replica is a *turn*. A replica must use no other clock, file, socket, thread or
// source of randomness, so that a run repeats exactly. When a process ends, its memory is lost: a
// new object is constructed, and its start() gets the records that were on the disk.
#pragma once

#include <quorate/hooks.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// Identifies a request that waits for its answer. RequestId{} means "no request". An answer to it
// is discarded, as is an answer to a client that has disconnected.
struct RequestId {
  std::uint64_t client = 0;
  std::uint64_t number = 0;
  friend auto operator<=>(const RequestId&, const RequestId&) = default;
};

// A replica's access to the network, disk, clock and clients. Valid as long as the replica lives.
//
// Between the replica's turns, as in an invariant or in state(), now() returns the node's current
// time, and a function with an effect (send, append, answer, ...) is reported as a misuse. In the
// replica's destructor such functions do nothing, because the process has ended.
//
// Host inherits applied(), broken(), note(), reached() and sometimes() from TestHooks.
class Host : public TestHooks {
 public:
  using Node = std::uint32_t;     // 1 to members(); 0: none
  using Text = std::string_view;  // any bytes; an argument is valid only during the call
  using Duration = std::chrono::microseconds;

  virtual Node self() const = 0;
  virtual Node members() const = 0;
  // Nodes 1 to founders() form the first configuration. The others begin empty, and wait for the
  // action "add". Equals members() unless Testing::actions contains "add".
  virtual Node founders() const { return members(); }
  // Returns the node's monotonic time, whose origin is arbitrary. It is constant during one call.
  virtual Duration now() const = 0;
  // Returns the time since 1970. It differs from node to node, and may step forward and back.
  virtual Duration wall_clock() const { return now(); }
  // Returns a random number. In a test the sequence follows from the run's seed, and is different
  // after each restart of the node.
  virtual std::uint64_t random() = 0;

  // ---- messages
  // Sends `message` to `to`, which must be another member. A message arrives whole or not at all.
  // Messages to one node arrive in order, unless the scenario loses, delays or duplicates some, as
  // the default sweep does. When a connection breaks, its last messages may be lost.
  virtual void send(Node to, Text message) = 0;
  // Like send(), but does not wait for the disk.
  virtual void send_now(Node to, Text message) = 0;
  void send_others(Text message) {
    for (Node to = 1; to <= members(); ++to)
      if (to != self()) send(to, message);
  }

  // ---- the node's own log, on its disk
  // Appends `record`, and returns the number of this append since the process started: 1, 2, ... A
  // crash keeps all durable records, and maybe a prefix of the others. So it may keep only the
  // first of two appends of one call.
  virtual std::uint64_t append(Text record) = 0;
  // Replaces the whole log by `records`, atomically: a crash leaves either the new log or the old
  // one. Use it for snapshots, and to truncate the log. It counts as one append.
  virtual std::uint64_t replace_log(std::span<const Text> records) = 0;
  std::uint64_t replace_log(const std::vector<std::string>& records) {
    return replace_log(std::vector<Text>(records.begin(), records.end()));
  }
  std::uint64_t replace_log(const std::vector<Text>& records) {
    return replace_log(std::span<const Text>(records));
  }

  // Schedules on_timer() after the given delay, replacing any earlier timer. Duration::max()
  // cancels the timer.
  virtual void wake_after(Duration) = 0;
  // Ends this process when the call is over. It is started again after a while, from its log.
  virtual void stop() = 0;

  // ---- answers: each request gets one
  virtual void answer_ok(const RequestId&) = 0;  // SET
  // GET; nullopt: no such key.
  virtual void answer_value(const RequestId&, std::optional<Text>) = 0;
  virtual void answer_count(const RequestId&, std::int64_t) = 0;  // DEL, CAS: 1 if it took effect
  virtual void answer_elsewhere(const RequestId&,
                                Node leader = 0) = 0;  // the request had no effect
  // The request may have taken effect, or may yet.
  virtual void answer_unknown(const RequestId&) = 0;
  // Rejects a request that the replica does not support. In a test, this ends the run with a
  // message that names the request.
  virtual void answer_not_understood(const RequestId&, Text why) = 0;
};

// The base class of your node. It inherits leads(), describe(), state(), explain() and
// reported_voters() from Inspectable, which are worth overriding.
class Replica : public Inspectable {
 public:
  using Node = Host::Node;
  using Text = Host::Text;
  using Duration = Host::Duration;

  // Called when the process starts. `records` is its log: all durable records, and maybe more.
  virtual void start(Host&, std::span<const Text> records) = 0;
  virtual void on_message(Host&, Node from, Text message) = 0;
  // Called with a client's request as one line, such as `SET k0 v1`. quorate/words.h splits it.
  virtual void on_request(Host&, const RequestId&, Text command) = 0;
  virtual void on_timer(Host&) {}
  // Called when the first `appends` appends of this process have become durable.
  virtual void on_durable(Host&, std::uint64_t /*appends*/) {}
  // Called when an operator asks for one of Testing::actions.
  virtual void on_action(Host&, const Action&) {}

  // Called when the disk has refused an append or failed a sync. The log is as it was after the
  // first `appends` appends of this process, and the next append has the number `appends` + 1. The
  // messages that waited for the lost appends are dropped, and the answers that waited become
  // answer_unknown(). Return true to continue. Otherwise, or if two syncs in a row fail, the
  // process ends.
  virtual bool on_disk_error(Host&, std::uint64_t /*appends*/) { return false; }
  // Called instead of start(), if records that were durable can't be read
  // (Testing::survives_damage). Each gap (nullopt) represents one or more appends, of which any may
  // have been a replace_log(). The gaps are there at every start until replace_log() is called.
  // Return false to refuse the log.
  virtual bool start_damaged(Host&, std::span<const std::optional<Text>> /*records*/) {
    return false;
  }
  // Called when a run has passed, or serve() was interrupted. Close a C library here, and then call
  // Memory::expect_empty(). Sends, appends and answers are ignored, and no other call follows.
  virtual void on_orderly_exit(Host&) {}
};

}  // namespace quorate
