// What does a client ask for, and how is it told? Commands to requests, and replies to RESP.
//
// For the node are SET key value, GET key and DEL key, and
//   CAS key from to     writes `to` where the key has the value `from`: 1, or 0 where it has not;
//   SETNX key value     the same where the key is not there at all, as in Redis;
//   SET key value NX    the same write, answered with OK or nil;
//   INCR key, INCRBY key amount, APPEND key value   as in Redis;
//   ONCE client sequence <any write>   takes effect once, however often it is sent
//                       (protocol/sessions.h); both numbers are 1 to 2^63 - 1. Only in the profile
//                       replicated_log.
// PING, ECHO and QUIT are answered on the spot, and so is what can't be understood. HELLO, COMMAND
// and CLIENT are answered as far as client libraries and redis-cli need them to begin with: a name
// is taken and forgotten, and there are no passwords.
//
// There are no transactions, and only database 0. A client may send on without waiting for the
// refusal of MULTI or SELECT, so what it means for that mode is refused, too (RefusedModes).
//
// A browser that is told to send a form to this port writes lines that would pass for inline
// commands. Each HTTP request has `POST` or `Host:` before its body, and those end the connection
// without a word, as Redis does.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/protocol/effects.h"
#include "core/wire/resp.h"

namespace quorate {

// What the driver has to do with a command.
enum class CommandKind : std::uint8_t {
  request,   // for the node: all below is set as its kind needs it
  answered,  // its answer was appended
  quit,      // likewise, and the connection is to end behind it
  info,      // whoever has the node is to append its info_text()
  hello,     // likewise its hello, and the connection speaks `version` from now on
};

// The modes that a client has asked for in vain, and may believe its connection to be in.
struct RefusedModes {
  bool transaction = false;  // from MULTI to its EXEC or DISCARD
  bool database = false;     // from a SELECT of another one to SELECT 0
};

struct Command {
  CommandKind kind = CommandKind::answered;
  OperationKind request = OperationKind::get;
  std::string_view key;
  std::string_view value;
  std::optional<std::string_view> from = {};
  Once once = {};
  RespVersion version = RespVersion::two;
  std::optional<RefusedModes> modes = {};  // of the connection from now on, if they change
  bool is_set_nx = false;                  // its reply goes through as_set_nx()
};

// `version` is what the connection speaks. Requires at least one argument. The views are those of
// the arguments.
Command read_command(const RespArguments& arguments, RespVersion version, Bytes& answer,
                     RefusedModes modes = {});

// Returns the reply to a compare-and-set as `SET key value NX` gets it: OK or nil for 1 or 0.
Reply as_set_nx(Reply reply);

// `values` is Effects::values; `addresses` is where clients find the nodes, node n at n - 1, as far
// as that is known.
void write_reply(const Reply& reply, ByteSpan values, std::span<const std::string> addresses,
                 RespVersion version, Bytes& to);

}  // namespace quorate
