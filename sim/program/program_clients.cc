#include "sim/program/program_clients.h"

#include <algorithm>

#include "reports/words.h"
#include "sim/check/eventually_serves.h"
#include "sim/json/wording.h"
#include "sim/program/operator.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

// A deposed leader may go on serving for several failovers, and still have what the others lost.
constexpr std::int64_t kFailoversBeforeAudit = 6;
constexpr std::int64_t kFailoversBeforeReads = 3;  // if no write has to be found
constexpr const char* kMissingKey = "missing";

Duration times(Duration duration, std::int64_t numerator, std::int64_t denominator = 1) {
  return microseconds(duration.us() * numerator / denominator);
}

// So that a sweep counts like failures together. The line in "client.c:12" stays.
std::string without_numbers(std::string_view words) {
  const std::size_t said = words.find("; it has said"), place = words.find(" on client-");
  std::string result(words.substr(0, said));
  result.erase(place, words.find(' ', place + 4) - place);
  for (std::size_t at = said; at < words.size();) {
    const std::size_t end = std::min(words.find_first_not_of("0123456789", at), words.size());
    const bool is_line = words[at - 1] == ':' && words[at - 2] >= 'a';
    result += end > at && !is_line ? "N" : words.substr(at, std::max<std::size_t>(end - at, 1));
    at = std::max(end, at + 1);
  }
  return result;
}

Answer answer_of(const Request& request, const Reply& reply) {
  if (reply.kind == Reply::Kind::fail) return {Outcome::error};
  if (reply.kind == Reply::Kind::unknown)
    return {request.is_write() ? Outcome::lost : Outcome::error};
  if (request.op == OperationKind::set) return {Outcome::ok, RespReply{RespKind::simple, "OK"}};
  if (request.op == OperationKind::cas)
    return {Outcome::ok, RespReply{RespKind::integer, {}, reply.kind == Reply::Kind::ok ? 1 : 0}};
  return {Outcome::ok, reply.text ? RespReply{RespKind::bulk, *reply.text} : RespReply()};
}

}  // namespace

void ProgramClients::join(RunSurroundings& around, Checker& checker, const Scenario& scenario) {
  *this = {};
  around_ = &around;
  around.is_timed = [this] { return is_timed(); };
  checker_ = &checker;
  reads_at_end_ = scenario.reads_at_end;
  recover_within_ = milliseconds(scenario.recover_within_ms);
}

void ProgramClients::begin(World& world, const ClientsSettings& settings,
                           std::initializer_list<ClientListener*> listeners) {
  world_ = &world;
  settings_ = settings;
  settings_.clients = std::min(settings.clients, static_cast<std::uint32_t>(system().max_clients));
  listeners_ = listeners;
  std::erase(listeners_, nullptr);
  clients_.resize(settings_.clients);
  for (std::uint32_t n = 0; n < settings_.clients; ++n) {
    Client& client = clients_[n];
    client.number = client.request.client = n;
    client.script.begin(settings_, n);
    client.asker = make_asker(*around_, kFirstClient + n);
    client.request.node = NodeId(1 + static_cast<Party>(draw(client, world.node_count())));
    client.patience = times(settings.write_timeout, draw(client, 4) == 0 ? 1 : 4, 4);
    client.idles = draw(client, 4) == 0;
    if (system().answers_within_ms > 0)
      client.patience = milliseconds(system().answers_within_ms) + microseconds(1);
    else if (draw(client, 2) == 0 &&
             !(system().has_requests && kFirstClient + n == Operator::kMachine))
      around_->place_client(kFirstClient + n, client.request.node.value());
    wake(client, Phase::resting, microseconds(static_cast<std::int64_t>(draw(client, 1000))));
  }
}

std::uint64_t ProgramClients::draw(Client& client, std::uint64_t bound) const {
  return world_->choice().below(bound, Purpose::program_client, client.number, client.draws++);
}

void ProgramClients::wake(Client& client, Phase phase, Duration after) {
  client.phase = phase;
  client.wakes_at = world_->now() + after;
  world_->set_alarm(client.wakes_at, kAlarms + client.number);
}

bool ProgramClients::all_done() const {
  return std::ranges::all_of(clients_, [](const Client& one) { return one.phase == Phase::done; });
}

void ProgramClients::write_once_more() {
  audit_.reset();  // a fault that waited for a moment has struck during it
  clients_.front().script.add_write();
  wake(clients_.front(), Phase::resting, {});
}

void ProgramClients::happened(const Happening& event) {
  Client& client = clients_[event.what - kAlarms];
  if (client.wakes_at != world_->now()) return;
  client.wakes_at = Time::never();
  if (client.phase == Phase::resting) {
    take_next(client);
  } else if (client.phase == Phase::pausing) {
    try_once(client);
  } else if (client.phase == Phase::asking) {
    check_answer_time(client);
    if (client.tried_at >= patient_from_) ++client.timeouts;
    if (client.tried_at >= patient_from_ && world_->now() >= client.tried_at + client.patience)
      client.patience = std::clamp(longest_try_, client.patience, times(client.patience, 2));
    hear(client, {client.asker->hang_up() ? Reply::Kind::unknown : Reply::Kind::fail, "no answer"});
  }
  around_->arm();
}

void ProgramClients::look(Party machine) {
  Client& client = clients_[machine - kFirstClient];
  if (client.phase != Phase::asking) return;
  if (const std::optional<Reply> reply = client.asker->reply()) hear(client, *reply);
}

// A program that has made no socket yet does not depend on the nodes, so it would end again.
void ProgramClients::has_ended(Party machine, const Exit& exit) {
  std::string& words = clients_[machine - kFirstClient].last_exit;
  words = around_->hearsay.words_of(machine, exit);
  around_->hearsay.last_lines.erase({machine, exit.command});
  around_->tell(machine, words);
  if (exit.status != 0) ++failures_[without_numbers(words)];
  if (is_on_trial() && !is_ready_ && exit.status != 0 &&
      !around_->kernel().machines.at(machine).has_used_network)
    throw CannotRun(std::string(kFaultyClient) + "before it has tried to reach a node, " + words +
                    around_->hearsay.caveat());
}

// ---- asking

// A client that has drawn a node without power hears nothing, however long it waits. So while a
// node is down, long tries must not use up the time for recovery: short ones come between them.
Duration ProgramClients::patience_now(const Client& client) const {
  constexpr std::uint32_t kTriesPerLongOne = 8;
  bool is_one_down = false;
  for (Party n = 1; n <= world_->node_count(); ++n)
    is_one_down = is_one_down || !world_->is_up(NodeId(n));
  if (!is_one_down || world_->now() < patient_from_ ||
      (client.timeouts + 1) % kTriesPerLongOne == 0)
    return client.patience;
  const Duration brief = times(settings_.write_timeout, 1, client.timeouts == 0 ? 1 : 4);
  return std::clamp(
      brief, std::min(client.patience, milliseconds(system().answers_within_ms) + microseconds(1)),
      client.patience);
}

void ProgramClients::take_next(Client& client) {
  Request& request = client.request;
  const bool others_write = std::ranges::any_of(clients_, [](const Client& other) {
    return other.phase != Phase::done && !other.script.only_reads();
  });
  if (audit_ ? unread_.empty() : client.script.is_over(others_write)) {
    client.phase = Phase::done;
    return;
  }
  if (audit_) {
    request.op = OperationKind::get;
    request.key = unread_.front().key;
    request.value.clear();
    audit_ = {world_->now() + recover_within_};
  } else {
    client.script.take(world_->choice(), request);
    if (!system().is_linearizable && !request.is_write()) return wake(client, Phase::resting, {});
    // With both promises, every other write is left alone until the end.
    client.has_own_key = system().keeps_writes && request.op == OperationKind::set &&
                         (!system().is_linearizable || draw(client, 2) == 0);
    const std::uint64_t shared_keys = system().is_linearizable ? settings_.keys : 0;
    if (client.has_own_key) request.key = 'k' + std::to_string(shared_keys + keys_written_++);
  }
  request.tries = 0;
  request.has_begun = true;
  client.request_number = requests_begun_++;
  request.began_at = world_->now();
  for (ClientListener* listener : listeners_) listener->began(request);
  try_once(client);
}

void ProgramClients::try_once(Client& client) {
  ++client.request.tries;
  client.request.nth = 1;
  client.tried_at = world_->now();
  client.last_exit.clear();
  for (ClientListener* listener : listeners_) listener->sent(client.request);
  client.asker->ask(client.request);
  wake(client, Phase::asking, patience_now(client));
}

// The audit does not wait for a node that is gone.
void ProgramClients::move_on(Client& client) {
  NodeId& node = client.request.node;
  for (std::uint32_t left = world_->node_count(); left > 0; --left) {
    node = NodeId(node.value() % world_->node_count() + 1);
    if (!audit_ || world_->is_up(node)) return;
  }
}

void ProgramClients::hear(Client& client, const Reply& reply) {
  if (is_on_trial()) check_value(client.request, reply);
  const bool is_answered = reply.kind <= Reply::Kind::no;
  if (is_answered) client.timeouts = 0;
  if (!is_answered)
    failing_since_ = std::min(failing_since_, client.tried_at);
  else if (audit_ || client.request.is_write())
    failing_since_ = Time::never();
  if (!is_answered)
    around_->tell(
        kFirstClient + client.number,
        (reply.kind == Reply::Kind::fail ? "fail: " : "unknown: ") + reply.text.value_or(""));
  const bool is_harmless = reply.kind == Reply::Kind::fail || !client.request.is_write();
  const bool tries_again = audit_
                               ? audit(client, reply)
                               : !is_answered && is_harmless &&
                                     world_->now() < client.request.began_at + times(failover(), 4);
  if (!tries_again) return end(client, reply);
  move_on(client);
  wake(client, Phase::pausing, times(failover(), 1, 16));
}

void ProgramClients::end(Client& client, const Reply& reply) {
  const Request& request = client.request;
  const Answer answer = answer_of(request, reply);
  for (ClientListener* listener : listeners_) listener->ended(request, answer);
  Duration rest = audit_ ? Duration() : settings_.think;
  if (client.script.watches()) rest = std::max(rest, times(failover(), 1, 10));
  if (answer.outcome != Outcome::ok) {
    move_on(client);
    rest = std::max(rest, times(failover(), 1, 4));
    // A cluster that is still starting does not use up the workload.
    if (!is_ready_ && request.is_write() && world_->now() < Time() + recover_within_)
      client.script.add_write();
  } else if (!audit_ && client.has_own_key) {
    unread_.push_back({request.key, request.value, world_->now(), client.request_number});
  } else if (!audit_) {
    client.script.learn(request, answer);
    if ((reads_at_end_ || system().keeps_writes) &&
        std::ranges::count(unread_, request.key, &FinalRead::key) == 0)
      unread_.push_back({request.key});
  }
  if (answer.outcome == Outcome::ok && request.is_write()) {
    world_->triggers().confirm(request.value);
    is_ready_ = true;
    has_abandoned_ = false;
    if (system().leader.empty() && !around_->last_to_answer.is_none())
      around_->hearsay.leads(around_->last_to_answer);
  }
  if (client.idles && !audit_ && draw(client, 8) == 0)
    rest = times(failover(), 1 + static_cast<std::int64_t>(draw(client, 4)));
  wake(client, Phase::resting, rest);
}

// ---- the promises

void ProgramClients::violate(const About& check, std::string sentence,
                             std::vector<std::uint32_t> requests) {
  checker_->verdict().violate(
      {check.name, check.clause, std::move(sentence), world_->now(), std::move(requests)});
}

// To skip nothing for all of `recover_within_ms` would take too long. A stretch in its middle lets
// a loop that only seems to wait come to its end.
bool ProgramClients::is_timed() const {
  constexpr Duration kStretch = milliseconds(2000);
  if (system().answers_within_ms > 0 &&
      std::ranges::count(clients_, Phase::asking, &Client::phase) > 0)
    return true;
  if (!must_recover_) return false;
  Time since = failing_since_;
  for (const Client& client : clients_)
    if (client.phase == Phase::asking) since = std::min(since, client.tried_at);
  if (since == Time::never()) return false;
  const Time middle = std::max(since, patient_from_) + times(recover_within_, 1, 2);
  return world_->now() >= middle && world_->now() < middle + kStretch;
}

void ProgramClients::check_answer_time(const Client& client) {
  if (system().answers_within_ms == 0 || std::exchange(has_abandoned_, true)) return;
  for (Party n = 1; n <= world_->node_count(); ++n) {
    const NodeId node(n);
    const SimDisk& disk = world_->disk(node);
    const Time well_from =
        std::max({around_->started_at[node] + failover(), world_->paused_until(node),
                  disk.slow_until + microseconds(disk.slow_us)});
    const System::Node& asked = system().nodes[client.request.node.value() - 1];
    const bool may_be_asked = asked.resp_port == 0 || system().shares_localhost ||
                              asked.resp_host == to_text(address_of(n));
    if (may_be_asked && (!world_->is_up(node) || well_from > client.tried_at)) return;
  }
  violate(kAnswersInTime,
          "no answer to " + reading::in_quotes(text_of(client.request)) + " within " +
              std::to_string(system().answers_within_ms) + " ms",
          {client.request_number});
}

// Only the checker can tell whether a value is stale. One that nobody wrote is a slip of the
// client.
void ProgramClients::check_value(const Request& request, const Reply& reply) {
  if (request.is_write()) written_.emplace(request.key, request.value);
  if (request.is_write() || reply.kind != Reply::Kind::ok || !reply.text ||
      written_.contains({request.key, *reply.text}))
    return;
  const auto write = written_.lower_bound({request.key, ""});
  throw CannotRun(std::string(kFaultyClient) + "even without faults it reads " +
                  reading::in_quotes(*reply.text) +
                  (write != written_.end() && write->first == request.key
                       ? " for a value like " + reading::in_quotes(write->second)
                       : " for a key that has no value; the answer to that is a bare `ok`"));
}

bool ProgramClients::ask_at_end() {
  if (audit_ || unread_.empty()) return false;
  if (reads_at_end_) unread_.push_back({kMissingKey});
  audit_ = Audit{world_->now()};
  for (Client& client : clients_) client.asker->hang_up();
  around_->arm();
  clients_.front().patience = std::max(clients_.front().patience, settings_.write_timeout);
  wake(clients_.front(), Phase::resting,
       times(failover(), system().keeps_writes ? kFailoversBeforeAudit : kFailoversBeforeReads));
  return true;
}

// Returns whether to ask again. A client that says `fail` to every read may just not have any.
bool ProgramClients::audit_any(const Client& client, const Reply& reply) {
  constexpr std::uint32_t kTriesPerNode = 8;
  if (reply.kind == Reply::Kind::ok) {
    unread_.pop_front();
    return false;
  }
  if (client.request.tries < kTriesPerNode * world_->node_count()) return true;
  if (is_on_trial() && (reply.kind != Reply::Kind::fail || client.request.key == kMissingKey))
    throw CannotRun(std::string(kFaultyClient) + "even without faults it can't read a key that " +
                    (client.request.key == kMissingKey ? "has no value: " : "was written: ") +
                    (client.last_exit.empty() ? reading::shown(reply.text.value_or(""), 200)
                                              : client.last_exit));
  unread_.erase(unread_.begin(), is_on_trial() ? unread_.end() : unread_.begin() + 1);
  return false;
}

// Returns whether to ask again. One node may lag, so the write is lost only if several tries miss
// it: a resp:// client asks each node three times, and the user's own is started anew for each.
bool ProgramClients::audit(Client& client, const Reply& reply) {
  const FinalRead& write = unread_.front();
  if (write.value.empty()) return audit_any(client, reply);
  const bool is_answered = reply.kind == Reply::Kind::ok;
  if (is_answered && reply.text == write.value) {
    unread_.pop_front();
    return false;
  }
  if (world_->now() < patient_from_ + times(failover(), kFailoversBeforeAudit)) {  // a late fault
    audit_ = {world_->now() + recover_within_};
    client.request.tries = 0;
    return true;
  }
  audit_->is_denied = audit_->is_denied || is_answered;
  const bool is_overdue = world_->now() > audit_->overdue_at;
  const bool has_asked_all = client.request.tries >= 3 * world_->node_count();
  if (is_answered) client.asker->hang_up();
  if (audit_->is_denied && (has_asked_all || is_overdue))
    violate(kKeepsWrites,
            "the write of " + reading::in_quotes(write.key) + " was confirmed at " +
                reports::virtual_time(write.at.us()) + ", and is lost",
            {write.request_number, client.request_number});
  else if (is_overdue)
    checker_->violate(EventuallyServes::kAbout, "no read succeeds for " +
                                                    std::to_string(recover_within_.us() / 1000) +
                                                    " ms after the last fault");
  else
    return true;
  unread_.clear();
  return false;
}

}  // namespace quorate::sim::program
