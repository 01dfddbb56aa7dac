// The observer of a world: it hears what really happens, as it happens.
//
// The world calls these while a node's turn is under way (appends, replies) and between
// turns (syncs, crashes). Spans are good during the call only. An observer changes nothing in the
// world.
#pragma once

#include <quorate/env.h>

#include <quorate/units.h>

#include "core/base/bytes.h"
#include "core/base/ids.h"

namespace quorate::sim {

// Bytes of a client that have come to a node's machine.
struct ClientBytes {
  std::uint32_t client = 0;
  std::uint32_t pipe = 0;
  SocketId socket;          // the node's end of it
  std::uint64_t up_to = 0;  // so many bytes of the stream have come by now, from its beginning
};

class Observer {
 public:
  virtual ~Observer() = default;
  // These bytes were added at the end of the node's file.
  virtual void appended(NodeId /*node*/, ByteSpan /*bytes*/) {}
  // The node dropped the end of its file.
  virtual void cut(NodeId /*node*/, ByteCount /*size*/) {}
  // The node's file is durable up to there.
  virtual void durable(NodeId /*node*/, ByteCount /*up_to*/) {}
  // The node was paused at the last durable(), and is about to be told of that sync.
  virtual void learns_of_sync(NodeId /*node*/) {}
  // Before that place its file can't be read any more; after a crash it may be an earlier one.
  virtual void dropped(NodeId /*node*/, ByteCount /*before*/) {}
  // The node is gone. This is left of its file, which is durable up to there.
  virtual void crashed(NodeId /*node*/, ByteSpan /*file*/, ByteCount /*durable*/) {}
  // A byte of the node's file was changed behind its back; the file as it is now.
  virtual void damaged(NodeId /*node*/, ByteSpan /*file*/) {}
  virtual void started(NodeId /*node*/) {}
  // The node has stopped itself.
  virtual void halted(NodeId /*node*/) {}
  virtual void turn_ended(NodeId /*node*/) {}

  // The node closes a connection to that peer that works: it is not cut, closed or backed up.
  virtual void hung_up(NodeId /*node*/, NodeId /*peer*/) {}
  // A client's bytes have reached the node's machine.
  virtual void reached(NodeId /*node*/, const ClientBytes& /*come*/, Time /*at*/) {}
  // The node has answered with these bytes, and has more if its socket did not take `all`.
  virtual void answered(NodeId /*node*/, std::uint32_t /*client*/, ByteSpan /*bytes*/,
                        bool /*all*/) {}
};

}  // namespace quorate::sim
