#include <doctest/doctest.h>

#include "sim/store/check/trial.h"

namespace always_acts_for_cause_test {

using namespace quorate;
using namespace quorate::sim;

std::string near_miss_of(Trial& trial) {
  trial.checker.verdict().conclude();
  return trial.sentence();
}

TEST_CASE("cause: a sync needs bytes that are not durable") {
  Trial trial;
  CHECK(near_miss_of(trial.hold(kLeader, 1)).empty());
  CHECK(near_miss_of(trial.sync(kLeader)) ==
        "leader has synced its log, although all of it was durable");
}

TEST_CASE("cause: a cut of an intact log removes something") {
  Trial trial;
  CHECK(near_miss_of(trial.all_hold(1).all_hold(2).cut_log(kFirst, 1)).empty());
  CHECK(near_miss_of(trial.cut_log(kFirst, 1)) ==
        "follower-1 has written a cut that removes nothing from its intact log");
}

TEST_CASE("cause: a node stops only if its disk has failed") {
  for (const bool has_failed : {true, false}) {
    Trial trial;
    trial.world.disk(kFirst).fails_next_read = true;
    trial.world.start(kFirst, trial.checker);
    if (!has_failed) trial.world.disk(kFirst).failed_at = SimDisk().failed_at;
    trial.world.end_halted(kFirst, trial.checker);
    CHECK(near_miss_of(trial) ==
          (has_failed ? "" : "follower-1 has stopped, although its disk has not failed"));
  }
}

}  // namespace always_acts_for_cause_test
