// Scenarios as a student might write them, for the example lesson.c and variants of it.
#include <doctest/doctest.h>

#include "sim/program/tests/programs_fixture.h"

namespace own_solution_test {
namespace {

class Student : public Programs {
 public:
  // `edit` is a script for sed, which turns the project's solution into the student's.
  void build(const std::string& edit) {
    copy_example("lesson.c");
    REQUIRE(run("sed -i '" + edit + "' lesson.c") == 0);
    compile("repl", "lesson.c");
    write("system.json", R"({"run": "./repl follower {address:1}",
      "node-1": {"run": "./repl leader"}, "client": "resp://{address}:6379", "max_clients": 1,
      "max_value_bytes": 16, "failover_ms": 100,
      "promises": ["keeps_writes", "survives_minority"]})");
    write("waits.json", R"({"network": {"delay_ms": 10},
      "workload": {"writes": 10, "think_ms": 100},
      "expect": {"write_ms": {"min": 40, "max": 10000}}})");
    write("leader_lost.json", R"({"workload": {"writes": 10, "think_ms": 20}, "faults": [
      {"fault": "partition", "node": "node-1", "for_ms": 10000,
       "after": {"node": "node-1", "did": "reply", "nth": 3}},
      {"fault": "crash", "node": "node-1",
       "after": {"node": "node-1", "did": "reply", "nth": 4, "wait_ms": 5}}]})");
  }
  int sweep(const std::string& scenario) {
    return run("$Q sweep system.json --seeds 5 " + scenario);
  }
};

const std::string kOkBeforeQuorum = R"(s/mistake = ""/mistake = "hasty"/;)";
const std::string kOnlyLeaderServes = "/pthread_create/d;";

}  // namespace

TEST_CASE_FIXTURE(Student, "own solution: the correct build passes, and OK before quorum fails") {
  build("");
  CHECK(sweep(".") == 0);
  CHECK(says("passed: 10 runs of 2 scenarios, no violation in system.json\n"));
  build(kOkBeforeQuorum);
  CHECK(sweep("waits.json") == 1);
  CHECK(sweep("leader_lost.json") == 1);
  CHECK(says("always_keeps_writes"));
}

TEST_CASE_FIXTURE(Student, "own solution: only the loss of the leader needs followers that serve") {
  build(kOnlyLeaderServes);
  CHECK(sweep("waits.json") == 0);
  CHECK(sweep("leader_lost.json") == 1);
  CHECK(says("followers must answer GET"));
  build(kOnlyLeaderServes + kOkBeforeQuorum);
  CHECK(sweep("waits.json") == 1);
}

TEST_CASE_FIXTURE(Student, "own solution: a swarm finds an OK that comes just after the shipping") {
  build("s/record.lsn, TIMEOUT_MS)/record.lsn, 0) || 1/; s/left <= 0 || poll/left < 0 || poll/");
  CHECK(sweep("leader_gone") == 1);
  CHECK(says("always_keeps_writes"));
}

TEST_CASE_FIXTURE(Student, "own solution: expectations count the workload, and need evidence") {
  build("");
  const auto sweep_expecting = [this](const std::string& expect, const std::string& fault = "") {
    write("s.json", R"({"workload": {"writes": 5, "think_ms": 20}, "faults": [)" + fault +
                        R"(], "expect": {)" + expect + "}}");
    return sweep("s.json");
  };
  CHECK(sweep_expecting(R"("ok": 5, "timeout": 0)") == 0);
  CHECK(sweep_expecting(R"("ok": 4)") == 1);
  CHECK(sweep_expecting(R"("ok": {"min": 6, "max": 99})") == 1);
  CHECK(sweep_expecting(R"("lost": 0)", R"({"fault": "partition", "at_ms": 30, "for_ms": 2000,
                                               "sides": [["node-1"], ["node-2", "node-3"]]})") ==
        1);
  CHECK(sweep_expecting(R"("leader": "node-1")") == 2);  // the system file has no `leader`
}

}  // namespace own_solution_test
