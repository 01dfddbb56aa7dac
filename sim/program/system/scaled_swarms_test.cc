// What the built-in swarms draw for a cluster, and for a single node.
#include "sim/program/system/scaled_swarms.h"

#include <doctest/doctest.h>

#include <set>

#include "sim/harness/fault/plan.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/program/system/value_costs.h"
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

  // Calls check(scenario, plan) for the first seeds of the swarm.
  void for_each_plan(const std::string& swarm, const auto& check) const {
    Plan plan;
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
      CAPTURE(seed);
      check(draw_plan(swarms.at(swarm), seed, plan), plan);
    }
  }

  System system;
  ProgramFormat format{system, [](const std::string&) {}};
  std::map<std::string, Scenario> swarms;
};

TEST_CASE(
    "scaled swarms: the largest part of a cluster's sweep composes the faults of all themes") {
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
  CHECK((5 * composed.shares > shares && 2 * composed.shares < shares));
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

TEST_CASE("scaled swarms: without delays or partitions, no message is held") {
  const auto holds = [](const std::string& keys) {
    return DefaultSweep(keys).system.offers.has_fault(FaultKind::hold);
  };
  CHECK(holds(R"("without": "pause")"));
  CHECK_FALSE(holds(R"("without": "delay")"));
  CHECK_FALSE(holds(R"("without": "partition")"));
}

TEST_CASE("scaled swarms: a rival loses the leader first, and a restart comes with the next cut") {
  int restarts = 0;
  const auto check = [&](const Scenario& scenario, const Plan& plan) {
    if (scenario.random_faults.episode != Episode::rival) return;
    const PlannedFault &link = plan.faults.at(0), &rest = plan.faults.at(1);
    CHECK((link.node == kWhoLeads && !link.peer.is_none() && link.at < rest.at));
    CHECK((rest.node == kWhoLeads && rest.peer.is_none()));
    if (plan.faults.size() == 2) return;
    ++restarts;
    CHECK((plan.faults.at(2).node != link.peer && plan.faults.at(2).at == rest.at));
  };
  DefaultSweep(R"("without": "crash")").for_each_plan("idle_clusters", check);
  CHECK(restarts == 0);
  DefaultSweep(R"("nodes": 3)").for_each_plan("idle_clusters", check);
  CHECK(restarts > 0);
}

TEST_CASE("scaled swarms: episodes that need more nodes leave few runs without faults") {
  for (const std::string keys :
       {R"("nodes": 2)", R"("roles": {"main": {}, "copy": {}}, "clients_ask": "main")"}) {
    const DefaultSweep sweep(keys);
    for (const auto& [name, swarm] : sweep.swarms) {
      int runs = 0, calm = 0;
      sweep.for_each_plan(name, [&](const Scenario& scenario, const Plan& plan) {
        ++runs;
        if (scenario.random_faults.episode != Episode::none && plan.faults.empty()) ++calm;
      });
      CHECK_MESSAGE(4 * calm < runs, name, " with ", keys);
    }
  }
}

TEST_CASE("scaled swarms: with a bare quorum, the faults hit the nodes that remain") {
  std::set<NodeId> absent_nodes;
  const auto check = [&](const Scenario& scenario, const Plan& plan) {
    if (scenario.random_faults.episode != Episode::bare_quorum) return;
    const PlannedFault &absence = plan.faults.at(0), &swap = plan.faults.at(1);
    absent_nodes.insert(absence.node);
    CHECK(absence.restart_after == milliseconds(plan.fault_window_ms));
    CHECK((swap.node == kWhoLeads && swap.at == Time() + milliseconds(plan.fault_window_ms)));
    for (const PlannedFault& fault : plan.faults)
      if (&fault != &absence && fault.at < swap.at && fault.site.empty())
        CHECK((fault.node != absence.node && (!fault.after || fault.after->node != absence.node)));
  };
  for (const char* const swarm : {"crashes", "bad_disks"})
    DefaultSweep(R"("nodes": 3)").for_each_plan(swarm, check);
  CHECK(absent_nodes.size() == 3);
}

TEST_CASE("scaled swarms: a kill after an append leaves a whole record as often as a torn one") {
  std::array<int, 2> kills{};
  DefaultSweep(R"("nodes": 3)").for_each_plan("composed", [&](const Scenario&, const Plan& plan) {
    for (const PlannedFault& fault : plan.faults)
      if (fault.kills && fault.after && fault.after->did == Moment::append)
        ++kills[fault.torn ? 1 : 0];
  });
  CHECK(2 * kills[0] > kills[1]);
  CHECK(2 * kills[1] > kills[0]);
}

TEST_CASE("scaled swarms: no spare is asked to change the members") {
  int actions = 0;
  const DefaultSweep sweep(R"("nodes": 3, "spares": 2, "actions": {"add": "true"})");
  sweep.for_each_plan("composed", [&](const Scenario&, const Plan& plan) {
    for (const PlannedFault& fault : plan.faults) {
      if (fault.kind != FaultKind::action) continue;
      ++actions;
      CHECK((fault.node <= NodeId(3) || fault.node >= kWhoLeads));
    }
  });
  CHECK(actions > 1000);
}

TEST_CASE("scaled swarms: some values exceed 64 KiB, or are as long as the system says") {
  const auto longest_with = [](const std::string& keys) {
    std::size_t longest = 0;
    DefaultSweep(keys).for_each_plan("power_cuts", [&](const Scenario&, const Plan& plan) {
      longest = std::max(longest, plan.value_bytes);
    });
    return longest;
  };
  CHECK(longest_with(R"("nodes": 3)") == 70'000);
  CHECK(longest_with(R"("nodes": 1, "max_value_bytes": 65536)") == 65'536);
  CHECK(longest_with(R"("max_value_bytes": 131072)") == 131'072);
  CHECK(longest_with(R"("max_value_bytes": 100)") == 100);
}

TEST_CASE("scaled swarms: a mean run writes about as many long values as their cost assumes") {
  const DefaultSweep sweep(R"("nodes": 3)");
  std::int64_t runs = 0, values = 0, bytes = 0;
  for (const auto& [name, swarm] : sweep.swarms)
    sweep.for_each_plan(name, [&](const Scenario&, const Plan& plan) {
      runs += swarm.shares;
      if (plan.value_bytes < 100) return;
      values += swarm.shares * plan.writes;
      bytes += swarm.shares * plan.writes * static_cast<std::int64_t>(plan.value_bytes);
    });
  const auto is_near = [](std::int64_t real, std::int64_t assumed) {
    CAPTURE(real);
    CHECK((3 * real > 2 * assumed && 3 * real < 4 * assumed));
  };
  is_near(values / runs, ValueCosts::kLongValuesPerRun);
  is_near(bytes / runs, ValueCosts::kBytesPerRun);
}

}  // namespace quorate::sim::program::scaled_swarms_test
