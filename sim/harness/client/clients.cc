#include "sim/harness/client/clients.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/check.h"
#include "sim/harness/client/write_gate.h"

namespace quorate::sim {

namespace {

// A check repeats its own request until that succeeds, but leaves this much time after a refusal.
constexpr Duration kAfterRefusal = milliseconds(15);
constexpr Duration kAfterAbort = microseconds(100);  // doubled for each failure in a row
constexpr Duration kLongestWait = milliseconds(50);  // for an election, to test the old leader
constexpr Duration kLookAgain = microseconds(200);  // at a new cluster, plus 1 % of the wait so far

constexpr std::uint32_t kTester = 1;  // the client that may have `tests_old_leader`

// The number that ends the text; 0: there is none.
std::uint64_t last_number(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data() + (text.rfind(' ') + 1), text.data() + text.size(), number);
  return number;
}

}  // namespace

void Clients::begin(World& world, const ClientsSettings& settings,
                    std::initializer_list<ClientListener*> listeners) {
  world_ = &world;
  asked_ = asked_nodes(world.roles()) & world.nodes();
  settings_ = settings;
  listeners_ = listeners;
  std::erase(listeners_, nullptr);
  clients_.resize(settings.clients);
  done_ = writers_ = begun_ = overdue_writes_ = 0;
  has_written_ = has_read_ = false;
  news_ = {};
  const Choice& choice = world.choice();
  settings.workload->prepare(choice, settings);
  if (settings.carrier != nullptr)
    settings.carrier->answered = [this](std::uint32_t client, const Answer& answer) {
      hear_carrier(clients_[client], answer);
    };
  const Manners& manners = settings.manners;
  for (std::uint32_t n = 0; n < settings.clients; ++n) {
    Client& client = clients_[n];
    static_cast<Progress&>(client) = {};
    client.number = n;
    client.script.begin(settings_, n);
    client.line.clear();
    disconnect(client);
    const bool pipelines =
        choice.percent(settings.spec->pipelined_percent, Purpose::client_pipelines, n, 0);
    client.tests_old_leader = n == kTester && draw_writes() && settings.spec->reads_percent > 0 &&
                              choice.percent(settings.spec->tests_old_leader_percent,
                                             Purpose::client_tests_old_leader, n, 0);
    client.places.resize(pipelines && !client.tests_old_leader ? settings.pipeline : 1);
    for (Place& place : client.places) place.is_open = false;
    if (manners.retry == Retry::with_session) client.session = ClientId(n + 1);
    client.pause = manners.pause;
    client.timeout = settings.write_timeout;
    if (manners.has_hasty && choice.percent(25, Purpose::client_is_hasty, n, 0))
      client.timeout = microseconds(client.timeout.us() / 4);
    client.stays = choice.percent(settings.spec->stays_percent, Purpose::client_stays, n, 0);
    client.follows_leader = !client.stays && choice.percent(settings.spec->asks_leader_percent,
                                                            Purpose::client_asks_leader, n, 0);
    writers_ += client.is_writer() ? 1 : 0;
    wake(client, microseconds(choice.in(Range{0, 999}, Purpose::client_start, n, 0)));
    choose_node(client);
  }
}

void Clients::happened(const Happening& event) {
  const bool is_alarm = event.kind == Happening::Kind::alarm;
  Client& client = clients_[is_alarm ? (event.what - kAlarms) / 2 : event.party - kFirstClient];
  react(client, event);
  if (settings_.spec->hang_up_percent > 0) maybe_hang_up(client);
}

void Clients::react(Client& client, const Happening& event) {
  switch (event.kind) {
    case Happening::Kind::alarm: return event.what % 2 == 0 ? woken(client) : check_timeout(client);
    case Happening::Kind::connected:
      client.link = Link::connected;
      for (Place* request : client.line)
        request->handshake = world_->now() - std::max(client.tried_at, request->began_at);
      return send(client);
    case Happening::Kind::refused: choose_node(client); return pause(client);
    case Happening::Kind::writable: return flush(client);
    default: return read(client);
  }
}

bool Clients::draw_writes() const {
  return settings_.writes > 0 && settings_.spec->operations.empty() &&
         (!settings_.workload->reads_on_demand() || settings_.spec->reads_percent < 100);
}

// A user's own client need not have reads.
bool Clients::draw_reads() const {
  return draw_writes() && settings_.workload->reads_on_demand() &&
         settings_.spec->reads_percent > 0 && (settings_.carrier == nullptr || has_read_);
}

void Clients::write_once_more(workload::Wish wish) {
  clients_.front().script.add_write(wish);
  ask_once_more(clients_.front());
}

void Clients::read_once_more() {
  clients_.front().script.add_read();
  ask_once_more(clients_.front());
}

void Clients::read_finally(const Request& read, Time at, bool reconnects) {
  if (reconnects && settings_.carrier != nullptr)
    for (const Client& client : clients_) settings_.carrier->hang_up(client.number);
  Client& client = clients_.front();
  client.timeout = std::max(client.timeout, settings_.write_timeout);
  client.script.add_final(read, at);
  ask_once_more(client);
}

void Clients::ask_once_more(Client& client) {
  client.asks_once_more = true;
  client.is_done = client.has_asked_all = false;
  --done_;
  ++writers_;
  fill_pipeline(client);
}

void Clients::wake(const Client& client, Duration after) {
  world_->set_alarm(world_->now() + after, kAlarms + 2 * client.number);
}

// An alarm ends the pause, if there is one, and otherwise the rest of one place.
void Clients::woken(Client& client) {
  if (client.link == Link::pausing || client.link == Link::pausing_connected) {
    client.link = client.has_pipe() ? Link::connected : Link::none;
    if (!drops_held_write(client)) ask(client);
    if (retries()) return;
  } else if (client.resting > 0) {
    --client.resting;
  }
  fill_pipeline(client);
}

// A write that the gate now holds back is not tried again. It has had no effect so far.
bool Clients::drops_held_write(Client& client) {
  if (settings_.gate == nullptr || client.line.size() != 1) return false;
  Place& write = *client.line.front();
  if (!write.is_write() || write.may_have_happened || write.is_sent ||
      settings_.gate->key_to_read_before(write).empty())
    return false;
  end(client, write, {Outcome::error});
  return true;
}

// ---- asking

void Clients::fill_pipeline(Client& client) {
  const std::size_t before = client.line.size();
  // Behind a carrier the leader is only the last node known to lead, which may have been deposed.
  if (settings_.carrier != nullptr && is_cooperative()) client.follows_leader = false;
  if (client.follows_leader && before == 0) move_to(client, world_->who_leads(asked_));
  while (client.line.size() + client.resting < client.places.size() && has_next(client))
    open(client);
  if (client.line.size() > before) return ask(client);
  if (before > 0 || !client.has_asked_all || client.is_done) return;
  if (client.resting > 0 && retries()) return;
  client.is_done = true;
  ++done_;
  writers_ -= client.is_writer() ? 1 : 0;
}

// Whether there is something to ask now. Sets an alarm for a request that is due later.
bool Clients::has_next(Client& client) {
  if (client.tests_old_leader) return has_test(client);
  // A reader that is done stays so: each of its reads would restart the final ones.
  client.has_asked_all = client.script.is_over(writers_ > 0 && !client.is_done);
  if (client.has_asked_all) return false;
  const Operation* listed = client.script.listed();
  if (listed != nullptr && !client.line.empty() &&
      !(listed->node.empty() && client.line[0]->pinned.is_none()))
    return false;
  const Time due = client.script.due();
  if (world_->now() >= due) return true;
  if (std::exchange(client.called_at, due) != due) wake(client, due - world_->now());
  return false;
}

// A node that claims to lead although another does in a newer generation; none: there is none.
NodeId Clients::old_leader() const {
  NodeId first;
  for (const NodeId node : EachOf{asked_}) {
    if (world_->leads(node).is_none()) continue;
    if (!first.is_none()) return world_->leads(node) < world_->leads(first) ? node : first;
    first = node;
  }
  return {};
}

// A node that has probably not heard of the newest confirmed write: an old leader, or else the one
// that is cut off from the most nodes, among them the one that has confirmed it.
NodeId Clients::unaware_node() const {
  if (news_.node.is_none()) return {};
  if (const NodeId old = old_leader(); !old.is_none() && old != news_.node) return old;
  NodeId unaware;
  std::uint32_t most = 0;
  for (const NodeId node : EachOf{asked_}) {
    NodeSet unheard = 0;
    for (const NodeId peer : EachOf{world_->nodes()})
      if (world_->now() < world_->link(peer.value(), node.value()).blocked_until ||
          world_->slowed(peer, node) > Duration())
        unheard |= bit(peer);
    if (!world_->is_up(node) || !contains(unheard, news_.node) || count_of(unheard) <= most)
      continue;
    unaware = node;
    most = count_of(unheard);
  }
  return unaware;
}

// If not, the client looks again after the next election, until the writes and the faults are over.
bool Clients::has_test(Client& client) {
  client.has_asked_all = client.is_done || (writers_ == 0 && world_->now() >= faults_over_at_);
  if (client.has_asked_all) return false;
  if (!unaware_node().is_none() || !old_leader().is_none()) return true;
  news_ = {};
  world_->set_alarm_at_election(kAlarms + 2 * client.number);
  if (world_->now() < client.called_at) return false;
  client.called_at = world_->now() + kLongestWait;
  wake(client, kLongestWait);
  return false;
}

void Clients::open(Client& client) {
  std::uint32_t place = 0;
  while (client.places[place].is_open) ++place;
  Place& request = *client.line.emplace_back(&client.places[place]);
  request.client = client.number;
  request.place = place;
  const bool is_added = client.asks_once_more || client.script.has_added_read();
  const NodeId unaware = client.tests_old_leader ? unaware_node() : NodeId();
  if (!client.tests_old_leader) {
    client.script.take(world_->choice(), request);
  } else if (unaware.is_none()) {
    client.script.take_for_node(world_->choice(), request, world_->who_leads(asked_),
                                workload::Wish::write);
  } else {
    client.script.take_for_node(world_->choice(), request, unaware, workload::Wish::read);
    if (request.words.empty()) request.key = news_.key;
    // One write at a new leader is enough for all reads at the old one.
    if (!news_.is_of_tester || news_.node != world_->who_leads(asked_) || unaware != old_leader())
      news_ = {};
  }
  if (request.is_write()) world_->triggers().known().forget(request.key);
  request.is_added = is_added || client.script.holds_write();
  request.session = client.session;
  if (settings_.manners.has_session_per_place)
    request.session = ClientId(client.session.value() + place * settings_.clients);
  request.sequence = request.is_write() ? ++client.writes : 0;
  request.tries = 0;
  request.handshake = Duration();
  request.is_open = true;
  request.stays = client.stays;
  request.is_excused = request.is_sent = request.may_have_happened = false;
  request.is_unknown_to_node = request.has_waited_in_vain = false;
  request.began_at = client.tried_at = world_->now();
  request.gives_up_at = world_->now() + client.timeout + settings_.manners.patience;
  // Most nodes that are cut off never answer, and the client must be free for the next election.
  if (!unaware.is_none() && unaware != old_leader() && settings_.manners.has_hasty)
    request.gives_up_at = world_->now() + settings_.manners.between_tests;
  watch(client);
  if (settings_.manners.takes_turns && request.is_write()) {
    const std::uint64_t first =
        world_->choice().below(count_of(asked_), Purpose::client_node, client.number, 0);
    move_to(client, nth_of(asked_, first + client.writes));
  }
  move_to(client, request.pinned);
  request.number = begun_++;
  for (ClientListener* listener : listeners_) listener->began(request);
}

void Clients::ask(Client& client) {
  if (client.link == Link::none && settings_.carrier != nullptr) client.link = Link::connected;
  if (client.link == Link::connected) return send(client);
  if (client.link != Link::none) return;
  client.link = Link::dialing;
  client.tried_at = world_->now();
  client.pipe = world_->client_dial(kFirstClient + client.number, client.node);
}

// A real client waits for a server that is loading, too. The wait is part of the request's time. If
// the timeout passes first, the request is sent all the same, so that the trace shows the refusal.
bool Clients::waits_for_new_cluster(Client& client) {
  if (has_written_ || !settings_.is_forming || client.line.empty() || !settings_.is_forming())
    return false;
  const Duration waited = world_->now() - client.line.back()->began_at;
  for (Place* request : client.line) {
    request->has_waited_in_vain = waited >= client.timeout;
    request->gives_up_at = world_->now() + client.timeout + settings_.manners.patience;
  }
  if (waited >= client.timeout) return false;
  client.link = Link::pausing_connected;
  wake(client, std::min(microseconds(waited.us() / 100) + kLookAgain,
                        Duration(client.timeout.us() - waited.us())));
  return true;
}

// All that has not been sent on this connection, in one write.
void Clients::send(Client& client) {
  if (client.is_leaving || client.is_shutting || waits_for_new_cluster(client)) return;
  const bool waits_for_room = !client.out.empty();
  for (Place* request : client.line) {
    if (std::exchange(request->is_sent, true)) continue;
    const std::size_t before = client.out.size();
    if (settings_.carrier == nullptr) encode(*request, client.out);
    ++request->tries;
    request->is_unknown_to_node = false;
    request->node = client.node;
    request->pipe = client.pipe;
    request->nth = ++client.sent;
    request->ends_at = client.sent_bytes += client.out.size() - before;
    for (ClientListener* listener : listeners_) listener->sent(*request);
    if (settings_.carrier != nullptr) settings_.carrier->send(*request);
  }
  client.tried_at = world_->now();
  client.is_shutting =
      settings_.spec->half_close_percent > 0 && !client.line.empty() &&
      world_->choice().percent(settings_.spec->half_close_percent, Purpose::client_half_close,
                               client.number, client.sends++);
  if (!waits_for_room) flush(client);
}

void Clients::flush(Client& client) {
  if (!client.out.empty())
    client.out.consume(world_->client_write(client.pipe, client.out.bytes()));
  if (client.is_shutting && client.out.empty()) world_->client_shut(client.pipe);
}

// ---- answers

void Clients::read(Client& client) {
  bool has_ended = !world_->client_read(client.pipe, client.in);
  bool is_answered = false;
  while (!client.in.empty()) {
    RespReply reply;
    const ReplyScan scan = scan_reply(client.in.bytes(), reply);
    if (scan.status == RespStatus::incomplete) break;
    Place* request = scan.status == RespStatus::whole ? first_sent(client) : nullptr;
    QUORATE_CHECK(request != nullptr, "a node answers only what was asked, in RESP2");
    hear(client, *request, reply);
    client.in.consume(scan.consumed);
    is_answered = true;
    if (!(client.is_leaving || client.is_shutting) || first_sent(client) != nullptr) continue;
    if (client.is_shutting) has_ended = false;  // that end is expected, and the next pipe is new
    all_answered(client);
  }
  // A client that never retries sends its next requests before it sees that the connection is over.
  if (is_answered && !retries()) fill_pipeline(client);
  if (has_ended && client.has_pipe()) {
    if (client.sent > 0)
      for (ClientListener* listener : listeners_) listener->closed_by_node(client.number);
    leave(client);
  }
  if (is_answered && retries()) fill_pipeline(client);
}

// A refusal may be an abort, which says nothing against the node, unless many come in a row.
void Clients::hear_carrier(Client& client, const Answer& answer) {
  constexpr std::uint32_t kRefusalsPerNode = 4;
  Place& request = *client.line.front();
  request.is_sent = false;
  client.sent = client.timeouts = 0;
  request.may_have_happened = request.may_have_happened || answer.outcome == Outcome::lost;
  const bool has_had_enough = (client.failures + request.tries) % kRefusalsPerNode == 0;
  if (answer.outcome == Outcome::ok) {
    hear(client, request, *answer.reply, answer.by);
  } else if (answer.is_ambiguous) {
    end(client, request, answer);
    leave(client);  // the node may not be the leader
  } else if (request.is_asked_once && !request.may_have_happened && !has_had_enough) {
    end(client, request, answer);
  } else {
    client.is_sent_away = has_had_enough && answer.outcome == Outcome::error;
    // A read that a report may name ends with an answer, not with a try that was cut short.
    const Duration pause = settings_.manners.longest_pause;
    if (settings_.gate != nullptr && !request.is_write() &&
        world_->now() + pause + pause >= request.gives_up_at &&
        settings_.gate->pause_after(request) > Duration())
      request.gives_up_at = world_->now();
    leave(client);
  }
  fill_pipeline(client);
}

// Of a client that has stopped sending on this connection.
void Clients::all_answered(Client& client) {
  if (!client.is_leaving) {
    disconnect(client);
    if (!client.line.empty()) ask(client);
  } else if (client.stays && !client.is_shutting && !settings_.manners.follows_hints) {
    client.is_leaving = false;
    retry(client);
  } else {
    leave(client);
  }
}

Clients::Place* Clients::first_sent(const Client& client) {
  for (Place* request : client.line)
    if (request->is_sent) return request;
  return nullptr;
}

bool Clients::may_retry(const Place& request) const {
  if (!retries() || (request.is_asked_once && request.session.is_none())) return request.tries == 0;
  return !request.session.is_none() || !request.is_write() || !request.may_have_happened;
}

// A session's write that is never answered must not be hidden by the success of the next one. But a
// node that has dropped the session may answer every retry with TIMEOUT.
bool Clients::insists(const Place& request) const {
  return must_recover_ && settings_.manners.doubles_timeout && request.is_write() &&
         !request.session.is_none() && !request.is_unknown_to_node;
}

// A refusal that comes at once is hardly ever false, and giving up then would waste the workload.
bool Clients::gives_up(const Client& client, const Place& refused) const {
  const Duration hop = longest_hop(world_->settings().network.delay);
  return world_->choice().percent(settings_.spec->gives_up_percent, Purpose::client_gives_up,
                                  client.number, 0) &&
         refused.is_write() && !refused.may_have_happened && !client.asks_once_more &&
         !is_cooperative() && world_->now() > client.tried_at + hop + hop;
}

void Clients::hear(Client& client, Place& request, const RespReply& reply, NodeId by) {
  Answer answer{outcome_of(reply, request), reply, by};
  if (request.has_waited_in_vain && answer.outcome == Outcome::error)
    answer.outcome = Outcome::timeout;
  request.is_sent = false;
  if (answer.outcome == Outcome::timeout)
    request.may_have_happened = request.is_unknown_to_node = true;
  const ValueFormat* const values = settings_.values;
  if (answer.outcome == Outcome::error &&
      (is_overload(reply) || (values != nullptr && values->is_too_long(request))))
    request.is_excused = true;
  if (answer.outcome == Outcome::ok) {
    settings_.workload->succeeded(request, answer);
    (request.is_write() ? has_written_ : has_read_) = true;
    client.pause = settings_.manners.pause;
  } else if (is_worth_retrying(reply) && (may_retry(request) || request.is_asked_once) &&
             !gives_up(client, request)) {
    client.is_leaving = true;
    client.is_sent_away = settings_.manners.follows_hints && answer.outcome == Outcome::error;
    // After more tries than there are nodes, the hints may go round in a circle.
    if (settings_.manners.follows_hints && request.tries % (world_->node_count() + 1) != 0 &&
        reply.text.starts_with("NOTLEADER")) {
      const std::uint64_t named = last_number(reply.text);
      if (named <= world_->node_count() && named != client.node.value())
        client.hint = NodeId(static_cast<std::uint32_t>(named));
    }
    return;
  } else if (!request.session.is_none()) {
    if (renumber(client, request, reply.text)) return send(client);
    if (request.may_have_happened) answer.outcome = Outcome::lost;
  }
  end(client, request, answer);
}

// A write that was refused for its session or sequence, and has not happened, gets new ones and
// goes to the end of the line. A dropped session's successor is numbered above all that the node
// dropped.
bool Clients::renumber(Client& client, Place& request, std::string_view refusal) const {
  const bool is_dropped = refusal.starts_with("NOSESSION");
  while (is_dropped && client.session.value() <= last_number(refusal))
    client.session = ClientId(client.session.value() + settings_.clients);
  if (request.may_have_happened || !(is_dropped || refusal.starts_with("OLDSEQUENCE")))
    return false;
  request.session = client.session;
  if (request.sequence < client.writes) request.sequence = ++client.writes;
  std::erase(client.line, &request);
  client.line.push_back(&request);
  return true;
}

// The request's place is free again: at once, or after a rest.
void Clients::end(Client& client, Place& request, const Answer& answer) {
  for (ClientListener* listener : listeners_) listener->ended(request, answer);
  if (answer.outcome == Outcome::ok) succeeded(request, answer);
  request.is_open = false;
  client.line.erase(std::find(client.line.begin(), client.line.end(), &request));
  client.failures = answer.outcome == Outcome::ok ? 0 : client.failures + 1;
  if (settings_.manners.awaits_start && client.failures > 0 && !has_written_ &&
      request.is_write() && world_->now() < Time() + longest_try_ + longest_try_)
    client.script.add_write();
  // The read would take each next write to a node that serves reads, and never to the others.
  if (settings_.manners.reads_after_loss && answer.outcome == Outcome::lost && request.is_write() &&
      draw_reads() && !is_cooperative())
    client.script.add_read();
  if (settings_.overdue_writes > 0 && answer.outcome == Outcome::ok && request.is_write())
    limit_overdue_writes();
  const Duration rest = rest_after(client, request, answer.outcome);
  if (rest.us() == 0) return;
  ++client.resting;
  wake(client, rest);
}

void Clients::succeeded(const Request& request, const Answer& answer) {
  if (request.has_value())
    world_->triggers().learn(request.key, request.value);
  else if (!request.is_write() && request.words.empty())
    world_->triggers().learn(request.key, answer.value());
  if (!request.is_write() || clients_.size() <= kTester || !clients_[kTester].tests_old_leader)
    return;
  news_ = {request.key, answer.by.is_none() ? request.node : answer.by, request.client == kTester};
  if (const Client& tester = clients_[kTester];
      tester.number != request.client && tester.line.empty() && !unaware_node().is_none())
    wake(tester, Duration());
}

// Called for each confirmed write. Clients fall behind in an outage, and the requests with which
// they would catch up after the last fault test little.
void Clients::limit_overdue_writes() {
  if (settings_.period == Duration() || !draw_writes()) return;
  const std::uint32_t last_burst = (settings_.writes - 1) / settings_.clients / settings_.burst;
  const Time all_due_at(settings_.period.us() * last_burst);
  overdue_writes_ = world_->now() < std::max(all_due_at, faults_over_at_) ? 0 : overdue_writes_ + 1;
  if (overdue_writes_ != settings_.overdue_writes) return;
  for (Client& client : clients_) client.script.cut_short();
}

Duration Clients::rest_after(Client& client, const Request& request, Outcome outcome) const {
  const Manners& manners = settings_.manners;
  if (request.is_added && outcome == Outcome::error && !retries()) return kAfterRefusal;
  if (request.is_final) return microseconds(1);
  if (client.script.holds_write() && outcome == Outcome::ok)
    return settings_.gate->pause_after(request);
  Duration rest = settings_.think;
  if (settings_.gate != nullptr && outcome != Outcome::ok && !request.is_write())
    rest = std::max(rest, settings_.gate->pause_after(request));
  if (client.script.watches()) rest = std::max(rest, manners.between_looks);
  if (client.tests_old_leader)
    rest = request.is_write() && outcome == Outcome::ok ? Duration() : manners.between_tests;
  if (outcome != Outcome::ok && retries()) {
    const Duration grown = microseconds(kAfterAbort.us() << std::min(client.failures, 20U));
    const Duration most = std::max(manners.after_failure, manners.longest_pause);
    rest = std::max({rest, microseconds(1),
                     request.is_asked_once ? std::min(grown, most) : manners.after_failure});
  }
  if (manners.idle.us() == 0 ||
      !world_->choice().percent(25, Purpose::client_idles, client.number, 0))
    return rest;
  // After one request in eight, or about twice in a long run.
  const std::uint64_t one_in = std::max(8U, settings_.writes / settings_.clients / 2);
  const std::uint64_t drawn =
      world_->choice().below(4 * one_in, Purpose::client_idles, client.number, ++client.rests);
  return drawn < 4 ? microseconds(manners.idle.us() * static_cast<std::int64_t>(drawn + 1)) : rest;
}

// ---- giving up, and going elsewhere

// A carrier hears nothing from a node without power, however long it waits. So while a node is
// down, long tries must not use up the time for recovery: short ones come between them.
Duration Clients::try_lasts(const Client& client) const {
  constexpr std::uint32_t kTriesPerLongOne = 8;
  if (settings_.carrier == nullptr || client.tried_at < faults_over_at_ ||
      (client.timeouts + 1) % kTriesPerLongOne == 0)
    return client.timeout;
  const Duration brief =
      microseconds(settings_.write_timeout.us() / (client.timeouts == 0 ? 1 : 4));
  for (std::uint32_t n = 1; n <= world_->node_count(); ++n)
    if (!world_->is_up(NodeId(n))) return std::min(brief, client.timeout);
  return client.timeout;
}

// A dial and a request take a round trip each.
Duration Clients::silence_lasts() const {
  const Duration hop = longest_hop(world_->settings().network.delay);
  return settings_.write_timeout + microseconds(4 * hop.us()) +
         settings_.manners.leaves_silent_after;
}

Time Clients::next_deadline(const Client& client) const {
  Time first = Time::never();
  for (const Place* request : client.line) first = std::min(first, request->gives_up_at);
  if (settings_.manners.leaves_silent_after > Duration())
    return std::min(first, client.tried_at + silence_lasts());
  if (!settings_.manners.times_tries) return first;
  return std::min(first, client.tried_at + try_lasts(client));
}

void Clients::watch(Client& client) {
  if (client.line.empty() || std::exchange(client.is_watched, true)) return;
  world_->set_alarm(next_deadline(client), kAlarms + 2 * client.number + 1);
}

void Clients::check_timeout(Client& client) {
  client.is_watched = false;
  if (client.line.empty()) return;
  if (const Carrier* const carrier = settings_.carrier;
      carrier != nullptr && carrier->paused_until(client.number) > client.tried_at) {
    client.tried_at = carrier->paused_until(client.number);
    client.line[0]->gives_up_at = client.tried_at + client.timeout;
  }
  // A request for one node has nowhere else to go.
  if (settings_.manners.leaves_silent_after > Duration() && !client.line[0]->pinned.is_none())
    client.tried_at = world_->now();
  if (world_->now() < next_deadline(client)) return watch(client);
  if (settings_.manners.doubles_timeout && client.tried_at >= faults_over_at_ &&
      world_->now() >= client.tried_at + client.timeout)
    client.timeout = std::clamp(longest_try_, client.timeout, client.timeout + client.timeout);
  if (client.tried_at >= faults_over_at_) ++client.timeouts;
  leave(client);
}

// Where nodes need not be quick, clients stop being awkward in time for the cluster to recover.
bool Clients::is_cooperative() const {
  return settings_.manners.doubles_timeout &&
         world_->now() >= faults_over_at_ + microseconds(longest_try_.us() / 2);
}

// Not on the last requests, which show that the cluster has recovered.
void Clients::maybe_hang_up(Client& client) {
  if (first_sent(client) == nullptr || client.asks_once_more || is_cooperative() ||
      !world_->choice().percent(settings_.spec->hang_up_percent, Purpose::client_hangs_up,
                                client.number, client.waits++))
    return;
  for (Place* request : client.line) request->is_excused = true;
  leave(client);
}

// The connection is over, or of no more use.
void Clients::leave(Client& client) {
  disconnect(client);
  if (std::exchange(client.is_sent_away, false) || !client.stays || is_cooperative())
    choose_node(client);
  retry(client);
}

// Ends what can't be tried again, and retries the rest.
void Clients::retry(Client& client) {
  if (client.line.empty()) return;
  for (std::size_t i = 0; i < client.line.size();) {
    Place& request = *client.line[i];
    if (insists(request))
      request.gives_up_at = std::max(request.gives_up_at, world_->now() + client.timeout);
    const bool is_lost =
        request.may_have_happened && (request.is_write() || request.is_asked_once || !retries());
    if (may_retry(request) && request.pinned.is_none() && world_->now() < request.gives_up_at)
      ++i;
    else
      end(client, request, {is_lost ? Outcome::lost : Outcome::error});
  }
  client.tried_at = world_->now();
  watch(client);
  if (!retries()) fill_pipeline(client);
  if (!client.line.empty()) retries() && client.hint.is_none() ? pause(client) : ask(client);
  client.hint = NodeId();
}

void Clients::disconnect(Client& client) {
  if (settings_.carrier == nullptr) {
    if (client.has_pipe()) world_->client_close(client.pipe);
  } else if (Place* const open = first_sent(client)) {
    open->is_sent = settings_.carrier->hang_up(client.number);
  }
  if (client.sent > 0)
    for (ClientListener* listener : listeners_) listener->disconnected(client.number);
  client.link = Link::none;
  client.is_leaving = client.is_shutting = false;
  client.sent = client.sent_bytes = 0;
  client.in.clear();
  client.out.clear();
  for (Place* request : client.line)
    if (std::exchange(request->is_sent, false)) request->may_have_happened = true;
}

void Clients::move_to(Client& client, NodeId node) {
  if (node.is_none() || node == client.node) return;
  disconnect(client);
  client.node = node;
}

// Another node than the present one, where there is a choice.
void Clients::choose_node(Client& client) {
  if (!client.line.empty() && !client.line[0]->pinned.is_none() &&
      world_->now() < client.line[0]->gives_up_at)
    return;
  const std::uint64_t drawn =
      world_->choice().below(count_of(asked_), Purpose::client_node, client.number, client.moves++);
  const bool knows_leader = client.follows_leader || client.script.only_reads();
  const NodeId leader =
      knows_leader && client.hint.is_none() ? world_->who_leads(asked_) : client.hint;
  if (!settings_.manners.only_node.is_none())
    client.node = settings_.manners.only_node;
  else if (!leader.is_none() && leader != client.node)
    client.node = leader;
  else
    client.node = nth_of(asked_, nth_of(asked_, drawn) == client.node ? drawn + 1 : drawn);
}

// A reader's pauses don't grow: it is there to see what a leader shows right after its election.
void Clients::pause(Client& client) {
  client.link = client.link == Link::connected ? Link::pausing_connected : Link::pausing;
  wake(client, client.pause);
  if (!client.script.only_reads())
    client.pause = std::min(client.pause + client.pause, settings_.manners.longest_pause);
}

}  // namespace quorate::sim
