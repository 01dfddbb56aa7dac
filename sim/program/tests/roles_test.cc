// Systems of roles with real programs: their first start, their names, and their faults.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::roles_test {

struct Deployment : Programs {
  // `keys`: of the system. `scenario`: further keys, each after a comma.
  int replay(const std::string& keys, const std::string& scenario = "") {
    write("system.json", '{' + keys + '}');
    write("s.json", R"({"about": "A test.")" + scenario + '}');
    return run("$Q replay s.json system.json --trace");
  }
  int lines_with(const std::string& part) const {
    int count = 0;
    for (std::size_t at = 0; (at = out.find(part, at)) != std::string::npos; ++at) ++count;
    return count;
  }
  bool lacks(const std::string& part) const { return out.find(part) == std::string::npos; }

  // `./node` listens after a second. `./node ADDRESS` exits with 0 if it can connect, and stays if
  // it has a further word.
  void make_slow_server() {
    compile_main(R"(
      struct sockaddr_in place = {AF_INET, htons(80), {argc > 1 ? inet_addr(argv[1]) : 0}};
      const int own = socket(AF_INET, SOCK_STREAM, 0);
      setsockopt(own, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      if (argc == 1) sleep(1), bind(own, (void*)&place, 16), listen(own, 99), pause();
      if (connect(own, (void*)&place, 16) != 0) return puts("no database"), 1;
      if (argc > 2) pause();)");
  }
};

TEST_CASE_FIXTURE(Deployment,
                  "roles: a role starts when those before it are ready, or restarts until then") {
  has_details = true;
  make_slow_server();
  const auto with = [&](const std::string& keys) {
    return replay(
        R"("finally": "./node {address:db}",
        "roles": {"api": {"run": "./node {address:db} stays")" +
        keys + R"(}, "db": {"run": "./node", "ready": "./node {address}"}})");
  };
  CHECK(with(R"(, "after": "db")") == 0);
  CHECK(with("") == 2);
  CHECK((says("node on api-1 has exited with code 1") && says("no database")));
  CHECK(with(R"(, "restarts": true)") == 0);
  CHECK(run("$Q sweep calm system.json --seeds 1") == 0);
  CHECK((says("under `restarts`") && says("no database")));
}

TEST_CASE_FIXTURE(Deployment, "roles: `restarts` excuses no segfault of the warm-up") {
  compile_main(R"(if (open("once", O_CREAT | O_EXCL, 0644) >= 0) *(volatile int*)0 = 0; pause();)");
  CHECK(replay(R"("run": "./node", "restarts": true, "warm_up_ms": 900, "finally": "true")") == 1);
  CHECK(says("Segmentation fault"));
}

TEST_CASE_FIXTURE(Deployment, "roles: one that is never ready is bad input, with its last words") {
  for (const std::string ready : {"false", "sleep 9999"}) {
    CHECK(
        replay(R"("finally": "true", "roles": {"db": {"run": "sh -c 'echo no licence; sleep 9999'",
                    "ready": ")" +
               ready + "\"}}") == 2);
    CHECK((says("db-1 is never ready") && says("no licence")));
  }
  CHECK(run("$Q sweep system.json") == 2);
}

TEST_CASE_FIXTURE(Deployment,
                  "roles: every machine resolves roles, machines, and the names of a hosts file") {
  CHECK(replay(R"("run": "sh -c 'while sleep 1; do echo node-1 is not $(uname -n); done'",
      "roles": {"api": {"nodes": 14}, "db": {"nodes": 2}},
      "files": {"/etc/hosts": "{address:api-3} shop"},
      "finally": "getent ahostsv4 db api-12 shop")") == 0);
  for (const char* part :
       {"db-2: sh| node-1 is not db-2", "127.0.1.15 ", "127.0.1.16 ", "127.0.1.12 ", "127.0.1.3 "})
    CHECK(says(part));
}

TEST_CASE_FIXTURE(Deployment,
                  "roles: clients ask only their role, and faults of disks find the writer") {
  write("store.c", std::string(kStore) + "int main() { serve(); }");
  compile("store", "store.c");
  CHECK(replay(R"("clients_ask": "api", "client": "resp://api:6379", "roles": {
      "idle": {"nodes": 9, "run": "sleep 9999", "setup": "sh -c 'echo x >x'"},
      "log": {"run": "sh -c 'echo x >x; sleep 9999'"}, "api": {"run": "./store"}})",
               R"(, "reads_at_end": true, "workload": {"clients": 4}, "faults": [
                 {"at_ms": 50, "fault": "disk_full", "node": "writer", "for_ms": 5}])") == 0);
  CHECK(says("the disk of log-1 is full"));
  CHECK(says("asks 127.0.1.11:6379"));
  CHECK(lacks("asks: "));
}

TEST_CASE_FIXTURE(Deployment,
                  "roles: datagrams are lost, repeated and reordered, each only on request") {
  compile_main(R"(
    struct sockaddr_in place = {AF_INET, htons(53), {inet_addr(argv[1])}};
    const int own = socket(AF_INET, SOCK_DGRAM, 0);
    int seen[100] = {0}, count = 0;
    if (bind(own, (void*)&place, 16) != 0 && open("started", O_CREAT | O_EXCL, 0644) < 0)
      for (int n = 0; n < 100; ++n) usleep(1000), sendto(own, &n, 4, 0, (void*)&place, 16);
    for (int n, last = 0; recv(own, &n, 4, 0) == 4; last = n > last ? n : last) {
      if (seen[n]++ > 0) dprintf(1, "repeated\n");
      else if (++count, n < last) dprintf(1, "reordered\n");
      if (count == 100) dprintf(1, "complete\n");
    })");
  // The sender's first start is a part of the warm-up, so it sends only after its second one.
  const auto seen = [&](std::string scenario, const std::string& of_role = "",
                        const std::string& fault = "") {
    scenario +=
        R"(, "faults": [{"at_ms": 0, "fault": "stop", "node": "a-1", "restart_after_ms": 1})" +
        fault + ']';
    REQUIRE(replay(R"("run": "./node {address:b}", "finally": "true", "roles": {"a": {}, "b": {)" +
                       of_role + "}}",
                   scenario) == 0);
    std::string all;
    for (const std::string word : {" repeated", " reordered", " complete"})
      all += lacks("node|" + word) ? "" : word;
    return all;
  };
  CHECK(seen("") == " complete");
  CHECK(seen(R"(, "network": {"late_percent": 20})") == " reordered complete");
  CHECK(seen(R"(, "network": {"twice_percent": 20})") == " repeated complete");
  CHECK(seen(R"(, "network": {"lost_percent": 20})").empty());
  CHECK(seen(R"(, "network": {"lost_percent": 20})", R"("without": "drop")") == " complete");
  for (const std::string fault : {"drop", "partition"}) {
    CAPTURE(fault);
    CHECK(seen("", "",
               R"(, {"at_ms": 10, "for_ms": 50, "node": "a", "peer": "b", "fault": ")" + fault +
                   "\"}")
              .empty());
    REQUIRE(run("$Q replay s.json system.json --trace --show messages") == 0);
    CHECK(lines_with("a-1: sends to b-1") == 100);
    CHECK(lines_with("b-1: never gets from a-1") + lines_with("b-1: receives from a-1") == 100);
  }
}

TEST_CASE_FIXTURE(Deployment, "roles: a compose file is refused with a pointer to them") {
  for (const std::string file : {"compose.yaml", "stack"}) {
    write(file,
          "\xEF\xBB\xBF# see \"a/b\"\r\n---\r\nservices:\r\n  db:\r\n    image: postgres\r\n");
    CHECK(run("$Q sweep " + file) == 2);
    CHECK((says("looks like YAML") && says("init " + file)));
  }
}

}  // namespace quorate::sim::program::roles_test
