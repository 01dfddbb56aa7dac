#include "sim/real/course_clients.h"

#include <algorithm>

#include "core/posix/monotonic_clock.h"
#include "sim/scenario/scenario_names.h"

namespace quorate::cli {

namespace {

using reports::HistoryEvent;
using reports::HistoryF;
using reports::HistoryType;
using sim::OperationKind;

constexpr Duration kRetryPause = milliseconds(10);

bool is_write(const sim::CourseRequest& request) { return request.op != OperationKind::get; }

std::vector<std::string_view> command_of(const sim::CourseRequest& request) {
  switch (request.op) {
    case OperationKind::get: return {"GET", request.key};
    case OperationKind::set: return {"SET", request.key, request.value};
    case OperationKind::del: return {"DEL", request.key};
    case OperationKind::cas: break;
  }
  return {"CAS", request.key, request.from, request.value};
}

HistoryEvent event_of(const sim::CourseRequest& request, HistoryType type) {
  HistoryEvent event;
  event.process = request.client - 1;
  event.type = type;
  event.f = request.op == OperationKind::get   ? HistoryF::read
            : request.op == OperationKind::cas ? HistoryF::cas
                                               : HistoryF::write;
  event.key = request.key;
  if (request.op == OperationKind::set || request.op == OperationKind::cas)
    event.value = request.value;
  event.from = request.from;
  event.time_us = moment().us();
  return event;
}

}  // namespace

bool CourseClients::is_idle(std::uint32_t client) const {
  return !clients_.contains(client) || clients_.at(client).request == nullptr;
}

bool CourseClients::all_idle() const {
  return std::all_of(clients_.begin(), clients_.end(),
                     [](const auto& one) { return one.second.request == nullptr; });
}

void CourseClients::ask(const sim::CourseRequest& request) {
  QUORATE_CHECK(is_idle(request.client), "a client has one request at a time");
  Client& client = clients_[request.client];
  client.request = &request;
  client.is_sent = client.may_have_happened = false;
  client.tries_at = moment();
  client.gives_up_at = client.tries_at + settings_.patience;
  if (is_write(request)) ++client.sequence;
  if (!request.node.is_none() && client.node != request.node.value() - 1) {
    client.node = request.node.value() - 1;
    client.connection.reset();
  }
  // A client that can't repeat a request first checks its connection. One with a session does not,
  // like the simulated one, which learns of a power failure only by asking.
  try {
    if (client.connection && !settings_.has_session) client.connection->try_receive();
  } catch (const ClusterError&) {  // the node has closed it since the last request
    client.connection.reset();
  }
  append_history_line(history_, event_of(request, HistoryType::invoke));
  advance(client);
}

void CourseClients::poll() {
  for (auto& [number, client] : clients_)
    if (client.request != nullptr) advance(client);
}

void CourseClients::advance(Client& client) {
  const Time now = moment();
  try {
    if (client.is_sent) {
      if (const auto answer = client.connection->try_receive()) return receive(client, *answer);
    }
    if (!client.is_sent && client.tries_at <= std::min(now, client.gives_up_at))
      return send(client);
    if (now >= client.gives_up_at) give_up(client);
  } catch (const ClusterError&) {
    retry(client);
  }
}

void CourseClients::send(Client& client) {
  if (!client.connection)
    client.connection.emplace(settings_.addresses[client.node], settings_.interrupted);
  const std::string session = std::to_string(client.request->client);
  const std::string sequence = std::to_string(client.sequence);
  std::vector<std::string_view> words = command_of(*client.request);
  if (settings_.has_session && is_write(*client.request))
    words.insert(words.begin(), {"ONCE", session, sequence});
  Bytes bytes;
  encode_request(bytes, words);
  client.connection->send_encoded(bytes, client.gives_up_at);
  client.is_sent = true;
}

void CourseClients::receive(Client& client, const RespAnswer& answer) {
  const sim::CourseRequest& request = *client.request;
  const std::string words = sim::words_of(answer.kind, answer.text, answer.integer);
  client.is_sent = false;
  client.may_have_happened |= answer.is_uncertain();
  if (answer.kind == RespKind::error) {
    if (settings_.has_session)
      return answer.is_uncertain() || answer.is_refusal() ? retry(client) : give_up(client);
    const HistoryType type = client.may_have_happened ? HistoryType::info : HistoryType::fail;
    return end(client, event_of(request, type), words);
  }
  HistoryEvent event = event_of(request, HistoryType::ok);
  if (answer.kind == RespKind::bulk) event.value = answer.text;
  if (request.op == OperationKind::del) event.found = answer.integer == 1;
  if (request.op == OperationKind::cas) event.swapped = answer.integer == 1;
  if (is_write(request))
    done_.push_back({request.client, client.sequence,
                     "client " + std::to_string(request.client) + "'s " +
                         std::string(sim::to_text(request.op)) + " of " + request.key});
  end(client, event, words);
}

void CourseClients::retry(Client& client) {
  if (!client.request->node.is_none() || (client.is_sent && !settings_.has_session))
    return give_up(client);
  client.may_have_happened |= std::exchange(client.is_sent, false);
  client.connection.reset();
  client.node = (client.node + 1) % settings_.addresses.size();
  client.tries_at = moment() + kRetryPause;
}

void CourseClients::give_up(Client& client) {
  client.connection.reset();
  const bool unknown = (client.may_have_happened || client.is_sent) && is_write(*client.request);
  const char* words = unknown ? sim::kUnknown : sim::kRefused;
  if (!settings_.has_session) words = client.is_sent ? sim::kLost : sim::kNeverSent;
  end(client, event_of(*client.request, unknown ? HistoryType::info : HistoryType::fail), words);
}

void CourseClients::end(Client& client, const HistoryEvent& event, const std::string& words) {
  append_history_line(history_, event);
  listener_(*std::exchange(client.request, nullptr), words);
}

}  // namespace quorate::cli
