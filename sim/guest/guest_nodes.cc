#include "sim/guest/guest_nodes.h"

#include <quorate/words.h>

#include <array>
#include <functional>
#include <iostream>
#include <utility>

#include "core/replica/replica_server.h"
#include "core/replica/watched_server.h"
#include "sim/check/always_alive.h"
#include "sim/check/always_invariant.h"
#include "sim/json/wording.h"
#include "sim/process/place.h"
#include "sim/process/simulated_system.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kLongestShown = 80;  // of a text, in a line of the trace

std::string name_of(NodeId node) { return node_name(node, Profile::replicated_log); }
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
    : testing_(testing), kind_{{kGuests}, kGuestManners} {
  kind_.under_test.state = [this](NodeId node) { return replicas_[node.value() - 1]->state(); };
  kind_.manners.has_del = testing.has_del;
  kind_.manners.has_cas = testing.has_cas;
  kind_.make_server = std::bind_front(&GuestNodes::make, this);
  kind_.listener = this;
  kind_.begin = std::bind_front(&GuestNodes::begin, this);
  if (!testing.workload) return;
  kind_.under_test.model = &model_.emplace(*testing.workload);
  kind_.make_request = std::bind_front(&GuestNodes::ask_workload, this);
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

void GuestNodes::begin(World& world, const Plan& plan, Checker& checker) {
  world_ = &world;
  checker_ = &checker;
  thrown_.assign(plan.clients, 0);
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
  term_ = 0;
  coverage_ = {};
}

void GuestNodes::ask_workload(Request& request, std::uint64_t nth) {
  const auto dice = [this, client = request.client] {
    return world_->choice().draw(Purpose::client_kind, client, thrown_[client]++);
  };
  request.value = testing_.workload->ask(dice, request.client, nth);
  request.words = quorate::words(request.value);
}

Coverage GuestNodes::coverage(std::uint64_t faults) const {
  Coverage coverage = coverage_;
  coverage.faults = faults;
  coverage.undecided = checker_->verdict().not_judged.empty() ? 0 : 1;
  for (std::uint32_t n = 1; n <= world_->node_count(); ++n)
    if (world_->is_up(NodeId(n)) && !replicas_[n - 1]->state().empty()) coverage.states = 1;
  return coverage;
}

void GuestNodes::tell(NodeId node, const std::string& what) {
  if (!checker_->verdict().sound()) return;  // the rest of that turn would bury the cause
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
  if (const std::uint64_t term = replicas_[at]->leads(); term > term_) {
    coverage_.leader_changes += term_ != 0 && node != leader_ ? 1 : 0;
    term_ = term;
    leader_ = node;
  }
  const std::string broken = testing_.make_server ? broken_by(testing_.server_invariant, replicas_)
                                                  : broken_by(testing_.invariant, replicas_);
  if (!broken.empty()) checker_->violate(AlwaysInvariant::kAbout, broken);
}

void GuestNodes::applied(NodeId node, std::uint64_t index, std::string_view command) {
  ++coverage_.applied;
  if (is_telling())
    tell(node, "has carried out command " + std::to_string(index) + ": " + shown(command));
  checker_->carried_out(node, index, command);
}

void GuestNodes::noted(NodeId node, std::string_view line) {
  if (is_telling()) tell(node, shown(line));
}

void GuestNodes::reached(std::string_view situation) {
  ++coverage_.reached[std::string(situation)];
}

void GuestNodes::broken(NodeId node, std::string_view why) {
  checker_->violate(AlwaysInvariant::kAbout, name_of(node) + ": " + std::string(why));
}

void GuestNodes::threw(NodeId node, std::string_view what) {
  checker_->violate(AlwaysAlive::kAbout,
                    name_of(node) + " has thrown an exception: " + std::string(what));
}

// ---- ClientListener

void GuestNodes::sent(const Request& request) {
  if (trace_ != nullptr)
    trace_->tell(world_->now(), "client-" + std::to_string(request.client + 1),
                 "asks " + name_of(request.node) + ": " + shown(text_of(request)));
}

void GuestNodes::ended(const Request& request, const Answer& answer) {
  Coverage::Requests& requests = coverage_.requests[std::string(verb_of(request))];
  ++requests.asked;
  requests.answered += answer.outcome == Outcome::ok ? 1 : 0;
  if (trace_ == nullptr) return;
  std::string what = "gets no answer, so the outcome is unknown";
  if (answer.reply && answer.outcome != Outcome::timeout)
    what = "gets " + (answer.text().empty() ? "nothing" : answer.text());
  else if (answer.outcome == Outcome::error)
    what = "gives up, as no node has taken it";
  trace_->tell(world_->now(), "client-" + std::to_string(request.client + 1),
               shown(text_of(request)) + ": " + shown(what) + ", after " +
                   milliseconds_of(world_->now() - request.began_at));
}

}  // namespace quorate::sim
