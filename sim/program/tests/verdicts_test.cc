// Ordinary set-ups get the verdicts that sim/docs/reference/verdicts.md predicts.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::verdicts_test {

using Json = nlohmann::json;

// A sound store, and a worker that is killed once.
class Worker : public Programs {
 public:
  Worker() {
    compile("store", "tests/saboteur.c");
    write("s.json", R"({"about": "A kill.", "recover_within_ms": 4000, "reads_at_end": true,
        "workload": {"writes": 6, "reads_percent": 50, "think_us": 10000},
        "faults": [{"at_ms": 10, "fault": "crash", "node": "worker-1", "kills": true,
                    "restart_after_ms": 5}]})");
    // After a kill its lock stays, and it never works again.
    write("locks.sh", "mkdir lock || exit 1; exec sleep 9999");
  }

  int sweep(const std::string& worker, const std::string& options = "",
            const std::string& top = "") {
    write("system.json", '{' + top + R"("clients_ask": "db", "client": "resp://{address}:7000",
        "roles": {"db": {"run": "./store serve none"}, "worker": {)" +
                             worker + "}}}");
    return run("$Q sweep s.json --system system.json --seeds 1 --jobs 1 --json " + options);
  }
  std::string check() const { return Json::parse(out).at("failures").at(0).at("check"); }
  bool warns_of(const std::string& name) const {
    return std::ranges::any_of(Json::parse(out).at("warnings"),
                               [&](const Json& one) { return one.at("name") == name; });
  }
};

const std::string kRestarts = R"("restarts": true, "drills": [], )";

TEST_CASE_FIXTURE(Worker, "verdicts: `ok_exits` or `ready` exposes a dead worker behind a pipe") {
  CHECK(sweep(kRestarts + R"("run": "sh ./locks.sh")") == 1);
  const std::string piped = kRestarts + R"("run": "sh -c 'sh {here}/locks.sh 2>&1 | tee -a log'")";
  REQUIRE(sweep(piped) == 0);
  CHECK(warns_of("unobserved_role"));
  for (const char* key : {R"(, "ok_exits": [])", R"(, "ready": "sh -c '! grep exists log'")"}) {
    REQUIRE_MESSAGE(sweep(piped + key) == 1, key, err);
    CHECK(check() == "eventually_up");
  }
}

TEST_CASE_FIXTURE(Worker, "verdicts: `ok_exits` allows the code of `timeout`, and no crash") {
  const std::string recycled = kRestarts + R"("run": "timeout 0.2 sleep 999")";
  CHECK(sweep(recycled) == 2);
  CHECK(says(R"("ok_exits": [0, 124])"));
  CHECK(sweep(recycled + R"(, "ok_exits": [0, 124])") == 0);
  compile_main(R"(if (symlink(".", "1") == 0) pause(); abort();)");
  CHECK(sweep(kRestarts + R"("run": "sh -c '{here}/node; exit 3'", "ok_exits": [3])") == 1);
}

TEST_CASE_FIXTURE(Worker, "verdicts: a violation names `restarts` only for a plain exit" *
                              doctest::test_suite("smoke")) {
  const std::string loop = R"("run": "sh -c 'until {here}/node; do sleep 0.1; done'")";
  const std::string at_second_start =
      R"(if (symlink(".", "1") == 0 || symlink(".", "2")) pause();)";
  compile_main(at_second_start + "return 1;");
  CHECK(sweep(R"("run": "{here}/node")") == 1);
  CHECK(says(R"(\"restarts\": true)"));
  compile_main(at_second_start + "abort();");
  CHECK(sweep(loop) == 1);
  CHECK(out.find(R"(\"restarts\": true)") == out.npos);
  CHECK(sweep(kRestarts + loop) == 0);
  compile_main(at_second_start + "*(volatile int*)0 = 1;");
  CHECK(sweep(loop) == 1);
  CHECK(out.find(R"(\"restarts\": true)") == out.npos);
}

TEST_CASE_FIXTURE(Worker, "verdicts: a role that nothing observes has a warning") {
  const std::string idle = R"("run": "sleep 9999")", deny = "--deny unobserved_role";
  CHECK(sweep(idle, deny) == 5);
  CHECK(sweep(idle + R"(, "ready": "true")", deny) == 0);
  REQUIRE(sweep(kRestarts + idle, "", R"("allow": "unobserved_role", )") == 0);
  CHECK_FALSE(warns_of("unobserved_role"));
}

TEST_CASE_FIXTURE(Worker, "verdicts: a key that could have no effect is refused") {
  CHECK(sweep(R"("run": "true", "ok_exits": [1])") == 2);
  CHECK(says("/roles/worker/ok_exits"));
  CHECK(sweep(R"("run": "true")", "", R"("ok_exits": [1], )") == 2);
  CHECK(says("/ok_exits"));
  CHECK(sweep(kRestarts + R"("run": "true", "ok_exits": [256])") == 2);
  CHECK(sweep(R"("run": "true")", "", R"("allow": "mised_drill", )") == 2);
  CHECK(says("missed_drill"));
}

TEST_CASE_FIXTURE(Programs,
                  "verdicts: a loop with rare calls ends its run, and its stack is shown") {
  std::string call = R"(access("repaired", F_OK))", scenario = "s.json --seeds 1";
  SUBCASE("that never waits") {}
  SUBCASE("that sleeps in each pass") { call = "usleep(10)"; }
  SUBCASE("in the one run that --for allows") { scenario = "each_restart --for 100ms"; }
  write("node.c", std::string(kStore) + "void await_repair(void) { for (;; " + call + R"()
        for (volatile long left = 3000000; left > 0;) --left; }
      int main(void) { if (mkdir("started", 0700) == 0) serve(); await_repair(); })");
  compile("node", "node.c", "-g -include sys/stat.h");
  write("system.json", R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379",
      "max_value_bytes": 16, "max_busy_ms": 200, "without": "power_loss"})");
  write_scenario(R"({"at_ms": 20, "fault": "crash", "node": "node-1", "kills": true,
                     "restart_after_ms": 5})");
  CHECK(run("$Q sweep --system system.json --jobs 1 " + scenario) == 4);
  for (const char* part : {"node-1", "max_busy_ms", "await_repair", "node.c:"}) CHECK(says(part));
}

}  // namespace quorate::sim::program::verdicts_test
