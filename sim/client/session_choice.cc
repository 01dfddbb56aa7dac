// What does a client with a session do next?
#include "sim/client/names.h"
#include "sim/client/session_clients.h"
#include "sim/world/node_names.h"

namespace quorate::sim {

// Where all are sets there is nothing to draw.
OperationKind SessionClients::draw_kind(const Choice& choice, std::uint32_t client,
                                        std::uint64_t nth) const {
  if (settings_.reads_percent + settings_.deletes_percent + settings_.cas_percent == 0)
    return OperationKind::set;
  const std::uint64_t kind = choice.below(1'000'000, Purpose::client_kind, client, nth);
  const auto within = [](std::uint64_t drawn, std::int64_t percent) {
    return drawn < static_cast<std::uint64_t>(percent);
  };
  if (within(kind % 100, settings_.reads_percent)) return OperationKind::get;
  if (within(kind / 100 % 100, settings_.deletes_percent)) return OperationKind::del;
  return within(kind / 10'000, settings_.cas_percent) ? OperationKind::cas : OperationKind::set;
}

bool SessionClients::choose(World& world, Client& client, Try& to) {
  const std::uint32_t n = index(client);
  const Choice& choice = world.choice();
  client.has_asked_all = client.watches ? writers_ == 0 : client.left == 0;
  if (client.has_asked_all) return false;
  const std::uint64_t nth = client.drawn++;
  SessionOperation& operation = to.operation;
  operation.op = client.only_reads ? OperationKind::get : draw_kind(choice, n, nth);
  if (operation.op != OperationKind::get || (client.only_reads && !client.watches)) --client.left;
  to.key = choice.below(settings_.keys, Purpose::client_key, n, nth);
  name_key(to.key, operation.key);
  operation.from.clear();
  operation.value.clear();
  if (operation.op == OperationKind::cas) {
    operation.from = client.known[to.key];
    if (operation.from.empty()) operation.op = OperationKind::set;  // it knows of nothing there
  }
  if (operation.op == OperationKind::set || operation.op == OperationKind::cas)
    name_value(n, nth, settings_.value_bytes, operation.value);
  return true;
}

// The next of the explicit ones, if its time has come; else an alarm is set for it.
bool SessionClients::choose_explicit(World& world, Client& client, SessionOperation& operation) {
  const std::vector<Operation>& operations = *settings_.operations;
  const auto mine = static_cast<std::int64_t>(index(client)) + 1;
  while (client.next_operation < operations.size() &&
         operations[client.next_operation].client != mine)
    ++client.next_operation;
  client.has_asked_all = client.next_operation == operations.size();
  if (client.has_asked_all) return false;
  const Operation& next = operations[client.next_operation];
  const bool is_alone = !next.node.empty() || !client.pinned.is_none();
  if (is_alone && !client.line.empty()) return false;
  const Time at = Time() + milliseconds(next.at_ms);
  if (world.now() < at) {
    if (client.called_at != at) world.set_alarm(at, kAlarms + 2 * index(client));
    client.called_at = at;
    return false;
  }
  ++client.next_operation;
  operation.op = next.op;
  operation.key = next.key;
  operation.value = next.value;
  operation.from = next.from;
  client.pinned = topology_of(Profile::replicated_log).node_named(next.node);
  return true;
}

}  // namespace quorate::sim
