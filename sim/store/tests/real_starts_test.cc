// A simulated node starts, doubts and stops as `quorate node` does, and its clients act like real
// ones.
#include <doctest/doctest.h>

#include "core/protocol/cluster_number.h"
#include "sim/store/tests/store_fixture.h"

namespace real_starts_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

// Returns the outcomes of 20 seeds: each is the failed check, "passed", or "would wait".
std::string outcomes(const std::string& keys, const Rules& rules = sound_rules()) {
  const Scenario scenario = read_scenario_text('{' + keys + '}', "x");
  StoreRunner runner;
  std::string all;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const RunResult run = runner.run(scenario, seed, rules);
    const bool would_wait = !runner.cluster().skipped_wait().empty();
    const std::string one = run.has_failed() ? run.violated()->check
                            : would_wait     ? "would wait"
                                             : "passed";
    if (all.find(one) == std::string::npos) all += (all.empty() ? "" : ", ") + one;
  }
  return all;
}

const std::string kElected = R"("profile": "replicated_log", )";
const std::string kRealDoubt = R"("cluster": {"doubt_timeout_ms": 5000}, )";
const std::string kWriteThenRead = R"("workload": {"operations": [
    {"at_ms": 500, "key": "x", "value": "1", "expect": "ok"},
    {"at_ms": 3000, "op": "get", "key": "x", "returns": "1"}]}, )";

// node-3 is gone, and node-1 restarts after that fault.
std::string restart_with_one_down(const std::string& fault) {
  return kElected + kWriteThenRead +
         R"("faults": [{"fault": "crash", "node": "node-3", "at_ms": 1000},
      {"node": "node-1", "at_ms": 2500, "restart_after_ms": 100, )" +
         fault + "}]";
}

}  // namespace

TEST_CASE("real starts: a client leaves a leader that has lost power") {
  CHECK(outcomes(kElected + kWriteThenRead +
                 R"("faults": [{"fault": "crash", "node": "leader", "at_ms": 1000}])") == "passed");
}

TEST_CASE("real starts: every cluster has an origin or an identity") {
  for (const char* text :
       {"{}", R"({"profile": "replicated_log", "cluster": {"has_identity": false}})"}) {
    const Scenario scenario = read_scenario_text(text, "x");
    StoreRunner runner;
    runner.run(scenario, 1, sound_rules());
    CHECK(origin_of(driver_of(runner.world(), NodeId(2))->cluster()) != 0);
  }
}

TEST_CASE("real starts: only a node whose mark is old waits for an absent member") {
  const std::string power_loss = restart_with_one_down(R"("fault": "crash")");
  CHECK(outcomes(power_loss) == "would wait");
  CHECK(outcomes(kRealDoubt + power_loss) == "expect_answers");
  for (const char* exact : {R"("fault": "stop")", R"("fault": "crash", "kills": true)"}) {
    CHECK(outcomes(restart_with_one_down(exact)) == "passed");
    CHECK(outcomes(kRealDoubt + restart_with_one_down(exact)) == "passed");
  }
}

TEST_CASE("real starts: a restart among all members is no wait to speak of") {
  CHECK(outcomes(kElected + kWriteThenRead + R"("faults": [{"fault": "crash", "node": "node-1",
      "at_ms": 1000, "restart_after_ms": 100}])") == "passed");
}

TEST_CASE("real starts: a late member excuses an outage only if the majority needs it") {
  struct NeedsFourVotes final : Rules {
    int votes_needed(int) const override { return 4; }
  };
  const std::string late =
      R"("faults": [{"fault": "crash", "node": "node-3", "restart_after_ms": 2000},
                                         {"fault": "crash", "node": "leader", "at_ms": 1000}])";
  CHECK(outcomes(kElected + kWriteThenRead + late) == "expect_answers");
  const std::string of_five =
      kElected + R"("cluster": {"nodes": 5, "hides_damage": true}, )" + late;
  CHECK(outcomes(kWriteThenRead + of_five) == "would wait");
  CHECK(outcomes(of_five, NeedsFourVotes()).find("would wait") == std::string::npos);
}

TEST_CASE("real starts: a fixed leader logs nothing before it has met a quorum") {
  CHECK(outcomes(R"("faults": [{"fault": "crash", "node": "follower-1"}],
                    "expect": {"timeout": 5, "last_lsn": 0})") == "passed");
}

}  // namespace real_starts_test
