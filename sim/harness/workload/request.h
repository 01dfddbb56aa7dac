// A client's request and its answer: as data, as RESP2, and as events for a listener.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/buffer.h"
#include "core/base/ids.h"
#include "core/wire/resp.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// One request from its beginning to its end, however many tries that takes.
struct Request {
  OperationKind op = OperationKind::get;
  std::string key = {};
  std::string value = {};       // the value to write or append; for an incr, the amount
  std::string from = {};        // for a cas, the expected value
  bool expects_absent = false;  // the cas expects that the key is missing (SETNX)
  // The words of a request of a workload other than registers. `value` is then the whole line, and
  // `op` is set or get.
  std::vector<std::string> words = {};
  bool is_asked_once = false;  // a refusal is a final result, as when a transaction aborts
  bool is_final = false;       // one of the reads that end a run
  bool is_probe = false;       // a write that tests whether `pinned`, or any node, takes writes
  ClientId session = {};       // none: the client uses no session
  std::uint64_t sequence = 0;  // a write's number within its session

  std::uint32_t number = 0;  // counts the requests that have begun, from 0
  std::uint32_t client = 0;  // from 0
  std::uint32_t place = 0;   // the slot in the client's pipeline; each open request has its own
  NodeId pinned = {};        // the only node that may be asked; none: any
  bool stays = false;        // its client keeps to one node, even one that is cut off
  bool is_excused = false;   // may fail: it was too long, hit an overload, or its client hung up
  Time began_at = {};
  Time gives_up_at = {};
  Duration handshake = {};  // how long it has waited for its last connection to be established
  std::uint32_t tries = 0;

  // These four describe the latest try.
  NodeId node = {};
  std::uint32_t pipe = 0;
  std::uint64_t nth = 0;      // its number on its connection, from 1
  std::uint64_t ends_at = 0;  // the offset in the connection's stream at which it ends

  const Operation* listed = nullptr;  // the scenario's operation; null for a drawn request
  bool is_added = false;              // added by a check; not part of the workload

  void set_line(std::string line, bool writes);
  std::optional<std::string_view> expected() const {
    return expects_absent ? std::nullopt : std::optional<std::string_view>(from);
  }
  bool is_write() const { return quorate::is_write(op); }
  bool has_value() const { return quorate::has_value(op); }
  bool is_update() const { return quorate::is_update(op); }
};

enum class Outcome : std::uint8_t {
  ok,       // written, or read; also an update that the key's value did not allow
  timeout,  // the node says that the request may or may not have taken effect
  error,    // the request has had no effect
  lost,     // no answer: the request may or may not have taken effect
};

struct Answer {
  Outcome outcome = Outcome::ok;
  std::optional<RespReply> reply = {};  // none: the client gave up
  NodeId by = {};                       // the node that answered; none: the one that was asked
  // With Outcome::lost: the node has answered a write in words that may well confirm it.
  bool is_ambiguous = false;

  // Returns false if the answer is a sign of an outage.
  bool may_have_served() const { return outcome == Outcome::ok || is_ambiguous; }

  // These require a reply.
  bool has_value() const { return reply->kind == RespKind::bulk; }  // a get found the key
  std::string_view value() const { return has_value() ? reply->text : std::string_view(); }
  bool has_count() const { return reply->kind == RespKind::integer; }
  bool changed() const { return has_count() && reply->integer == 1; }  // a del or cas took effect
  std::string text() const {
    return has_count() ? std::to_string(reply->integer) : std::string(reply->text);
  }
  // Returns the text that follows `ok` in a client program's answer.
  std::string line() const {
    return reply->kind == RespKind::simple && reply->text == "OK" ? "" : text();
  }
};

// Appends the request as RESP2. A write with a session goes inside ONCE.
void encode(const Request& request, Buffer& to);
// Return the request's verb ("SET"), and its whole text ("SET k0 c1.3").
std::string_view verb_of(const Request& request);
std::string text_of(const Request& request);
// Returns the request as a client program gets it: "write k0 c1.3".
std::string line_of(const Request& request);

// Returns whether `reply` is an error or has the right type for `request`.
bool fits(const RespReply& reply, const Request& request);
// Classifies a reply. Never returns Outcome::lost.
Outcome outcome_of(const RespReply& reply);
Outcome outcome_of(const RespReply& reply, const Request& request);
// Returns the result of an update, in the words of sim/harness/linear/string_value.h. Empty if
// `reply` is not such a result.
std::string result_of(const RespReply& reply);
// Returns whether `reply` is an error after which another try, or another node, may succeed.
bool is_worth_retrying(const RespReply& reply);
bool is_overload(const RespReply& reply);

// Observes the clients. A Request keeps its address until ended() returns. An Answer is valid only
// during the call.
class ClientListener {
 public:
  virtual ~ClientListener() = default;
  // A request begins before its client connects, so it may end without any try.
  virtual void began(const Request&) {}
  virtual void sent(const Request&) {}  // each try
  virtual void ended(const Request&, const Answer&) {}
  virtual void closed_by_node(std::uint32_t /*client*/) {}  // disconnected() follows
  virtual void disconnected(std::uint32_t /*client*/) {}
};

}  // namespace quorate::sim
