#include "sim/store/check/store_checker.h"

#include <algorithm>
#include <array>
#include <utility>

#include "core/protocol/cluster_number.h"
#include "sim/harness/check/check_list.h"
#include "sim/store/check/store_checks.h"

namespace quorate::sim {

// A guarantee may not hear what a node says of itself.
template <class One, std::size_t... Kind>
constexpr bool hears_facts(std::index_sequence<Kind...>) {
  return (Hears<One, event::Decided<FactKind{Kind}>> || ...);
}
template <class... All>
constexpr bool keeps_tiers(const std::tuple<All...>*) {
  constexpr auto kFacts =
      std::make_index_sequence<static_cast<std::size_t>(FactKind::kind_count)>();
  return ((All::kTier == Tier::diagnostic || !hears_facts<All>(kFacts)) && ...);
}
static_assert(keeps_tiers(static_cast<const StoreChecks*>(nullptr)));

struct StoreChecker::List : CheckList<StoreChecks> {
  using CheckList::CheckList;
};

std::span<const About> store_checks() { return CheckList<StoreChecks>::kAbouts; }

StoreChecker::StoreChecker() : Checker(evidence_) { evidence_.health = &health_; }
StoreChecker::~StoreChecker() = default;

template <class Event>
[[gnu::always_inline]] inline void StoreChecker::tell(const Event& event) {
  if constexpr (Hears<Health, Event>) health_.on(event);
  if constexpr (List::kIsHeard<Event>) {
    if (evidence_.is(kFixedLeader))
      list_->tell<kFixedLeader>(event);
    else
      list_->tell<kElectedLeader>(event);
  }
  if constexpr (Hears<ProbeCounter, Event>) probes_.on(event);
}

void StoreChecker::begin(const World& world, const StoreServers& servers, std::uint32_t clients,
                         std::uint32_t pipeline) {
  evidence_.begin(world, servers, clients, pipeline);
  verdict_ = {};
  probes_ = ProbeCounter(evidence_);
  health_ = Health(evidence_);
  list_ = std::make_unique<List>(evidence_, verdict_);
}

void StoreChecker::begin_with(ByteSpan file, Lsn base) {
  for (const NodeId node : evidence_.nodes) {
    evidence_.logs[node].append(file);
    evidence_.logs[node].durable(ByteCount(file.size()));
    evidence_.ever_durable[node] = base;
  }
  evidence_.ledger.begin_after(evidence_.logs[kLeader].record(base));
}

void StoreChecker::on_settling(const event::Settling& settling) { tell(settling); }

void StoreChecker::on_end(NodeSet gone) {
  workload::RegisterHistory& history = evidence_.registers.history;
  if (history.has_updates())
    for (const Once& write : evidence_.ledger.effective_writes())
      history.likely_order.emplace_back(write.client, write.sequence);
  tell(event::RunEnded{gone});
}

bool StoreChecker::can_recover(NodeSet gone) const {
  return evidence_.quorum_is_possible(gone) && !evidence_.may_refuse_for_ever(gone);
}

// ---- disks and processes

[[gnu::flatten]] void StoreChecker::appended(NodeId node, ByteSpan bytes) {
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
}

void StoreChecker::cut(NodeId node, ByteCount size) {
  tell(event::Truncates{node, size});
  DiskLog& log = evidence_.logs[node];
  const Lsn before = log.durable_lsn();
  const bool loses_durable = size < log.durable_bytes();
  log.recovered(evidence_.world->disk(node).file);
  if (loses_durable) lost_records(node);
  file_changed(node, before);
}

void StoreChecker::dropped(NodeId node, ByteCount before) {
  tell(event::DropsHead{node, before});
  evidence_.logs[node].dropped(before);
}

[[gnu::flatten]] void StoreChecker::durable(NodeId node, ByteCount up_to) {
  // A node that has found a broken snapshot may have had nothing to truncate.
  if (contains(evidence_.starting & evidence_.bit_flipped, node)) [[unlikely]]
    evidence_.logs[node].recovered(evidence_.world->disk(node).file);
  tell(event::Synced{node, up_to});
  const Lsn before = evidence_.logs[node].durable_lsn();
  evidence_.logs[node].durable(up_to);
  became_durable(node, before);
}

void StoreChecker::became_durable(NodeId node, Lsn before, bool is_acknowledged) {
  if (!evidence_.is(kElectedLeader)) return;
  const DiskLog& log = evidence_.logs[node];
  evidence_.ever_durable[node] = std::max(evidence_.ever_durable[node], log.durable_lsn());
  // A node that resumes may vote without these records, before it learns of their sync.
  const Node* running = running_node(*evidence_.world, node);
  if (running != nullptr && evidence_.now() < evidence_.world->paused_until(node)) {
    evidence_.unaware_after[node] = evidence_.unaware_after[node].value_or(before);
    return;
  }
  // Within a gathered turn it may have left the generation before its file says so. It will never
  // acknowledge these records then, and may have voted without them.
  if (running != nullptr && running->log().generation() > log.generation())
    return tell(event::BecameDurable{node, false});
  // Likewise if it has forgotten a later generation, unless it does acknowledge them.
  if (log.generation() < evidence_.promises.binding(node).generation && !is_acknowledged) {
    evidence_.uncounted |= bit(node);
    return tell(event::BecameDurable{node, false});
  }
  tell(event::BecameDurable{node, !evidence_.ledger.durable(node, log, before)});
}

void StoreChecker::learns_of_sync(NodeId node) {
  if (const std::optional<Lsn> before = std::exchange(evidence_.unaware_after[node], {}))
    became_durable(node, *before);
}

void StoreChecker::count_late(NodeId node) {
  evidence_.uncounted &= ~bit(node);
  became_durable(node, Lsn(), /*is_acknowledged=*/true);
}

void StoreChecker::crashed(NodeId node, ByteSpan file, ByteCount /*durable*/) {
  DiskLog& log = evidence_.logs[node];
  const Lsn before = log.durable_lsn();
  if (file.size() > log.durable_bytes().value()) probes_.saw(sometimes("unsynced_bytes_survived"));
  log.changed(file, evidence_.servers->folder(node).mark().generation);
  halted(node);
  file_changed(node, before);
}

// The loss of a cut or of a snapshot may have uncovered records.
void StoreChecker::file_changed(NodeId node, Lsn durable_before) {
  if (evidence_.logs[node].durable_lsn() > durable_before) became_durable(node, durable_before);
  tell(event::LogShrank{node, true});
}

void StoreChecker::halted(NodeId node) {
  learns_of_sync(node);  // Its next start finds those records.
  evidence_.starting |= bit(node);
  evidence_.restarted |= bit(node);
  evidence_.promises.went_down(node);
  for (ClientLine& line : evidence_.lines)
    if (line.node == node) line.node = NodeId();
  tell(event::WentDown{node});
}

void StoreChecker::damaged(NodeId node, ByteSpan file) {
  const Lsn before = evidence_.logs[node].durable_lsn();
  evidence_.logs[node].changed(file, evidence_.servers->folder(node).mark().generation);
  evidence_.bit_flipped |= bit(node);
  lost_records(node);
  file_changed(node, before);
}

void StoreChecker::lost_records(NodeId node) {
  evidence_.promises.damaged(node, evidence_.nodes, evidence_.logs);
  tell(event::Damaged{node});
}

void StoreChecker::started(NodeId node) {
  evidence_.starting |= bit(node);
  tell(event::Started{node});
}

// ---- what nodes say and decide

[[gnu::flatten]] void StoreChecker::said(NodeId node, NodeId peer, const TappedFrame& frame) {
  if (evidence_.servers->is_foreign(node)) [[unlikely]]
    return tell(event::ForeignerSaid{node, peer, frame.kind});
  // Nearly all frames are of these kinds, and a constant spares each check its own comparisons.
  using enum TappedKind;
  if (frame.kind == ack) {
    if (frame.status == 0) {
      if (contains(evidence_.uncounted, node)) count_late(node);
      evidence_.promises.backs(node, {frame.generation, NodeId()});
    }
    return tell(event::Said{node, peer, ack, frame});
  }
  if (frame.kind == ship) return tell(event::Said{node, peer, ship, frame});
  if (frame.kind == heartbeat) return tell(event::Said{node, peer, heartbeat, frame});
  if (frame.kind == hello && is_refusal(node, peer, frame)) return;
  const event::Said said{node, peer, frame.kind, frame};
  if (said.stands() || said.votes())
    evidence_.promises.backs(node, {frame.proposed, said.stands() ? node : peer});
  tell(said);
}

// Checks take a hello for a new connection, but one that turns a caller away replaces none.
bool StoreChecker::is_refusal(NodeId node, NodeId peer, const TappedFrame& hello) const {
  if (hello.from != node) return true;
  const Driver* const driver = driver_of(*evidence_.world, node);
  if (driver == nullptr || driver->facts().empty() || peer < node) return false;
  const Fact& last = driver->facts().back();
  return last.kind == FactKind::foreign_cluster && last.peer == peer;
}

void StoreChecker::corrupted(NodeId node, NodeId peer, Lsn) { tell(event::Corrupted{node, peer}); }
void StoreChecker::forged(NodeId node) { tell(event::Forged{node}); }
void StoreChecker::hung_up(NodeId node, NodeId peer) { tell(event::HungUp{node, peer}); }

// Null where nobody looks at that kind of fact.
template <FactKind Kind>
constexpr StoreChecker::FactTeller StoreChecker::teller() {
  using Decided = event::Decided<Kind>;
  if constexpr (!List::kIsHeard<Decided> && !Hears<ProbeCounter, Decided> &&
                !Hears<Health, Decided>)
    return is_routine(Kind) ? nullptr : &count_fact;
  else
    return &tell_fact<Kind>;
}

[[gnu::noinline]] void StoreChecker::count_fact(StoreChecker& checker, NodeId node,
                                                const Fact& fact) {
  checker.probes_.decided(node, fact);
}

template <FactKind Kind>
[[gnu::flatten]] void StoreChecker::tell_fact(StoreChecker& checker, NodeId node,
                                              const Fact& fact) {
  if constexpr (!is_routine(Kind)) count_fact(checker, node, fact);
  if constexpr (Kind == FactKind::started) checker.has_read_its_log(node);
  if constexpr (Kind == FactKind::doubt_ended) checker.evidence_.logs[node].tail_recovered();
  checker.tell(event::Decided<Kind>{fact, node});
}

void StoreChecker::decided(NodeId node, const Facts& facts) {
  static constexpr auto kTellers = []<std::size_t... Kind>(std::index_sequence<Kind...>) {
    return std::array{teller<FactKind{Kind}>()...};
  }
  (std::make_index_sequence<static_cast<std::size_t>(FactKind::kind_count)>());
  for (const Fact& fact : facts)
    if (const FactTeller tell_it = kTellers[static_cast<std::size_t>(fact.kind)])
      tell_it(*this, node, fact);
  tell(event::TurnOver{node});
}

void StoreChecker::lull() { tell(event::Lull{}); }
void StoreChecker::visited(const VisitReport& report) { tell(event::Visited{report}); }

// It could read no request before.
void StoreChecker::has_read_its_log(NodeId node) {
  evidence_.starting &= ~bit(node);
  for (ClientLine& line : evidence_.lines)
    for (std::uint64_t n = line.answered + 1; line.node == node && n <= line.reached; ++n)
      line.exchange(n).reached_at = evidence_.now();
}

// ---- a request, from its client to the node and back

void StoreChecker::began(const Request& request) {
  if (!evidence_.is(kFixedLeader)) evidence_.registers.history.began(request);
}

void StoreChecker::sent(const Request& request) {
  ClientLine& line = evidence_.lines[request.client];
  if (request.nth == 1) line.connect(request.node, request.pipe);
  line.sent = request.nth;
  evidence_.backlog.sent(request);
  line.exchange(request.nth) = {&request, evidence_.ok_lsn};
}

[[gnu::flatten]] void StoreChecker::reached(NodeId, const ClientBytes& come, Time at) {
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
    tell(event::Reached{next});
  }
}

// Without a session a record names its request by the leader's socket and its number there.
void StoreChecker::request_logged(const DiskLog::Added& added) {
  RecordView record = read_record(added.bytes);
  record.sequence = without_origin(record.sequence);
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

[[gnu::flatten]] void StoreChecker::answered(NodeId node, std::uint32_t client, ByteSpan bytes,
                                             bool all) {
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

void StoreChecker::answer_is_whole(NodeId node, ClientLine& line, Exchange& exchange,
                                   const RespReply& reply) {
  const Request& request = *std::exchange(exchange.request, nullptr);
  const Outcome outcome = outcome_of(reply, request);
  const Duration took = exchange.answered_at - exchange.reached_at;
  const bool is_far =
      outcome == Outcome::ok && 4 * took.us() < evidence_.config().write_timeout.us();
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
  if (outcome == Outcome::timeout && reply.text.starts_with("TIMEOUT")) {  // not DEPOSED
    // The timeout may have waited for the socket, but was not decided before this time.
    Time earliest = exchange.answered_at;
    for (const NodeId any : evidence_.nodes)
      earliest = std::min(earliest, evidence_.deadline(any, exchange));
    for (std::uint64_t nth = line.answered + 1; nth <= line.reached; ++nth)
      if (Exchange& behind = line.exchange(nth); behind.reached_at < earliest)
        behind.counts_from = line.last_restart(behind);
  }
  line.last_answer_at = evidence_.now();
  line.answered_bytes = request.ends_at;
  line.timed_out_last = outcome == Outcome::timeout && exchange.was_behind;
  if (outcome != Outcome::ok) return;
  line.ok_lsn = std::max(line.ok_lsn, exchange.lsn);
  if (exchange.lsn <= evidence_.ok_lsn) return;
  evidence_.ok_lsn = exchange.lsn;
  evidence_.ok_chain = exchange.chain;
}

[[gnu::flatten]] void StoreChecker::ended(const Request& request, const Answer& answer) {
  if (!evidence_.is(kFixedLeader))
    evidence_.registers.history.ended(request, answer, evidence_.now());
  evidence_.count(request, answer.outcome);
  Exchange& last_try = evidence_.lines[request.client].exchange(request.nth);
  const bool is_open = request.tries > 0 && last_try.request == &request;
  const Ledger::Entry* record = nullptr;
  if (answer.outcome == Outcome::ok && request.is_write() && !request.session.is_none())
    record = evidence_.ledger.committed_write(request.session, request.sequence);
  tell(event::ExchangeEnded{{request, answer}, is_open ? &last_try : nullptr, record});
  if (is_open) last_try.request = nullptr;
}

void StoreChecker::closed_by_node(std::uint32_t client) {
  tell(event::ClosedByNode{evidence_.lines[client]});
}

void StoreChecker::disconnected(std::uint32_t client) {
  ClientLine& line = evidence_.lines[client];
  line.closed_at = evidence_.now();
  evidence_.backlog.strayed(*evidence_.world, line.sent - line.answered);
}

}  // namespace quorate::sim
