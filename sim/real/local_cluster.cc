#include "sim/real/local_cluster.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/base/check.h"
#include "core/posix/monotonic_clock.h"
#include "core/posix/posix_error.h"
#include "sim/real/cluster_file.h"
#include "sim/real/errors.h"

namespace quorate::cli {

namespace {

constexpr Duration kClusterSlice = milliseconds(50);  // how soon an interrupt is seen

std::string text_of_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string last_line(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

}  // namespace

LocalCluster::LocalCluster(const ClusterSettings& settings)
    : settings_(settings), folder_("quorate_real") {
  QUORATE_CHECK(members() >= 1 && members() <= kMaxMembers, "1 to 32 members");
  seats_.resize(members());
  for (std::uint32_t n = 1; n <= members(); ++n) {
    const std::string data = folder() + "/data/" + name_of(NodeId(n));
    std::error_code error;
    std::filesystem::create_directories(data, error);
    if (error) throw PosixError("the data folder " + data + ": " + error.message());
  }
}

std::string LocalCluster::file(NodeId node, const char* ending) const {
  return folder() + "/" + name_of(node) + ending;
}
std::string LocalCluster::log_path(NodeId node) const {
  return folder() + "/data/" + name_of(node) + "/log";
}
LogFile LocalCluster::log_file(NodeId node) const {
  try {
    return read_log_file(log_path(node));
  } catch (const PosixError& error) {
    throw ClusterError(error.what());
  }
}
Wal LocalCluster::log(NodeId node) const {
  WalRecovery found;
  return log_file(node).recover(found);
}
std::string LocalCluster::output_of(NodeId node) const {
  return text_of_file(file(node, ".out")) + text_of_file(file(node, ".err"));
}

Relay& LocalCluster::relay(NodeId dialer, NodeId target) {
  std::unique_ptr<Relay>& relay = at(dialer).relays[target];
  if (!relay) relay = std::make_unique<Relay>(peers_of(target));
  return *relay;
}

void LocalCluster::write_config(NodeId node) const {
  ClusterFile cluster;
  const NodeConfig& config = settings_.node;
  cluster.profile = config.profile;
  if (elects()) {
    const std::size_t own = node.value() - 1;
    const bool has_own = own < settings_.election_timeouts.size();
    cluster.election = config.election;
    cluster.election_timeout_ms =
        (has_own ? settings_.election_timeouts[own] : config.election_timeout).us() / 1000;
    cluster.snapshot_bytes = static_cast<std::int64_t>(config.snapshot_bytes.value());
    cluster.log_kept_bytes = static_cast<std::int64_t>(config.log_kept_bytes.value());
  }
  cluster.quorum = config.quorum;
  cluster.write_timeout_ms = config.write_timeout.us() / 1000;
  cluster.heartbeat_ms = config.heartbeat.us() / 1000;
  cluster.peer_silence_ms = config.peer_silence.us() / 1000;
  for (std::uint32_t n = 1; n <= members(); ++n) {
    const Seat& seat = at(NodeId(n));
    const std::string name = name_of(NodeId(n));
    cluster.members.push_back({name, seat.peers.address(), seat.clients.address(), "data/" + name});
  }
  for (const auto& [target, relay] : at(node).relays)
    cluster.members[target.value() - 1].peers = relay->address();
  const std::string path = file(node, ".json");
  std::ofstream out(path, std::ios::binary);
  out << text_of(cluster);
  out.close();
  if (!out) throw PosixError(path + " can't be written");
}

// ---- lives

void LocalCluster::start_all() {
  const std::size_t before = feed_.count();
  for (std::uint32_t n = 1; n <= members(); ++n) start(NodeId(n));
  if (elects()) return await_elected(before);
  const std::size_t life = at(NodeConfig::leader()).life;
  await("the leader served", life, [](const NodeFact& fact) {
    return fact.node == NodeConfig::leader() && fact.fact.kind == FactKind::serving;
  });
  // The first ack of a connection says that the two logs agree: what is written is shipped at once.
  const FactKind agreed = settings_.every_fact ? FactKind::ack_counted : FactKind::peer_connected;
  for (std::uint32_t n = 2; n <= members(); ++n)
    await(name_of(NodeId(n)) + " joined the leader", life, [n, agreed](const NodeFact& fact) {
      return fact.node == NodeConfig::leader() && fact.fact.kind == agreed &&
             fact.fact.peer == NodeId(n);
    });
}

void LocalCluster::await_elected(std::size_t seen) {
  NodeId leader;
  std::map<NodeId, NodeId> follows;
  await("a leader served and all followed it", seen, [&](const NodeFact& fact) {
    if (fact.fact.kind == FactKind::leader_found) follows[fact.node] = fact.fact.peer;
    if (fact.fact.kind == FactKind::serving) leader = fact.node;
    if (fact.fact.kind == FactKind::stepped_down && fact.node == leader) leader = NodeId();
    const auto with_it = std::count_if(follows.begin(), follows.end(), [&](const auto& one) {
      return one.first != leader && one.second == leader;
    });
    return !leader.is_none() && static_cast<std::uint32_t>(with_it) + 1 == members();
  });
}

void LocalCluster::start(NodeId node) {
  Seat& seat = at(node);
  QUORATE_CHECK(!seat.child, "it does not run");
  write_config(node);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) throw_errno("a pipe");
  Fd from_child(ends[0]);
  const Fd to_parent(ends[1]);
  std::vector<std::string> arguments{
      "node", "--config", file(node, ".json"), "--id", name_of(node), "--facts-fd", "3"};
  if (!settings_.every_fact) arguments.push_back("--few-facts");
  const std::size_t place = node.value() - 1;
  if (place < settings_.stands_after.size() && settings_.stands_after[place] > Duration()) {
    arguments.push_back("--stands-after-us");
    arguments.push_back(std::to_string(settings_.stands_after[place].us()));
  }
  seat.child = std::make_unique<Child>(settings_.program, arguments, file(node, ".out"),
                                       file(node, ".err"), to_parent.get());
  seat.life = feed_.count();
  feed_.add(node, std::move(from_child));
}

void LocalCluster::kill(NodeId node) {
  QUORATE_CHECK(runs(node), "it runs");
  at(node).child->signal(SIGKILL);
  bury(node);
}

Ended LocalCluster::stop(NodeId node) {
  QUORATE_CHECK(runs(node), "it runs");
  at(node).child->signal(SIGTERM);
  // Only if need be: who examines its own memory at its end (a sanitizer) stops its threads by a
  // SIGSTOP, which a stray SIGCONT would take away.
  if (at(node).paused) resume(node);
  return bury(node);
}

// Waits for its end, and until all that it said has been heard: so no fact of an earlier life ever
// comes behind one of a later.
Ended LocalCluster::bury(NodeId node) {
  const Time until = deadline();
  const std::optional<Ended> ended = at(node).child->wait(until);
  if (!ended) throw ClusterError(name_of(node) + " did not end in time");
  at(node).child.reset();
  at(node).paused = false;
  if (!feed_.wait_for_end(node, until))
    throw ClusterError("the facts of " + name_of(node) + " did not end in time");
  return *ended;
}

void LocalCluster::pause(NodeId node) {
  QUORATE_CHECK(runs(node), "it runs");
  at(node).child->signal(SIGSTOP);
  at(node).paused = true;
}

void LocalCluster::resume(NodeId node) {
  QUORATE_CHECK(runs(node), "it runs");
  at(node).child->signal(SIGCONT);
  at(node).paused = false;
}

// ---- what they decide

Time LocalCluster::deadline() const { return moment() + settings_.patience; }

void LocalCluster::check_lives() {
  for (std::uint32_t n = 1; n <= members(); ++n) {
    const NodeId node(n);
    if (!runs(node) || !feed_.has_ended(node)) continue;
    const std::optional<Ended> ended = at(node).child->wait(deadline());
    throw ClusterError(name_of(node) + " has ended by itself (" +
                       (ended ? ended->text() : "still ending") +
                       "): " + last_line(output_of(node)));
  }
}

std::vector<NodeFact> LocalCluster::more(std::size_t seen, Time until) {
  for (;;) {
    if (settings_.interrupted != nullptr && settings_.interrupted->load()) throw Interrupted();
    const Time slice = std::min(until, moment() + kClusterSlice);
    std::vector<NodeFact> facts = feed_.after(seen, slice);
    if (!facts.empty()) return facts;
    check_lives();
    if (moment() >= until) return {};
  }
}

void LocalCluster::await(const std::string& what, std::size_t seen, const Wanted& wanted) {
  const Time began = moment(), until = deadline();
  for (;;) {
    const std::vector<NodeFact> facts = more(seen, until);
    for (const NodeFact& fact : facts) {
      ++seen;
      if (wanted(fact)) return;
    }
    if (!facts.empty()) check_lives();  // more() has done so otherwise
    if (moment() >= until)
      throw ClusterError("waited in vain, for " + std::to_string((moment() - began).us() / 1000) +
                         " ms, until " + what);
  }
}

}  // namespace quorate::cli
