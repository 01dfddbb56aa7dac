#include "sim/store/real/local_cluster.h"

#include <poll.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <iterator>

#include "core/base/check.h"
#include "core/posix/posix_error.h"
#include "sim/store/real/cluster_file.h"

namespace quorate::cli {

namespace {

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
    : settings_(settings),
      folder_("quorate_real", settings.parent_folder),
      seats_(settings.node.members) {
  QUORATE_CHECK(!seats_.empty() && seats_.size() <= kMaxMembers, "1 to 32 members");
  if (!elects()) leader_ = NodeConfig::leader();
  for (NodeId node(1); node.value() <= seats_.size(); node = node.next()) nodes_.push_back(node);
}

std::vector<std::string> LocalCluster::serving_addresses() const {
  std::vector<std::string> addresses;
  for (const NodeId node : nodes_)
    if (elects() || node == leader_) addresses.push_back(clients_of(node));
  return addresses;
}

Relay& LocalCluster::relay(NodeId one, NodeId other) {
  const auto [target, dialer] = std::minmax(one, other);
  std::unique_ptr<Relay>& between = at(dialer).relays[target];
  if (!between) between = std::make_unique<Relay>(peers_of(target));
  return *between;
}

// ---- files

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
  cluster.synced = settings_.synced;
  for (const NodeId member : nodes_)
    cluster.members.push_back({name_of(member), peers_of(member), clients_of(member)});
  for (const auto& [target, relay] : at(node).relays)
    cluster.members[target.value() - 1].peers = relay->address();
  const std::string path = file(node, ".json");
  std::ofstream out(path, std::ios::binary);
  out << text_of(cluster);
  out.close();
  if (!out) throw PosixError(path + " can't be written");
}

// ---- processes

void LocalCluster::start_all() {
  for (const NodeId node : nodes_) start(node);
  await("a leader served and all had joined it", [this] { return is_complete(); });
}

void LocalCluster::start(NodeId node) {
  Seat& seat = at(node);
  QUORATE_CHECK(!seat.child, "it does not run");
  read_facts();  // the last ones of its previous process
  seat.reported = {};
  write_config(node);
  std::vector<std::string> arguments{
      "node", "--config", file(node, ".json"), "--id", name_of(node), "--facts-fd", "3"};
  if (!settings_.every_fact) arguments.push_back("--few-facts");
  const std::size_t place = node.value() - 1;
  if (place < settings_.stands_after.size() && settings_.stands_after[place] > Duration()) {
    arguments.push_back("--stands-after-us");
    arguments.push_back(std::to_string(settings_.stands_after[place].us()));
  }
  seat.child = std::make_unique<Child>(settings_.program, arguments, file(node, ".out"),
                                       file(node, ".err"), facts_.fd());
}

void LocalCluster::kill(NodeId node) { end(node, SIGKILL); }

Ended LocalCluster::stop(NodeId node) { return end(node, SIGTERM); }

Ended LocalCluster::end(NodeId node, int signal) {
  QUORATE_CHECK(runs(node), "it runs");
  at(node).child->signal(signal);
  // Only if need be: a leak sanitizer stops its own threads at exit, and SIGCONT would undo that.
  if (at(node).paused) set_paused(node, false);
  const std::optional<Ended> ended = at(node).child->wait(deadline());
  if (!ended) throw ClusterError(name_of(node) + " did not end in time");
  at(node).child.reset();
  return *ended;
}

// So that the logs stay as they are, a fixed leader goes first and an elected one last: its
// successor would append an entry.
std::string LocalCluster::stop_all() {
  std::vector<NodeId> order = running();
  if (elects() && std::erase(order, leader_) > 0) order.push_back(leader_);
  std::string unclean;
  for (const NodeId node : order)
    if (const Ended ended = stop(node); ended.code != 0 || ended.signal != 0)
      unclean = name_of(node) + " was told to stop and ended with " + ended.text();
  return unclean;
}

void LocalCluster::set_paused(NodeId node, bool paused) {
  QUORATE_CHECK(runs(node), "it runs");
  at(node).child->signal(paused ? SIGSTOP : SIGCONT);
  at(node).paused = paused;
}

std::vector<NodeId> LocalCluster::running() const {
  std::vector<NodeId> up = nodes_;
  std::erase_if(up, [this](NodeId node) { return !runs(node); });
  return up;
}

// ---- facts

bool LocalCluster::read_facts() {
  const std::vector<NodeFact> facts = facts_.read_new();
  for (const NodeFact& fact : facts) {
    note(fact.node, fact.fact);
    if (listener_) listener_(fact);
  }
  return !facts.empty();
}

void LocalCluster::note(NodeId node, const Fact& fact) {
  // The first ack on a connection says that the logs agree, so the next write is shipped at once.
  const FactKind joined = settings_.every_fact ? FactKind::ack_counted : FactKind::peer_connected;
  if (!elects() && node == leader_ && fact.kind == joined) at(fact.peer).reported.leader = node;
  Reported& reported = at(node).reported;
  switch (fact.kind) {
    case FactKind::started: reported.started = true; break;
    case FactKind::serving: reported.serves = true; break;
    case FactKind::stepped_down: reported.serves = false; break;
    case FactKind::leader_found: reported.leader = fact.peer; break;
    case FactKind::elected:
      reported.leader = node;
      if (fact.a >= generation_) leader_ = node;
      generation_ = std::max(generation_, fact.a);
      break;
    default: break;
  }
}

bool LocalCluster::is_complete() const {
  return !leader_.is_none() && std::all_of(nodes_.begin(), nodes_.end(), [this](NodeId node) {
    return node == leader_ ? at(node).reported.serves : at(node).reported.leader == leader_;
  });
}

// ---- waiting

void LocalCluster::poll(Time until) {
  throw_if_interrupted(settings_.interrupted);
  if (!read_facts()) {
    const timespec pause{0, std::clamp(until - moment(), Duration(), kTick).us() * 1000};
    ::ppoll(nullptr, 0, &pause, nullptr);
    read_facts();
  }
  for (const NodeId node : running())
    if (const std::optional<Ended> ended = at(node).child->ended())
      throw ClusterError(name_of(node) + " has exited unexpectedly (" + ended->text() +
                         "): " + last_line(output_of(node)));
}

void LocalCluster::poll_for(Duration span) {
  for (const Time until = moment() + span; moment() < until;) poll(until);
}

void LocalCluster::await(const std::string& what, const std::function<bool()>& done) {
  for (const Time until = deadline(); !done(); poll(until))
    if (moment() >= until)
      throw ClusterError("timed out after " + ms_text(settings_.patience) + ", waiting until " +
                         what);
}

}  // namespace quorate::cli
