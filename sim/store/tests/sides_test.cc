// Partitions with named sides, and faults without a time.
#include <doctest/doctest.h>

#include "sim/harness/search/simpler.h"
#include "sim/store/tests/store_fixture.h"

namespace sides_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

Scenario with_fault(const std::string& keys, const std::string& nodes = "5") {
  return read_scenario_text(
      R"({"profile": "replicated_log", "cluster": {"names": ["Ann"], "nodes": )" + nodes +
          R"(}, "faults": [{"for_ms": 900, )" + keys + "}]}",
      "x");
}

Scenario with_sides(const std::string& sides, const std::string& nodes = "5") {
  return with_fault(R"("fault": "partition", "sides": )" + sides, nodes);
}

// Returns "12 13 " if, right after the start, node 1 is cut off from nodes 2 and 3.
std::string blocked_links(const Scenario& scenario) {
  StoreRunner runner;
  runner.begin(scenario, 1, sound_rules());
  while (runner.world().now() == Time()) runner.advance();
  std::string links;
  for (Party one = 1; one <= 5; ++one)
    for (Party other = one + 1; other <= 5; ++other) {
      const Time until = runner.world().link(one, other).blocked_until;
      CHECK(runner.world().link(other, one).blocked_until == until);
      if (until == Time() + milliseconds(900)) links += std::to_string(10 * one + other) + ' ';
    }
  return links;
}

}  // namespace

TEST_CASE("sides: exactly the links between different sides are blocked, from 0 ms on") {
  CHECK(blocked_links(with_sides(R"([["Ann", "node-2"], ["node-3", "node-4", "node-5"]])")) ==
        "13 14 15 23 24 25 ");
  CHECK(blocked_links(with_sides(R"([["node-5"], ["node-2"], ["node-3"]])")) == "23 25 35 ");
  CHECK(blocked_links(with_fault(R"("fault": "black_hole", "sides": [["node-4"], ["Ann"]])")) ==
        "14 ");
}

TEST_CASE(
    "sides: a pinned scenario has the nodes that its seed has drawn, and gives the same run") {
  const StoreKind kind;
  const Scenario scenario =
      with_sides(R"([["Ann", "node-5"], ["node-4"]])", R"({"min": 3, "max": 5})");
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    const RunResult run = Runner(kind).run(scenario, seed);
    CHECK(run.faults == (run.nodes > 3 ? 1 : 0));
    const std::string file = write_scenario(store_format(), pinned(kind, scenario, seed));
    CHECK(Runner(kind).run(read_scenario_text(file, "x"), seed).digest == run.digest);
  }
}

TEST_CASE("sides: shrinking takes nodes out of them") {
  const Scenario scenario = read_scenario_text(
      R"({"cluster": {"followers": 4},
          "workload": {"operations": [{"at_ms": 20, "key": "a", "value": "1", "expect": "ok"}]},
          "faults": [{"fault": "partition", "at_ms": 10, "for_ms": 900, "sides":
            [["leader", "follower-1"], ["follower-2", "follower-3", "follower-4"]]}]})",
      "x");
  Scenario smallest = pinned(StoreKind(), scenario, 1);
  for (int followers = 4; followers > 1; --followers)
    for (const Simplification& reduction : kReductions)
      reduction.offer(StoreKind(), Scenario(smallest), [&](const Scenario& copy) {
        if (copy.faults.empty()) return false;
        smallest = copy;
        return true;
      });
  CHECK(smallest.faults.at(0).sides ==
        std::vector<std::vector<std::string>>{{"leader"}, {"follower-1"}});
}

TEST_CASE("sides: those that are unclear are refused") {
  for (const char* sides : {"[]", R"([["Ann"]])", R"([["Ann"], []])", R"(["Ann", "node-2"])",
                            R"([["Ann"], ["node-1"]])", R"([["Ann"], ["node-6"]])",
                            R"([["Ann"], ["leader"]])", R"([["Ann"], ["actor"]])"})
    CHECK_THROWS_AS(with_sides(sides), ScenarioError);
  for (const std::string key :
       {R"("node": "Ann")", R"("peer": "Ann")", R"("group": 2)", R"("direction": "to_peer")"})
    CHECK_THROWS_AS(with_sides(R"([["Ann"], ["node-2"]], )" + key), ScenarioError);
  CHECK_THROWS_AS(with_fault(R"("fault": "partition")"), ScenarioError);
}

}  // namespace sides_test
