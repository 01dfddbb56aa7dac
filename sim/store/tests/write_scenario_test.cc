#include <doctest/doctest.h>

#include <filesystem>

#include "sim/store/general_swarm.h"
#include "sim/store/tests/store_fixture.h"

namespace write_scenario_test {

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("write_scenario: every scenario that there is, is read back as it was") {
  int files = 0;
  for (const auto& entry :
       std::filesystem::directory_iterator(std::string(QUORATE_SOURCE_ROOT) + "/scenarios")) {
    if (entry.path().extension() != ".json") continue;
    ++files;
    const std::string path = entry.path().string();
    const Scenario scenario = read_scenario_file(path);
    const std::string text = write_scenario(scenario);
    CAPTURE(text);
    CHECK(read_scenario_text(text, path) == scenario);
  }
  CHECK(files > 70);
}

TEST_CASE("write_scenario: what has its default, is left out") {
  Scenario scenario;
  scenario.about = "Nothing happens.";
  CHECK(write_scenario(scenario) == "{\"about\": \"Nothing happens.\"}\n");
}

TEST_CASE("write_scenario: what fits into a line, stands in one") {
  Scenario scenario;
  scenario.about = "A \"crash\" at the very beginning.";
  scenario.disk.sync = {{30, 6000}, Distribution::long_tail};
  FaultEntry crash;
  crash.node = "leader";
  scenario.faults = {crash, crash};
  scenario.faults[1].restart_after_ms = 1000;
  scenario.faults[1].torn = true;
  CHECK(write_scenario(scenario) == R"({
  "about": "A \"crash\" at the very beginning.",
  "disk": {"sync": {"min": 30, "max": 6000, "distribution": "long_tail"}},
  "faults": [
    {"fault": "crash", "at_ms": 0, "node": "leader"},
    {"fault": "crash", "at_ms": 0, "node": "leader", "restart_after_ms": 1000, "torn": true}
  ]
}
)");
}

}  // namespace write_scenario_test
