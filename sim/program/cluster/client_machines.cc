#include "sim/program/cluster/client_machines.h"

#include <algorithm>
#include <utility>

#include "reports/model/warning.h"
#include "sim/harness/check/final_reads.h"
#include "sim/harness/workload/registers.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/cluster/operator.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

Answer answer_of(const Request& request, const Reply& reply) {
  if (reply.kind == Reply::Kind::fail) return {Outcome::error};
  if (reply.kind == Reply::Kind::unknown)
    return {.outcome = Outcome::lost,
            .is_ambiguous = !reply.ambiguity.empty() && !reply.may_be_ids};
  if (request.op == OperationKind::del ||
      (request.op == OperationKind::set && (request.words.empty() || !reply.text)))
    return {Outcome::ok, RespReply{RespKind::simple, "OK"}};
  if (request.op == OperationKind::cas)
    return {Outcome::ok, RespReply{RespKind::integer, {}, reply.kind == Reply::Kind::ok ? 1 : 0}};
  return {Outcome::ok, reply.text ? RespReply{RespKind::bulk, *reply.text} : RespReply()};
}

// Whether the simulator's own delays could make a sound node miss `answers_within_ms`: disks or
// network are slower than by default, and may use up half of the limit. A request may wait for a
// sync of each client, and for four round trips: to connect, to ask, to forward and to replicate.
bool is_too_slow_to_time(const ProgramRun& run) {
  constexpr std::int64_t kHops = 8;
  const std::int64_t sync_us = run.world.settings().disk.sync.us.max;
  const std::int64_t hop_us = run.world.settings().network.delay.us.max;
  if (sync_us <= DiskSpec().sync.us.max && hop_us <= NetworkSpec().delay.us.max) return false;
  const std::int64_t clients = std::min<std::int64_t>(run.plan.clients, run.system.max_clients);
  return clients * sync_us + kHops * hop_us > 1000 * run.system.answers_within_ms / 2;
}

}  // namespace

std::vector<WriteKind> other_writes_of(const System& system) {
  std::vector<WriteKind> kinds;
  if (system.is_linearizable && system.has_cas) kinds.push_back(kCasWrites);
  if (system.is_linearizable && system.has_deletes) kinds.push_back(kDeleteWrites);
  return kinds;
}

ClientMachines::ClientMachines(const ProgramRun& run)
    : run_(run),
      clients_(run.plan.clients),
      is_preflight_(run.scenario.reads_at_end && run.system.has_client() &&
                    !run.system.speaks_resp() && run.plan.faults.empty() &&
                    !drill_of(run.scenario) && run.plan.world.seed == run.scenario.seed &&
                    run.scenario.workload.value_bytes.max <= FirstData::kShortestValue) {
  for (const Role& role : run.system.roles)
    if (role.has_leader) failovers.emplace_back(run, role);
  has_slow_hardware_ = is_too_slow_to_time(run);
  if (has_slow_hardware_) timed_.why_none = "disks or the network were too slow for this limit";
}

void ClientMachines::equip(ClientsSettings& clients) {
  const Duration failover = milliseconds(system().failover_ms);
  const auto part = [&](std::int64_t per) { return microseconds(failover.us() / per); };
  clients.carrier = this;
  clients.gate = run_.checker.write_gate();
  clients.clients = std::min(clients.clients, static_cast<std::uint32_t>(system().max_clients));
  clients.has_del = system().has_deletes;
  clients.has_cas = system().has_cas;
  clients.manners = {.retry = Retry::if_harmless,
                     .takes_turns = run_.scenario.file == kAnswersTrial,
                     .patience = failover + failover,
                     .pause = part(16),
                     .longest_pause = part(4),
                     .after_failure = part(4),
                     .between_looks = part(10),
                     .between_tests = part(8),
                     .idle = failover,
                     .awaits_start = true,
                     .times_tries = true,
                     .has_hasty = system().answers_within_ms == 0,
                     .doubles_timeout = true,
                     .has_readers = true,
                     .reads_after_loss = true};
  if (system().answers_within_ms > 0)
    clients.write_timeout = milliseconds(system().answers_within_ms) + microseconds(1);
}

void ClientMachines::send(const Request& request) {
  Client& client = clients_[request.client];
  const Party machine = kFirstClient + request.client;
  if (!client.transport) {
    client.transport = make_transport(run_.machines, machine);
    // A client that chooses a node for each request must reach all of them.
    if (system().answers_within_ms == 0 && request.pinned.is_none() &&
        !(system().has_requests && machine == Operator::kMachine) &&
        run_.world.choice().percent(50, Purpose::program_client, request.client, 0))
      run_.machines.place_client(machine, request.node.value());
  }
  if (request.is_final) run_.status.final_read_began();
  client.request = &request;
  client.tried_at = run_.world.now();
  client.last_exit.clear();
  client.is_answered = false;
  client.first_asked = NodeId();
  if (system().speaks_resp() && request.has_value()) resp_values_.insert(request.value);
  // Another client may read the value before the write is answered.
  if (is_preflight_ && request.is_write()) written_.emplace(request.key, request.value);
  asked_.count_try();
  if (system().aims_clients()) asked_.add(request.node, request.is_write(), client.tried_at);
  run_.journal.note_try(machine, request);
  client.transport->ask(request);
  for (const Client& any : clients_)
    if (any.transport) any.transport->end_idle_programs();
  run_.machines.arm();
}

bool ClientMachines::hang_up(std::uint32_t number) {
  Client& client = clients_[number];
  if (!client.transport) return false;
  const bool may_have_left = client.transport->hang_up();
  run_.machines.arm();
  if (client.request == nullptr) return false;
  check_answer_time(client, false);
  has_abandoned_ = true;
  has_withheld_answer_ = has_withheld_answer_ || client.is_answered;
  run_.journal.note_end(kFirstClient + number, TryEnd::abandoned);
  note_reply(client, {may_have_left ? Reply::Kind::unknown : Reply::Kind::fail, "no answer"});
  client.request = nullptr;
  return may_have_left;
}

void ClientMachines::heard_from(Party machine, NodeId node) {
  // An endless answer in small pieces would take minutes to reach the limit of bytes, and each try
  // times out before that.
  constexpr std::uint64_t kMostPieces = 100'000;
  answerers_[machine] = node;
  const std::size_t number = machine - kFirstClient;
  if (number < clients_.size()) clients_[number].is_answered = true;
  const bool is_built_in = !system().has_client_program();
  if (is_built_in && number < clients_.size() && clients_[number].request != nullptr &&
      ++clients_[number].pieces > kMostPieces)
    throw CannotRun("an answer of " + system().name_of(node.value()) +
                    " has no end within the client's limit of " + reports::grouped(kMostPieces) +
                    " pieces");
}

void ClientMachines::sent_to(Party machine, NodeId node) {
  const std::size_t number = machine - kFirstClient;
  if (number >= clients_.size() || clients_[number].request == nullptr) return;
  clients_[number].is_answered = false;
  reached_nodes_ |= bit(node);
  if (clients_[number].first_asked.is_none()) clients_[number].first_asked = node;
  run_.checker.try_reached(*clients_[number].request, node);
  asked_.add(node, clients_[number].request->is_write(), run_.world.now());
}

bool ClientMachines::have_skipped_node(bool of_writes, Time since) const {
  const NodeSet nodes = run_.status.healthy_nodes() & system().asked_role().nodes;
  return !drill_of(run_.scenario) && asked_.have_skipped_one_of(nodes, of_writes, since);
}

void ClientMachines::look(Party machine) {
  Client& client = clients_[machine - kFirstClient];
  if (client.request == nullptr || run_.facts.paused_until(machine) > run_.world.now()) return;
  std::optional<Reply> reply = client.transport->reply();
  if (!reply) return;
  client.pieces = 0;
  has_replied_ = has_replied_ || !reply->literal.empty();
  const Request& request = *client.request;
  if (reply->kind > Reply::Kind::no && !client.is_answered &&
      run_.status.state(request.node) == NodeState::up)
    client.transport->doubt();
  accept_written_value(*reply);
  // Or the trial would go on writing, in wait for its first confirmation.
  if (is_preflight_ && guessed_bodies_.are_harmless(reply->ambiguous_signs))
    *reply = {.literal = reply->literal, .redirected_to = reply->redirected_to};
  check_value_path(request, *reply);
  client.words_on_answer = words_on(client, *reply);
  Answer answer = answer_of(request, *reply);
  answer.by = answerers_[machine];
  if (answer.outcome == Outcome::ok)
    if (const std::string expected = run_.checker.evidence().workload->misfit(request, answer);
        !expected.empty())
      throw FaultyClient("it has answered " + reading::in_quotes(text_of(request)) + " with " +
                         reading::in_quotes(reply->text ? "ok " + *reply->text : "ok") +
                         "; expected " + expected);
  check_answer_time(client, reply->kind <= Reply::Kind::no);
  run_.journal.note_answer(machine, reply->literal, reply->text.value_or(""));
  run_.journal.note_end(machine,
                        reply->kind <= Reply::Kind::no ? TryEnd::succeeded : TryEnd::failed);
  note_reply(client, *reply);
  guessed_bodies_.note(request, *reply);
  watch_long_values(request, *reply);
  if (!request.is_write() && answer.outcome != Outcome::ok) note_failed_read(request, *reply);
  client.request = nullptr;
  answered(request.client, answer);
}

void ClientMachines::kill(Party machine) {
  const std::uint32_t number = machine - kFirstClient;
  const bool is_asking = clients_[number].request != nullptr;
  run_.journal.note_outcome(machine, "is killed");
  const bool may_have_left = hang_up(number);
  if (is_asking) answered(number, {may_have_left ? Outcome::lost : Outcome::error});
}

void ClientMachines::note_reply(const Client& client, const Reply& reply) {
  const Request& request = *client.request;
  if (is_preflight_) check_for_client_bug(client, reply);
  if (request.is_write())
    for (FailoverClock& clock : failovers)
      clock.tried_write(request.node, client.tried_at, reply.kind <= Reply::Kind::no);
  if (request.is_write()) are_writes_refused_ = reply.kind > Reply::Kind::no && client.is_answered;
  if (reply.is_misfit) {
    run_.remark(reply.text.value_or(""));
    warn(run_.observations, reports::WarningName::unreadable_answer, reply.text.value_or(""));
  }
  if (reply.kind > Reply::Kind::no) {
    failing_since_ = std::min(failing_since_, client.tried_at);
    return run_.journal.note_outcome(
        kFirstClient + request.client,
        (reply.kind == Reply::Kind::fail ? "fail: " : "unknown: ") + reply.text.value_or(""));
  }
  if (request.is_final || request.is_write()) failing_since_ = Time::never();
  if (!request.is_write()) return;
  run_.status.write_confirmed();
  has_abandoned_ = false;
  if (request.words.empty() && request.has_value()) confirmed_values_.push_back(request.value);
}

// A connection that could not be made is no answer.
void ClientMachines::note_failed_read(const Request& read, const Reply& reply) const {
  constexpr std::size_t kLongestError = 100;
  const bool is_refusal = reply.kind == Reply::Kind::fail || reply.is_unavailable;
  if (is_refusal && reply.literal.empty()) return;
  const std::string error =
      system().all_secrets.values.hidden_in(reply.text.value_or(reply.literal));
  run_.checker.read_failed(read, reading::shown(error, kLongestError), is_refusal);
}

// In the trial of long values a final read may fail, since a user's client may have limits. But if
// the node that has confirmed a value answers with an error, that is no refusal of the length.
void ClientMachines::watch_long_values(const Request& request, const Reply& reply) {
  if (!run_.plan.faults.empty() || clients_.size() > 1 || drill_of(run_.scenario)) return;
  if (const auto write = unread_long_values_.find(request.key);
      write != unread_long_values_.end() && reply.kind != Reply::Kind::no) {
    const bool is_unreadable =
        !request.is_write() && reply.is_error && request.node == write->second.node;
    if (is_unreadable) run_.checker.doubt(write->second);
    if (is_unreadable || request.is_write() || reply.kind == Reply::Kind::ok)
      unread_long_values_.erase(write);
  }
  if (system().has_registers() && request.is_write() && reply.kind == Reply::Kind::ok &&
      std::cmp_greater(request.value.size(), FirstData::kShortestValue))
    unread_long_values_.insert_or_assign(request.key, request);
}

// A program that has made no socket yet does not depend on the nodes, so it would end again.
void ClientMachines::has_ended(Party machine, const Exit& exit) {
  std::string& words = clients_[machine - kFirstClient].last_exit;
  words = run_.output.words_of(machine, exit);
  run_.journal.note_outcome(machine, words);
  if (exit.status != 0)
    ++run_.observations[{Observation::Kind::client_failure, run_.output.summary_of(machine, exit)}];
  if (is_preflight_ && !run_.status.has_confirmed_write() && exit.status != 0 &&
      !run_.facts.has_used_network(machine))
    throw FaultyClient("before it has tried to reach a node, " + words);
}

// Time-skipping is off for two seconds in the middle of `recover_within_ms`, so that a loop which
// only seems to wait can end. To turn it off for all of that time would take too long.
bool ClientMachines::is_timed() const {
  constexpr Duration kStretch = milliseconds(2000);
  Time since = Time::never();
  for (const Client& client : clients_)
    if (client.request != nullptr) since = std::min(since, client.tried_at);
  if (system().answers_within_ms > 0 && since != Time::never()) return true;
  since = std::min(since, failing_since_);
  const Evidence& evidence = run_.checker.evidence();
  if (since == Time::never() || evidence.must_succeed_from == Time::never()) return false;
  const Time faults_over_at(evidence.must_succeed_from.us() - evidence.recover_within.us());
  const Time middle =
      std::max(since, faults_over_at) + microseconds(evidence.recover_within.us() / 2);
  return run_.world.now() >= middle && run_.world.now() < middle + kStretch;
}

// Whether all nodes are well at which the request may be.
bool ClientMachines::must_be_answered_in_time(const Client& client) {
  const Request& request = *client.request;
  const System::Node& aim = system().nodes[request.node.value() - 1];
  const Ip asked = system().client_takes_node() ? address_of(request.node.value())
                   : system().speaks_http() && !request.is_write() ? aim.http_read.server.ip
                                                                   : aim.server.ip;
  const bool may_be_anywhere =
      machine_at(asked, run_.world.node_count()) == 0 || client.transport->was_redirected();
  for (Party node = 1; node <= run_.world.node_count(); ++node)
    if ((may_be_anywhere || asked == address_of(node)) &&
        !run_.status.is_well_since(NodeId(node), client.tried_at))
      return false;
  return true;
}

void ClientMachines::check_answer_time(const Client& client, bool has_succeeded) {
  const std::int64_t limit_ms = system().answers_within_ms;
  if (limit_ms > 0 && has_slow_hardware_)
    run_.checker.verdict().waive("`answers_within_ms`", "disks or the network were too slow");
  if (limit_ms == 0 || has_slow_hardware_ || has_abandoned_ || !must_be_answered_in_time(client))
    return;
  if (run_.world.now() <= client.tried_at + milliseconds(limit_ms)) {
    if (has_succeeded) run_.count(timed_);
    return;
  }
  run_.checker.verdict().violate({.check = kAnswersInTime.name,
                                  .clause = kAnswersInTime.clause,
                                  .sentence = "no answer to " +
                                              reading::in_quotes(text_of(*client.request)) +
                                              " within " + std::to_string(limit_ms) + " ms",
                                  .at = run_.world.now(),
                                  .requests = {client.request->number},
                                  .anomaly = "no answer in time",
                                  .waited = milliseconds(limit_ms),
                                  .deadline = client.tried_at + milliseconds(limit_ms)});
}

std::string ClientMachines::words_on(const Client& client, const Reply& reply) const {
  constexpr std::size_t kLongestPart = 50;  // so that both parts fit into a row of the story
  const auto shown = [this](const std::string& text) {
    return reading::shown(system().all_secrets.values.hidden_in(text), kLongestPart);
  };
  if (reply.kind > Reply::Kind::no) return {};
  std::string words;
  if (!reply.redirected_to.empty())
    words = "; redirected" +
            (client.first_asked.is_none() ? ""
                                          : " by " + system().name_of(client.first_asked.value())) +
            " to " + shown(reply.redirected_to);
  if (!system().speaks_http()) return words;
  const std::size_t gap = reply.literal.find(' ');
  const std::string body(trimmed(std::string_view(reply.literal).substr(gap + 1)));
  // The body of a write's answer may show that the server meant to refuse it.
  if (!words.empty() || (client.request->is_write() ? !body.empty() : !reply.text))
    words += "; status " + reply.literal.substr(0, gap) + (body.empty() ? "" : ": " + shown(body));
  return words;
}

// Any other simple string may be a refusal, such as "+NOT LEADER", and must not count as a value.
void ClientMachines::accept_written_value(Reply& reply) const {
  if (reply.possible_value.empty() || !resp_values_.contains(reply.possible_value)) return;
  reply.kind = Reply::Kind::ok;
  reply.text = reply.possible_value;
  reply.is_misfit = false;
}

// Until the path `value` has found something, it may be misspelt, and its finding nothing must not
// look like a lost write. The answer may have the value in another encoding.
void ClientMachines::check_value_path(const Request& request, Reply& reply) {
  has_read_value_ = has_read_value_ || (reply.kind == Reply::Kind::ok && reply.text);
  if (has_read_value_ || reply.unmatched.empty()) return;
  const std::string problem =
      "the path `value` finds nothing in " + reading::shown(reply.unmatched, 200);
  for (const std::string& value : confirmed_values_)
    if (reply.unmatched.contains('"' + value + '"'))
      throw FaultyClient(problem + ", which has the value " + reading::in_quotes(value));
  const auto write = written_.lower_bound({request.key, ""});
  if (write != written_.end() && write->first == request.key)
    reply = {Reply::Kind::unknown, problem};
}

// A value that was never written means a faulty client; whether one is stale is for the checker. A
// client that says `fail` to every read of a register may simply not support reads.
void ClientMachines::check_for_client_bug(const Client& client, const Reply& reply) {
  const Request& request = *client.request;
  const bool is_missing = request.key == workload::Registers::kMissingKey;
  const bool is_of_register = request.words.empty();
  if (request.is_write()) {
    constexpr std::uint32_t kMostAmbiguousWrites = 20;
    const std::string status = std::to_string(reply.ambiguous_status);
    if (reply.ambiguous_status != 0 && !run_.status.has_confirmed_write() &&
        ++ambiguous_writes_ == kMostAmbiguousWrites)
      throw FaultyClient(
          "its writes get " +
          std::string(reply.ambiguous_status < 300 ? "the status " : "the redirect ") + status +
          R"(, which leaves open whether they have happened. )"
          R"(If they have, give the client "confirmed": [)" +
          status + ']');
  } else if (reply.kind != Reply::Kind::ok) {
    if (request.is_final && !has_read_all_ &&
        ++failed_final_reads_ ==
            FinalReads::kTriesPerNode * count_of(system().asked_role().founders) &&
        (reply.kind != Reply::Kind::fail || is_missing || !is_of_register))
      throw FaultyClient("even without faults it can't " +
                         (!is_of_register ? "answer " + reading::in_quotes(request.value)
                          : is_missing    ? "read a key that has no value"
                                          : "read a key that was written") +
                         ": " +
                         (client.last_exit.empty() ? reading::shown(reply.text.value_or(""), 200)
                                                   : client.last_exit));
  } else {
    failed_final_reads_ = 0;
    has_read_all_ = has_read_all_ || (request.is_final && (is_missing || !is_of_register));
    if (!is_of_register || !reply.text || written_.contains({request.key, *reply.text})) return;
    const auto write = written_.lower_bound({request.key, ""});
    throw FaultyClient("even without faults it reads " + reading::in_quotes(*reply.text) +
                       (write != written_.end() && write->first == request.key
                            ? " for a value like " + reading::in_quotes(write->second)
                        : system().speaks_http()
                            ? " for a key that has no value"
                            : " for a key that has no value; the answer to that is a bare `ok`"));
  }
}

void ClientMachines::add_coverage(Coverage& to) const {
  to.harmless_signs = guessed_bodies_.harmless_signs();
  if (!confirmed_values_.empty())
    to.observations[{
        Observation::Kind::longest_value,
        reports::counted(std::ranges::max(confirmed_values_, {}, &std::string::size).size(),
                         "byte")}] = 1;
  if (system().answers_within_ms > 0) to.evidence["answers_within_ms"] = timed_;
  if (is_preflight_ && has_withheld_answer_ && !has_replied_ && system().has_client_program())
    to.observations[{Observation::Kind::remark,
                     "A client must flush its standard output after each answer"}] = 1;
}

}  // namespace quorate::sim::program
