// The edges of the clauses L3 to L7: each case changes one premise of a scenario in which a mistake
// is caught (classics_test.cc).
#include <doctest/doctest.h>

#include <string>

#include "sim/check/probes.h"
#include "sim/mistakes/mistakes.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/run.h"

using namespace quorate;
using namespace quorate::sim;

namespace liveness_test {

Scenario story(const std::string& name) {
  Scenario scenario =
      read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/" + name + ".json", probe_names());
  scenario.expect = {};
  return scenario;
}

// Empty: none.
std::string broken_clause(const Scenario& scenario, std::string_view mistake = {}) {
  const Rules& rules = mistake.empty() ? sound_rules() : *find_mistake(mistake)->rules;
  const RunOutcome outcome = Runner().run(scenario, scenario.seed, rules);
  if (!outcome.violated) return {};
  return outcome.violated->clause.empty() ? outcome.violated->sentence : outcome.violated->clause;
}

TEST_CASE("liveness: without a healthy majority no commit is owed, and the leader serves reads") {
  Scenario scenario = story("hung_leader_behind_a_bridge");
  scenario.faults.back().node = "node-3";
  scenario.faults.back().peer = "";
  scenario.workload.operations.back() = {2000, 2, OperationKind::get, "k", "", "", "node-1"};
  scenario.expect.ok = Range{2, 2};  // the first write, and the read
  CHECK(broken_clause(scenario) == "");
}

TEST_CASE("liveness: a stalled leader is replaced even if its partition is one-way") {
  for (const char* name : {"hung_leader_behind_a_bridge", "full_leader_behind_a_bridge"}) {
    for (const Direction direction : {Direction::to_peer, Direction::from_peer}) {
      Scenario scenario = story(name);
      scenario.faults.back().direction = direction;
      CHECK(broken_clause(scenario) == "");
      CHECK(broken_clause(scenario, "follows_stalled_leader") == "L3");
    }
  }
}

TEST_CASE("liveness: damage is beyond the budget once the snapshot that covered it is lost") {
  const char* text = R"({"about": "x", "profile": "replicated_log", "seed": 2,
    "cluster": {"nodes": 1, "snapshot_bytes": 119}, "workload": {"writes": 8},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 40000}, "page_sectors": 1},
    "faults": [
      {"fault": "crash", "at_ms": 280, "node": "node-1", "restart_after_ms": 0},
      {"fault": "damage_disk", "at_ms": 200, "node": "node-1"},
      {"fault": "crash", "at_ms": 260, "node": "node-1", "restart_after_ms": 12, "kills": true}],
    "expect": {"ok": 5}})";
  CHECK(broken_clause(read_scenario_text(text, "x.json")) == "");
}

TEST_CASE("liveness: a mismatch and an older ack in one turn leave no gap") {
  const char* text = R"(
    {"about": "x", "profile": "replicated_log", "seed": 17, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "ship_bytes": 18},
    "network": {"delay": {"min": 50, "max": 8000}, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 2, "value_bytes": 97}, "faults": [{"fault": "inject_ack",
    "at_ms": 400, "node": "node-1", "peer": "node-3", "ack": "foreign"}, {"fault": "crash",
    "at_ms": 200, "node": "node-1", "restart_after_ms": 0}, {"fault": "slow_disk",
    "at_ms": 100, "node": "node-1", "for_ms": 200, "by_us": 261370}]})";
  CHECK(broken_clause(read_scenario_text(text, "x.json")) == "");
}

TEST_CASE("liveness: a node whose pause ends with the run has not heard of its sync yet") {
  const char* text = R"(
    {"about": "x", "profile": "replicated_log", "seed": 2, "cluster": {"snapshot_bytes": 104},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "pause", "at_ms": 400, "node": "node-2",
    "for_ms": 200}, {"fault": "pause", "after": {"did": "install"}, "node": "actor",
    "for_ms": 20}]})";
  CHECK(broken_clause(read_scenario_text(text, "x.json")) == "");
}

TEST_CASE("liveness: a fetch that waits for room in a socket is under way") {
  const char* text = R"(
    {"about": "x", "seed": 3, "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 25}, "disk": {"sync": {"min": 100, "max": 12000},
    "page_sectors": 1}, "workload": {"writes": 2}, "faults": [{"fault": "crash",
    "after": {"did": "repair"}, "node": "follower-1", "restart_after_ms": 1},
    {"fault": "damage_disk", "after": {"node": "leader", "did": "reply"}, "node": "leader",
    "among_last": 7}, {"fault": "crash", "after": {"node": "leader", "did": "reply"},
    "node": "leader", "restart_after_ms": 20, "kills": true}]})";
  CHECK(broken_clause(read_scenario_text(text, "x.json")) == "");
}

TEST_CASE("liveness: a mismatch right after a CRC failure comes first") {
  const char* text = R"(
    {"about": "x", "seed": 19, "network": {"delay": {"min": 200, "max": 6000},
    "split_percent": 0}, "disk": {"sync": 100, "page_sectors": 1}, "workload": {"writes": 1},
    "faults": [{"fault": "partition", "after": {"did": "append", "from_ms": 50},
    "node": "actor", "for_ms": 100}, {"fault": "corrupt", "at_ms": 200, "node": "leader",
    "peer": "follower-1"}, {"fault": "corrupt", "after": {"did": "sync", "from_ms": 5},
    "node": "leader", "peer": "follower-1"}, {"fault": "crash", "after": {"did": "append",
    "from_ms": 1}, "node": "actor", "restart_after_ms": 1, "kills": true},
    {"fault": "wake_up", "at_ms": 0, "node": "follower-2", "for_ms": 356, "by_us": 1000}]})";
  CHECK(broken_clause(read_scenario_text(text, "x.json")) == "");
}

TEST_CASE("liveness: a wait for the heartbeat is seen however short it is") {
  Scenario scenario = story("write_under_way_at_a_cut");
  scenario.cluster.heartbeat_ms = 2;
  CHECK(broken_clause(scenario) == "");
  CHECK(broken_clause(scenario, "ships_late_after_reconnect") == "L4");
}

TEST_CASE("liveness: a read that starves is seen although the cluster is never at rest") {
  Scenario scenario = story("write_after_a_reconnect");
  scenario.faults.clear();
  scenario.workload = {};
  scenario.workload.clients = {9, 9};
  scenario.workload.writes = {300, 300};
  scenario.workload.reads_percent = 10;
  CHECK(broken_clause(scenario) == "");
  CHECK(broken_clause(scenario, "reads_wait_for_later_writes") == "L5");
}

TEST_CASE("liveness: a healed node that would not vote is seen without an election") {
  Scenario scenario = story("healed_node_is_needed");
  scenario.faults.resize(2);
  CHECK(broken_clause(scenario) == "");
  CHECK(broken_clause(scenario, "healed_node_never_votes") == "L6");
}

TEST_CASE("liveness: a follower that is less patient than a heartbeat may stand") {
  Scenario scenario = story("write_after_a_reconnect");
  scenario.cluster.stands_after_ms = {10, 45, 900};
  scenario.faults[0].node = "node-2";  // it goes down later, since it would never catch up (L1)
  CHECK(broken_clause(scenario) == "");
}

TEST_CASE("liveness: a leader's time to be answered counts from its election, not its first vote") {
  Scenario scenario = story("leader_with_a_hung_disk");
  scenario.cluster.nodes = {4, 4};
  scenario.cluster.stands_after_ms = {1000, 3000, 3000, 3000};
  FaultEntry slow = scenario.faults.front();
  slow.for_ms = 900;
  slow.by_us = 800'000;
  scenario.faults = {slow, slow};
  scenario.faults[0].node = "node-3";
  scenario.faults[1].node = "node-4";
  CHECK(broken_clause(scenario) == "");
}

}  // namespace liveness_test
