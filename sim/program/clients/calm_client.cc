#include "sim/program/clients/calm_client.h"

namespace quorate::sim::program {

Reply CalmClient::write(NodeId node, std::string key, std::string value, Duration timeout) {
  return ask(
      {.op = OperationKind::set, .key = std::move(key), .value = std::move(value), .node = node},
      timeout);
}

Reply CalmClient::read(NodeId node, std::string key, Duration timeout) {
  return ask({.key = std::move(key), .node = node}, timeout);
}

Reply CalmClient::ask(const Request& request, Duration timeout) {
  transport_->ask(request);
  std::optional<Reply> reply;
  machines_.wait(timeout, [&] {
    if (!reply) reply = transport_->reply();
    return reply.has_value();
  });
  if (reply) return *reply;
  hang_up();
  return {Reply::Kind::unknown, "no answer"};
}

}  // namespace quorate::sim::program
