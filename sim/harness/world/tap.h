// Observes the servers' activity, for the run's digest and for faults that wait for a Moment.
//
// The base class knows no format: each write to a peer counts as one message, any of whose bytes
// may be damaged. A kind of node that can parse its frames and records defines a subclass.
#pragma once

#include <quorate/server.h>

#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/observer.h"
#include "sim/harness/world/per_node.h"

namespace quorate::sim {

class World;

class Tap {
 public:
  struct TurnEnd {
    bool has_halted = false;
    Time deadline;
  };

  virtual ~Tap() = default;

  // Called before the node's server handles an event, or ends a gathered turn.
  virtual void will_call(const World& /*world*/, NodeId /*node*/) {}
  // Called after Server::start() returns, and before end_turn().
  virtual void started(World& world, NodeId node);
  // Called at the end of a turn, in which the node handled one event, to report it to `observer`.
  // The result is ignored after cut_short().
  virtual TurnEnd end_turn(World& world, NodeId node, Server& server, Observer& observer);
  // With WorldSettings::gathers, the calls between these two are one turn.
  virtual void begin_gathering(Server& /*server*/, Env& /*env*/) {}
  virtual void end_gathering(Server& /*server*/, Env& /*env*/) {}
  // A fault was injected during the node's turn, so the rest of that turn has no effect.
  virtual void cut_short(const World& /*world*/, NodeId /*node*/) {}

  // Called after `bytes` are appended to the stream, and before their arrival is scheduled.
  virtual void sent(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes);
  // Called for bytes that were written to a connection whose other end is gone.
  virtual void sent_in_vain(World& /*world*/, NodeId /*from*/, NodeId /*to*/,
                            const Stream& /*stream*/, ByteSpan /*bytes*/) {}
  // Called when the node writes part of an answer to the socket `client`.
  virtual void answered(World& world, NodeId node, SocketId client);
  // Called only while a fault waits for a moment. `did` is Moment::append or Moment::sync.
  virtual void stored(World& world, NodeId node, Moment did, ByteSpan bytes);

 private:
  // Kept between a node's turns, to detect the moments `candidacy` and `election`.
  struct Past {
    Generation led;       // its leads() after the last turn
    NodeSet told = 0;     // the peers that it has written to in this turn
    ByteCount file_size;  // the size after the last turn in which it wrote to a peer
  };
  PerNode<Past> past_;
};

}  // namespace quorate::sim
