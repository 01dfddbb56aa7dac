#include "sim/real/real_clients.h"

#include "sim/real/errors.h"

namespace quorate::cli {

namespace {

constexpr Duration kRedial = milliseconds(5);

}  // namespace

void RealClients::ask(const sim::CourseRequest& request, Time now) {
  Client& client = begin(request, now);
  try {
    if (client.connection) client.connection->try_receive();  // is it over?
  } catch (const ClusterError&) {
    client.connection.reset();
  }
  send(client, now);
}

void RealClients::send(Client& client, Time now) {
  if (now < client.tries_at) return;
  const sim::CourseRequest& request = *client.request;
  try {
    if (!client.connection) client.connection.emplace(leader_, now + kConnects, interrupted_);
    switch (request.op) {
      case sim::OperationKind::set:
        client.connection->send({"SET", request.key, request.value}, client.gives_up_at);
        break;
      case sim::OperationKind::get:
        client.connection->send({"GET", request.key}, client.gives_up_at);
        break;
      case sim::OperationKind::del:
        client.connection->send({"DEL", request.key}, client.gives_up_at);
        break;
      case sim::OperationKind::cas: break;  // of the other profile
    }
    client.is_sent = true;
  } catch (const ClusterError&) {
    client.connection.reset();
    client.tries_at = now + kRedial;
  }
}

void RealClients::poll(Time now) {
  for (Client& client : clients_) {
    if (!client.request) continue;
    if (!client.is_sent) send(client, now);
    if (client.is_sent) {
      try {
        if (const std::optional<RespAnswer> answer = client.connection->try_receive()) {
          end(client, sim::words_of(answer->kind, answer->text, answer->integer));
          continue;
        }
      } catch (const ClusterError&) {
        client.connection.reset();
        end(client, sim::kLost);
        continue;
      }
    }
    if (now < client.gives_up_at) continue;
    client.connection.reset();
    end(client, client.is_sent ? sim::kLost : sim::kNeverSent);
  }
}

}  // namespace quorate::cli
