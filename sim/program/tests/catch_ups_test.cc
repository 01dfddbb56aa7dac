// Mistakes of a follower that later writes hide, or that show only after a restart or a long
// outage. mirror.c describes each.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::catch_ups_test {

constexpr const char* kLinearizable = R"("linearizable")";
constexpr const char* kAgreement = R"(["keeps_writes", "replicas_agree"])";

struct Mirrors : Programs {
  Mirrors() { compile("mirror", "tests/mirror.c"); }

  // Returns the exit code.
  int sweep(const std::string& variant, const std::string& promises, const std::string& arguments) {
    write("system.json", R"({"run": "./mirror {id} {address:1} )" + variant + R"(",
        "client": "resp://{address}:6379", "failover_ms": 400, "warm_up_ms": 300, "deletes": true,
        "max_value_bytes": 16, "without": ["disk_full", "fail_sync"], "promises": )" +
                             promises + further_keys + '}');
    return run("$Q sweep --system system.json --jobs 1 --no-shrink " + arguments);
  }

  std::string further_keys;  // of the system file, each after a comma
};

TEST_CASE_FIXTURE(Mirrors, "catch-ups: a sound cluster passes") {
  for (const char* promises : {kLinearizable, kAgreement})
    CHECK_MESSAGE(sweep("sound", promises, "catch_ups idle_clusters --seeds 6") == 0, out, err);
}

TEST_CASE_FIXTURE(Mirrors, "catch-ups: a hole in a follower's memory or disk is read back") {
  for (const std::string variant : {"skips_record", "spoils_disk", "jumps_ahead"}) {
    INFO(variant);
    CHECK(sweep(variant, kLinearizable, "catch_ups --seeds 100") == 1);
    CHECK(says("always_linearizable"));
  }
}

TEST_CASE_FIXTURE(Mirrors, "catch-ups: a missed delete shows although reads may be stale" *
                               doctest::test_suite("smoke")) {
  CHECK(sweep("skips_deletes", kAgreement, "catch_ups --seeds 20") == 1);
  CHECK(says("eventually_replicas_agree"));
}

TEST_CASE_FIXTURE(Mirrors, "catch-ups: an outage outlasts a follower's retries") {
  CHECK(sweep("gives_up", kAgreement, "idle_clusters --seeds 30") == 1);
  CHECK(says("eventually_every_node_serves"));
}

TEST_CASE_FIXTURE(Mirrors, "catch-ups: upkeep meets one, and a restart often shows its damage") {
  further_keys = R"(, "actions": {"tidy": {"request": "TIDY all"}})";
  const auto failed_runs = [this](const std::string& variant) {
    const int code = sweep(variant, kAgreement, "troubled_actions --seeds 100 --keep-going --json");
    REQUIRE_MESSAGE(code <= 1, out, err);
    return nlohmann::json::parse(out).at("violations").get<int>();
  };
  const int reached = failed_runs("tidy_aborts");
  CHECK(reached >= 5);
  // Two of three such procedures restart the node. The final faults alone do so in one of eight.
  CHECK(3 * failed_runs("tidy_spoils") >= reached);
}

TEST_CASE_FIXTURE(Programs, "catch-ups: a spoiled file shows although no crash is drawn") {
  compile_main(R"(if (access("spoiled", F_OK) == 0) abort(); for (;;) pause();)");
  const auto sweep = [this](const std::string& keys, const std::string& arguments) {
    write("system.json", R"({"run": "./node", )" + keys + ", " + kKnocks + '}');
    return run("$Q sweep --system system.json --jobs 1 --no-shrink " + arguments);
  };
  const std::string from_start = R"("init": "sh -c 'sleep 1; touch spoiled'")";
  for (const std::string swarm : {"partitions", "slow_links"})
    CHECK_MESSAGE(sweep(from_start, swarm + " --seeds 40") == 1, out, err);
  CHECK(sweep(from_start, "partitions --seeds 40 --without crash") == 0);
  write("s.json", R"({"about": "A test.", "random_faults": {
      "action": {"chance_percent": 100, "procedures": ["catch_up"]}}})");
  CHECK(sweep(R"("actions": {"tidy": "touch spoiled"})", "s.json --seeds 5") == 1);
}

}  // namespace quorate::sim::program::catch_ups_test
