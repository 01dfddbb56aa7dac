#include "sim/program/clients/connection.h"

#include <sys/socket.h>

namespace quorate::sim::program {

void Connection::send(const Endpoint& to, std::string request) {
  // A connection that has ended, or has bytes that nobody asked for, is of no more use.
  if (socket_ != 0 && (socket().remote != to || socket().is_read_shut || !socket().in.empty()))
    close();
  unsent_ = std::move(request);
  has_sent_ = false;
  around_.kernel().agenda.stir(client_);
  if (socket_ != 0) return;
  socket_ = network().open(client_, false, true).number;
  // An answer stays in the socket until it is whole, so the buffer is as large as it can be.
  socket().options[{SOL_SOCKET, SO_RCVBUF}] = std::string(sizeof(int), '\x7f');
  network().connect(socket(), to);
}

const Socket& Connection::exchange() {
  Socket& own = socket();
  const std::size_t count = std::min(unsent_.size(), network().room(own));
  if (own.state == Socket::State::open && count > 0) {
    network().send(own, unsent_.substr(0, count));
    unsent_.erase(0, count);
    has_sent_ = true;
  }
  return own;
}

bool Connection::close() {
  if (socket_ != 0) network().close(socket());
  socket_ = 0;
  return has_sent_;
}

}  // namespace quorate::sim::program
