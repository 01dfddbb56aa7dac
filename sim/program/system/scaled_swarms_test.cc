// What the built-in swarms draw for a cluster, and for a single node.
#include "sim/program/system/scaled_swarms.h"

#include <doctest/doctest.h>

#include "sim/harness/fault/variations.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program::scaled_swarms_test {

// The default swarms of a system with these further keys.
struct DefaultSweep {
  explicit DefaultSweep(const std::string& keys)
      : system(read_system(
            reading::parse_json(R"({"run": "true", "client": "true", )" + keys + '}', "s"), "s",
            ".")) {
    for (const Swarm& swarm : scaled_swarms(system, format))
      if (swarm.is_default) swarms[swarm.name] = read_scenario(format, swarm.text, swarm.name);
  }

  Range count_of(const std::string& swarm, FaultKind kind) const {
    const std::vector<RandomFault>& faults = swarms.at(swarm).random_faults.faults;
    const auto fault = std::ranges::find(faults, kind, &RandomFault::fault);
    REQUIRE(fault != faults.end());
    return fault->count;
  }

  System system;
  ProgramFormat format{system, [](const std::string&) {}};
  std::map<std::string, Scenario> swarms;
};

TEST_CASE("scaled swarms: a third of a cluster's sweep composes the faults of all themes") {
  const DefaultSweep sweep(R"("spares": 1, "corrupts": true, "upgrade": {"run": "true 2"},
      "actions": {"add": "true"}, "promises": ["linearizable", "survives_damage"])");
  const Scenario& composed = sweep.swarms.at("composed");
  std::int64_t shares = 0;
  for (const auto& one : sweep.swarms) {
    shares += one.second.shares;
    const FaultKindSet missing = random_fault_kinds(one.second) & ~random_fault_kinds(composed);
    for (const FaultRow& row : kFaultRows)
      CHECK_MESSAGE((missing & bit_of(row.kind)) == 0, one.first, " draws ", std::string(row.word));
  }
  CHECK((4 * composed.shares > shares && 2 * composed.shares < shares));
  CHECK_FALSE(DefaultSweep(R"("nodes": 1)").swarms.contains("composed"));
}

TEST_CASE("scaled swarms: a cluster gets more faults, but not at sites or in procedures") {
  const std::string actions = R"("actions": {"snapshot": "true"})";
  const DefaultSweep single(actions + R"(, "nodes": 1)"), cluster(actions);
  const Range crashes = single.count_of("dense", FaultKind::crash);
  CHECK(cluster.count_of("dense", FaultKind::crash) == Range{crashes.min, 3 * crashes.max});
  CHECK(cluster.count_of("struck_sites", FaultKind::crash) ==
        single.count_of("struck_sites", FaultKind::crash));
  CHECK(cluster.count_of("troubled_actions", FaultKind::action) ==
        single.count_of("troubled_actions", FaultKind::action));
}

}  // namespace quorate::sim::program::scaled_swarms_test
