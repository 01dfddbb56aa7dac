// Scenarios that nobody has chosen end with real processes as they do in the simulator.
#include <doctest/doctest.h>

#include <map>
#include <set>

#include "core/base/thorough_fixture.h"
#include "sim/harness/commands/shell_fixture.h"
#include "sim/store/tests/plain_scenario_fixture.h"

namespace real_plain_scenarios_test {

using namespace quorate;
using Json = nlohmann::json;

TEST_CASE_FIXTURE(Shell, "plain scenarios: real processes agree with the simulator") {
  // A dead leader is asked (85), a pause ends the run (108, 152), a timer races the end of a fault
  // (158), and a client spends most of its timeout on connecting (183).
  std::set<std::uint64_t> seeds{85, 108, 152, 158, 183};
  for (std::uint64_t nth = 0; nth < (is_thorough() ? 200 : 4); ++nth)
    seeds.insert(first_test_seed() + nth);
  for (const std::uint64_t seed : seeds)
    write(std::to_string(seed) + ".json", sim::PlainScenario(seed).right().dump());
  // A run takes up to half a minute, and mostly sleeps.
  run(R"(ls *.json | xargs -P 6 -n 1 sh -c '"$0" replay --real --json "$1" >"$1.out"' $Q)");
  std::map<std::string, std::uint64_t> outcomes;
  for (const std::uint64_t seed : seeds) {
    run("cat " + std::to_string(seed) + ".json.out");
    const std::string outcome = Json::parse(out)["outcome"];
    ++outcomes[outcome];
    CHECK_MESSAGE((outcome != "differs" && outcome != "broken"),
                  sim::PlainScenario(seed).right().dump(), out);
  }
  // A difference also ends like this if a race may explain it. That holds for about one in 200.
  CHECK(outcomes["not_for_real"] <= 1 + seeds.size() / 50);
}

TEST_CASE_FIXTURE(Shell, "plain scenarios: a dead leader's silence is the same in both worlds") {
  write("x.json", R"({"workload": {"operations": [{"at_ms": 100, "key": "x", "value": "1"},
                                                  {"at_ms": 500, "op": "get", "key": "x"}]},
                      "cluster": {"write_timeout_ms": 1000},
                      "faults": [{"fault": "crash", "node": "leader", "at_ms": 400}]})");
  CHECK_MESSAGE(run("$Q replay --real x.json") == 0, out);
}

TEST_CASE_FIXTURE(Shell, "plain scenarios: writes that wait for a paused leader keep their order") {
  write("x.json", R"({"workload": {"clients": 6, "writes": 48, "think_ms": {"min": 50, "max": 90}},
                      "cluster": {"write_timeout_ms": 1000, "peer_silence_ms": 1000},
                      "faults": [{"fault": "pause", "node": "leader", "at_ms": 300,
                                  "for_ms": 100}]})");
  CHECK_MESSAGE(run("$Q replay --real x.json") == 0, out);
}

TEST_CASE_FIXTURE(Shell, "plain scenarios: abandoned writes reach a resumed leader in any order") {
  // The simulator follows the order of arrival. A real node mostly reads client 2's new connection
  // first, but a busy machine may keep the order.
  write("x.json", R"({"workload": {"operations": [
                          {"at_ms": 100, "client": 1, "key": "x", "value": "1"},
                          {"at_ms": 400, "client": 1, "key": "x", "value": "2"},
                          {"at_ms": 500, "client": 2, "key": "x", "value": "3"}]},
                      "faults": [{"fault": "pause", "node": "leader", "at_ms": 300,
                                  "for_ms": 3000}]})");
  const int code = run("$Q replay --real --json x.json");
  CHECK_MESSAGE((code == 0 || (code == 4 && out.find("in any order") != std::string::npos)), out);
}

TEST_CASE_FIXTURE(Shell, "plain scenarios: an unmet expectation is tried with real processes") {
  write("x.json", R"({"workload": {"writes": 1}, "expect": {"ok": 1},
                      "faults": [{"fault": "stop", "node": "follower-1"}]})");
  CHECK(run("$Q replay --real --json x.json") == 1);
  CHECK(Json::parse(out)["plays"] > 0);
  CHECK(Json::parse(out)["parting"].is_null());
}

}  // namespace real_plain_scenarios_test
