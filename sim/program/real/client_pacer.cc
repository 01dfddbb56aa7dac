#include "sim/program/real/client_pacer.h"

namespace quorate::sim::program::real {

// Paces the request by its counterpart in the simulated run, unless that failed after the last
// fault: holding such a request back could fake a hung cluster.
void ClientPacer::began(Time now, Party party, const Request& request) {
  Client& client = clients_[party];
  client.dialogue.begin_try(request);
  client.has_answer = false;
  last_begin_ = now;
  if (!plan_.paces_clients || waited_in_vain_.us() > 2 * longest_wait_for(system_).us()) return;
  const RecordedRun::Try* model = nullptr;
  for (const RecordedRun::Try& one : plan_.recorded->tries)
    if (one.client == party && one.request == client.dialogue.requests &&
        (model == nullptr || model->ended <= now))
      model = &one;
  if (model == nullptr || model->began > now + milliseconds(system_.failover_ms / 2)) return;
  const auto has_fault = [this](Time from, Time to) {
    return std::ranges::any_of(plan_.scenario.faults, [&](const FaultEntry& fault) {
      return Time(fault.time_us()) > from && Time(fault.time_us()) <= to;
    });
  };
  if (!has_fault(model->ended, now) &&
      (model->end == TryEnd::succeeded || has_fault(now, Time::never()) ||
       (model->end == TryEnd::failed && request.is_asked_once)))
    client.model = model;
}

void ClientPacer::ended(Party client, TryEnd end) {
  clients_[client].model = nullptr;
  answers_ += end == TryEnd::succeeded ? 1 : 0;
}

Time ClientPacer::sent(Time now, Party from, Party to) {
  Client& client = clients_[is_client(from) ? from : to];
  if (client.model == nullptr || !client.dialogue.begins_turn(from)) return now;
  const std::size_t turn = client.dialogue.turns - 1;
  const bool may_wait =
      is_client(from) && turn < client.model->turns.size() && system_.answers_within_ms == 0;
  return may_wait ? std::max(now, client.model->turns[turn]) : now;
}

// An answer must not share its time with the start of a request, which may have come before it.
Time ClientPacer::answer_due(Party party) const {
  const RecordedRun::Try* const model = clients_.at(party).model;
  const bool may_wait =
      model != nullptr && model->end != TryEnd::abandoned && system_.answers_within_ms == 0;
  return std::max(last_begin_ + microseconds(1), may_wait ? model->ended : Time());
}

ClientsNeed ClientPacer::need(Time now, Duration stood) {
  constexpr Duration kLongestWaitForFailure = milliseconds(250);
  ClientsNeed need{.answers = answers_};
  for (auto& [party, client] : clients_) {
    if (client.model == nullptr) continue;
    const RecordedRun::Try& model = *client.model;
    Time due = Time::never();
    if (client.dialogue.turns < model.turns.size() && !client.has_answer && plan_.has_links)
      due = model.turns[client.dialogue.turns];
    else if (model.end != TryEnd::abandoned)
      due = std::max(model.ended, answer_due(party));
    if (due <= now && stood > (model.end == TryEnd::succeeded ? longest_wait_for(system_)
                                                              : kLongestWaitForFailure)) {
      client.model = nullptr;
      waited_in_vain_ = waited_in_vain_ + stood;
    } else {
      need.limit = std::min(need.limit, due);
      need.awaits_success = need.awaits_success || (due <= now && model.end == TryEnd::succeeded);
    }
  }
  return need;
}

}  // namespace quorate::sim::program::real
