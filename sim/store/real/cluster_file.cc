#include "sim/store/real/cluster_file.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>

#include "core/base/bad_input.h"
#include "core/base/fd.h"
#include "core/posix/address.h"
#include "core/posix/posix_error.h"
#include "core/protocol/facts.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/support/json/fields.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/retired.h"
#include "sim/support/json/text_file.h"

namespace quorate::cli {

namespace {

using namespace sim::reading;

constexpr std::int64_t kLongestMs = 3'600'000;
constexpr std::int64_t kLongestText = 4096;
constexpr std::int64_t kMostBytes = 1'000'000'000;
constexpr std::int64_t kMostCluster = 4'294'967'295;  // cluster_number.h
constexpr std::int64_t kMostClients = 1'000'000;

const Fields<ClusterMember>& member_keys() {
  static const Fields<ClusterMember> table{{
      field("name", &ClusterMember::name, text(1, kLongestText), Need::required),
      field("peers", &ClusterMember::peers, text(1, kLongestText), Need::required),
      field("clients", &ClusterMember::clients, text(1, kLongestText), Need::required),
      field("data", &ClusterMember::data, text(1, kLongestText)),
      field("listen_peers", &ClusterMember::listen_peers, text(1, kLongestText)),
      field("listen_clients", &ClusterMember::listen_clients, text(1, kLongestText)),
  }};
  return table;
}

const Fields<ClusterFile>& cluster_keys() {
  static const Fields<ClusterFile> table{{
      field("cluster", &ClusterFile::cluster, whole(0, kMostCluster)),
      field("profile", &ClusterFile::profile, words(sim::words_of<Profile>())),
      field("election", &ClusterFile::election, words(sim::words_of<ElectionRule>())),
      field("election_timeout_ms", &ClusterFile::election_timeout_ms, whole(1, kLongestMs)),
      field("snapshot_bytes", &ClusterFile::snapshot_bytes, whole(0, kMostBytes)),
      field("log_kept_bytes", &ClusterFile::log_kept_bytes, whole(0, kMostBytes)),
      field("quorum", &ClusterFile::quorum, words(sim::words_of<QuorumRule>())),
      field("write_timeout_ms", &ClusterFile::write_timeout_ms, whole(1, kLongestMs)),
      field("heartbeat_ms", &ClusterFile::heartbeat_ms, whole(1, kLongestMs)),
      field("peer_silence_ms", &ClusterFile::peer_silence_ms, whole(1, kLongestMs)),
      field("synced", &ClusterFile::synced, of_kind(ShapeKind::flag)),
      field("max_clients", &ClusterFile::max_clients, whole(1, kMostClients)),
      items("members", &ClusterFile::members, {1, kMaxMembers}, member_keys(), Need::required,
            "a member"),
  }};
  return table;
}

// ---- what is well spelt and makes no sense

void check_names(const ClusterFile& cluster, const Place& at) {
  for (std::size_t i = 0; i < cluster.members.size(); ++i) {
    const std::string& name = cluster.members[i].name;
    const Place here = at.item(i).key("name");
    for (std::size_t before = 0; before < i; ++before)
      if (cluster.members[before].name == name)
        here.complain(in_quotes(name) + " is the name of member " + std::to_string(before) +
                      " too");
    const std::string due = node_name(NodeId(static_cast<std::uint32_t>(i) + 1), cluster.profile);
    if (name == due) continue;
    here.complain("must be " + in_quotes(due) + ", not " + in_quotes(name) +
                  (cluster.profile == Profile::replicated_log
                       ? ": the members are numbered, and any may lead"
                       : ": the first member is the leader, and the followers are numbered"));
  }
}

class Addresses {
 public:
  void add(const std::string& text, const Place& at, const std::string& whose) {
    const auto [known, is_new] = known_.emplace(meaning(text, at), whose);
    if (!is_new) at.complain(in_quotes(text) + " is the address " + known->second + " too");
  }

 private:
  // Two spellings of a number are one. A name is not looked up: it may be unknown here and now.
  static std::string meaning(const std::string& text, const Place& at) {
    try {
      if (const std::optional<Address> address = numeric_address(text))
        return {reinterpret_cast<const char*>(&address->storage), address->size};
    } catch (const PosixError& error) {
      at.complain(error.what());
    }
    return text;
  }

  std::map<std::string, std::string> known_;
};

// Whoever asks for an election and forgets the profile would get a cluster that stands still when
// its leader does.
void check_profile(const ClusterFile& cluster, const Place& whole) {
  const ClusterFile usual;
  const auto only_elected = [&](const char* key, bool is_usual) {
    if (is_usual || cluster.profile == Profile::replicated_log) return;
    whole.key(key).complain("applies only to the profile replicated_log; this is " +
                            std::string(to_text(cluster.profile)));
  };
  only_elected("election", cluster.election == usual.election);
  only_elected("election_timeout_ms", cluster.election_timeout_ms == usual.election_timeout_ms);
  only_elected("snapshot_bytes", cluster.snapshot_bytes == usual.snapshot_bytes);
  only_elected("log_kept_bytes", cluster.log_kept_bytes == usual.log_kept_bytes);
}

void check_sense(const ClusterFile& cluster, const Place& whole) {
  const auto exceeds_heartbeat = [&](const char* key, std::int64_t ms) {
    if (ms <= cluster.heartbeat_ms)
      whole.key(key).complain("must be more than heartbeat_ms, which is " +
                              std::to_string(cluster.heartbeat_ms) + ", not " + std::to_string(ms));
  };
  exceeds_heartbeat("peer_silence_ms", cluster.peer_silence_ms);
  if (cluster.profile == Profile::replicated_log)
    exceeds_heartbeat("election_timeout_ms", cluster.election_timeout_ms);
  check_profile(cluster, whole);
  const Place members = whole.key("members");
  check_names(cluster, members);
  Addresses addresses;
  for (std::size_t i = 0; i < cluster.members.size(); ++i) {
    const ClusterMember& member = cluster.members[i];
    addresses.add(member.peers, members.item(i).key("peers"), "for the peers of " + member.name);
    addresses.add(member.clients, members.item(i).key("clients"),
                  "for the clients of " + member.name);
    // Members on machines of their own may all listen on the same.
    Addresses own;
    if (!member.listen_peers.empty())
      own.add(member.listen_peers, members.item(i).key("listen_peers"), "for its peers");
    if (!member.listen_clients.empty())
      own.add(member.listen_clients, members.item(i).key("listen_clients"), "for its peers");
  }
}

// Its name lasts, too: at every start, as whoever made it may have died before that.
void make_folder(const std::filesystem::path& folder) {
  const std::string what = "the data folder " + folder.string() + " can't be made: ";
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
    throw BadInput(what + errno_text(errno));
  const std::filesystem::path parent = folder.parent_path();
  const Fd fd(::open(parent.empty() ? "." : parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd || ::fsync(fd.get()) != 0) throw BadInput(what + errno_text(errno));
}

}  // namespace

ClusterFile read_cluster_text(std::string_view text, const std::string& name) {
  const JsonValue json = without_retired(UsersFile::cluster, parse_json(text, name));
  const Place whole(name);
  ClusterFile cluster;
  cluster.file = name;
  read_object(json, whole, cluster_keys(), shape_of(cluster_keys()), "", cluster);
  check_sense(cluster, whole);
  const std::filesystem::path folder = std::filesystem::path(name).parent_path();
  for (ClusterMember& member : cluster.members) {
    member.is_usual = member.data.empty();
    member.data = (folder / (member.is_usual ? "data/" + member.name : member.data)).string();
  }
  return cluster;
}

ClusterFile read_cluster_file(const std::string& path) {
  return read_cluster_text(read_text_file(path), path);
}

std::string text_of(const ClusterFile& cluster) {
  return json_text({write_object(cluster, cluster_keys())});
}

MemberConfig member_config(const ClusterFile& cluster, const std::string& name) {
  MemberConfig config;
  Words names;
  for (const ClusterMember& member : cluster.members) {
    names.push_back(member.name);
    config.places.push_back(
        {member.peers, member.clients, member.listen_peers, member.listen_clients});
    if (member.name != name) continue;
    config.node.id = NodeId(static_cast<std::uint32_t>(names.size()));
    config.folder = member.data;
  }
  if (config.folder.empty())
    throw BadInput("--id: " + cluster.file + " has no member " + in_quotes(name) +
                   did_you_mean(name, names) + " (members: " + joined(names) + ")");
  config.node.members = static_cast<std::uint32_t>(cluster.members.size());
  config.node.cluster = static_cast<std::uint64_t>(cluster.cluster);
  config.node.quorum = cluster.quorum;
  config.node.profile = cluster.profile;
  config.node.election = cluster.election;
  config.node.election_timeout = milliseconds(cluster.election_timeout_ms);
  config.node.snapshot_bytes = ByteCount(static_cast<std::uint64_t>(cluster.snapshot_bytes));
  config.node.log_kept_bytes = ByteCount(static_cast<std::uint64_t>(cluster.log_kept_bytes));
  config.node.write_timeout = milliseconds(cluster.write_timeout_ms);
  config.node.heartbeat = milliseconds(cluster.heartbeat_ms);
  config.node.peer_silence = milliseconds(cluster.peer_silence_ms);
  config.synced = cluster.synced;
  config.max_clients = static_cast<std::size_t>(cluster.max_clients);
  return config;
}

void make_usual_folder(const ClusterFile& cluster, const std::string& name) {
  for (const ClusterMember& member : cluster.members) {
    if (member.name != name || !member.is_usual) continue;
    const std::filesystem::path folder = member.data;
    make_folder(folder.parent_path());
    make_folder(folder);
  }
}

}  // namespace quorate::cli
