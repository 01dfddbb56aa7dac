// What happens to a node, and what does it want done? The two sides of Node::step.
//
// Events are what the world tells a node; effects are what the node asks of the world. Bytes for
// the file are not listed among the effects: they are what the log's mirror has grown by. Effects
// add up over the steps of a turn and are performed at its end, appends first.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/base/operations.h"
#include "core/base/push.h"
#include "core/log/record_format.h"
#include "core/protocol/facts.h"
#include "core/wire/message.h"

namespace quorate {

// Which request of which session? A write that has both numbers takes effect once, however often it
// comes (sessions.h). Client 0: of none.
struct Once {
  ClientId client;
  std::uint64_t sequence = 0;
  bool is_none() const { return client.is_none(); }
};

// What a write came to when it was applied: its answer.
struct WriteResult {
  ReplyKind kind = ReplyKind::ok;
  std::uint64_t count = 0;  // for count; for no_session: one may begin above that number
};

// ---- events

// A peer that is one of us has said hello; what was connected to it before is gone.
struct PeerConnected {
  NodeId peer;
  Generation generation;
  Hello hello;
};
// The connection to the peer is over, or a dial came to nothing.
struct PeerGone {
  NodeId peer;
};
// `records` is valid during the step only.
struct PeerSaid {
  NodeId peer;
  const Message& message;
  ByteSpan records;
};
// All of the file up to there is durable.
struct Synced {
  ByteCount up_to;
  bool has_loss = true;  // The mark of this sync has the Loss that the node has now.
};
struct SyncFailed {};
// The disk is full: the file ends there, and what the log had beyond is not in it. The node takes
// back the sends that rest on it, so none of this turn's may have left yet.
struct AppendRefused {
  ByteCount end;
};
// Would the disk take that many bytes? An effect, which RoomChecked answers in the same turn.
struct RoomQuery {
  NodeId asker;  // a leader, or this node itself
  ByteCount bytes;
};
struct RoomChecked {
  RoomQuery query;
  bool has_room = false;
};
struct DeadlinePassed {};
struct ClientRequest {
  ClientId client;
  std::uint64_t sequence = 0;  // of the request on its connection: 1, 2, ...
  OperationKind kind = OperationKind::get;
  std::string_view key;
  std::string_view value;
  std::optional<std::string_view> from = {};  // of a cas: what must be there; none: nothing
  Once once = {};                             // of a write, in the profile replicated_log
  Duration waited{};                          // for its turn on its connection, since it arrived
  Duration uncounted{};                       // the part of `waited` that its timeout leaves out
};
// All that has come in this turn was told: now is the time to ship it together.
struct TurnEnded {};

// ---- effects

// A message, with the log's bytes [from, to) behind it, or a part of Effects::payloads.
struct Send {
  NodeId to;
  Message message;
  ByteCount from_byte;
  ByteCount to_byte;
  std::size_t payload_at = 0;
  std::size_t payload_size = 0;
};

struct Reply {
  ClientId client;
  std::uint64_t sequence = 0;
  ReplyKind kind = ReplyKind::ok;
  std::uint64_t count = 0;   // as in WriteResult; for not_leader: who leads, 0: that is not known
  std::size_t value_at = 0;  // for value: a part of Effects::values
  std::size_t value_size = 0;
  bool is_read = false;  // for timeout: of a read, which has no fate
};

struct Effects {
  std::vector<Send> sends;
  std::vector<Reply> replies;
  Bytes values;
  Bytes payloads;
  std::vector<NodeId> dials;
  std::vector<NodeId> hang_ups;
  std::vector<RoomQuery> room_queries;
  ByteCount drop_head;  // of the file nothing before that place is needed; none: nothing new
  Facts facts;
  bool halt = false;  // this node's word is worth nothing any more: stop it

  void clear() {
    sends.clear();
    replies.clear();
    values.clear();
    payloads.clear();
    dials.clear();
    hang_ups.clear();
    room_queries.clear();
    drop_head = ByteCount();
    facts.clear();
    halt = false;
  }
  void note(FactKind kind, NodeId peer, Lsn lsn, std::uint64_t a = 0, std::uint64_t b = 0) {
    push(facts, {kind, peer, lsn, a, b});
  }
  void note(Unknown what, NodeId peer, Lsn lsn = {}, ByteCount offset = {}) {
    note(FactKind::unknown_format, peer, lsn, static_cast<std::uint64_t>(what), offset.value());
  }
  void reply(const Reply& to) { push(replies, to); }
  // Notes and answers that nothing was done, or for `deposed` that nobody knows; `lsn` is of the
  // request's record, if it has one.
  void refuse(ClientId client, std::uint64_t sequence, const WriteResult& why, Lsn lsn = {}) {
    note(FactKind::request_refused, NodeId(), lsn, static_cast<std::uint64_t>(why.kind),
         client.value());
    reply({client, sequence, why.kind, why.count});
  }
  // The connection to that one is to be over.
  [[gnu::cold, gnu::noinline]] void hang_up(NodeId peer) { hang_ups.push_back(peer); }
};

}  // namespace quorate
