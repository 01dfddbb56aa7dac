#include "sim/store/real/course_clients.h"

#include <algorithm>

#include "core/posix/monotonic_clock.h"
#include "sim/harness/client/client_recorder.h"
#include "sim/harness/scenario/scenario_names.h"

namespace quorate::cli {

bool CourseClients::is_idle(std::uint32_t client) const {
  return !clients_.contains(client) || clients_.at(client).is_idle;
}

bool CourseClients::all_idle() const {
  return std::all_of(clients_.begin(), clients_.end(),
                     [](const auto& one) { return one.second.is_idle; });
}

void CourseClients::ask(const sim::CourseRequest& request) {
  QUORATE_CHECK(is_idle(request.client), "a client has one request at a time");
  Client& client = clients_[request.client];
  client.request = request;
  client.is_idle = client.is_sent = client.may_have_happened = false;
  client.tries_at = moment();
  client.gives_up_at = client.tries_at + request.time_left.value_or(settings_.timeout);
  if (!request.pinned.is_none() && client.node != request.pinned.value() - 1) {
    client.node = request.pinned.value() - 1;
    client.connection.reset();
  }
  // A client that can't repeat a request first checks its connection. One with a session does not,
  // like the simulated one, which learns of a power failure only by asking.
  try {
    if (client.connection && !client.has_session()) client.connection->try_receive();
  } catch (const ClusterError&) {  // the node has closed it since the last request
    client.connection.reset();
  }
  append_history_line(history_, sim::history_event(request, nullptr, moment()));
  // The simulated client could not connect in time, and has never sent this request.
  if (request.time_left && *request.time_left <= Duration()) return give_up(client);
  advance(client);
}

void CourseClients::poll() {
  for (auto& [number, client] : clients_)
    if (!client.is_idle) advance(client);
}

void CourseClients::advance(Client& client) {
  const Time now = moment();
  try {
    if (client.is_sent) {
      if (const auto answer = client.connection->try_receive()) return receive(client, *answer);
      if (client.has_session() && client.request.pinned.is_none() &&
          now >= client.tries_at + settings_.longest_try)
        return retry(client);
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
  Buffer bytes;
  sim::encode(client.request, bytes);
  client.connection->send_encoded(bytes.bytes(), client.gives_up_at);
  client.is_sent = true;
}

void CourseClients::receive(Client& client, const RespAnswer& answer) {
  client.is_sent = false;
  client.may_have_happened |= answer.is_uncertain();
  const sim::Outcome outcome = sim::outcome_of(answer.view(), client.request);
  if (outcome != sim::Outcome::ok && client.has_session())
    return sim::is_worth_retrying(answer.view()) ? retry(client) : give_up(client);
  end(client, {outcome, answer.view()});
}

void CourseClients::retry(Client& client) {
  constexpr Duration kRetryPause = milliseconds(10);
  if (!client.request.pinned.is_none() || (client.is_sent && !client.has_session()))
    return give_up(client);
  client.may_have_happened |= std::exchange(client.is_sent, false);
  client.connection.reset();
  client.node = (client.node + 1) % settings_.addresses.size();
  client.tries_at = moment() + kRetryPause;
}

void CourseClients::give_up(Client& client) {
  client.connection.reset();
  const bool unknown = (client.may_have_happened || client.is_sent) && client.request.is_write();
  end(client, {unknown ? sim::Outcome::lost : sim::Outcome::error});
}

void CourseClients::end(Client& client, const sim::Answer& answer) {
  const sim::CourseRequest& request = client.request;
  client.is_idle = true;
  append_history_line(history_, sim::history_event(request, &answer, moment()));
  if (request.is_write() && answer.outcome == sim::Outcome::ok)
    done_.push_back({request.session.value(), request.sequence,
                     "client " + std::to_string(request.client + 1) + "'s " +
                         std::string(to_text(request.op)) + " of " + request.key});
  listener_(request, sim::words_of(request, answer));
}

}  // namespace quorate::cli
