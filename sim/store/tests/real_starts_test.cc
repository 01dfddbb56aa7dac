// A simulated node starts, doubts and stops as `quorate node` does, and its clients act like real
// ones.
#include <doctest/doctest.h>

#include <sstream>

#include "core/protocol/cluster_number.h"
#include "reports/text/text_report.h"
#include "sim/store/tests/store_fixture.h"

namespace real_starts_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

// Returns the outcomes of 20 seeds: each is the failed check, "passed", or "waits".
std::string outcomes(const std::string& keys, const Rules& rules = sound_rules()) {
  const Scenario scenario = read_scenario_text('{' + keys + '}', "x");
  StoreRunner runner;
  std::string all;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const RunResult run = runner.run(scenario, seed, rules);
    const bool waits = !runner.cluster().unfinished_start().empty();
    const std::string one = run.has_failed() ? run.violated()->check : waits ? "waits" : "passed";
    if (all.find(one) == std::string::npos) all += (all.empty() ? "" : ", ") + one;
  }
  return all;
}

const std::string kElected = R"("profile": "replicated_log", )";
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

TEST_CASE("real starts: after a stop, a kill or a power loss, a node is a full member at once") {
  for (const char* fault :
       {R"("fault": "stop")", R"("fault": "crash", "kills": true)", R"("fault": "crash")"})
    CHECK(outcomes(restart_with_one_down(fault)) == "passed");
}

TEST_CASE("real starts: a restart among all members is no wait to speak of") {
  CHECK(outcomes(kElected + kWriteThenRead + R"("faults": [{"fault": "crash", "node": "node-1",
      "at_ms": 1000, "restart_after_ms": 100}])") == "passed");
}

TEST_CASE("real starts: a first start waits for as many members as safety needs") {
  const auto without = [](const std::string& keys, const std::string& node) {
    return outcomes(keys + R"("faults": [{"fault": "crash", "node": ")" + node + R"("}])");
  };
  CHECK(without(kElected, "node-3") == "waits");
  CHECK(without(kElected + R"("cluster": {"nodes": 5}, )", "node-5") == "waits");
  for (const std::string followers : {"3", "4", "5"})
    CHECK(without(R"("cluster": {"followers": )" + followers + "}, ", "follower-1") == "passed");
  CHECK(without(R"("cluster": {"followers": 4, "quorum": "majority_of_all"}, )", "follower-1") ==
        "waits");
}

TEST_CASE("real starts: the screen of a run says whom its first start awaits") {
  const Scenario scenario = read_scenario_text(
      '{' + kElected + R"("faults": [{"fault": "crash", "node": "node-3"}]})", "x");
  std::ostringstream screen;
  reports::write_text(screen, replay(StoreKind(), scenario, 1, {}), {});
  CHECK(screen.str().find("node-1 waits for node-3") != std::string::npos);
}

TEST_CASE("real starts: a fixed leader logs nothing before it has met a quorum") {
  CHECK(outcomes(R"("faults": [{"fault": "crash", "node": "follower-1"}],
                    "expect": {"timeout": 5, "last_lsn": 0})") == "waits");
}

}  // namespace real_starts_test
