// Faults of programs that have no effect, or that overlap.
#include <doctest/doctest.h>

#include "sim/program/tests/programs_fixture.h"

namespace fault_effects_test {
namespace {

class Lesson : public Programs {
 public:
  Lesson() {
    compile("lesson", "examples/lesson.c");
    copy_example("lesson.json");
  }

  // The workload takes about a second.
  bool has_notice(const std::string& faults) {
    write("s.json", R"({"workload": {"writes": 50, "think_ms": 20}, "faults": [)" + faults + "]}");
    CHECK_MESSAGE(run("$Q replay s.json lesson.json") == 0, out, err);
    return out.find("had no effect") != std::string::npos;
  }
};

std::string fault(const std::string& keys, int at_ms = 200) {
  return R"({"node": "node-2", "fault": )" + keys + R"(, "at_ms": )" + std::to_string(at_ms) + '}';
}

}  // namespace

TEST_CASE_FIXTURE(Lesson, "fault effects: a fault of a link needs a link that is in use") {
  for (const std::string keys : {R"("delay", "for_ms": 50, "by_ms": 5)", R"("hold", "by_ms": 5)",
                                 R"("partition", "for_ms": 50)", R"("cut")", R"("corrupt")"}) {
    CAPTURE(keys);
    CHECK_FALSE(has_notice(fault(keys)));
    CHECK(has_notice(fault(keys + R"(, "peer": "node-3")")));
  }
  CHECK(has_notice(fault(R"("drop", "for_ms": 500)")));
}

TEST_CASE_FIXTURE(Lesson, "fault effects: named sides block only the links between them") {
  const std::string partition = R"({"fault": "partition", "for_ms": 300, "sides": )";
  CHECK_FALSE(has_notice(partition + R"([["node-1", "node-2"], ["node-3"]]})"));
  CHECK(has_notice(partition + R"([["node-2"], ["node-3"]]})"));
}

TEST_CASE_FIXTURE(Lesson, "fault effects: a fault of a disk or a process needs a running node") {
  for (const std::string keys :
       {R"("slow_disk", "for_ms": 50, "by_ms": 5)", R"("disk_full", "for_ms": 50)",
        R"("fail_sync")", R"("fail_call")", R"("stall", "for_ms": 200, "by_ms": 1)",
        R"("slow_node", "for_ms": 50, "by_ms": 1)"}) {
    CAPTURE(keys);
    CHECK_FALSE(has_notice(fault(keys)));
    CHECK(has_notice(fault(R"("crash")", 100) + ',' + fault(keys)));
  }
}

TEST_CASE_FIXTURE(Lesson, "fault effects: the final reads test a late crash, but no late delay") {
  CHECK_FALSE(has_notice(fault(R"("crash", "restart_after_ms": 5)", 3000)));
  CHECK(has_notice(fault(R"("delay", "for_ms": 50, "by_ms": 5)", 3000)));
}

TEST_CASE_FIXTURE(Lesson, "fault effects: a stall goes on after a shorter one within it") {
  const std::string stall = R"("stall", "by_ms": 1, "holds": [{"call": "fsync", "for_us": 9, )";
  CHECK_FALSE(has_notice(fault(stall + R"("wait_ms": 300}], "for_ms": 500)") + ',' +
                         fault(stall + R"("wait_ms": 0}], "for_ms": 50)", 210)));
}

}  // namespace fault_effects_test
