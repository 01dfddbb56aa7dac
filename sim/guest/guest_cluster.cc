#include "sim/guest/guest_cluster.h"

#include <quorate/words.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <exception>

#include "core/base/crc32.h"
#include "core/replica/replica_frame.h"
#include "core/replica/replica_server.h"
#include "core/replica/watched_server.h"
#include "sim/guest/refused_calls.h"
#include "sim/guest/simulated_system.h"
#include "sim/guest/throw_site.h"
#include "sim/harness/check/always_alive.h"
#include "sim/harness/check/always_invariant.h"
#include "sim/harness/run/recorder.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/call_site.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

namespace {

// In one call of a replica.
constexpr std::uint64_t kMostWrites = 1'000'000;
constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;

// `nodes` are all of the class that the invariant takes.
template <class Node>
std::string broken_by(const std::function<std::string(std::span<const Node* const>)>& invariant,
                      const std::vector<const Inspectable*>& nodes) {
  if (!invariant) return {};
  std::array<const Node*, kMaxPeers> typed{};
  for (std::size_t i = 0; i < nodes.size(); ++i) typed[i] = static_cast<const Node*>(nodes[i]);
  return invariant(std::span(typed).first(nodes.size()));
}

// In the Itanium ABI a pointer to a virtual function begins with its offset in the object's table.
template <class Node, class... Functions>
std::string breakpoints_at(const Node& node, Functions Node::*... functions) {
  const std::uintptr_t* table = nullptr;
  std::memcpy(static_cast<void*>(&table), static_cast<const void*>(&node), sizeof table);
  const auto breakpoint = [table](auto function) {
    std::size_t offset = 0;
    std::memcpy(&offset, &function, sizeof offset);
    return "break_in 0x" + reports::hex16(table[offset / sizeof *table]) + '\n';
  };
  return (breakpoint(functions) + ...);
}

}  // namespace

Servers& GuestCluster::prepare(const Scenario& scenario, WorldSettings& settings) {
  settings.merges_held_arrivals = true;
  return BlackBoxCluster::prepare(scenario, settings);
}

Checker& GuestCluster::begin(const RunContext& run) {
  members_ = {};
  messages_.begin(*run.world);
  code_.assign(run.world->node_count(), nullptr);
  serials_.clear();
  reached_.clear();
  before_exit_.reset();
  reactions_ = {};
  seed_offset_ = 0;
  speed_.parts = ClockSpeed::kSame * std::max<int>(testing_.clock_speed, 1);
  if (const std::int64_t own_ms = run.scenario->node_time_scale_ms; own_ms > 0)
    speed_.parts = std::clamp<std::int64_t>(speed_.parts * own_ms / run.scenario->time_scale_ms, 1,
                                            ClockSpeed::kSame * UINT16_MAX);
  BlackBoxCluster::begin(run);
  checker().count_evidence({testing_.promises.begin(), testing_.promises.end()});
  // Any error of a replica but a refusal violates AlwaysUnderstood, so not every key is read.
  checker().read_back(*run.scenario, {});
  if (testing_.workload_name != "registers" ||
      std::ranges::contains(testing_.promises, "keeps_writes"))
    checker().read_finally({.are_wanted = true,
                            .must_be_answered = true,
                            .failover = milliseconds(run.scenario->cluster.write_timeout_ms)});
  return checker();
}

HeldServer GuestCluster::make(const ServerSettings& settings) {
  const NodeId node = settings.id;
  members_[node].dice = settings.seed;
  enter(node, "its constructor", 0, {});
  std::unique_ptr<Server> server;
  Witness& witness = *this;
  if (testing_.make_server) {
    auto made = std::make_unique<WatchedServer>(testing_.make_server, settings, witness);
    code_[node.value() - 1] = &made->server();
    server = std::move(made);
  } else {
    auto made = std::make_unique<ReplicaServer>(testing_.make(), settings, &witness,
                                                &messages_.post_of(node));
    code_[node.value() - 1] = &made->replica();
    members_[node].server = made.get();
    server = std::move(made);
  }
  leave();
  if (is_recorded()) run().recorder->note_output(node);
  return server;
}

void GuestCluster::equip(ClientsSettings& clients) {
  BlackBoxCluster::equip(clients);
  clients.gate = checker().write_gate();
  clients.has_del = testing_.has_del;
  clients.has_cas = testing_.has_cas;
  if (testing_.has_sessions) clients.manners.retry = Retry::with_session;
  clients.manners.has_session_per_place = testing_.has_sessions;
}

void GuestCluster::passed() {
  BlackBoxCluster::add_coverage(before_exit_.emplace());  // it asks for state()
  for (std::uint32_t n = 1; n <= run().world->node_count(); ++n)
    if (run().world->is_up(NodeId(n)) && members_[NodeId(n)].server != nullptr)
      members_[NodeId(n)].server->exit_orderly();
}

void GuestCluster::reseeded() {
  seed_offset_ = run().world->choice().draw(Purpose::server_seed, 0, 0);
  for (std::uint32_t n = 1; n <= run().world->node_count(); ++n)
    members_[NodeId(n)].dice += seed_offset_;
  messages_.change_dice(seed_offset_);
}

void GuestCluster::add_coverage(Coverage& to) const {
  if (before_exit_)
    to = *before_exit_;
  else
    BlackBoxCluster::add_coverage(to);
  to.reached = reached_;
  // Replicas have other checks, so a scenario without reads is not in vain unless they promise
  // more.
  if (testing_.promises.empty() && !testing_.workload && testing_.workload_name == "registers")
    to.evidence.at("linearizable").is_needed = to.requests.contains("GET");
}

// ---- messages: a Replica's are framed by its ReplicaServer

std::size_t GuestCluster::message_size(ByteSpan bytes) const {
  if (testing_.make_server) return BlackBoxCluster::message_size(bytes);
  ReplicaFrame frame;
  const ReplicaFrameScan scan = scan_replica_frame(bytes, 0, frame);
  if (scan == ReplicaFrameScan::incomplete) return 0;
  return scan == ReplicaFrameScan::whole ? frame.size : bytes.size();
}

MessageWords GuestCluster::message_words(NodeId from, NodeId to, ByteSpan message) {
  if (testing_.make_server) return BlackBoxCluster::message_words(from, to, message);
  ReplicaFrame frame;
  if (scan_replica_frame(message, 0, frame) != ReplicaFrameScan::whole)
    return {.text = "a corrupted frame", .is_damaged = true};
  if (frame.kind == ReplicaFrameKind::hello) return {.text = "hello", .is_routine = true};
  return BlackBoxCluster::message_words(from, to, frame.body);
}

std::vector<ByteSpan> GuestCluster::unframed(ByteSpan bytes) const {
  if (testing_.make_server) return {bytes};
  std::vector<ByteSpan> parts;
  ReplicaFrame frame;
  while (bytes.size() >= ReplicaFrame::kHead &&
         scan_replica_frame(bytes, place_of_replica_frame(bytes), frame) ==
             ReplicaFrameScan::whole) {
    const std::vector<ByteSpan> inner =
        frame.kind == ReplicaFrameKind::log ? unframed(frame.body) : std::vector{frame.body};
    parts.insert(parts.end(), inner.begin(), inner.end());
    bytes = bytes.subspan(frame.size);
  }
  if (!bytes.empty()) parts.push_back(bytes);
  return parts;
}

// ---- calls of the user's code

Time GuestCluster::clock_of(NodeId node, Time /*last*/) {
  // A world that ends takes its nodes with it, and must not be asked any more.
  if (!is_ending_) {
    now_ = run().world->now();
    members_[node].clock = run().world->clock(node).shows(now_);
    members_[node].wall_step = run().world->clock(node).wall_step();
  }
  return members_[node].clock;
}

Duration GuestCluster::wall_clock_of(NodeId node) {
  const Time clock = clock_of(node, {});
  return microseconds(kFirstWallSecond * 1'000'000 + speed_.for_node(clock.us()) +
                      speed_.for_node(members_[node].wall_step.us()));
}

bool GuestCluster::sometimes(NodeId node, std::string_view name) {
  const Evidence& evidence = checker().evidence();
  const Duration half = microseconds(evidence.recover_within.us() / 2);
  if (now_ >= evidence.first_settling || now_ + half >= evidence.must_succeed_from) return false;
  const Choice of_seed(run().plan->world.seed);
  const std::uint64_t whom = crc32(as_bytes(name));
  if (!of_seed.percent(run().scenario->sometimes_percent, Purpose::sometimes, whom, 0))
    return false;
  const std::uint64_t one_in = std::uint64_t{2} << of_seed.below(6, Purpose::sometimes, whom, 1);
  const std::uint64_t nth = ++members_[node].asked_sometimes * (kMaxPeers + 1) + node.value();
  if (run().world->choice().below(one_in, Purpose::sometimes, whom, nth) != 0) return false;
  if (is_recorded()) note(node, "sometimes: " + shown(name));
  return true;
}

// A turn that a crash has cut short sends nothing.
bool GuestCluster::diverts(NodeId from, NodeId to, std::string_view message) {
  if (run().world->is_cut_short(from) || !messages_.diverts(from, to, message)) return false;
  run().world->digest_bytes(as_bytes(message));
  return true;
}

const char* GuestCluster::withholds(NodeId from, NodeId to, std::string_view message) {
  reactions_.surplus -= std::min<std::uint64_t>(reactions_.surplus, 1);
  reactions_.has_arrived = true;
  return messages_.withholds(from, to, message);
}

void GuestCluster::enter(NodeId node, const char* call, std::uint32_t from, std::string_view text) {
  const Time clock = clock_of(node, {});
  call_site->enter(node.value(), now_.us(), call, text, from);
  begin_turn(speed_.for_node(clock.us()), members_[node].dice,
             speed_.for_node(members_[node].wall_step.us()));
  from_ = from;
  message_ = text;
  sends_ = sent_bytes_ = appends_ = appended_bytes_ = 0;
}

void GuestCluster::leave() {
  sim::end_turn();
  call_site->leave();
  is_ending_ = false;
}

std::string GuestCluster::state_of(NodeId node) {
  enter(node, "state", 0, {});
  // An exception ends the process here, where the call is still known.
  std::string state = [&]() noexcept { return inspect(node)->state(); }();
  leave();
  return state;
}

NodeSet GuestCluster::voters(NodeId node) {
  enter(node, "reported_voters", 0, {});
  const auto reported = [&]() noexcept { return inspect(node)->reported_voters(); }();
  leave();
  NodeSet voters = 0;
  for (const std::uint32_t voter : reported) {
    if (voter >= 1 && voter <= code_.size())
      voters |= bit(NodeId(voter));
    else
      broken(node, "reported_voters() has node " + std::to_string(voter) + ": the nodes are 1 to " +
                       std::to_string(code_.size()));
  }
  return voters;
}

void GuestCluster::call_begins(NodeId node, const char* call, std::uint32_t from,
                               std::string_view text) {
  const std::string_view name = call;
  is_ending_ = name == "its destructor";
  is_exiting_ = name == "on_orderly_exit";
  called_ = is_ending_ || is_exiting_ ? NodeId() : node;
  if (is_recorded() && name == "start") note(node, "starts");
  if (!is_recorded() || name != "on_message" || !checker().verdict().sound())
    return enter(node, call, from, text);
  const std::string words = explain(node, text);
  run().recorder->delivery(node, NodeId(from), words);
  enter(node, call, from, text);
  call_site->enter(node.value(), now_.us(), call, words, from);
}

// All nodes are of one class, so any that is up has the addresses.
std::string GuestCluster::breakpoints(NodeId /*node*/) const {
  const auto code = std::ranges::find_if(code_, [](const auto* one) { return one != nullptr; });
  if (code == code_.end()) return {};
  if (testing_.make_server)
    return breakpoints_at(static_cast<const Server&>(**code), &Server::start,
                          &Server::accepted_peer, &Server::accepted_client, &Server::dialed,
                          &Server::readable, &Server::writable, &Server::synced,
                          &Server::time_passed, &Server::woken, &Server::on_action);
  return breakpoints_at(static_cast<const Replica&>(**code), &Replica::start, &Replica::on_message,
                        &Replica::on_request, &Replica::on_timer, &Replica::on_durable,
                        &Replica::on_action);
}

void GuestCluster::call_ends(NodeId node) {
  called_ = NodeId();
  if (is_ending_) {
    code_[node.value() - 1] = nullptr;
    if (is_recorded()) take_output();  // or it would be shown as that of the next node
  } else if (!is_exiting_) {           // or else there is nothing left to look at
    const std::uint64_t dice = members_[node].dice;
    if (is_recorded()) note_description(node);
    members_[node].dice = dice;  // a trace must not change the run
    if (from_ != 0) check_storm(node);
    check_invariant();
  }
  leave();
}

void GuestCluster::sends(std::size_t bytes) {
  sent_bytes_ += bytes;
  if (++sends_ > kMostWrites || sent_bytes_ > kMostBytes)
    refuse("has sent more than a million messages, or a gigabyte, in one call");
}

void GuestCluster::appends(std::size_t bytes) {
  appended_bytes_ += bytes;
  if (++appends_ > kMostWrites || appended_bytes_ > kMostBytes)
    refuse("has appended more than a million records, or a gigabyte, in one call");
}

void GuestCluster::replaced_log() {
  if (!called_.is_none()) run().world->moment(called_, Moment::snapshot);
}

// A backlog brings forth one answer for each message. In a storm each brings forth more than one,
// if only because the network repeats it.
void GuestCluster::check_storm(NodeId node) {
  constexpr std::uint64_t kMostUnderWay = 50'000;
  reactions_.count += sends_;
  reactions_.bytes += sent_bytes_ + sends_ * ReplicaFrame::kHead;
  reactions_.surplus += sends_;
  const bool is_copy = !std::exchange(reactions_.has_arrived, false);
  if (reactions_.surplus <= 2 * kMostUnderWay || sends_ < (is_copy ? 1U : 2U)) return;
  const World& world = *run().world;
  std::uint64_t bytes = 0;
  for (const Pipe& pipe : world.pipes())
    if (pipe.in_use && pipe.port == Port::peers) bytes += pipe.to[1].bytes.size();
  for (std::uint32_t n = 1; n <= world.node_count(); ++n)
    if (const Server* const server = world.server(NodeId(n)))
      bytes += static_cast<const ReplicaServer*>(server)->unsent_bytes();
  reactions_.surplus = bytes / (reactions_.bytes / reactions_.count);
  if (reactions_.surplus <= kMostUnderWay) return;
  checker().violate(AlwaysAlive::kAbout,
                    "a storm of messages: about " + reports::grouped(reactions_.surplus) +
                        " are under way, such as \"" + shown(explain(node, message_)) +
                        "\" from node-" + std::to_string(from_) + ", to which node-" +
                        std::to_string(node.value()) + " reacts with " + std::to_string(sends_) +
                        " more" + (is_copy ? " each time it comes" : ""));
  checker().verdict().is_final = true;
}

void GuestCluster::check_invariant() {
  if (!testing_.invariant && !testing_.server_invariant) return;
  call_site->call = "Testing::invariant";
  std::string broken;
  try {
    broken = testing_.make_server ? broken_by(testing_.server_invariant, code_)
                                  : broken_by(testing_.invariant, code_);
  } catch (const std::exception& thrown) {
    broken = std::string("the invariant has thrown an exception: ") + thrown.what();
  }
  if (!broken.empty()) checker().violate(AlwaysInvariant::kAbout, broken);
}

void GuestCluster::applied(NodeId node, std::uint64_t index, std::string_view command) {
  if (is_recorded() && !is_ending_)
    note(node, "has applied command " + std::to_string(index) + ": " + shown(command));
  if (index > checker().committed() && !is_ending_) confirm(command);
  // The model of a workload knows its requests without their sessions.
  const bool strips = testing_.workload && testing_.has_sessions;
  checker().carried_out(node, index, strips ? split_once(command).command : command);
}

// For the fault `strand`. The command has been applied for the first time with its index.
void GuestCluster::confirm(std::string_view command) {
  const OnceRequest once = split_once(command);
  if (once.client != 0) {
    if (once.serial <= serials_[once.client]) return;  // a retry, which has no effect
    serials_[once.client] = once.serial;
  }
  const std::string_view verb = once.command.substr(0, once.command.find(' '));
  const std::string_view value = once.command.substr(once.command.rfind(' ') + 1);
  Triggers& triggers = run().world->triggers();
  if (verb == "SET" || verb == "CAS") triggers.confirm(value);
  if (verb == "SET") triggers.set_newest(value);
  if (verb == "CAS" || verb == "DEL") triggers.set_newest({});
}

// A situation that comes often would draw all the faults that wait for a rare one.
void GuestCluster::reached(std::string_view situation) {
  constexpr std::uint64_t kRare = 8;
  if (++reached_[std::string(situation)] <= kRare && !called_.is_none())
    run().world->moment(called_, Moment::probe);
}

void GuestCluster::noted(NodeId node, std::string_view line) {
  if (is_recorded() && !is_ending_) note(node, shown(line));
}

void GuestCluster::broken(NodeId node, std::string_view why) {
  checker().violate(AlwaysInvariant::kAbout, kWithElections.name_of(node) + ": " + std::string(why),
                    bit(node));
}

void GuestCluster::threw(NodeId node, std::string_view what) {
  checker().verdict().violate(
      {.check = AlwaysAlive::kAbout.name,
       .clause = AlwaysAlive::kAbout.clause,
       .sentence = kWithElections.name_of(node) + " has thrown an exception: " + std::string(what),
       .at = checker().evidence().now(),
       .finding = {.signature = {.kind = thrown_type()}, .message = std::string(what)},
       .nodes = bit(node),
       .throw_stack = stack_of_last_throw()});
}

}  // namespace quorate::sim
