#include "sim/guest/guest_cluster.h"

#include <quorate/words.h>

#include <array>

#include "core/replica/replica_frame.h"
#include "core/replica/replica_server.h"
#include "core/replica/watched_server.h"
#include "sim/check/always_alive.h"
#include "sim/check/always_invariant.h"
#include "sim/guest/simulated_system.h"
#include "sim/run/call_site.h"
#include "sim/run/recorder.h"

namespace quorate::sim {

namespace {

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

Checker& GuestCluster::begin(const RunContext& run) {
  const NetworkSpec& network = run.plan->world.network;
  members_ = {};
  for (std::uint32_t n = 0; n < run.world->node_count(); ++n) {
    LatePost& post = members_[NodeId(n + 1)].post;
    post.late_percent = static_cast<std::uint32_t>(network.late_percent);
    post.twice_percent = static_cast<std::uint32_t>(network.twice_percent);
    post.seed = run.world->choice().draw(Purpose::late_messages, n, 0);
  }
  code_.assign(run.world->node_count(), nullptr);
  thrown_.assign(run.plan->clients, 0);
  reached_.clear();
  return BlackBoxCluster::begin(run);
}

HeldServer GuestCluster::make(const ServerSettings& settings) {
  const NodeId node = settings.id;
  members_[node].dice = settings.seed;
  is_ending_ = false;
  enter(node, "its constructor", 0, {});
  std::unique_ptr<Server> server;
  Witness& witness = *this;
  if (testing_.make_server) {
    auto made = std::make_unique<WatchedServer>(testing_.make_server, settings, witness);
    code_[node.value() - 1] = &made->server();
    server = std::move(made);
  } else {
    auto made =
        std::make_unique<ReplicaServer>(testing_.make(), settings, &witness, &members_[node].post);
    code_[node.value() - 1] = &made->replica();
    server = std::move(made);
  }
  sim::end_turn();
  call_site->leave();
  forget_description(node);
  return server;
}

void GuestCluster::equip(ClientsSettings& clients) {
  BlackBoxCluster::equip(clients);
  clients.manners.has_del = testing_.has_del;
  clients.manners.has_cas = testing_.has_cas;
  if (!testing_.workload) return;
  clients.make_request = [this](Request& request, std::uint64_t nth) {
    const auto dice = [this, client = request.client] {
      return run().world->choice().draw(Purpose::client_kind, client, thrown_[client]++);
    };
    request.value = testing_.workload->ask(dice, request.client, nth);
    request.words = quorate::words(request.value);
  };
}

void GuestCluster::add_coverage(Coverage& to) const {
  BlackBoxCluster::add_coverage(to);
  to.reached = reached_;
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
    return {.text = "a damaged frame", .is_damaged = true};
  if (frame.kind == ReplicaFrameKind::hello) return {.text = "hello", .is_routine = true};
  return BlackBoxCluster::message_words(from, to, frame.body);
}

// ---- calls of the user's code

void GuestCluster::enter(NodeId node, const char* call, std::uint32_t from, std::string_view text) {
  Member& member = members_[node];
  // A world that ends takes its nodes with it, and must not be asked any more.
  if (!is_ending_) {
    now_ = run().world->now();
    member.clock = run().world->clock(node).shows(now_);
  }
  call_site->enter(node.value(), now_.us(), call, text, from);
  begin_turn(member.clock.us() * clock_speed(), member.dice);
}

void GuestCluster::call_begins(NodeId node, const char* call, std::uint32_t from,
                               std::string_view text) {
  const std::string_view name = call;
  is_ending_ = name == "its destructor";
  if (is_recorded() && name == "start") note(node, "starts");
  // In a picture the arrow says it.
  if (is_recorded() && name == "on_message" && checker().verdict().sound())
    run().recorder->note(
        node, "gets from node-" + std::to_string(from) + ": " + shown(explain(node, text)), "");
  enter(node, call, from, text);
}

void GuestCluster::call_ends(NodeId node) {
  if (is_ending_) {
    code_[node.value() - 1] = nullptr;
  } else {
    if (is_recorded()) note_description(node);
    check_invariant();
  }
  sim::end_turn();
  call_site->leave();
}

void GuestCluster::check_invariant() {
  const std::string broken = testing_.make_server ? broken_by(testing_.server_invariant, code_)
                                                  : broken_by(testing_.invariant, code_);
  if (!broken.empty()) checker().violate(AlwaysInvariant::kAbout, broken);
}

void GuestCluster::applied(NodeId node, std::uint64_t index, std::string_view command) {
  if (is_recorded() && !is_ending_)
    note(node, "has carried out command " + std::to_string(index) + ": " + shown(command));
  checker().carried_out(node, index, command);
}

void GuestCluster::noted(NodeId node, std::string_view line) {
  if (is_recorded() && !is_ending_) note(node, shown(line));
}

void GuestCluster::broken(NodeId node, std::string_view why) {
  checker().violate(AlwaysInvariant::kAbout,
                    kWithElections.name_of(node) + ": " + std::string(why));
}

void GuestCluster::threw(NodeId node, std::string_view what) {
  checker().violate(AlwaysAlive::kAbout, kWithElections.name_of(node) +
                                             " has thrown an exception: " + std::string(what));
}

}  // namespace quorate::sim
