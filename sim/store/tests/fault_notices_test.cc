// Faults that had no effect get a notice, and no other faults do.
#include <doctest/doctest.h>

#include "sim/store/built_in_scenarios.h"
#include "sim/store/tests/store_fixture.h"

namespace fault_notices_test {
namespace {

using namespace quorate::sim;

// The causes of its notices, each followed by a blank.
std::string causes_in(const std::string& text) {
  const Scenario scenario = read_scenario_text(text, "x.json");
  std::string causes;
  for (const auto& notice : replay(StoreKind(), scenario, scenario.seed, {}).notices)
    causes += notice.cause + ' ';
  return causes;
}

// There are writes at 10, 20 and 30 ms, and a read at 400 ms.
std::string causes_of(const std::string& faults) {
  return causes_in(R"({"workload": {"operations": [{"at_ms": 10, "key": "a", "value": "1"},
      {"at_ms": 20, "key": "a", "value": "2"}, {"at_ms": 30, "key": "a", "value": "3"},
      {"at_ms": 400, "op": "get", "key": "a"}]}, "faults": [)" +
                   faults + "]}");
}

std::string fault(const std::string& keys, int at_ms, const std::string& node = "leader") {
  return R"({"fault": )" + keys + R"(, "node": ")" + node + R"(", "at_ms": )" +
         std::to_string(at_ms) + '}';
}

}  // namespace

TEST_CASE("fault notices: a fault has an effect just before a write, and none after the last") {
  for (const auto& row :
       {std::pair{R"("delay", "for_ms": 3, "by_ms": 1)", "no_traffic "},
        {R"("partition", "for_ms": 3)", "no_traffic "},
        {R"("hold", "by_ms": 1, "lsn": 2)", "no_message "},
        {R"("corrupt")", "no_message "},
        {R"("slow_disk", "for_ms": 3, "by_ms": 1)", "no_sync "},
        {R"("fail_sync", "restart_after_ms": 1)", "no_sync "},
        {R"("disk_full", "for_ms": 3)", "no_write "},
        {R"("disk_full", "for_ms": 3, "room_bytes": 1)", "enough_room "},
        {R"("fail_write")", "no_write "},
        {R"("crash", "at_next_append": true, "restart_after_ms": 1)", "no_write "}}) {
    const std::string keys = row.first;
    CAPTURE(keys);
    CHECK(causes_of(fault(keys, 19)).empty());
    CHECK(causes_of(fault(keys, 40)) == row.second);
  }
}

TEST_CASE("fault notices: nothing happens to a node that is down") {
  for (const std::string keys :
       {R"("crash")", R"("pause", "for_ms": 5)", R"("hold", "by_ms": 1)", R"("inject_ack")",
        R"("cut")", R"("wake_up", "for_ms": 5, "by_ms": 1)"}) {
    CAPTURE(keys);
    const std::string second = fault(keys, 40, "follower-1");
    CHECK(causes_of(second).empty());
    CHECK(causes_of(fault(R"("crash", "kills": true)", 35, "follower-1") + ',' + second) ==
          "node_down ");
  }
}

TEST_CASE("fault notices: a torn write needs unsynced bytes that survive") {
  const std::string crash = R"({"fault": "crash", "node": "follower-1", "restart_after_ms": 1,
      "torn": true, "after": {"did": "append", "node": "follower-1", "lsn": 1})";
  CHECK(causes_of(crash + '}') == "nothing_torn ");
  CHECK(causes_of(crash + R"(, "survives_percent": 50})").empty());
  const std::string advised = R"("crash", "torn": true, "survives_percent": 50,
      "at_next_append": true)";
  CHECK(causes_of(fault(advised, 15)) == "no_restart ");
  CHECK(causes_of(fault(advised + R"(, "restart_after_ms": 1)", 15)).empty());
}

TEST_CASE("fault notices: a fault for the leader needs an election before it") {
  const auto causes_at = [](int ms) {
    return causes_in(R"({"profile": "replicated_log", "workload": {"writes": 20, "think_ms": 40},
        "faults": [)" +
                     fault(R"("crash", "restart_after_ms": 9)", ms) + "]}");
  };
  CHECK(causes_at(50) == "no_leader ");
  CHECK(causes_at(500).empty());
}

TEST_CASE("fault notices: damage needs a restart, and a record to damage") {
  const std::string restart = ',' + fault(R"("crash", "restart_after_ms": 1)", 50);
  CHECK(causes_of(fault(R"("damage_disk")", 40)) == "no_restart ");
  CHECK(causes_of(fault(R"("damage_disk", "lsn": 1)", 40) + restart).empty());
  CHECK(causes_of(fault(R"("damage_disk", "lsn": 9)", 40) + restart) == "nothing_stored ");
  CHECK(causes_of(fault(R"("fail_read")", 40)) == "no_read ");
  CHECK(causes_of(fault(R"("fail_read")", 40) + restart).empty());
}

TEST_CASE("fault notices: a majority keeps its logs only while a replaced leader runs (X10)") {
  // node-1 leads first.
  const std::string wipes = R"({"profile": "replicated_log", "tests_recovery": true,
      "cluster": {"election_timeout_ms": 100, "stands_after_ms": [100, 150, 3000]}, "faults": [
      {"fault": "wipe_disk", "at_ms": 900, "node": "node-2"},
      {"fault": "wipe_disk", "at_ms": 900, "node": "node-3"},
      {"fault": "crash", "at_ms": 900, "node": "node-2", "restart_after_ms": 10},
      {"fault": "crash", "at_ms": 900, "node": "node-3", "restart_after_ms": 10},)";
  const std::string pause = R"("pause", "for_ms": 800)";
  CHECK(causes_in(wipes + fault(pause, 300, "node-1") + "]}") == "over_budget ");
  CHECK(causes_in(wipes + fault(pause, 890, "node-1") + "]}").empty());
}

TEST_CASE("fault notices: a link, a connection or an event may not exist") {
  CHECK(causes_of(fault(R"("cut", "peer": "follower-2")", 19, "follower-1")) == "no_link ");
  CHECK(causes_of(fault(R"("cut")", 0)) == "no_connection ");
  CHECK(causes_of(fault(R"("black_hole", "for_ms": 3)", 40)).empty());
  CHECK(causes_of(R"({"fault": "cut", "node": "leader", "after": {"did": "ack", "lsn": 9}})") ==
        "no_event ");
}

TEST_CASE("fault notices: a fault that a small cluster leaves out does not shift the others") {
  const Scenario scenario = read_scenario_text(
      R"({"cluster": {"followers": {"min": 1, "max": 6}}, "faults": [)" +
          fault(R"("crash")", 1, "follower-6") + ',' + fault(R"("pause", "for_ms": 1)", 1) + "]}",
      "x.json");
  const auto notices = replay(StoreKind(), scenario, 1, {}).notices;
  REQUIRE(notices.size() == 1);
  CHECK((notices[0].fault == "/faults/0: crash" && notices[0].cause == "absent_node"));
}

TEST_CASE("fault notices: the write that the checks add does not make a late fault timely") {
  const std::string late = R"("workload": {"writes": 20}, "faults": [)" +
                           fault(R"("partition", "for_ms": 3000)", 50) + "]}";
  CHECK(causes_in('{' + late) == "after_workload ");
  CHECK(causes_in(R"({"expect": {"timeout": 1}, )" + late) == "after_workload ");
  CHECK(causes_in(R"({"tests_recovery": true, )" + late).empty());
}

TEST_CASE("fault notices: random faults need a window, or an event to wait for") {
  const std::string cut = R"("random_faults": {"cut": {"chance_percent": 50)";
  CHECK(causes_in('{' + cut + "}}}") == "no_window ");
  CHECK(causes_in(R"({"variations": [{"name": "a", "chance_percent": 9, )" + cut + "}}}]}") ==
        "no_window ");
  CHECK(causes_in('{' + cut + R"(}, "window_ms": 5}})").empty());
  CHECK(causes_in('{' + cut + R"(, "after": ["ack"]}}})").empty());
}

TEST_CASE("fault notices: no built-in scenario gets one") {
  for (const auto& scenario : built_in_scenarios()) {
    const auto& [name, text] = scenario;
    const std::string file(name), causes = causes_in(std::string(text));
    CHECK_MESSAGE(causes.empty(), file, ": ", causes);
  }
}

}  // namespace fault_notices_test
