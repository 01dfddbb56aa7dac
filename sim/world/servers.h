// The servers of a world: how they are made, and what the world can read of their bytes.
//
// As it stands this class knows no format: each write to a peer counts as one message, any of
// whose bytes may be damaged. A kind of node that can read its frames and records overrides the
// hooks, and so lets faults aim at them.
#pragma once

#include <quorate/server.h>

#include <string_view>

#include "sim/spec/scenario.h"
#include "sim/world/held_server.h"
#include "sim/world/observer.h"
#include "sim/world/per_node.h"

namespace quorate::sim {

class World;

class Servers {
 public:
  struct TurnEnd {
    bool has_halted = false;
    Time deadline;
  };

  enum class Copy : std::uint8_t { none, unsynced, durable };

  virtual ~Servers() = default;

  // A process of that node begins.
  virtual HeldServer make(const ServerSettings& settings) = 0;
  // Server::start() has returned; end_turn() follows.
  virtual void started(World& world, NodeId node);
  // Tells the observer of the turn. The result is ignored if the turn was cut short.
  virtual TurnEnd end_turn(World& world, NodeId node, Server& server, Observer& observer);

  // These bytes have just been added to the stream, and their arrival is not scheduled yet.
  virtual void sent(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes);
  // These were written to a connection whose other end is gone.
  virtual void sent_in_vain(World& /*world*/, NodeId /*from*/, NodeId /*to*/,
                            const Stream& /*stream*/, ByteSpan /*bytes*/) {}

  // A part of an answer has left on that socket.
  virtual void answered(World& world, NodeId node, SocketId client);
  // Called only while a fault waits for a moment. `did` is Moment::append or Moment::sync.
  virtual void stored(World& world, NodeId node, Moment did, ByteSpan bytes);
  // The node's turn goes on, but nothing that it does from now on has an effect.
  virtual void cut_short(const World& /*world*/, NodeId /*node*/) {}

  // For servers that have disks and connections of their own. `survives_percent` is the chance of
  // what is not synced, and `noise` is drawn for this loss. stops() follows it, and any other end.
  virtual void loses_power(NodeId /*node*/, std::int64_t /*survives_percent*/, bool /*is_torn*/,
                           std::uint64_t /*noise*/) {}
  virtual void stops(NodeId /*node*/) {}
  virtual void cut(NodeId /*a*/, NodeId /*b*/) {}
  virtual void paused(NodeId /*node*/) {}
  virtual void clock_stepped(NodeId /*node*/, Duration /*by*/) {}

  // For a kind with kWatchedDisks: whether these bytes are anywhere on the node's disk. What it
  // has dropped counts, too, since a snapshot may stand for it; but not for Triggers::newest().
  virtual Copy holds(const World& world, NodeId node, std::string_view bytes) const;

  // For a kind with kLooseMessages: the fault `freeze` has just paused the node for that long.
  virtual void freeze(NodeId /*node*/, Duration /*lasts*/) {}

  // For a kind with kActions. The node is up and not paused, and this is a turn of it.
  virtual void act(NodeId /*node*/, Server& server, Env& env, const Action& action) {
    server.on_action(env, action);
  }
  // The voters that a node reports, which is up; empty: it doesn't say.
  virtual NodeSet voters(NodeId /*node*/) { return 0; }

  // With WorldSettings::gathers, the calls between these two are one turn.
  virtual void begin_gathering(Server& /*server*/, Env& /*env*/) {}
  virtual void end_gathering(Server& /*server*/, Env& /*env*/) {}

 private:
  // Kept between a node's turns, to detect the moments `candidacy` and `election`.
  struct Past {
    Generation led;       // its leads() after the last turn
    NodeSet told = 0;     // the peers that it has written to in this turn
    ByteCount file_size;  // after the last turn in which it wrote to any
  };
  PerNode<Past> past_;
};

}  // namespace quorate::sim
