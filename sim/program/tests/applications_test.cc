// What applications need of a system file: their own limit of time, notes that outlive a test,
// dependencies in one line, and a first start that is made once.
#include <algorithm>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::applications_test {

struct Application : Programs {
  int replay(const std::string& keys, const std::string& scenario = "",
             const std::string& options = "") {
    write("system.json", '{' + keys + '}');
    write("s.json", R"({"about": "A test.")" + scenario + '}');
    return run("$Q replay s.json system.json " + options);
  }
  bool lacks(const std::string& part) const { return (out + err).find(part) == std::string::npos; }

  // A store that shows each write only so many seconds after its start.
  std::string late_store(int seconds) {
    std::string store = kStore;
    store.replace(
        store.find("if (count == 3) strcpy"), 0,
        R"(if (count == 2 && time(0) < from) { dprintf((long)client, "$-1\r\n"); continue; })");
    write("node.c", "long from;\n" + store + "int main() { from = time(0) + " +
                        std::to_string(seconds) + ", serve(); }");
    compile("node", "node.c");
    return R"("nodes": 1, "run": "./node", "client": "resp://{address}:6379",
        "promises": "keeps_writes")";
  }
};

constexpr const char* kIdleNode = R"("nodes": 1, "run": "sleep 9999", )";
constexpr const char* kFewWrites = R"(, "recover_within_ms": 20000, "workload": {"writes": 3})";

TEST_CASE_FIXTURE(Application, "applications: a write may show as late as the system file says" *
                                   doctest::test_suite("smoke")) {
  const std::string keys = late_store(60);
  CHECK(replay(keys, kFewWrites, "--trace") == 1);
  CHECK((says("eventually_readable") && says("after 20000 ms; it appeared after 6")));
  CHECK((says("a higher `recover_within_ms`") && lacks("is lost")));
  CHECK(std::ranges::count(out, '\n') < 400);  // the wait is cheap
  CHECK(replay(keys + R"(, "recover_within_ms": 70000)", kFewWrites) == 0);
}

TEST_CASE_FIXTURE(Application, "applications: a report of a loss says how long it has waited") {
  CHECK(replay(late_store(9999), kFewWrites) == 1);
  CHECK((says("is lost; quorate has waited 12") && lacks("the limit is")));
}

TEST_CASE_FIXTURE(Application,
                  "applications: that limit also holds for `finally`, in kept failures too") {
  const auto sweep = [&](const std::string& more) {
    write("system.json", std::string("{") + kIdleNode + R"("finally": "sleep 45")" + more + '}');
    return run("$Q sweep calm system.json --seeds 1 --failures kept");
  };
  CHECK(sweep("") == 1);
  CHECK(says("a higher `recover_within_ms`"));
  CHECK(sweep(R"(, "recover_within_ms": 50000)") == 4);  // it notices no drill
  CHECK(run("$Q replay kept/*.json --system system.json") == 0);
}

TEST_CASE_FIXTURE(Application, "applications: {shared} is one folder for all tests and `finally`") {
  write("test.sh", R"(set -e; test ! -e own; touch own
      echo $2 >>$1/ids; echo >draft; mv draft $1/file-$2;
        mkdir $1/first 2>/dev/null && echo >>$1/firsts
      flock $1/lock sh -c 'n=$(cat $0/count 2>/dev/null); sleep 0.01;
        echo $((n + 1)) >$0/count' $1)");
  write("audit.sh",
        "cd $1; echo all: $(wc -l <ids) $(cat count) $(ls file-* | wc -l) $(wc -l <firsts)");
  const std::string keys =
      R"("test": "sh ./test.sh {shared} {id}", "finally": "sh ./audit.sh {shared}")";
  CHECK(replay(kIdleNode + keys, R"(, "workload": {"clients": 4},
      "faults": [{"at_ms": 600, "fault": "power_cut", "node": "node-1", "for_ms": 5}])",
               "--trace >trace && sed -n 's/.*sh| all: //p' trace") == 0);
  const std::string count = out.substr(0, out.find(' '));
  REQUIRE(!count.empty());
  CHECK(std::stoi(count) > 8);
  CHECK(out == count + ' ' + count + ' ' + count + " 1\n");
}

TEST_CASE_FIXTURE(Application, "applications: each run begins with an empty {shared}") {
  write("system.json", '{' + std::string(kIdleNode) + R"("finally": "mkdir {shared}/once"})");
  CHECK(run("$Q sweep calm system.json --seeds 4 --jobs 1") == 4);  // it notices no drill
}

TEST_CASE_FIXTURE(Application,
                  "applications: a file that a test has left on its own disk is named") {
  CHECK(replay(kIdleNode + std::string(R"("test": "sh -c 'echo 1 >/tmp/accepted'",
      "finally": "sh -c 'cat /tmp/accepted; true'")")) == 0);
  CHECK((says("`finally` has looked for /tmp/accepted") && says("{shared}")));
}

TEST_CASE_FIXTURE(Application,
                  "applications: each command of a list of tests runs, and needs evidence") {
  CHECK(replay(kIdleNode + std::string(R"("test": ["true", "true", "false"])")) == 1);
  compile_main(
      R"(connect(socket(AF_INET, SOCK_STREAM, 0),
        &(struct sockaddr_in){AF_INET, 9, {inet_addr(argv[1])}}, 16);)");
  write("system.json", '{' + std::string(kIdleNode) + R"("test": ["true", "./node {node}"]})");
  CHECK(run("$Q sweep calm system.json --seeds 2") == 4);
  CHECK(says("UNDECIDED: test (command 2)"));
  CHECK(replay(kIdleNode + std::string(R"("test": ["./node", "{node}"])")) == 2);
}

TEST_CASE_FIXTURE(Application, "applications: the last role starts before the faults, too") {
  CHECK(replay(R"("finally": "true", "roles": {"db": {"run": "sleep 999"},
      "api": {"run": "sh -c 'sleep 0.1; echo is up; exec sleep 999'", "after": "db"}})",
               "", "--trace") == 0);
  CHECK(run("$Q replay s.json system.json --trace | grep '^ *-.*| is up'") == 0);  // before time 0
}

TEST_CASE_FIXTURE(Application,
                  "applications: a one-time job runs once, before the roles after it") {
  const auto with = [&](const std::string& job) {
    return replay(R"("finally": "true", "roles": {"api": {"run": "sleep 999", "after": "migrate"},
        "migrate": {)" +
                  job + "}}");
  };
  CHECK(with(R"("run": "true")") == 2);
  CHECK(says(R"(a one-time job belongs in `init`, or in a role with "once": true)"));
  CHECK(with(R"("run": "true", "once": true)") == 0);
  CHECK(run("$Q sweep dense system.json --seeds 3") == 4);
  CHECK(with(R"("run": "sh -c 'echo no schema; exit 1'", "once": true)") == 2);
  CHECK((says("`run` fails again and again") && says("no schema")));
  CHECK(with(R"("run": "true", "init": "false", "once": true)") == 2);
  CHECK(says("`init` fails again and again"));
  compile_main(R"(if (open("tried", O_CREAT | O_EXCL, 0600) >= 0) *(volatile int*)0 = 0;)");
  for (const char* const job :
       {R"("run": "./node", "once": true)", R"("run": "sleep 999", "init": "./node")"}) {
    CHECK(with(job) != 0);
    CHECK(says("signal 11"));
  }
}

TEST_CASE_FIXTURE(Application, "applications: a role that still gets a fault left out at the top") {
  has_details = true;
  const auto with = [&](const std::string& own) {
    return replay(R"("finally": "true", "without": "crash", "roles": {"db": {"run": "sleep 999",
        "without": )" +
                  own + "}}");
  };
  CHECK((with(R"("power_loss")") == 0 && says("so it still gets `crash`")));
  CHECK((with(R"(["crash", "pause"])") == 0 && lacks("still gets")));
  CHECK((with("[]") == 0 && lacks("still gets")));
}

TEST_CASE_FIXTURE(Application,
                  "applications: the progress line has the last failed try of `init`") {
  // Each try computes for a while, so that there is time to show it.
  compile_main(
      R"(for (volatile int n = 0; n < 99000000; ++n) {} return puts("may not connect"), 1;)");
  write("system.json", '{' + std::string(kIdleNode) +
                           R"("finally": "true", "failover_ms": 60000, "init": "./node"})");
  CHECK(run("$Q sweep system.json --jobs 1 2>progress & until grep 'has failed' progress; do "
            "kill -0 $! || exit 1; sleep 0.1; done; kill $!; wait") == 0);
  CHECK((says("`init` of node-1 has failed") && says("may not connect")));
}

TEST_CASE_FIXTURE(Application,
                  "applications: a role takes keys from a file, and its own come first") {
  write("role.json",
        R"({"run": "sh -c 'echo $A$B >ab; exec sleep 999'", "env": {"A": "a", "B": "b"},
      "ready": "grep ax ab", "without": "pause"})");
  const std::string keys =
      R"("finally": "true", "without": "crash",
        "roles": {"db": {"from": "role.json", "env": {"B": "x"}}})";
  CHECK(replay(keys) == 0);
  CHECK(replay(keys, R"(, "faults": [{"fault": "crash", "node": "db-1", "at_ms": 1}])") == 2);
  write("role.json", R"({"rnu": "true"})");
  CHECK(replay(keys) == 2);
  CHECK(says("role.json: /rnu"));
  CHECK(replay(R"("roles": {"db": {"from": "postgres"}})") == 2);
  CHECK(says(R"(did you mean "postgresql")"));
}

TEST_CASE_FIXTURE(Application, "applications: the shipped PostgreSQL keeps what it has confirmed" *
                                   Needs{"pg_config"}) {
  has_details = true;
  if (run("ls /usr/lib/postgresql/*/bin/initdb") != 0) {
    MESSAGE("skipped: PostgreSQL is not installed");
    return;
  }
  write("system.json", R"json({"roles": {"db": {"from": "postgresql"}}, "max_clients": 2,
      "env": {"PGHOST": "db", "PGUSER": "postgres", "PSQL": "{folder_of:initdb}/psql -Atq"},
      "init": "sh -c '$PSQL -c \"CREATE TABLE t (id int)\"'",
      "test":
        "sh -c '$PSQL -c \"INSERT INTO t VALUES ({id})\" && echo {id} >>{shared}/ids; sleep .5'",
      "finally": "sh -c '$PSQL -c \"TABLE t\" >rows && ! grep -vxFf rows {shared}/ids'"})json");
  CHECK(run("$Q sweep crashes system.json --seeds 3 --need-drills") == 0);
  CHECK(says("the system loses its data: noticed by `finally`"));
}

TEST_CASE_FIXTURE(Application, "applications: faults of links fall on those that carry bytes" *
                                   Needs{"redis-server"}) {
  write("system.json", R"({"finally": "true", "roles": {"db": {"from": "redis"},
      "worker": {"nodes": 4, "run": "redis-cli -h db -r -1 -i 0.5 ping",
        "after": "db", "restarts": true}}})");
  write("s.json", R"({"about": "A test.", "random_faults": {"window_ms": 500,
      "partition": {"chance_percent": 100, "count": 60, "for_ms": 5}}})");
  run("$Q replay s.json system.json --trace | grep FAULT >faults; wc -l <faults");
  CHECK(std::stoi(out) >= 50);
  run("grep -cv 'db\\|all others' faults");
  CHECK(std::stoi(out) <= 6);
}

TEST_CASE_FIXTURE(Application, "applications: a seesaw is drawn only for three nodes or more") {
  for (const std::string nodes : {"2", "3"}) {
    CHECK(replay(R"("finally": "true", "run": "sleep 999", "roles": {"db": {}, "web": {"nodes": )" +
                     nodes + "}}",
                 R"(, "random_faults":
                {"seesaw": {"chance_percent": 100, "for_ms": 100, "by_us": 50000}})",
                 "--trace") == 0);
    CHECK(lacks("two majorities take turns") == (nodes == "2"));
  }
}

TEST_CASE_FIXTURE(Application,
                  "applications: a story opens where the followed text was last seen") {
  CHECK(replay(R"("nodes": 1, "run": "sh -c 'sleep 0.2; echo dropping order-7; exec sleep 999'",
      "follow": "order-[0-9]+", "finally": "sh -c 'echo waiting for order-7; sleep 999'")",
               "", "--page p.html") == 1);
  CHECK((says("| dropping order-7") && lacks("clock_nanosleep")));
  run(R"(grep -o '"focus":[0-9]*' p.html | cut -d: -f2)");
  run("$Q replay s.json system.json --trace --numbers | grep '^#" + out.substr(0, out.find('\n')) +
      " '");
  CHECK(says("dropping order-7"));
}

}  // namespace quorate::sim::program::applications_test
