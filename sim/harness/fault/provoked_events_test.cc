#include "sim/harness/fault/provoked_events.h"

#include <doctest/doctest.h>

namespace quorate::sim::provoked_events_test {

class Crashes {
 public:
  Crashes() { plan.world.nodes = 3; }

  // Adds a crash whose node is down for 50 ms.
  void add(std::int64_t at_ms, NodeId node, std::optional<Moment> after = {}) {
    PlannedFault& crash = plan.faults.emplace_back();
    crash.at = Time() + milliseconds(at_ms);
    crash.node = node;
    crash.restart_after = milliseconds(50);
    if (after) crash.after.emplace().did = *after;
  }
  std::vector<std::int64_t> provoked_ms() {
    provoke_events(plan);
    std::vector<std::int64_t> times;
    for (const PlannedFault& fault : plan.faults) times.push_back(fault.at.us() / 1000);
    return times;
  }

  Plan plan;
};

TEST_CASE_FIXTURE(Crashes, "faults that are too late for a recovery form a chain") {
  add(100, NodeId(1));
  for (const std::int64_t at_ms : {20, 900, 500, 500}) add(at_ms, kWhoActed, Moment::recovery);
  CHECK(provoked_ms() == std::vector<std::int64_t>{100, 20, 198, 149, 149});
}

TEST_CASE_FIXTURE(Crashes, "only the loss of the leader is sure to cause an election") {
  add(100, kWhoLeads);
  add(300, NodeId(2));
  add(500, kWhoActed, Moment::election);
  CHECK(provoked_ms().back() == 99);
}

TEST_CASE_FIXTURE(Crashes, "a fault whose event has no cause waits for a message") {
  add(100, NodeId(1));
  add(500, NodeId(2), Moment::recovery);
  plan.faults.back().after->node = NodeId(2);
  CHECK(provoked_ms().back() == 500);
  CHECK(plan.faults.back().after->did == Moment::ship);
}

TEST_CASE_FIXTURE(Crashes, "a listed fault stays as it is written") {
  add(100, NodeId(1));
  add(500, kWhoActed, Moment::recovery);
  plan.faults.back().entry = 0;
  CHECK(provoked_ms().back() == 500);
}

}  // namespace quorate::sim::provoked_events_test
