#include "sim/harness/search/wider_faults.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "sim/harness/run/runs.h"
#include "sim/harness/run/scripted_fixture.h"
#include "sim/harness/search/shrink.h"

namespace quorate::sim::wider_faults_test {

struct ThreeNodes {
  Scenario with(const std::string& faults) const {
    const std::string text = R"({"cluster": {"nodes": 3},
        "network": {"split_percent": 0, "short_write_percent": 0},
        "workload": {"clients": 4, "writes": 40, "reads_percent": 0, "think_us": 2000},
        "faults": [)" + faults +
                             "]}";
    return pinned(kind, read_scenario(kind.format(), text, "three.json"), 1);
  }

  std::vector<Scenario> copies(const Simplification& step, const std::string& faults) const {
    std::vector<Scenario> all;
    step.offer(kind, with(faults), [&all](const Scenario& copy) {
      all.push_back(copy);
      return false;
    });
    return all;
  }

  // Returns whether the boldest merger of `faults` gives `merged`.
  bool merges(const std::string& faults, const std::string& merged) const {
    return copies(kMergedFaults, faults).at(0) == with(merged);
  }

  ScriptedKind kind;
};

TEST_CASE_FIXTURE(ThreeNodes, "wider faults: those of one kind and node merge if they are near") {
  CHECK(merges(R"({"fault": "pause", "node": "node-2", "at_ms": 35, "for_ms": 5},
                  {"fault": "pause", "node": "node-1", "at_ms": 20, "for_ms": 5},
                  {"fault": "pause", "node": "node-2", "at_ms": 10, "for_ms": 20})",
               R"({"fault": "pause", "node": "node-1", "at_ms": 20, "for_ms": 5},
                  {"fault": "pause", "node": "node-2", "at_ms": 10, "for_ms": 30})"));
  CHECK(merges(
      R"({"fault": "crash", "node": "node-1", "at_ms": 10, "restart_after_ms": 9, "kills": true},
         {"fault": "crash", "node": "node-1", "at_ms": 20, "restart_after_ms": 5})",
      R"({"fault": "crash", "node": "node-1", "at_ms": 10, "restart_after_ms": 15})"));
  CHECK(
      merges(R"({"fault": "slow_disk", "node": "node-1", "at_ms": 1, "for_ms": 50, "by_us": 7},
                  {"fault": "slow_disk", "node": "node-1", "at_ms": 5, "for_ms": 10, "by_us": 9})",
             R"({"fault": "slow_disk", "node": "node-1", "at_ms": 1, "for_ms": 50, "by_us": 9})"));
}

TEST_CASE_FIXTURE(ThreeNodes, "wider faults: a merged fault has all links of its parts") {
  const std::string outwards = R"({"fault": "partition", "node": "node-3", "peer": "node-1",
                                   "direction": "to_peer", "at_ms": 10, "for_ms": 20}, )";
  CHECK(merges(outwards + R"({"fault": "black_hole", "node": "node-2", "peer": "node-3",
                              "direction": "from_peer", "at_ms": 15, "for_ms": 20})",
               R"({"fault": "partition", "node": "node-3", "direction": "to_peer", "at_ms": 10,
                   "for_ms": 25})"));
  CHECK(merges(outwards + R"({"fault": "partition", "node": "node-1", "peer": "node-3",
                              "direction": "to_peer", "at_ms": 15, "for_ms": 20})",
               R"({"fault": "partition", "node": "node-3", "peer": "node-1", "at_ms": 10,
                   "for_ms": 25})"));
}

TEST_CASE_FIXTURE(ThreeNodes, "wider faults: distant, unrelated and open-ended ones stay apart") {
  const std::string first =
      R"({"fault": "crash", "node": "node-1", "at_ms": 10, "restart_after_ms": 10}, )";
  for (const std::string second :
       {R"({"fault": "crash", "node": "node-1", "at_ms": 31, "restart_after_ms": 10})",
        R"({"fault": "crash", "node": "node-2", "at_ms": 21, "restart_after_ms": 10})",
        R"({"fault": "pause", "node": "node-1", "at_ms": 21, "for_ms": 10})",
        R"({"fault": "crash", "node": "node-1", "at_ms": 21})",
        R"({"fault": "crash", "node": "node-1", "after": {"did": "append"},
            "restart_after_ms": 10})"})
    CHECK_MESSAGE(copies(kMergedFaults, first + second).empty(), second);
}

TEST_CASE_FIXTURE(ThreeNodes, "wider faults: the longest is tried alone, with a few writes") {
  const std::vector<Scenario> all = copies(kOneWideFault, R"(
      {"fault": "pause", "node": "node-2", "at_ms": 5, "for_ms": 10},
      {"fault": "partition", "node": "node-3", "peer": "node-1", "at_ms": 500, "for_ms": 40})");
  REQUIRE(all.size() == 4);
  CHECK(all[1].faults ==
        with(R"({"fault": "partition", "node": "node-3", "at_ms": 20, "for_ms": 80})").faults);
  CHECK((all[1].workload.writes.max == kFewWrites && all[1].workload.think_us.max == 40'000));
}

TEST_CASE_FIXTURE(ThreeNodes, "wider faults: a shrink merges partitions that are all needed") {
  kind.on_start = [](const Start& start) {
    if (start.nth < 3 || start.world.node_count() < 3) return;
    bool has_link = false;
    for (const Party peer : {2U, 3U})
      has_link = has_link || start.world.link(1, peer).blocked_until <= start.world.now() ||
                 start.world.link(peer, 1).blocked_until <= start.world.now();
    start.require(has_link, "it restarts while it is cut off");
  };
  const Scenario scenario = with(R"(
      {"fault": "partition", "node": "node-1", "direction": "to_peer", "at_ms": 8, "for_ms": 40},
      {"fault": "partition", "node": "node-2", "peer": "node-1", "at_ms": 12, "for_ms": 40},
      {"fault": "partition", "node": "node-3", "peer": "node-1", "direction": "to_peer",
       "at_ms": 16, "for_ms": 40},
      {"fault": "crash", "node": "node-1", "at_ms": 20, "restart_after_ms": 8})");
  const Shrunk shrunk = shrink(kind, scenario, 1, {.depth = ShrinkDepth::story}).value();
  CHECK(load_and_faults(kind, shrunk) == "1 write and 2 faults");
  const Scenario rebuilt = retrace(kind, scenario, ShrunkName::parse(shrunk.name.text()).value());
  CHECK(run_one(kind, rebuilt, shrunk.scenario.seed).digest == shrunk.run.digest);
}

}  // namespace quorate::sim::wider_faults_test
