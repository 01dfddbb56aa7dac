// The search on a first draft of sim/swarms/drafts, whose bugs nobody has planted.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::drafts_test {

struct QuorumDraft : Programs {
  QuorumDraft() {
    REQUIRE(run("cp '" QUORATE_SOURCE_ROOT "'/sim/swarms/drafts/rust_quorum/* . && "
                "rustc -O --edition 2021 -o server main.rs") == 0);
  }

  // Returns the exit code.
  int sweep(const std::string& bug, const std::string& swarm) {
    REQUIRE(run("cat system.json") == 0);
    nlohmann::json system = nlohmann::json::parse(out);
    system["env"]["BUGS"] = bug;
    write("bug.json", system.dump());
    const std::string seeds = bug.empty() ? "20 " : "300 ";  // about one run in twenty fails
    return run("$Q sweep --system bug.json --no-shrink --seeds " + seeds + swarm);
  }
};

TEST_CASE_FIXTURE(QuorumDraft, "drafts: a bare quorum shows what one node has not made durable" *
                                   Needs{"rustc"}) {
  CHECK_MESSAGE(sweep("", "crashes bad_disks") == 0, out, err);
  CHECK(sweep("unsynced_recovery", "crashes") == 1);
  CHECK(sweep("failed_sync_cache", "bad_disks") == 1);
}

TEST_CASE_FIXTURE(Programs,
                  "drafts: while nobody leads, an action for the leader goes to a member") {
  write("system.json", R"({"nodes": 3, "spares": 2, "run": "sleep 1000", "finally": "true",
      "actions": {"add": "echo asked {id}"}})");
  write("s.json", R"({"about": "A test.", "cluster": {"nodes": 5, "spares": 2}, "faults": [
      {"fault": "action", "at_ms": 10, "node": "leader", "name": "add", "subject": "node-4"}]})");
  REQUIRE_MESSAGE(run("$Q replay s.json --system system.json --trace") == 0, out, err);
  CHECK(says("asked 3"));
}

}  // namespace quorate::sim::program::drafts_test
