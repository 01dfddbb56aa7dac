#include "sim/program/clients/connection.h"

#include "sim/harness/world/cannot_run.h"

namespace quorate::sim::program {

void Connection::send(const Endpoint& to, std::string request) {
  // A connection that has ended, or has bytes that nobody asked for, is of no more use.
  if (channel_ &&
      (server_ != to || channel_->state() != Channel::State::open || !channel_->received().empty()))
    close();
  server_ = to;
  unsent_ = std::move(request);
  has_sent_ = false;
  machines_.wake(client_);
  if (!channel_) channel_ = machines_.connect(client_, to);
}

Channel& Connection::exchange() {
  const std::size_t count = channel_->send(unsent_);
  unsent_.erase(0, count);
  has_sent_ = has_sent_ || count > 0;
  if (channel_->received().size() > kLongestAnswer)
    throw CannotRun("an answer of " + to_text(server_) +
                    " has no end within the client's limit of 4 MiB");
  return *channel_;
}

bool Connection::close() {
  if (channel_) std::exchange(channel_, {})->close();
  return has_sent_;
}

}  // namespace quorate::sim::program
