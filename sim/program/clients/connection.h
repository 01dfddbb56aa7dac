// A built-in client's TCP connection to a node.
#pragma once

#include "sim/program/clients/transport.h"

namespace quorate::sim::program {

class Connection {
 public:
  Connection(ClientAccess& machines, Party client) : machines_(machines), client_(client) {}

  // Begins a request. Connects, unless there is a usable connection to `to`.
  void send(const Endpoint& to, std::string request);
  // Sends as much of the request as fits, and returns the channel. Throws CannotRun if an answer is
  // too long.
  Channel& exchange();
  // Removes a complete answer of `count` bytes from the input.
  void consume(std::size_t count) { channel_->consume(count); }
  const Endpoint& server() const { return server_; }
  bool has_sent() const { return has_sent_; }  // whether any part of the request was sent
  // Closes the connection, and returns has_sent().
  bool close();
  // Closes the connection when no usable answer has come, and returns the request's outcome.
  Reply give_up(const std::string& why) {
    return close() ? Reply{Reply::Kind::unknown, why} : Reply{Reply::Kind::fail, "no connection"};
  }

 private:
  ClientAccess& machines_;
  Party client_;
  std::unique_ptr<Channel> channel_;  // null while not connected
  Endpoint server_;
  std::string unsent_;
  bool has_sent_ = false;
};

}  // namespace quorate::sim::program
