// `quorate node` as an unchanged program, under the tests that other people's systems get.
#include "core/base/instrumented.h"
#include "sim/program/tests/programs_fixture.h"

namespace own_store_test {

// The simulator and the nodes would need the same addresses for their shadow memory.
const doctest::skip kNotSanitized(quorate::kInstrumented);

void sweep(const std::string& system, const std::string& arguments) {
  Programs programs;
  programs.copy_example(system);
  CHECK_MESSAGE(
      programs.run("PATH=$(dirname $Q):$PATH $Q sweep --jobs 2 " + system + ' ' + arguments) == 0,
      programs.out, programs.err);
}

TEST_CASE("own store: a fixed leader survives damaged disks" * doctest::test_suite("smoke") *
          kNotSanitized) {
  sweep("quorate_fixed.json", "damaged_disks --seeds 30");
}

TEST_CASE("own store: two new members that meet late survive the loss of the third" *
          doctest::test_suite("smoke") * kNotSanitized) {
  Programs programs;
  programs.copy_example("quorate_elected.json");
  REQUIRE(programs.run("sed -i -e /warm_up_ms/d -e /first_start/d quorate_elected.json") == 0);
  programs.write("late.json", R"({"recover_within_ms": 10000, "faults": [
      {"fault": "partition", "at_ms": 0, "node": "node-2", "peer": "node-3", "for_ms": 1500},
      {"fault": "crash", "at_ms": 1000, "node": "node-1"}]})");
  const std::string replay = "$Q replay late.json --system quorate_elected.json";
  CHECK_MESSAGE(programs.run("PATH=$(dirname $Q):$PATH " + replay) == 0, programs.out,
                programs.err);
}

TEST_CASE("own store: members that restart after a failed sync survive a power loss" *
          doctest::test_suite("smoke") * kNotSanitized) {
  Programs programs;
  programs.write("system.json", R"({"nodes": 3, "files": {"cluster.json": [
      "{\"profile\": \"replicated_log\", \"members\": [",
      "{\"name\": \"node-1\", \"peers\": \"{address:1}:7101\", \"clients\": \"{address:1}:7001\"},",
      "{\"name\": \"node-2\", \"peers\": \"{address:2}:7101\", \"clients\": \"{address:2}:7001\"},",
      "{\"name\": \"node-3\", \"peers\": \"{address:3}:7101\", \"clients\": \"{address:3}:7001\"}",
      "]}"]},
    "run": "quorate node --config cluster.json --id node-{id}", "client": "resp://{address}:7001",
    "failover_ms": 600, "warm_up_ms": 1000, "promises": "linearizable"})");
  programs.write("syncs.json", R"({
    "workload": {"clients": 1, "writes": 30, "think_ms": 200, "value_bytes": 10000,
                 "reads_percent": 30},
    "faults": [
      {"fault": "fail_sync", "node": "node-1", "at_ms": 100, "keeps_cache": true,
       "restart_after_ms": 50},
      {"fault": "fail_sync", "node": "node-2", "at_ms": 2000, "keeps_cache": true,
       "restart_after_ms": 50},
      {"fault": "power_cut", "node": "node-1", "at_ms": 4000, "for_ms": 100}]})");
  CHECK_MESSAGE(programs.run("PATH=$(dirname $Q):$PATH $Q replay syncs.json system.json") == 0,
                programs.out, programs.err);
}

TEST_CASE("own store: both profiles survive damaged disks, and pass each other swarm" *
          kNotSanitized) {
  for (const char* system : {"quorate_fixed.json", "quorate_elected.json"}) {
    CAPTURE(system);
    sweep(system, is_thorough() ? "damaged_disks --seeds 2000" : "damaged_disks --seeds 100");
    sweep(system, is_thorough() ? "--seeds 50" : "--seeds 3");
  }
}

}  // namespace own_store_test
