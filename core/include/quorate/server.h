// The interface for replication code that writes its own frames to sockets, and its own format to a
// file.
//
// Use it to test your framing and recovery against short writes, flipped bits and torn pages.
// quorate/replica.h does the framing and recovery for you, and is the easier way to test a
// protocol.
//
// A Server does all I/O through its Env. One call into the server is a *turn*. A server must use no
// other clock, socket, file, thread or source of randomness, so that a run repeats exactly. Unlike
// a Replica's messages, bytes written to a socket leave at once, whether or not the disk has
// synced.
//
// Clients speak RESP2, as those of Redis do (quorate/resp.h).
#pragma once

#include <quorate/env.h>
#include <quorate/hooks.h>

#include <cstdint>
#include <functional>
#include <memory>

namespace quorate {

class Server : public Inspectable {
 public:
  // Called when the process starts. The file contains what earlier processes wrote, which need not
  // be durable yet.
  virtual void start(Env& env) = 0;
  // Another node or a client has connected.
  virtual void accepted_peer(Env& env, SocketId socket) = 0;
  virtual void accepted_client(Env& env, SocketId socket) = 0;
  // The outcome of Sockets::dial(). The socket has to be closed in either case.
  virtual void dialed(Env& env, SocketId socket, bool established) = 0;
  virtual void readable(Env& env, SocketId socket) = 0;
  virtual void writable(Env& env, SocketId socket) = 0;
  // The outcome of Disk::start_sync(). After a failure the server should halt: as on Linux, later
  // syncs can succeed although data was lost.
  virtual void synced(Env& env, bool succeeded) = 0;
  // Called when next_deadline() is reached.
  virtual void time_passed(Env& /*env*/) {}
  // A spurious wake-up.
  virtual void woken(Env& /*env*/) {}
  // Called when an operator asks for one of Testing::actions.
  virtual void on_action(Env& /*env*/, const Action& /*action*/) {}

  // next_deadline() and halted() are called after each turn.
  virtual Time next_deadline() const { return Time::never(); }
  // Return true to end the process. The simulator starts a new one after a while.
  virtual bool halted() const { return false; }
};

// What a Server is constructed from.
struct ServerSettings {
  NodeId id;
  std::uint32_t members = 0;  // the number of nodes; their ids are 1 to `members`
  std::uint64_t seed = 0;     // for random numbers; differs for each node and each start
  TestHooks* test = nullptr;  // set by test_main(), sweep() and serve(); outlives the server
  // Nodes 1 to `founders` form the first configuration; the others wait to be added.
  std::uint32_t founders = members;
};

using ServerMaker = std::function<std::unique_ptr<Server>(const ServerSettings&)>;

}  // namespace quorate
