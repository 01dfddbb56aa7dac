// What a passed run of the store says if its faults went beyond the budget.
#include <doctest/doctest.h>

#include <map>
#include <sstream>
#include <string>

#include "reports/text/text_report.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/store/tests/store_fixture.h"

namespace quorate::sim::waived_recovery_test {

using Waivers = std::map<std::string, std::string>;  // the reasons, by subject

// Returns a scenario with four writes before 1,000 ms, and a fifth long after that.
Scenario scenario_with(const std::string& keys, const std::string& faults) {
  return read_scenario(store_format(),
                       '{' + keys + R"(, "workload": {"operations": [
      {"at_ms": 600, "op": "set", "key": "a", "value": "1"},
      {"op": "set", "key": "b", "value": "2"}, {"op": "set", "key": "c", "value": "3"},
      {"op": "set", "key": "d", "value": "4"},
      {"at_ms": 9000, "op": "set", "key": "e", "value": "5"}]}, "faults": [)" +
                           faults + "]}",
                       "s.json");
}

std::string elected(int nodes) {
  return R"("profile": "replicated_log", "cluster": {"nodes": )" + std::to_string(nodes) + '}';
}

std::string lose(const std::string& node) {
  return R"({"fault": "crash", "at_ms": 900, "node": ")" + node + R"("})";
}

std::string restart(const std::string& node) {
  return R"({"fault": "stop", "at_ms": 1000, "restart_after_ms": 1000, "node": ")" + node + R"("})";
}

std::string corrupt(const std::string& node, int lsn) {
  return R"({"fault": "damage_disk", "at_ms": 1000, "node": ")" + node + R"(", "lsn": )" +
         std::to_string(lsn) + "}, " + restart(node);
}

std::string wipe(const std::string& node) {
  return R"({"fault": "wipe_disk", "at_ms": 1000, "node": ")" + node + R"("}, )" + restart(node);
}

Waivers waivers_in(const Scenario& scenario) {
  const RunResult run = StoreRunner().run(scenario, 1, sound_rules());
  REQUIRE_FALSE(run.has_failed());
  Waivers all;
  for (const auto& [one, count] : run.coverage.observations)
    if (one.kind == Observation::Kind::waiver) CHECK(all.emplace(one.text, one.reason).second);
  return all;
}

TEST_CASE("waived recovery: a cluster that never serves again does not get a plain pass") {
  const Scenario dead = scenario_with(
      elected(3), corrupt("node-2", 2) + ',' + corrupt("node-3", 4) + ',' + restart("node-1"));
  CHECK(waivers_in(dead) == Waivers{{"recovery", "no majority of intact nodes is left (N3)"}});
  std::ostringstream screen;
  reports::write_text(screen, replay(StoreKind(), dead, 1, {}), {});
  CHECK(screen.str().starts_with("passed"));
  CHECK(screen.str().find("recovery was not required, because no majority") != std::string::npos);
}

TEST_CASE("waived recovery: faults within the budget waive nothing") {
  CHECK(waivers_in(scenario_with(elected(3), corrupt("node-2", 2))).empty());
  CHECK(waivers_in(scenario_with(elected(3), lose("node-2"))).empty());
}

TEST_CASE("waived recovery: a cluster that recovers beyond the budget counts as checked") {
  CHECK(waivers_in(scenario_with(elected(5), corrupt("node-2", 2) + ',' + corrupt("node-3", 4)))
            .empty());
}

TEST_CASE("waived recovery: the permanent loss of a majority or of a fixed leader is named") {
  CHECK(waivers_in(scenario_with(elected(3), lose("node-1") + ',' + lose("node-2"))) ==
        Waivers{{"recovery", "too many nodes are permanently down"}});
  CHECK(waivers_in(scenario_with(R"("profile": "ack_quorum")", lose("leader"))) ==
        Waivers{{"recovery", "the fixed leader is permanently down"}});
}

TEST_CASE("waived recovery: if the other nodes serve, only the stranded node is unchecked") {
  const std::string faults = lose("node-1") + ',' + wipe("node-2");
  const Waivers of_three = waivers_in(scenario_with(elected(3), faults));
  REQUIRE(of_three.size() == 1);
  CHECK(waivers_in(scenario_with(elected(5), faults)) ==
        Waivers{{"a node's recovery", of_three.at("recovery")}});
}

}  // namespace quorate::sim::waived_recovery_test
