// The edges of the clauses L3 to L7: each case changes one premise of a scenario in which a mistake
// is caught (classics_test.cc).
#include <doctest/doctest.h>

#include <string>

#include "sim/store/check/probes.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace liveness_test {

using namespace quorate;
using namespace quorate::sim;

Scenario story(const std::string& name) {
  Scenario scenario = read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/" + name + ".json");
  scenario.expect = {};
  return scenario;
}

// Empty: none.
std::string broken_clause(const Scenario& scenario, std::string_view mistake = {}) {
  const Rules& rules = mistake.empty() ? sound_rules() : *find_mistake(mistake)->rules;
  const RunResult outcome = StoreRunner().run(scenario, scenario.seed, rules);
  if (!outcome.violated()) return {};
  return outcome.violated()->clause.empty() ? outcome.violated()->sentence
                                            : outcome.violated()->clause;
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

TEST_CASE("liveness: a wait for the heartbeat is seen however short it is") {
  Scenario scenario = story("write_under_way_at_a_cut");
  store_keys(scenario).heartbeat_ms = 2;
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
  scenario.seed = 0;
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
  store_keys(scenario).stands_after_ms = {10, 45, 900};
  scenario.faults[0].node = "node-2";  // it goes down later, since it would never catch up (L1)
  CHECK(broken_clause(scenario) == "");
}

TEST_CASE("liveness: a leader's time to be answered counts from its election, not its first vote") {
  Scenario scenario = story("leader_with_a_hung_disk");
  scenario.cluster.nodes = {4, 4};
  store_keys(scenario).stands_after_ms = {1000, 3000, 3000, 3000};
  FaultEntry slow = scenario.faults.front();
  slow.for_ms = 900;
  slow.by_us = 800'000;
  scenario.faults = {slow, slow};
  scenario.faults[0].node = "node-3";
  scenario.faults[1].node = "node-4";
  CHECK(broken_clause(scenario) == "");
}

}  // namespace liveness_test
