// A Server that does nothing. In the World, it stands for a node whose programs run on Machines.
#pragma once

#include <quorate/server.h>

namespace quorate::sim::program {

struct IdleServer : Server {
  void start(Env& /*env*/) override {}
  void accepted_peer(Env& /*env*/, SocketId /*socket*/) override {}
  void accepted_client(Env& /*env*/, SocketId /*socket*/) override {}
  void dialed(Env& /*env*/, SocketId /*socket*/, bool /*established*/) override {}
  void readable(Env& /*env*/, SocketId /*socket*/) override {}
  void writable(Env& /*env*/, SocketId /*socket*/) override {}
  void synced(Env& /*env*/, bool /*succeeded*/) override {}
};

}  // namespace quorate::sim::program
