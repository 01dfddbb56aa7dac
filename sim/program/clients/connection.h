// A built-in client's TCP connection to a node.
#pragma once

#include "sim/program/clients/transport.h"

namespace quorate::sim::program {

class Connection {
 public:
  Connection(RunSurroundings& around, Party client) : around_(around), client_(client) {}

  // Begins a request. Connects unless it has a usable connection to that place.
  void send(const Endpoint& to, std::string request);
  // Sends what the socket has room for. Socket::in has what has arrived.
  const Socket& exchange();
  void consume(std::size_t count) { network().consume(socket(), count); }
  bool has_sent() const { return has_sent_; }  // any part of the request
  // Returns has_sent().
  bool close();
  // Closes, when no answer has come that could be used.
  Reply give_up(const std::string& why) {
    return close() ? Reply{Reply::Kind::unknown, why} : Reply{Reply::Kind::fail, "no connection"};
  }

 private:
  Network& network() { return around_.kernel().network; }
  Socket& socket() { return network()[socket_]; }

  RunSurroundings& around_;
  Party client_;
  SocketNumber socket_ = 0;
  std::string unsent_;
  bool has_sent_ = false;
};

}  // namespace quorate::sim::program
