#include "sim/program/clients/connection.h"

#include "sim/run/cannot_run.h"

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
  constexpr std::size_t kMostPieces = 100'000;
  const std::size_t count = channel_->send(unsent_);
  unsent_.erase(0, count);
  has_sent_ = has_sent_ || count > 0;
  const std::size_t size = channel_->received().size();
  if (size > std::exchange(received_, size)) ++pieces_;
  if (size > kLongestAnswer || pieces_ > kMostPieces)
    throw CannotRun("an answer of " + to_text(server_) +
                    " has no end within the client's limit of " +
                    (size > kLongestAnswer ? "4 MiB" : "100,000 pieces"));
  return *channel_;
}

void Connection::consume(std::size_t count) {
  channel_->consume(count);
  received_ = pieces_ = 0;
}

bool Connection::close() {
  if (channel_) std::exchange(channel_, {})->close();
  return has_sent_;
}

}  // namespace quorate::sim::program
