// After the faults every node works again: it takes writes, follows, and agrees in time.
#include <nlohmann/json.hpp>

#include "sim/program/tests/follow_fixture.h"

namespace working_nodes_test {

class Cluster : public Followers {
 public:
  // Sweeps two seeds of a scenario, and returns the groups of its failures, each with a semicolon.
  std::string groups(const std::string& faults, const std::string& keys = kEachNode,
                     const std::string& workload = kBusy) {
    write("s.json", R"({"recover_within_ms": 10000, "cluster": {"write_timeout_ms": 2000}, )" +
                        keys + R"("workload": )" + workload + R"(, "faults": [)" + faults + "]}");
    REQUIRE(run("$Q sweep s.json system.json --seeds 2 --keep-going --no-shrink --json") <= 1);
    const nlohmann::json result = nlohmann::json::parse(out);
    std::string all;
    for (const nlohmann::json& failure : result.value("failures", nlohmann::json::array()))
      all += failure.at("place").get<std::string>() + ';';
    return all;
  }

  static constexpr const char* kEachNode = R"("checks_each_node": true, )";
  static constexpr const char* kBusy = R"({"clients": 4, "writes": 12, "think_us": 50000})";
};

const std::string kLeaderLosesPower =
    R"({"at_ms": 100, "fault": "crash", "node": "node-1", "restart_after_ms": 300})";

std::string cut_of(const std::string& node) {
  return R"({"at_ms": 9000, "fault": "cut", "node": ")" + node + R"("})";
}

TEST_CASE_FIXTURE(Cluster, "working nodes: a follower that passed writes on must do so again") {
  for (const char* const sound : {"sound", "forwards"}) {
    write_system(sound);
    CHECK(groups(cut_of("node-1")).empty());
  }
  write_system("dials_once");
  CHECK(groups(cut_of("node-1")) == "a node takes no more writes;");
  const auto first = nlohmann::json::parse(out)["failures"][0]["first"]["violations"][0];
  CHECK_FALSE(first.contains("waits"));  // the stuck node only polls, as the others do
  REQUIRE(run(R"(sed -i 's/, "replicas_agree"//' system.json)") == 0);
  CHECK(groups(cut_of("node-1")) == "a node takes no more writes;");
}

TEST_CASE_FIXTURE(Cluster, "working nodes: the swarms check each node") {
  write_system("dials_once");
  CHECK(run("$Q sweep crashes system.json --seeds 30 --no-shrink") == 1);
  CHECK(says("eventually_every_node_serves"));
}

TEST_CASE_FIXTURE(Cluster, "working nodes: a fresh write shows a replica that only catches up") {
  write_system("stops_at_end");
  CHECK(groups(cut_of("node-3"), "").empty());
  CHECK(groups(cut_of("node-3")) == "a node lacks a value that another has;");
}

TEST_CASE_FIXTURE(Cluster, "working nodes: replicas that agree late are a group of their own") {
  write_system("patient");
  CHECK(groups(kLeaderLosesPower) == "the nodes agree too late;");
  CHECK(says("agreed only after 6"));
}

TEST_CASE_FIXTURE(Cluster, "working nodes: so are late outputs of `agree`") {
  write("system.json", R"({"run": "sh -c 'echo $(({id} / 3)) >n; sleep 40; echo 0 >n; sleep 999'",
      "agree": "cat n", "failover_ms": 1000})");
  CHECK(groups("", "", "{}") == "the nodes agree too late;");
}

TEST_CASE_FIXTURE(Cluster, "working nodes: reads at each node find a stale one") {
  write_system("stops_at_end");
  REQUIRE(run(R"(sed -i 's/"keeps_writes", "replicas_agree"/"linearizable"/' system.json)") == 0);
  const std::string cut = R"({"at_ms": 1500, "fault": "cut", "node": "node-3"})";
  const std::string writes = R"({"writes": 4, "think_us": 1000000})";
  const std::string reads = R"("reads_at_end": true, )";
  CHECK(groups(cut, reads, writes).empty());
  CHECK_FALSE(groups(cut, reads + kEachNode, writes).empty());
  CHECK(says("always_linearizable"));
}

}  // namespace working_nodes_test
