// What the screen says about a node that does not recover. mirror.c describes the mistakes.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::stuck_nodes_test {

using Json = nlohmann::json;

struct Replicas : Programs {
  Replicas() { compile("mirror", "tests/mirror.c", "-g"); }

  // Returns the exit code.
  int replay(const std::string& variant, Json system, const std::string& faults) {
    system.update({{"run", "./mirror {id} {address:1} " + variant},
                   {"client", "resp://{address}:6379"},
                   {"warm_up_ms", 300},
                   {"max_value_bytes", 16}});
    write("system.json", system.dump());
    write("s.json", R"({"recover_within_ms": 5000, "checks_each_node": true,
        "workload": {"clients": 1, "keys": 1, "writes": 8, "period_us": 200000},
        "faults": [)" + faults +
                        "]}");
    return run("$Q replay s.json --system system.json");
  }
  std::string line_of(const std::string& node) const { return between(out, "\n  " + node + "  "); }

  const std::vector<Json> comparisons{{{"agree", "cksum log"}},
                                      {{"promises", {"keeps_writes", "replicas_agree"}}}};
};

TEST_CASE_FIXTURE(Replicas, "stuck nodes: every overdue check shows a follower's lock") {
  for (const Json& keys : comparisons) {
    CHECK(replay("keeps_lock", keys, R"({"fault": "cut", "node": "node-3", "at_ms": 350})") == 1);
    CHECK((says("node-3: mirror") && says("a mutex") && says("follow at mirror.c")));
  }
}

TEST_CASE_FIXTURE(Replicas, "stuck nodes: a harmed node is restarted before every comparison") {
  for (const Json& keys : comparisons)
    CHECK_MESSAGE(
        replay(
            "freezes", keys,
            R"({"fault": "fail_sync", "node": "node-3", "at_ms": 350, "restart_after_ms": 10})") ==
            0,
        out, err);
}

TEST_CASE_FIXTURE(Replicas, "stuck nodes: a hole in the output of `agree` is named") {
  CHECK(replay("sound", {{"agree", "sh -c 'echo a; [ {id} = 3 ] || echo b; echo c'"}}, "") == 1);
  CHECK(says(R"(lacks 1 of the 3 lines of node-1, first "b")"));
}

TEST_CASE_FIXTURE(Replicas, "stuck nodes: a removal is shown amid other faults, and counted") {
  std::string faults = R"({"fault": "action", "name": "remove", "node": "node-2", "at_ms": 100,
                           "subject": "node-1", "shutdown_after_ms": 1200})";
  for (int at_ms = 1150; at_ms < 1250; at_ms += 5)
    faults += R"(, {"fault": "action", "name": "backup", "node": "node-2", "at_ms": )" +
              std::to_string(at_ms) + '}';
  CHECK(replay("sound", {{"actions", {{"remove", "true"}, {"backup", "true"}}}}, faults) == 1);
  CHECK((says("remove node-1") && says("more faults")));
  CHECK((says("with 2 of 2 members up") && says("only other nodes down")));
  CHECK(line_of("node-1") == "down  removed");
}

TEST_CASE_FIXTURE(Programs, "stuck nodes: a run without a verdict shows each node's last line") {
  make_server(R"(if (open("began", O_CREAT | O_EXCL, 0644) < 0)
                   for (int n = 0;; ++n) dprintf(2, "EOF on try %d\n", n);)",
              "", R"(, "max_calls": 20000)");
  write_scenario(
      R"({"at_ms": 30, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
  for (const std::string command : {"replay", "sweep --seeds 1"}) {
    CHECK(run("$Q " + command + " s.json --system system.json") == 4);
    CHECK((says("last: \"EOF on try") && says("such lines)")));
  }
}

}  // namespace quorate::sim::program::stuck_nodes_test
