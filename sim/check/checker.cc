#include "sim/check/checker.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/check/checks.h"

namespace quorate::sim {

template <class Listener, class Event>
concept Hears = requires(Listener listener, Event event) {
  listener.on(event);
};

// One of each check. The list is walked at compile time: an event costs only the checks that look
// at it, and these are inlined into one function.
template <class>
struct Each;
template <class... All>
struct Each<std::tuple<All...>> : All... {
  static constexpr About kAbouts[] = {All::kAbout...};
  template <class Event>
  static constexpr Kinds kHeardOf = ((Hears<All, Event> ? All::kAbout.kinds : 0) | ...);

  Each(const Evidence& evidence, const Health& health, Verdict& verdict) {
    (All::attach(All::kAbout, evidence, health, verdict), ...);
  }
  template <Kinds Kind, class Event>
  [[gnu::always_inline]] void tell(const Event& event) {
    (tell_one<Kind, All>(event), ...);
  }
  template <Kinds Kind, class One, class Event>
  [[gnu::always_inline]] void tell_one(const Event& event) {
    if constexpr (Hears<One, Event> && (One::kAbout.kinds & Kind) != 0) One::on(event);
  }
};

struct Checker::List : Each<Checks> {
  using Each::Each;
};

std::span<const About> all_checks() { return Each<Checks>::kAbouts; }

Checker::Checker() = default;
Checker::~Checker() = default;

template <class Event>
[[gnu::always_inline]] inline void Checker::tell(const Event& event) {
  if constexpr (Hears<Health, Event>) health_.on(event);
  if constexpr (List::kHeardOf<Event> != 0) {
    if (evidence_.is(kFixedLeader))
      list_->tell<kFixedLeader>(event);
    else if (evidence_.is(kElectedLeader))
      list_->tell<kElectedLeader>(event);
    else
      list_->tell<kGuests>(event);
  }
  if constexpr (Hears<ProbeCounter, Event>) probes_.on(event);
}

void Checker::begin(const World& world, const UnderTest& under_test, std::uint32_t clients,
                    std::uint32_t pipeline) {
  evidence_.begin(world, under_test, clients, pipeline);
  verdict_ = {};
  probes_ = ProbeCounter(evidence_);
  health_ = Health(evidence_);
  list_ = std::make_unique<List>(evidence_, health_, verdict_);
}

event::Settling::Next Checker::settle(const event::Settling& settling) {
  evidence_.first_settling = std::min(evidence_.first_settling, evidence_.now());
  tell(settling);
  return settling.next;
}

void Checker::end(NodeSet down_for_good) {
  tell(event::RunEnded{down_for_good});
  verdict_.conclude();
}

void Checker::violate(const About& check, std::string sentence) {
  verdict_.violate(check.name, check.clause, std::move(sentence), evidence_.now());
}

// ---- disks and processes

void Checker::appended(NodeId node, ByteSpan bytes) {
  if (evidence_.is(kGuests)) return;
  DiskLog& log = evidence_.logs[node];
  Ledger& ledger = evidence_.ledger;
  const bool is_fixed_leader = evidence_.is(kFixedLeader) && node == kLeader;
  bool is_cut = false;
  while (const DiskLog::Added* added = log.append_next(bytes)) {
    const bool is_entry = is_data(added->op) && added->sound;
    tell(event::Appended{node, *added, is_entry ? ledger.written(*added) : Ledger::Writing::again});
    if (is_entry && is_fixed_leader) request_logged(*added);
    if (is_entry) continue;
    is_cut = is_cut || added->op == Op::cut;
    if (added->op == Op::generation) evidence_.restarted &= ~bit(node);
    const Lsn lsn = added->snapshot.lsn;
    if (added->op == Op::snapshot && added->installs && !lsn.is_none() && lsn <= ledger.committed())
      log.installed(ledger.chain(lsn));
  }
  if (log.bytes_are_malformed()) tell(event::Malformed{node});
  if (is_cut) tell(event::LogShrank{node, false});
  count_if_repaired(node);
}

void Checker::count_if_repaired(NodeId node) {
  if (!contains(evidence_.damaged, node) || evidence_.logs[node].is_broken()) return;
  evidence_.damaged &= ~bit(node);
  if (!evidence_.is(kFixedLeader) || node != kLeader) probes_.saw(ProbeId::follower_restored);
}

void Checker::cut(NodeId node, ByteCount size) {
  tell(event::Truncates{node, size});
  evidence_.logs[node].cut_file(size);
}

void Checker::dropped(NodeId node, ByteCount before) {
  tell(event::DropsHead{node, before});
  evidence_.logs[node].dropped(before);
}

void Checker::durable(NodeId node, ByteCount up_to) {
  tell(event::Synced{node, up_to});
  const Lsn before = evidence_.logs[node].durable_lsn();
  evidence_.logs[node].durable(up_to);
  became_durable(node, before);
  count_if_repaired(node);
}

void Checker::became_durable(NodeId node, Lsn before) {
  if (!evidence_.is(kElectedLeader)) return;
  const DiskLog& log = evidence_.logs[node];
  evidence_.ever_durable[node] = std::max(evidence_.ever_durable[node], log.durable_lsn());
  // Within a gathered turn it may have left the generation before its file says so. It will never
  // acknowledge these records then, and may have voted without them.
  const Node* running = evidence_.running(node);
  if (running != nullptr && running->log().generation() > log.generation())
    return tell(event::BecameDurable{node, false});
  tell(event::BecameDurable{node, !evidence_.ledger.durable(node, log, before)});
}

void Checker::crashed(NodeId node, ByteSpan file, ByteCount durable) {
  DiskLog& log = evidence_.logs[node];
  const Lsn before = log.durable_lsn();
  if (file.size() > log.durable_bytes().value()) probes_.saw(ProbeId::unsynced_bytes_survived);
  log.crashed(file, durable);
  became_durable(node, before);  // what was not synced and is left, stays
  // Damage that an unsynced snapshot made harmless counts once that snapshot is lost.
  if (contains(evidence_.bit_flipped & ~evidence_.damaged, node)) count_if_broken(node);
  halted(node);
  tell(event::LogShrank{node, true});
}

void Checker::halted(NodeId node) {
  evidence_.starting |= bit(node);
  evidence_.restarted |= bit(node);
  for (ClientLine& line : evidence_.lines)
    if (line.node == node) line.node = NodeId();
  tell(event::WentDown{node});
}

void Checker::damaged(NodeId node, ByteSpan file) {
  evidence_.logs[node].damaged(file);
  evidence_.bit_flipped |= bit(node);
  count_if_broken(node);
  tell(event::Damaged{node});
}

void Checker::count_if_broken(NodeId node) {
  if (!evidence_.logs[node].is_broken()) return;
  evidence_.damaged |= bit(node);
  evidence_.damages_overlap = evidence_.still_damaged() != bit(node);
}

void Checker::started(NodeId node) {
  evidence_.starting |= bit(node);
  tell(event::Started{node});
}

// ---- what nodes say and decide

[[gnu::flatten]] void Checker::said(NodeId node, NodeId peer, const TappedFrame& frame) {
  // Nearly all frames are of these kinds, and a constant spares each check its own comparisons.
  using enum TappedKind;
  if (frame.kind == ack) return tell(event::Said{node, peer, ack, frame});
  if (frame.kind == ship) return tell(event::Said{node, peer, ship, frame});
  if (frame.kind == heartbeat) return tell(event::Said{node, peer, heartbeat, frame});
  tell(event::Said{node, peer, frame.kind, frame});
}

void Checker::corrupted(NodeId node, NodeId peer, Lsn) { tell(event::Corrupted{node, peer}); }
void Checker::forged(NodeId node) { tell(event::Forged{node}); }
void Checker::hung_up(NodeId node, NodeId peer) { tell(event::HungUp{node, peer}); }

// Null where nobody looks at that kind of fact.
template <FactKind Kind>
constexpr Checker::FactTeller Checker::teller() {
  using Decided = event::Decided<Kind>;
  if constexpr (List::kHeardOf<Decided> == 0 && !Hears<ProbeCounter, Decided> &&
                !Hears<Health, Decided>)
    return is_routine(Kind) ? nullptr : &count_fact;
  else
    return &tell_fact<Kind>;
}

void Checker::count_fact(Checker& checker, NodeId node, const Fact& fact) {
  checker.probes_.decided(node, fact);
}

template <FactKind Kind>
void Checker::tell_fact(Checker& checker, NodeId node, const Fact& fact) {
  if constexpr (!is_routine(Kind)) count_fact(checker, node, fact);
  if constexpr (Kind == FactKind::started) checker.has_read_its_log(node);
  checker.tell(event::Decided<Kind>{fact, node});
}

void Checker::decided(NodeId node, const Facts& facts) {
  static constexpr auto kTellers = []<std::size_t... Kind>(std::index_sequence<Kind...>) {
    return std::array{teller<FactKind{Kind}>()...};
  }
  (std::make_index_sequence<static_cast<std::size_t>(FactKind::kind_count)>());
  for (const Fact& fact : facts)
    if (const FactTeller tell_it = kTellers[static_cast<std::size_t>(fact.kind)])
      tell_it(*this, node, fact);
  tell(event::TurnOver{node});
}

void Checker::lull() { tell(event::Lull{}); }
void Checker::visited(const VisitReport& report) { tell(event::Visited{report}); }

// It could read no request before.
void Checker::has_read_its_log(NodeId node) {
  evidence_.starting &= ~bit(node);
  for (ClientLine& line : evidence_.lines)
    for (std::uint64_t n = line.answered + 1; line.node == node && n <= line.reached; ++n)
      line.exchange(n).reached_at = evidence_.now();
}

void Checker::carried_out(NodeId node, std::uint64_t index, std::string_view command) {
  constexpr std::uint64_t kMostCommands = 1'000'000;
  std::vector<Evidence::Command>& commands = evidence_.commands;
  if (index > 0 && index <= kMostCommands) {
    if (index > commands.size()) commands.resize(index);
    if (commands[index - 1].by.is_none()) commands[index - 1] = {node, std::string(command)};
  }
  evidence_.history.carried_out(index, command);
  tell(event::CarriedOut{node, index, command});
}

// ---- a request, from its client to the node and back

void Checker::began(const Request& request) {
  if (!evidence_.is(kFixedLeader)) evidence_.history.began(request);
}

void Checker::sent(const Request& request) {
  ClientLine& line = evidence_.lines[request.client];
  if (request.nth == 1) line.connect(request.node, request.pipe);
  line.sent = request.nth;
  evidence_.backlog.sent(request);
  line.exchange(request.nth) = {&request, evidence_.ok_lsn};
}

void Checker::reached(NodeId, const ClientBytes& come, Time at) {
  ClientLine& line = evidence_.lines[come.client];
  if (come.pipe != line.pipe) return;  // the rest of an earlier connection
  line.socket = come.socket;
  for (; line.reached < line.sent; ++line.reached) {
    Exchange& next = line.exchange(line.reached + 1);
    if (next.request == nullptr || next.request->ends_at > come.up_to) return;
    next.has_reached = true;
    next.reached_at = at;
    next.settled_before = evidence_.backlog.settled();
    next.was_behind = line.answered < line.reached;
    next.may_be_unread =
        next.was_behind && (line.is_blocked || line.reached - line.answered >= kMostOpen ||
                            next.request->ends_at - line.answered_bytes > kReadAhead);
    tell(event::Reached{line, next});
  }
}

// Without a session a record names its request by the leader's socket and its number there.
void Checker::request_logged(const DiskLog::Added& added) {
  const RecordView record = read_record(added.bytes);
  for (ClientLine& line : evidence_.lines) {
    if (line.socket.value() != record.client.value()) continue;
    Exchange& exchange = line.exchange(record.sequence);
    if (exchange.request == nullptr || exchange.request->nth != record.sequence) return;
    tell(event::RequestLogged{line, exchange, record});
    line.appended = record.sequence;
    exchange.lsn = record.lsn;
    exchange.chain = added.record->chain;
  }
}

void Checker::answered(NodeId node, std::uint32_t client, ByteSpan bytes, bool all) {
  ClientLine& line = evidence_.lines[client];
  const Time now = evidence_.now();
  if (line.is_blocked) line.blocked_until = now;
  line.partial.append(bytes);
  while (!line.partial.empty()) {
    Exchange& exchange = line.exchange(line.answered + 1);
    if (line.answered == line.sent || exchange.request == nullptr)
      return tell(event::StrayAnswer{node, "a request was answered twice"});
    // In the turn of its start a node answers before it reports that it has started.
    if (contains(evidence_.starting, node)) exchange.reached_at = now;
    if (exchange.answered_at == Time::never()) {
      exchange.answered_at = now;
      tell(event::AnswerBegins{line, exchange});
    }
    RespReply reply;
    const ReplyScan scan = scan_reply(line.partial.bytes(), reply);
    if (scan.status == RespStatus::incomplete) break;
    if (scan.status == RespStatus::malformed)
      return tell(event::StrayAnswer{node, "an answer is not valid RESP2"});
    answer_is_whole(node, line, exchange, reply);
    line.partial.consume(scan.consumed);
  }
  if (!all && !line.is_blocked && line.blocked_until != now) line.blocked_since = now;
  if (!all) line.blocked_until = now;
  line.is_blocked = !all;
}

void Checker::answer_is_whole(NodeId node, ClientLine& line, Exchange& exchange,
                              const RespReply& reply) {
  const Request& request = *std::exchange(exchange.request, nullptr);
  const Outcome outcome = outcome_of(reply, request);
  const Duration took = exchange.answered_at - exchange.reached_at;
  const bool is_far =
      outcome == Outcome::ok && 4 * took.us() < evidence_.world->config().write_timeout.us();
  tell(event::Answered{node, line, exchange, request, reply, outcome,
                       is_far ? Time::never() : evidence_.deadline(node, exchange)});
  // A follower that loses its leader refuses the reads that it has passed on.
  const bool may_be_under_way =
      outcome != Outcome::ok && evidence_.is(kElectedLeader) &&
      (outcome == Outcome::timeout || (!request.is_write() && !is_overload(reply)));
  if (may_be_under_way)
    evidence_.backlog.strayed(*evidence_.world, 1);
  else
    evidence_.backlog.answered(*evidence_.world);
  ++line.answered;
  line.answered_bytes = request.ends_at;
  line.timed_out_last = outcome == Outcome::timeout && exchange.was_behind;
  if (outcome != Outcome::ok) return;
  line.ok_lsn = std::max(line.ok_lsn, exchange.lsn);
  if (exchange.lsn <= evidence_.ok_lsn) return;
  evidence_.ok_lsn = exchange.lsn;
  evidence_.ok_chain = exchange.chain;
}

void Checker::ended(const Request& request, const Answer& answer) {
  if (!evidence_.is(kFixedLeader)) evidence_.history.ended(request, answer, evidence_.now());
  count(request, answer.outcome);
  Exchange& last_try = evidence_.lines[request.client].exchange(request.nth);
  const bool is_open = request.tries > 0 && last_try.request == &request;
  const Ledger::Entry* record = nullptr;
  if (answer.outcome == Outcome::ok && request.is_write() && !request.session.is_none())
    record = evidence_.ledger.committed_write(request.session, request.sequence);
  tell(event::RequestEnded{request, answer, is_open ? &last_try : nullptr, record});
  if (is_open) last_try.request = nullptr;
}

void Checker::closed_by_node(std::uint32_t client) {
  tell(event::ClosedByNode{evidence_.lines[client]});
}

void Checker::disconnected(std::uint32_t client) {
  ClientLine& line = evidence_.lines[client];
  line.closed_at = evidence_.now();
  evidence_.backlog.strayed(*evidence_.world, line.sent - line.answered);
}

void Checker::count(const Request& request, Outcome outcome) {
  evidence_.answered_at = evidence_.now();
  switch (outcome) {
    case Outcome::ok: ++evidence_.answers.ok; break;
    case Outcome::timeout: ++evidence_.answers.timeout; break;
    case Outcome::error: ++evidence_.answers.error; break;
    case Outcome::lost: ++evidence_.answers.lost; break;
  }
  if (outcome != Outcome::ok || !request.is_write()) return;
  const std::int64_t took_us = (evidence_.now() - request.began_at).us();
  evidence_.least_write_us = std::min(evidence_.least_write_us, took_us);
  evidence_.most_write_us = std::max(evidence_.most_write_us, took_us);
  evidence_.written_at = std::max(evidence_.written_at, request.began_at);
}

}  // namespace quorate::sim
