// The recipe of sim/docs/store/own_solution.md, with the files that the page shows.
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
    const std::string page = text_of(QUORATE_SOURCE_ROOT "/sim/docs/store/own_solution.md");
    const std::string opening = "```json\n";
    std::size_t at = 0;
    for (const char* file : {"system.json", "waits.json", "leader_lost.json"}) {
      at = page.find(opening, at) + opening.size();
      write(file, page.substr(at, page.find("```", at) - at));
    }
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
