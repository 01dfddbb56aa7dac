// Your replication code as messages: no sockets, no files, and no clock but this one.
//
// You derive from Replica. It gets each event by a call, and answers by calling its Host. The
// same object runs in the simulator (quorate/test.h) and on real sockets (quorate/serve.h).
//
// What is durable? Nothing that a call sends or answers leaves before all that was appended by the
// end of that call is on the disk. So a replica that appends its vote and sends it is right, in
// either order, and waits for nothing. send_now() is for what may overtake the disk.
//
// Each call is one turn. Nothing else may reach a replica: no other clock, file, socket, thread or
// source of chance. Then a run repeats, to the last byte. A process that ends loses what it held: a
// new object is made, and its start() gets what was on the disk.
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

// A request that waits for its answer. RequestId{} is nobody's: an answer to it goes nowhere, as
// does one to a client that has gone.
struct RequestId {
  std::uint64_t client = 0;
  std::uint64_t number = 0;
  friend auto operator<=>(const RequestId&, const RequestId&) = default;
};

// What a replica may ask for. Good for as long as the replica lives.
//
// Between its calls, as in an invariant or in state(), now() is this node's present time, and
// whatever would act (send, append, answer, ...) is reported as a misuse. In its destructor such
// functions do nothing: the process has ended.
//
// From TestHooks it has applied(), broken(), note(), reached() and sometimes().
class Host : public TestHooks {
 public:
  using Node = std::uint32_t;     // 1 to members(); 0: none
  using Text = std::string_view;  // any bytes; what a replica is handed is good during the call
  using Duration = std::chrono::microseconds;

  virtual Node self() const = 0;
  virtual Node members() const = 0;
  // Nodes 1 to founders() form the first configuration. The others begin empty, and wait for the
  // action "add". It is members() unless Testing::actions has "add".
  virtual Node founders() const { return members(); }
  // Since some moment of this node's own: monotonic, and the same throughout one call.
  virtual Duration now() const = 0;
  // Since 1970. It differs from node to node, and may step forward and back.
  virtual Duration wall_clock() const { return now(); }
  // Drawn from the run's seed, in a test; another one in each life of a node.
  virtual std::uint64_t random() = 0;

  // ---- messages
  // A message arrives whole or not at all; in order with the others to that node, unless the
  // scenario loses some or lets them come late or twice, as the default sweep does. When a
  // connection breaks, the last ones may be lost. Requires another member.
  virtual void send(Node to, Text message) = 0;
  // The same, without waiting for the disk.
  virtual void send_now(Node to, Text message) = 0;
  void send_others(Text message) {
    for (Node to = 1; to <= members(); ++to)
      if (to != self()) send(to, message);
  }

  // ---- the node's own log, on its disk
  // Returns the number of this append in this life: 1, 2, ... A crash keeps all that was durable,
  // and maybe some of the rest, from its beginning: of two appends of one call it may keep the
  // first.
  virtual std::uint64_t append(Text record) = 0;
  // From now on the log is these records; after a crash it is either these or the old ones. For
  // snapshots, and to cut a tail. It counts as one append.
  virtual std::uint64_t replace_log(std::span<const Text> records) = 0;
  std::uint64_t replace_log(const std::vector<std::string>& records) {
    return replace_log(std::vector<Text>(records.begin(), records.end()));
  }
  std::uint64_t replace_log(const std::vector<Text>& records) {
    return replace_log(std::span<const Text>(records));
  }

  // on_timer() is called then. Only the last call counts; Duration::max() is never.
  virtual void wake_after(Duration) = 0;
  // Ends this process when the call is over. It is started again after a while, from its log.
  virtual void stop() = 0;

  // ---- answers: each request gets one
  virtual void answer_ok(const RequestId&) = 0;                          // SET
  virtual void answer_value(const RequestId&, std::optional<Text>) = 0;  // GET; none: there is none
  virtual void answer_count(const RequestId&, std::int64_t) = 0;  // DEL, CAS: 1 if it was done
  virtual void answer_elsewhere(const RequestId&,
                                Node leader = 0) = 0;  // nothing has happened here
  virtual void answer_unknown(const RequestId&) = 0;   // it may have happened, or may yet
  // This replica has no such request. In a test that ends the run and names the request.
  virtual void answer_not_understood(const RequestId&, Text why) = 0;
};

// From Inspectable it has leads(), describe(), state(), explain() and reported_voters(), which are
// worth overriding.
class Replica : public Inspectable {
 public:
  using Node = Host::Node;
  using Text = Host::Text;
  using Duration = Host::Duration;

  // A process has begun. `records` is its log: all that was ever durable, and maybe more.
  virtual void start(Host&, std::span<const Text> records) = 0;
  virtual void on_message(Host&, Node from, Text message) = 0;
  // A client's request as one line, such as `SET k0 v1`; quorate/words.h divides it.
  virtual void on_request(Host&, const RequestId&, Text command) = 0;
  virtual void on_timer(Host&) {}
  // The first `appends` appends of this life are on the disk.
  virtual void on_durable(Host&, std::uint64_t /*appends*/) {}
  // An operator asks for one of Testing::actions.
  virtual void on_action(Host&, const Action&) {}

  // The disk has refused an append or failed a sync. The log is as it was after the first `appends`
  // appends of this life, and the next one has the number `appends` + 1. The messages that waited
  // for the lost appends are dropped, and such answers become answer_unknown(). Return true to go
  // on. Otherwise, or if two syncs in a row fail, the process ends.
  virtual bool on_disk_error(Host&, std::uint64_t /*appends*/) { return false; }
  // In place of start(), if records that were durable can't be read (Testing::survives_damage).
  // Each gap stands for one or more appends, of which any may have been a replace_log(). The gaps
  // are there at every start until replace_log() is called. Return false to refuse the log.
  virtual bool start_damaged(Host&, std::span<const std::optional<Text>> /*records*/) {
    return false;
  }
  // A run has passed, or serve() was interrupted. Close a C library here, and then call
  // Memory::expect_empty(). What would act does nothing, and no other call follows.
  virtual void on_orderly_exit(Host&) {}
};

}  // namespace quorate
