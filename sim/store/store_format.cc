#include "sim/store/store_format.h"

#include <algorithm>

#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_keys.h"
#include "sim/harness/scenario/scenario_sense.h"
#include "sim/store/check/probes.h"

namespace quorate::sim {

namespace {

using namespace reading;

constexpr std::int64_t kMostShipBytes = 65'536;  // what a real node ships
constexpr std::int64_t kMostLogBytes = 1'000'000'000;
constexpr std::int64_t kMostSessions = 1024;
constexpr std::int64_t kMostWaits = 4096;
constexpr std::int64_t kHighestFirstLsn = kHighestLsn / 10;
constexpr std::string_view kSilence = "peer_silence_ms", kElection = "election_timeout_ms";

template <class Member>
Field<ClusterSpec> own(std::string_view key, Member StoreKeys::*member, const Shape& shape,
                       KeyUse use) {
  use.scope |= kOwnKeys;
  return inside<ClusterSpec>(
      field(key, member, shape, use),
      [](auto& cluster) -> auto& { return cluster.own.template get<StoreKeys>(); });
}

Field<ClusterSpec> hides_damage_key() {
  return own("hides_damage", &StoreKeys::hides_damage, of_kind(ShapeKind::flag),
             {"whether a corrupted node has no evidence of its loss: its file `durable` is "
              "destroyed, too, and an empty folder starts without `--rejoin`; only a minority is "
              "corrupted at a time, and a node leaves it when `INFO` shows `loading:0`",
              kAnyLeader});
}

Fields<ClusterSpec> cluster_keys() {
  const Fields<ClusterSpec> common = common_cluster_keys();
  return {{
      common["followers"],
      own("quorum", &StoreKeys::quorum, words(words_of<QuorumRule>()),
          {"how many acks are a quorum: F / 2 + 1 of the followers alone, or a majority of all F "
           "+ 1 nodes, the leader counted",
           kFixedLeader}),
      common["nodes"],
      common["spares"],
      own("election", &StoreKeys::election, words(words_of<ElectionRule>()),
          {"which node may win: only one whose log is the most up-to-date among its voters, or any "
           "node, which then adopts the best log of its voters",
           kElectedLeader}),
      own("election_timeout_ms", &StoreKeys::election_timeout_ms, range(1, kLongestMs),
          {"each node draws its own T; it becomes a candidate after T to 2 T without a leader, and "
           "as a leader it steps down after T without a majority; must exceed `heartbeat_ms`",
           kElectedLeader}),
      own("eager_percent", &StoreKeys::eager_percent, whole(0, 100),
          {"percentage of seeds in which one node becomes a candidate after the shortest election "
           "timeout; as a leader it still uses its own timeout",
           kElectedLeader}),
      own("stands_after_ms", &StoreKeys::stands_after_ms,
          list(whole(1, kLongestMs), 1, kMostFollowers + 1),
          {"for node-1, node-2, ...: the time without a leader after which it becomes a candidate, "
           "instead of a drawn time; two nodes with the same time may compete for ever",
           kElectedLeader}),
      common["names"],
      own("snapshot_bytes", &StoreKeys::snapshot_bytes, range(0, kMostLogBytes),
          {"a node takes a snapshot when its log has grown by this many bytes, or by the size of "
           "the last snapshot if that is more, and drops the records that it covers; 0: never",
           kElectedLeader}),
      own("log_kept_bytes", &StoreKeys::log_kept_bytes, range(0, kMostLogBytes),
          {"how much of the log before a snapshot is kept, for followers that are slightly behind",
           kElectedLeader}),
      own("max_sessions", &StoreKeys::max_sessions, range(1, kMostSessions),
          {"how many clients' sessions are remembered; a new one replaces the oldest",
           kElectedLeader}),
      own("max_waits", &StoreKeys::max_waits, range(1, kMostWaits),
          {"how many requests may wait at a node; it refuses more with TRYAGAIN", kAnyLeader}),
      common["write_timeout_ms"],
      own("heartbeat_ms", &StoreKeys::heartbeat_ms, whole(1, kLongestMs),
          {"interval between heartbeats of an idle node", kAnyLeader}),
      own("peer_silence_ms", &StoreKeys::peer_silence_ms, range(1, kLongestMs),
          {"a connection that is silent for this time is closed; must exceed `heartbeat_ms`",
           kAnyLeader}),
      hides_damage_key(),
      own("ship_bytes", &StoreKeys::ship_bytes, range(1, kMostShipBytes),
          {"the most bytes of records in a frame, unless one record is larger; eight times as "
           "much may be in flight to a node",
           kAnyLeader}),
      own("step_bytes", &StoreKeys::step_bytes, range(1, kMostLogBytes),
          {"how much of a snapshot, or of a backlog of records, a node handles per millisecond; "
           "a low value makes a small state behave like a large one",
           kAnyLeader}),
      own("first_lsn", &StoreKeys::first_lsn, range(1, kHighestFirstLsn),
          {"the LSN of the first record; with more than 1, every node begins with a snapshot of "
           "the empty state and an equally high generation, as in a cluster that has run for a "
           "long time",
           kAnyLeader}),
      own("gathers_percent", &StoreKeys::gathers_percent, whole(0, 100),
          {"percentage of seeds whose nodes handle everything that arrives at one time in one "
           "turn, as real ones do; in the others each event has its own turn",
           kAnyLeader}),
  }};
}

Field<Scenario> profile_key() {
  const Shape shape = words(words_of<Profile>());
  return {{"profile", shape, "the protocol's profile: a fixed leader, or an elected one",
           write_value(Profile::ack_quorum)},
          [shape](const JsonValue& value, const Place& at, Scenario& into) {
            into.elects = read_word(value, at, shape) == to_text(Profile::replicated_log);
          },
          [](const Scenario& from, bool) -> std::optional<JsonValue> {
            if (!from.elects) return {};
            return write_value(Profile::replicated_log);
          }};
}

void check_heartbeats(const Scenario& scenario, const Place& cluster) {
  const std::string_view key = shorter_than_a_heartbeat(scenario);
  if (key.empty() || cluster.key("heartbeat_ms").has_errors()) return;
  const StoreKeys& spec = store_keys(scenario);
  const Range& time = key == kSilence ? spec.peer_silence_ms : spec.election_timeout_ms;
  cluster.key(key).report("must be more than heartbeat_ms, which is " +
                          std::to_string(spec.heartbeat_ms) + ", not " + std::to_string(time.min));
}

// Two timers may come from different variations, so each pair of them is tried.
void check_varied_heartbeats(const Scenario& scenario, const Place& at) {
  const std::vector<Variation>& all = scenario.variations;
  Scenario both;
  both.elects = scenario.elects;
  for (std::size_t later = 0; later < all.size(); ++later)
    for (std::size_t earlier = 0; earlier <= later; ++earlier) {
      both.cluster = scenario.cluster;
      all[earlier].apply(both);
      all[later].apply(both);
      check_heartbeats(both, at.item(later).key("cluster"));
    }
}

// A workload that waits too long would reach the limit of a run, and be reported as a violation.
// Faults may silence nodes and variations may
// shorten it, so with either only the run can tell.
void check_duration(const Scenario& scenario, const Place& at) {
  if (!scenario.faults.empty() || !scenario.random_faults.faults.empty()) return;
  if (!scenario.variations.empty()) return;
  const WorkloadSpec& workload = scenario.workload;
  const std::int64_t rounds = workload.writes.min / (workload.clients.max * workload.pipeline.max);
  std::int64_t least_ms = (rounds - 1) * workload.think_us.min / 1000;
  for (const Operation& operation : workload.operations)
    least_ms = std::max(least_ms, operation.at_ms);
  const ClusterSpec& cluster = scenario.cluster;
  const std::int64_t followers = scenario.elects ? cluster.nodes.min - 1 : cluster.followers.min;
  const std::int64_t heartbeats = least_ms / store_keys(scenario).heartbeat_ms * followers * 2;
  if (heartbeats > kMostEvents)
    at.report("this takes at least " + std::to_string(least_ms / 1000) + " s with " +
              std::to_string(heartbeats) + " heartbeats, but a run has at most " +
              std::to_string(kMostEvents) + " events; shorten it, or raise heartbeat_ms");
}

void check_probe(const std::string& name, Profile profile, const Place& at) {
  const auto names = probe_names();
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) {
    Words known;
    for (std::size_t i = 0; i < names.size(); ++i)
      if (is_of(static_cast<ProbeId>(i), profile)) known.push_back(names[i]);
    const std::string meant = did_you_mean_one_of(name, known);
    return at.report("there is no probe " + in_quotes(name) +
                     (meant.empty() ? " (known: " + joined(known) + ")" : meant));
  }
  if (!is_of(static_cast<ProbeId>(found - names.begin()), profile))
    at.report(name + " never comes up in the profile " + std::string(to_text(profile)) +
              "; it is a probe of the other one");
}

class StoreFormat final : public ScenarioFormat {
 public:
  StoreFormat()
      : ScenarioFormat(kRecords | kFullClients | kRawSockets | kListedProbes | kDamage |
                           kCoarseDamage | kCommonClients | kCleanStop,
                       false, {{profile_key()}, cluster_keys()}) {}

  std::string refusal(Features missing) const override {
    if (missing == kFixedLeader)
      return "this belongs to the profile ack_quorum, but the profile here is replicated_log";
    if (missing == kElectedLeader)
      return "this belongs to the profile replicated_log, but the profile here is ack_quorum; "
             R"(for an elected leader, set "profile": "replicated_log")";
    return ScenarioFormat::refusal(missing);
  }

  void check(const Scenario& scenario, const Place& whole) const override {
    check_one_per_node(store_keys(scenario).stands_after_ms.size(), scenario.cluster,
                       whole.key("cluster").key("stands_after_ms"));
    check_heartbeats(scenario, whole.key("cluster"));
    if (!whole.key("cluster").has_errors())
      check_varied_heartbeats(scenario, whole.key("variations"));
    check_duration(scenario, whole.key("workload"));
    for (std::size_t i = 0; i < scenario.expect.reached.size(); ++i)
      check_probe(scenario.expect.reached[i], profile_of(scenario),
                  whole.key("expect").key("reached").item(i));
  }
};

}  // namespace

const ScenarioFormat& store_format() {
  static const StoreFormat format;
  return format;
}

std::string_view shorter_than_a_heartbeat(const Scenario& scenario) {
  const StoreKeys& keys = store_keys(scenario);
  if (keys.peer_silence_ms.min <= keys.heartbeat_ms) return kSilence;
  return scenario.elects && keys.election_timeout_ms.min <= keys.heartbeat_ms ? kElection : "";
}

}  // namespace quorate::sim
