#include "sim/guest/guest_nodes.h"

#include <algorithm>
#include <array>
#include <bit>
#include <iostream>
#include <utility>

#include "core/replica/replica_server.h"
#include "core/replica/watched_server.h"
#include "sim/guest/model_conversation.h"
#include "sim/guest/register_conversation.h"
#include "sim/process/place.h"
#include "sim/process/simulated_system.h"
#include "sim/scenario/wording.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kLongestShown = 80;  // of a text, in a line of the trace
// Followers learn what was committed from the leader's next message, so they are given this time.
constexpr quorate::Duration kLearns = milliseconds(50);

std::string shown(std::string_view text) { return reading::shown(text, kLongestShown); }

std::string milliseconds_of(quorate::Duration took) {
  const std::int64_t tenths = (took.us() + 50) / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " ms";
}

// `nodes` are all of the class that the invariant takes.
template <class Node>
std::string broken_by(const std::function<std::string(std::span<const Node* const>)>& invariant,
                      const std::vector<const Inspectable*>& nodes) {
  if (!invariant) return {};
  std::array<const Node*, kMaxNodes> typed{};
  for (std::size_t i = 0; i < nodes.size(); ++i) typed[i] = static_cast<const Node*>(nodes[i]);
  return invariant(std::span(typed).first(nodes.size()));
}

}  // namespace

GuestNodes::GuestNodes(const Testing& testing)
    : testing_(testing), make_([this](const ServerSettings& of) { return make(of); }) {
  if (testing.workload)
    conversation_ = std::make_unique<ModelConversation>(*testing.workload);
  else
    conversation_ = std::make_unique<RegisterConversation>(testing.has_del, testing.has_cas);
}

std::unique_ptr<Server> GuestNodes::make(const ServerSettings& settings) {
  const std::size_t at = settings.id.value() - 1;
  dice_[at] = settings.seed;
  clocks_[at] = world_->clock(settings.id).shows(world_->now());
  here->enter(settings.id.value(), world_->now().us(), "its constructor");
  begin_turn(clocks_[at].us() * clock_speed(), dice_[at]);
  std::unique_ptr<Server> server;
  Witness& witness = *this;
  if (testing_.make_server) {
    auto made = std::make_unique<WatchedServer>(testing_.make_server, settings, witness);
    replicas_[at] = &made->server();
    server = std::move(made);
  } else {
    auto made = std::make_unique<ReplicaServer>(testing_.make(), settings, &witness, &posts_[at]);
    replicas_[at] = &made->replica();
    server = std::move(made);
  }
  end_turn();
  here->leave();
  described_[at].clear();
  return server;
}

void GuestNodes::begin(World& world, const Plan& plan) {
  world_ = &world;
  judge_.begin(world, *conversation_);
  const std::size_t nodes = world.node_count();
  replicas_.assign(nodes, nullptr);
  described_.assign(nodes, {});
  posts_.assign(nodes, {});
  dice_.assign(nodes, 0);
  clocks_.assign(nodes, {});
  printed_ = 0;
  for (std::size_t n = 0; n < nodes; ++n) {
    posts_[n].late_percent = static_cast<std::uint32_t>(plan.world.network.late_percent);
    posts_[n].twice_percent = static_cast<std::uint32_t>(plan.world.network.twice_percent);
    posts_[n].seed = world.choice().draw(Purpose::late_messages, n, 0);
  }
  asks_since_ = Time::never();
  answered_at_ = Time();
  coverage_ = {};
  coverage_.runs = 1;
}

bool GuestNodes::begin_clients(World& world, const ClientsSettings& settings) {
  changes_ = settings.writes > 0 && (testing_.workload || settings.reads_percent < 100);
  conversation_->begin(world, settings);
  clients_.begin(world, settings, *conversation_, *this);
  return clients_.all_done();
}

bool GuestNodes::tell_client(World& world, const Happening& happening) {
  clients_.happened(world, happening);
  return clients_.all_done();
}

// A change succeeds again, and then all nodes come to hold the same. Some protocols commit what is
// old only with what is new, so changes go on while the nodes differ.
NodeKind::Next GuestNodes::next(World& world, const Faults& faults) {
  if (!changes_) return Next::end;
  asks_since_ = std::min(asks_since_, world.now());
  const bool serves = clients_.changed_at() >= faults.over_at();
  const std::string differs = difference(faults.down_for_good());
  if (serves && differs.empty()) {
    judge_.set_missing({});
    return Next::end;
  }
  const quorate::Duration grace = judge_.must_succeed_from() - faults.over_at();
  const std::string within = " within " + std::to_string(grace.us() / 1000) +
                             " ms after the last fault and the last request";
  judge_.set_missing(serves ? differs : "a change to succeed");
  if (world.now() > std::max(faults.over_at(), asks_since_) + grace) {
    if (serves)
      judge_.violate(kAgrees, differs + within);
    else
      judge_.violate(kServes, "no change succeeds" + within + with_whom(faults.down_for_good()));
    return Next::end;
  }
  if (serves && world.now() < answered_at_ + kLearns) return Next::go_on;
  clients_.ask_once_more(world, microseconds(1));
  return Next::ask_more;
}

// Whoever waits for all nodes should learn why that is too many.
std::string GuestNodes::with_whom(std::uint32_t down_for_good) const {
  const std::uint32_t all = world_->node_count();
  const auto down = static_cast<std::uint32_t>(std::popcount(down_for_good));
  if (down == 0) return {};
  return ", with " + std::to_string(all - down) + " of " + std::to_string(all) +
         " nodes up: a majority has to be enough";
}

std::string GuestNodes::difference(std::uint32_t down_for_good) const {
  std::string first;
  NodeId whose;
  for (std::uint32_t n = 1; n <= world_->node_count(); ++n) {
    if ((down_for_good >> (n - 1) & 1) != 0) continue;
    if (!world_->is_up(NodeId(n))) return name_of(NodeId(n)) + " is down";
    const std::string state = replicas_[n - 1]->state();
    if (state.empty()) continue;
    if (whose.is_none()) {
      first = state;
      whose = NodeId(n);
    } else if (state != first) {
      return name_of(NodeId(n)) + " has the state " + shown(state) + ", and " + name_of(whose) +
             " " + shown(first);
    }
  }
  return {};
}

Coverage GuestNodes::coverage(std::uint64_t faults) const {
  Coverage coverage = coverage_;
  coverage.faults = faults;
  coverage.undecided = judge_.not_judged().empty() ? 0 : 1;
  for (std::uint32_t n = 1; n <= world_->node_count(); ++n)
    if (world_->is_up(NodeId(n)) && !replicas_[n - 1]->state().empty()) coverage.states = 1;
  return coverage;
}

void GuestNodes::tell(NodeId node, const std::string& what) {
  if (trace_ != nullptr) trace_->tell(world_->now(), name_of(node), what);
  if (notes_ != nullptr) notes_->push_back({node, what});
}

std::string GuestNodes::explain(NodeId node, std::string_view message) const {
  const Inspectable* const code = replicas_[node.value() - 1];
  return code == nullptr ? std::string(message) : code->explain(message);
}

// ---- Witness

void GuestNodes::call_begins(NodeId node, const char* call, std::uint32_t from,
                             std::string_view text) {
  const std::string_view name = call;
  is_ending_ = name == "its destructor";
  if (name == "start") tell(node, "starts");
  if (trace_ != nullptr && !is_ending_) {
    if (name == "on_message")
      tell(node, "gets from node-" + std::to_string(from) + ": " + shown(explain(node, text)));
    if (is_printed_) print_trace();
  }
  // A world that ends takes its nodes with it, and must not be asked any more.
  if (!is_ending_) now_ = world_->now();
  const std::size_t at = node.value() - 1;
  if (!is_ending_) clocks_[at] = world_->clock(node).shows(now_);
  here->enter(node.value(), now_.us(), call, text, from);
  begin_turn(clocks_[at].us() * clock_speed(), dice_[at]);
}

void GuestNodes::call_ends(NodeId node) {
  if (is_ending_)
    replicas_[node.value() - 1] = nullptr;
  else
    look(node);
  end_turn();
  here->leave();
}

// To a pipe that somebody reads when this process has died.
void GuestNodes::print_trace() {
  for (; printed_ < trace_->lines().size(); ++printed_)
    std::cout << kTraceMark << trace_->lines()[printed_] << '\n';
  std::cout.flush();
}

void GuestNodes::look(NodeId node) {
  const std::size_t at = node.value() - 1;
  if (is_telling()) {
    std::string described = replicas_[at]->describe();
    if (described != described_[at]) tell(node, reading::shown(described, 2 * kLongestShown));
    described_[at] = std::move(described);
  }
  const std::string broken = testing_.make_server ? broken_by(testing_.server_invariant, replicas_)
                                                  : broken_by(testing_.invariant, replicas_);
  if (!broken.empty()) judge_.violate(kInvariant, broken);
}

void GuestNodes::applied(NodeId node, std::uint64_t index, std::string_view command) {
  ++coverage_.applied;
  if (is_telling())
    tell(node, "has carried out command " + std::to_string(index) + ": " + shown(command));
  conversation_->carried_out(index, command);
  judge_.applied(node, index, command);
}

void GuestNodes::noted(NodeId node, std::string_view line) {
  if (is_telling()) tell(node, shown(line));
}

void GuestNodes::reached(std::string_view situation) {
  ++coverage_.reached[std::string(situation)];
}

void GuestNodes::broken(NodeId node, std::string_view why) {
  judge_.violate(kInvariant, name_of(node) + ": " + std::string(why));
}

void GuestNodes::threw(NodeId node, std::string_view what) {
  judge_.violate(kAlive, name_of(node) + " has thrown an exception: " + std::string(what));
}

// ---- RequestWatcher

void GuestNodes::asks(std::uint32_t client, NodeId node, const std::string& text) {
  if (trace_ != nullptr)
    trace_->tell(world_->now(), "client-" + std::to_string(client + 1),
                 "asks " + name_of(node) + ": " + shown(text));
}

void GuestNodes::gets(std::uint32_t client, const std::string& text, Outcome outcome,
                      const std::string& answer, quorate::Duration took, bool changes) {
  answered_at_ = world_->now();
  judge_.answered(outcome, changes, took);
  Coverage::Requests& requests = coverage_.requests[text.substr(0, text.find(' '))];
  ++requests.asked;
  requests.answered += outcome == Outcome::ok ? 1 : 0;
  if (trace_ == nullptr) return;
  const std::string what = outcome == Outcome::ok ? "gets " + (answer.empty() ? "nothing" : answer)
                           : outcome == Outcome::error
                               ? "gives up, as no node has taken it"
                               : "gets no answer, so the outcome is unknown";
  trace_->tell(world_->now(), "client-" + std::to_string(client + 1),
               shown(text) + ": " + shown(what) + ", after " + milliseconds_of(took));
}

void GuestNodes::not_understood(NodeId node, const std::string& text, std::string_view why) {
  judge_.violate(kUnderstood,
                 name_of(node) + " does not understand " + shown(text) + ": " + std::string(why));
}

}  // namespace quorate::sim
