// A fixed leader that loses its disk again and again before the cluster's first confirmed write.
#include <doctest/doctest.h>

#include "core/protocol/cluster_number.h"
#include "sim/store/tests/store_fixture.h"

namespace origins_test {

using namespace quorate;
using namespace quorate::sim;

// Only follower-1 learns the first origin. The others get a second one, in the same generation, and
// only follower-3 gets a record with it. The emptied leader then meets them in that order.
TEST_CASE("origins: a leader whose hints differ waits for the follower with records") {
  const Scenario scenario = read_scenario_text(R"({
    "cluster": {"followers": 3}, "network": {"delay_ms": 1},
    "workload": {"operations": [{"at_ms": 710, "key": "k", "value": "v"}]},
    "faults": [
      {"fault": "crash", "node": "follower-3", "restart_after_ms": 300},
      {"fault": "wipe_disk", "node": "leader"},
      {"fault": "crash", "node": "leader", "restart_after_ms": 5},
      {"fault": "crash", "node": "follower-2", "after": {"node": "leader", "did": "append"},
       "restart_after_ms": 300},
      {"fault": "crash", "at_ms": 100, "node": "follower-1", "restart_after_ms": 1400},
      {"fault": "wipe_disk", "at_ms": 110, "node": "leader"},
      {"fault": "crash", "at_ms": 110, "node": "leader", "restart_after_ms": 5},
      {"fault": "crash", "at_ms": 700, "node": "follower-2", "restart_after_ms": 900},
      {"fault": "crash", "at_ms": 800, "node": "follower-3", "restart_after_ms": 1700},
      {"fault": "wipe_disk", "at_ms": 800, "node": "leader"},
      {"fault": "crash", "at_ms": 800, "node": "leader", "restart_after_ms": 5}]})",
                                               "x.json");
  StoreRunner runner;
  const RunResult result = runner.run(scenario, 1, sound_rules());
  CHECK((result.violated() ? result.violated()->sentence : "") == "");
  CHECK(running_node(runner.world(), kLeader)->is_serving());
  CHECK(is_one_cluster(driver_of(runner.world(), kLeader)->cluster(),
                       driver_of(runner.world(), NodeId(4))->cluster()));
}

}  // namespace origins_test
