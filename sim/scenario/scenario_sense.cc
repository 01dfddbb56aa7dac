#include "sim/scenario/scenario_sense.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/check/probes.h"
#include "sim/json/wording.h"
#include "sim/scenario/scenario_keys.h"

namespace quorate::sim::reading {

namespace {

// The nodes of the largest cluster that a seed may draw. ack_quorum: leader, follower-1, ...;
// replicated_log: node-1, node-2, ..., and leader for whoever leads.
class NodeNames {
 public:
  explicit NodeNames(const Scenario& scenario)
      : elects_(scenario.profile == Profile::replicated_log), names_{"leader"} {
    const std::int64_t most = elects_ ? scenario.cluster.nodes.max : scenario.cluster.followers.max;
    for (std::int64_t i = 1; i <= most; ++i)
      names_.push_back(std::string(prefix()) + std::to_string(i));
    const std::vector<std::string>& own = scenario.cluster.names;
    names_.insert(names_.end(), own.begin(), own.end());
  }

  void check(const std::string& name, const Place& at) const {
    if (std::find(names_.begin(), names_.end(), name) != names_.end()) return;
    const Words known(names_.begin(), names_.end());
    // follower-7 is well spelt, there is only no such follower: then nothing else was meant.
    const std::string meant = is_numbered(name) ? "" : did_you_mean(name, known);
    at.complain("there is no node " + in_quotes(name) + meant + " (nodes: " + all() + ")");
  }
  // Where it must be known beforehand which one is meant.
  void check_numbered(const std::string& name, const Place& at) const {
    check(name, at);
    if (elects_ && name == "leader")
      at.complain("the leader is not known in advance here: name a node by its number");
  }

 private:
  std::string_view prefix() const { return elects_ ? "node-" : "follower-"; }
  bool is_numbered(std::string_view name) const {
    return name.starts_with(prefix()) && name.size() > prefix().size() &&
           name.find_first_not_of("0123456789", prefix().size()) == std::string_view::npos;
  }

  std::string all() const {
    if (names_.size() <= 3) return joined(Words(names_.begin(), names_.end()));
    return names_[0] + ", " + names_[1] + " .. " + names_.back();
  }

  bool elects_;
  std::vector<std::string> names_;
};

constexpr std::string_view kSilence = "peer_silence_ms", kElection = "election_timeout_ms";

void check_scope(const Scope& scope, const Place& at, Played played) {
  if (played == Played::replicas ? !scope.replicas : !scope.fixed_leader && !scope.elected_leader)
    at.complain(scope.why);
  if (played == Played::elected_leader && !scope.elected_leader)
    at.complain("this belongs to the profile ack_quorum, but the profile here is replicated_log");
  if (played == Played::fixed_leader && !scope.fixed_leader)
    at.complain("this belongs to the profile replicated_log, but the profile here is ack_quorum");
}

// A key of another kind of node would change nothing here, and so is a misunderstanding. `value` is
// as the writer gives it: without the keys that have their defaults.
void check_scopes(const JsonValue& value, const Shape& shape, const Place& at, Played played) {
  if (const JsonList* items = value.list())
    for (std::size_t i = 0; i < items->size(); ++i)
      check_scopes((*items)[i], shape.items.front(), at.item(i), played);
  if (shape.kind == ShapeKind::variants)
    check_scopes(value, shape.variants[variant_of(*value.object(), at, shape)], at, played);
  for (const KeyShape& key : shape.keys) {
    const JsonValue* given = find(*value.object(), key.key);
    if (given == nullptr) continue;
    const Place here = at.key(key.key);
    check_scope(key.use.scope, here, played);
    check_scopes(*given, key.shape, here, played);
  }
}

void check_lists_by_node(const ClusterSpec& cluster, const Place& at) {
  const auto need_nodes = [&](std::size_t items, const Place& place) {
    if (static_cast<std::int64_t>(items) > cluster.nodes.max)
      place.complain("there are " + std::to_string(items) + ", but no more than " +
                     std::to_string(cluster.nodes.max) + " nodes");
  };
  need_nodes(cluster.stands_after_ms.size(), at.key("stands_after_ms"));
  need_nodes(cluster.names.size(), at.key("names"));
}

// Its keys that mean something only beside others, or only without them.
void check_crash(const FaultEntry& crash, const Place& at, bool elects) {
  const auto refuse = [&at](bool is_so, const char* key, const char* cause) {
    if (is_so) at.key(key).complain(cause);
  };
  refuse(crash.kills && (crash.survives_percent > 0 || crash.torn || crash.at_next_append), "kills",
         "a process that is killed loses nothing that it has written: leave out survives_percent, "
         "torn and at_next_append");
  refuse(crash.at_next_append && crash.after, "at_next_append",
         "has no effect together with `after`; leave out one of them");
  refuse(crash.next_leader && (!elects || crash.node != "leader" || crash.after), "next_leader",
         "needs nodes that elect (replicated_log), the node `leader`, and a time");
}

void check_after(const After& after, const Place& at, const NodeNames& nodes) {
  if (!after.node.empty()) nodes.check_numbered(after.node, at.key("node"));
  if (after.lsn != 0 && after.did > Moment::commit)
    at.key("lsn").complain(in_quotes(to_text(after.did)) +
                           " is not about one record: leave it out");
}

void check_fault(const FaultEntry& fault, const Place& at, const NodeNames& nodes, bool elects) {
  if (fault.after) check_after(*fault.after, at.key("after"), nodes);
  if (fault.node != "actor")
    nodes.check(fault.node, at.key("node"));
  else if (!fault.after)
    at.key("node").complain("\"actor\" is the node that did what `after` names; add `after`");
  if (fault.fault == FaultKind::crash) check_crash(fault, at, elects);
  if (fault.among_last != 0 && fault.lsn != 0)
    at.key("among_last").complain("has no effect together with `lsn`; leave out one of them");
  if (fault.part > CorruptPart::ack && fault.lsn != 0)
    at.key("lsn").complain("has no effect with this `part`; leave it out");
  if (fault.peer.empty()) return;
  if (fault.group > 1) at.key("group").complain("is cut off from all others: leave out `peer`");
  nodes.check(fault.peer, at.key("peer"));
  if (fault.peer == fault.node)
    at.key("peer").complain("a link has two ends, but node is " + in_quotes(fault.node) + " too");
}

// Or else the run would be played up to its limit, and then reported as a violation.
void check_wake_ups(const std::vector<FaultEntry>& faults, const Place& at) {
  std::int64_t wake_ups = 0;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (faults[i].fault != FaultKind::wake_up || faults[i].after) continue;
    wake_ups += faults[i].for_ms * 1000 / faults[i].by_us;
    if (wake_ups > kMostEvents)
      at.item(i).key("by_us").complain("this makes " + std::to_string(wake_ups) +
                                       " wake-ups, but a run has at most " +
                                       std::to_string(kMostEvents) + " events");
  }
}

// The same for a workload that waits too long. Faults may silence nodes and variations may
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
  const std::int64_t followers =
      scenario.profile == Profile::replicated_log ? cluster.nodes.min - 1 : cluster.followers.min;
  const std::int64_t heartbeats = least_ms / cluster.heartbeat_ms * followers * 2;
  if (heartbeats > kMostEvents)
    at.complain("this takes at least " + std::to_string(least_ms / 1000) + " s with " +
                std::to_string(heartbeats) + " heartbeats, but a run has at most " +
                std::to_string(kMostEvents) + " events; shorten it, or raise heartbeat_ms");
}

// Or else the scenario would fail each time, and for no fault of the cluster.
void check_probe_can_come_up(const std::string& name, Profile profile, const Place& at) {
  const auto names = probe_names();
  const auto found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) return;
  if (!is_of(static_cast<ProbeId>(found - names.begin()), profile))
    at.complain(name + " never comes up in the profile " +
                std::string(to_text(profile)) + "; it is a probe of the other one");
}

void check_heartbeats(const Scenario& scenario, const Place& cluster) {
  const std::string_view key = shorter_than_a_heartbeat(scenario);
  if (key.empty()) return;
  const ClusterSpec& spec = scenario.cluster;
  const Range& time = key == kSilence ? spec.peer_silence_ms : spec.election_timeout_ms;
  cluster.key(key).complain("must be more than heartbeat_ms, which is " +
                            std::to_string(spec.heartbeat_ms) + ", not " +
                            std::to_string(time.min));
}

// The other events show only to a reader of the protocol.
void check_events_of_replicas(const Scenario& scenario, const Place& at) {
  const auto check = [](Moment did, const Place& place) {
    const Words seen{"append", "sync", "ship", "reply", "election", "start"};
    if (std::find(seen.begin(), seen.end(), to_text(did)) == seen.end())
      place.complain(in_quotes(to_text(did)) + " can't be seen in replicas under test (events: " +
                     joined(seen) + ")");
  };
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    if (const auto& after = scenario.faults[i].after)
      check(after->did, at.key("faults").item(i).key("after").key("did"));
  for (const RandomFault& fault : scenario.random_faults.faults)
    for (const Moment did : fault.after)
      check(did, at.key("random_faults").key(to_text(fault.fault)).key("after"));
  for (std::size_t i = 0; i < scenario.variations.size(); ++i) {
    Scenario alone;
    scenario.variations[i].apply(alone);
    check_events_of_replicas(alone, at.key("variations").item(i));
  }
}

// Two timers may come from different variations, so each pair of them is tried.
void check_variations(const Scenario& scenario, const Place& at) {
  const std::vector<Variation>& all = scenario.variations;
  Scenario both;
  both.profile = scenario.profile;
  for (std::size_t later = 0; later < all.size(); ++later) {
    both.workload = {};
    all[later].apply(both);
    both.workload.pipeline = WorkloadSpec().pipeline;
    if (!scenario.workload.operations.empty() && both.workload != WorkloadSpec())
      at.item(later).key("workload").complain("has no effect together with \"operations\"");
    for (std::size_t earlier = 0; earlier <= later; ++earlier) {
      if (earlier < later && all[earlier].name == all[later].name)
        at.item(later).key("name").complain(in_quotes(all[later].name) + " is in this list twice");
      both.cluster = scenario.cluster;
      all[earlier].apply(both);
      all[later].apply(both);
      check_heartbeats(both, at.item(later).key("cluster"));
    }
  }
}

}  // namespace

std::string_view shorter_than_a_heartbeat(const Scenario& scenario) {
  const ClusterSpec& cluster = scenario.cluster;
  if (cluster.peer_silence_ms.min <= cluster.heartbeat_ms) return kSilence;
  const bool elects = scenario.profile == Profile::replicated_log;
  return elects && cluster.election_timeout_ms.min <= cluster.heartbeat_ms ? kElection : "";
}

void check_sense(const Scenario& scenario, const Place& whole, Played played,
                 std::span<const std::string_view> known_probes) {
  check_scopes({write_object(scenario, scenario_keys())}, scenario_shape(), whole, played);
  check_lists_by_node(scenario.cluster, whole.key("cluster"));
  check_heartbeats(scenario, whole.key("cluster"));
  check_variations(scenario, whole.key("variations"));
  if (played == Played::replicas) check_events_of_replicas(scenario, whole);
  const NodeNames nodes(scenario);
  const Place operations = whole.key("workload").key("operations");
  for (std::size_t i = 0; i < scenario.workload.operations.size(); ++i)
    if (const std::string& node = scenario.workload.operations[i].node; !node.empty())
      nodes.check_numbered(node, operations.item(i).key("node"));
  const Place faults = whole.key("faults");
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    check_fault(scenario.faults[i], faults.item(i), nodes,
                scenario.profile == Profile::replicated_log);
  check_wake_ups(scenario.faults, faults);
  if (played != Played::replicas) check_duration(scenario, whole.key("workload"));

  if (known_probes.empty()) return;
  const Place reached = whole.key("expect").key("reached");
  for (std::size_t i = 0; i < scenario.expect.reached.size(); ++i) {
    const std::string& name = scenario.expect.reached[i];
    if (std::find(known_probes.begin(), known_probes.end(), name) == known_probes.end())
      reached.item(i).complain("there is no probe " + in_quotes(name) +
                               did_you_mean(name, known_probes) +
                               " (known: " + joined(known_probes) + ")");
    check_probe_can_come_up(name, scenario.profile, reached.item(i));
  }
}

}  // namespace quorate::sim::reading
