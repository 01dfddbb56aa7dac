// Swarms that are denser in corruption than the shipped ones, or have outages of many seconds.
#include <doctest/doctest.h>

#include <string>

#include "core/base/thorough_fixture.h"
#include "sim/store/tests/store_fixture.h"

namespace aimed_damage_test {

using namespace quorate;
using namespace quorate::sim;

// `keys` is a scenario without its braces and its profile.
void passes_in(const std::string& profile, const std::string& keys) {
  StoreRunner runner;
  const Scenario scenario =
      read_scenario_text(R"({"profile": ")" + profile + "\", " + keys + '}', "x");
  for (std::uint64_t seed = 0; seed < some_of(600U); ++seed) {
    const RunResult run = runner.run(scenario, seed, sound_rules());
    REQUIRE_MESSAGE((run.violated() ? run.violated()->sentence : "") == "", profile, " ", seed);
  }
}

void passes_in_both_profiles(const std::string& keys) {
  for (const char* profile : {"ack_quorum", "replicated_log"}) passes_in(profile, keys);
}

TEST_CASE("aimed damage: no outage is long enough for a node to trust a disk that has lost data") {
  passes_in_both_profiles(R"(
    "cluster": {"hides_damage": true}, "recover_within_ms": 8000,
    "workload": {"clients": 2, "keys": 1, "reads_percent": 50, "writes": 30,
                 "think_us": {"min": 200000, "max": 900000}},
    "random_faults": {
      "window_ms": {"min": 3000, "max": 12000},
      "crash": {"chance_percent": 100, "count": {"min": 1, "max": 3},
                "for_ms": {"min": 3000, "max": 15000}},
      "damage_disk": {"chance_percent": 50, "how": ["bit", "tail", "zeros", "last_record"],
                      "among_last": {"min": 1, "max": 4}},
      "wipe_disk": {"chance_percent": 50}})");
}

TEST_CASE("aimed damage: records within values mislead no node that is corrupted repeatedly") {
  for (const std::string hides : {"false", "true"})
    passes_in_both_profiles(R"("cluster": {"hides_damage": )" + hides + R"(},
      "disk": {"page_sectors": 1},
      "workload": {"writes": 12, "value_bytes": {"min": 100, "max": 600}, "records_percent": 100},
      "random_faults": {
        "window_ms": {"min": 5, "max": 400},
        "damage_disk": {"chance_percent": 100, "count": {"min": 2, "max": 4},
                        "for_ms": {"min": 0, "max": 3}, "among_last": {"min": 0, "max": 8},
                        "how": ["bit", "tail", "zeros", "last_record"],
                        "after": ["ack", "sync", "start", "repair"]},
        "power_cut": {"chance_percent": 70, "for_ms": {"min": 1, "max": 3}}})");
}

TEST_CASE("aimed damage: no node truncates its log at a break that its snapshot covers") {
  passes_in("replicated_log", R"(
    "cluster": {"nodes": {"min": 1, "max": 3}, "snapshot_bytes": {"min": 100, "max": 900},
                "log_kept_bytes": {"min": 100, "max": 3000}, "election_timeout_ms": 100},
    "workload": {"writes": 40, "keys": 2, "think_us": {"min": 0, "max": 20000}},
    "random_faults": {
      "window_ms": {"min": 200, "max": 700},
      "damage_disk": {"chance_percent": 100, "count": {"min": 1, "max": 4},
                      "for_ms": {"min": 0, "max": 20}, "among_last": {"min": 0, "max": 30},
                      "how": ["bit", "bit", "zeros"]},
      "power_cut": {"chance_percent": 50, "for_ms": {"min": 1, "max": 3}}})");
}

}  // namespace aimed_damage_test
