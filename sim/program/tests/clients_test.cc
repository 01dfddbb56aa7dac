// The user's own clients: their slips, their crashes, and what is checked through them.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::clients_test {

// A sound store, and its client. That runs `on_answer` with the request in `line`, and the value
// that it has read in `value`.
void make_store(Programs& programs, const std::string& on_answer, const std::string& keys = "",
                const std::string& node = "1") {
  programs.write("store.c", std::string(Programs::kStore) + "int main(void) { serve(); }");
  programs.compile("store", "store.c");
  programs.compile_main(R"(
    for (char line[99], key[99], value[99], got[99]; fgets(line, 99, stdin); fflush(stdout)) {
      const int is_write = sscanf(line, "%*s %s %s", key, value) == 2;
      const int server = socket(AF_INET, SOCK_STREAM, 0), node = )" +
                        node + R"(;
      struct sockaddr_in to = {AF_INET, htons(6379), htonl(0x7f000100 + node)};
      if (connect(server, &to, sizeof to)) exit(0);
      dprintf(server, is_write ? "*3 $3 SET $0 %s $0 %s\n" : "*2 $3 GET $0 %s\n", key, value);
      FILE* const in = fdopen(server, "r");
      if (!fgets(got, 99, in)) exit(0);
      *value = 0;
      if (*got == '$' && got[1] != '-') fscanf(in, "%s", value);
      fclose(in);)" + on_answer +
                        R"(;
      printf("ok %s\n", value);
    })");
  programs.write("system.json",
                 R"({"run": "./store", "client": "./node {addresses}", "max_value_bytes": 16)" +
                     (keys.empty() ? R"(, "nodes": 1)" : keys) + '}');
}

TEST_CASE("clients: a slip shows before the sweep, in the client's own words") {
  Programs programs;
  for (const auto& [slip, words] :
       {std::pair{"if (*value) strcat(value, \"'\")", R"('" for a value like "c1.0")"},
        {"if (!is_write && !*value) strcpy(value, \"None\")",
         "\"None\" for a key that has no value"},
        {"if (!is_write && !*value) fputs(\"KeyError\\n\", stderr), exit(1)",
         "has no value: node on client-1 has exited with code 1; last output: KeyError"},
        {"for (;;) printf(\"%9999d\", 0)", "a line of more than 4 MiB"},
        {"puts(\"debugging\")", "it has written \"debugging\""}}) {
    make_store(programs, slip);
    CHECK(programs.run("$Q sweep calm system.json --seeds 1") == 2);
    CHECK(programs.says(words));
  }
  make_store(programs, "");
  CHECK(programs.run("$Q sweep calm system.json --seeds 1") == 0);
}

TEST_CASE("clients: an answer may be longer than a pipe holds") {
  Programs programs;
  make_store(programs, R"(printf("ok %s%200000s\n", value, ""); continue)");
  CHECK(programs.run("$Q sweep calm system.json --seeds 1") == 0);
}

TEST_CASE("clients: {node} aims one at each node in turn, and means nothing to the nodes") {
  Programs programs;
  programs.write("system.json", R"({"env": {"A": "<{node}>"}, "max_clients": 1,
      "run": "sh -c 'echo $A {node} {\\node}; sleep 99'",
      "client": "B={node} sh -c 'while read _; do echo fail $A $B {node} {\\node}; done'"})");
  programs.run("$Q replay calm system.json --trace");
  for (const std::string node : {"127.0.1.1", "127.0.1.2", "127.0.1.3"})
    CHECK(programs.says("fail: <" + node + "> " + node + ' ' + node + " {node}\n"));
  CHECK(programs.says("sh| <{node}> {node} {node}\n"));
}

TEST_CASE("clients: a wrong value after the first run is a violation, and no slip" *
          doctest::test_suite("smoke")) {
  Programs programs;
  make_store(programs, "if (*value) strcat(value, \"'\")");
  CHECK(programs.run("$Q replay calm system.json --seed 5") == 1);
  CHECK(programs.says("always_linearizable"));
}

TEST_CASE("clients: a story names the node of a request, whoever has chosen it") {
  Programs programs;
  make_store(programs, "", R"(, "nodes": 3)", "is_write ? 1 : 2");
  CHECK(programs.run("$Q replay calm system.json --seed 5") == 1);
  CHECK((programs.says("(asked node-1)") && programs.says("(asked node-2)")));

  programs.write("system.json", R"({"run": "./store", "client": "resp://{address}:6379"})");
  CHECK(programs.run("$Q sweep contention system.json --seeds 9 --no-shrink") == 1);
  CHECK(programs.says("(asked node-"));
}

TEST_CASE(
    "clients: a pass names the nodes that none has asked, but not those behind another role") {
  Programs programs;
  make_store(programs, "");
  const auto passes_with = [&](const std::string& keys, const std::string& command) {
    programs.write(
        "system.json",
        R"({"run": "./store", "client": "resp://{server}", "allow": "idle_node", )" + keys + '}');
    return programs.run("$Q " + command + " calm system.json") == 0;
  };
  const std::string one_server = R"("server": "node-1:6379")";
  CHECK(passes_with(one_server, "sweep --seeds 2"));
  CHECK(programs.says("requests to node-2, node-3"));
  CHECK(passes_with(one_server, "replay"));
  CHECK(programs.says("never asked     node-2, node-3\n"));
  for (const std::string asked : {"front", "back"}) {
    CHECK(passes_with(
        R"("roles": {"back": {"nodes": 3}, "front": {"nodes": 1}},
        "server": "front-1:6379", "clients_ask": ")" +
            asked + '"',
        "sweep --seeds 2"));
    CHECK(programs.out.find("no client has asked") == std::string::npos);
  }
}

TEST_CASE("clients: one that can't start is started once") {
  Programs programs;
  programs.write("client.sh", "");
  CHECK(programs.run("$Q sweep --client 'sh client.sh' -- sleep 99") == 2);
  CHECK(programs.says("client.sh: No such file"));
  CHECK(programs.says(R"("project": ".")"));
  CHECK(programs.err.find("flush") == std::string::npos);
  CHECK(programs.err.find("asks:") == programs.err.rfind("asks:"));
}

TEST_CASE("clients: the run without faults lasts a few failovers") {
  Programs programs;
  programs.make_server("alarm(1);", "", R"(, "failover_ms": 500)");
  CHECK(programs.run("$Q sweep calm system.json --seeds 1 --failures kept") == 1);
  CHECK(programs.says("always_alive"));
  CHECK(programs.run("$Q replay kept/*.json system.json") == 1);
}

TEST_CASE("clients: a key sets the date, and a first run that fails over it says so") {
  Programs programs;
  const std::string check =
      R"(if (time(0) / 86400 != 22000) return puts("x509: certificate is not yet valid");)";
  programs.make_server(check, "");
  CHECK(programs.run("$Q sweep calm system.json --seeds 1") == 2);
  CHECK(programs.says("not valid on the simulated date, 2026-01-01"));
  programs.make_server(check, "", R"(, "date": "2030-03-27")");
  CHECK(programs.run_without_reads("$Q sweep calm system.json --seeds 1") == 0);
  programs.make_server(check, "", R"(, "date": "2030-02-30")");
  CHECK(programs.run("$Q sweep calm system.json") == 2);
  CHECK(programs.says("this must be a day"));
}

TEST_CASE("clients: after an error of its disk a node may end on purpose, but not by accident") {
  Programs programs;
  programs.write_scenario(
      R"({"at_ms": 5, "fault": "fail_sync", "node": "node-1", "restart_after_ms": 1})");
  for (const auto& [ends, code] :
       {std::pair{"exit(1)", 0},
        {"abort()", 0},
        {R"(puts("panic: can't sync\nmain.go:7"), exit(2))", 0},
        {"*(volatile char*)8 = 0", 1},
        {"exit(139)", 0},
        {R"(puts("panic: runtime error: nil\nmain.go:7"), exit(2))", 1}}) {
    const std::string how = ends;
    INFO(how);
    programs.make_server(R"(int file = creat("log", 0644);)", "if (fsync(file)) " + how);
    CHECK(programs.run("$Q replay s.json system.json") == code);
  }
}

TEST_CASE("clients: a sweep counts their crashes, with their last words") {
  Programs programs;
  programs.has_details = true;
  make_store(
      programs,
      R"(if (strstr(line, ".4\n")) fprintf(stderr, "c.c:12: odd %ld\n", arc4random()), abort())");
  programs.write_scenario("");
  programs.run("sed -i 's/\"writes\": 5/&, \"value_bytes\": 1/' s.json");
  CHECK(programs.run_without_reads("$Q sweep s.json system.json --seeds 3") == 0);
  CHECK(
      programs.says("3 times: node was ended by signal 6 (Aborted); last output: c.c:12: odd N\n"));
}

TEST_CASE("clients: linearizable and keeps_writes are both checked") {
  Programs programs;
  const std::string keys = R"(, "nodes": 1, "promises": ["linearizable", "keeps_writes"])";
  const std::string workload =
      R"({"about": "A test.", "workload": {"writes": 20, "reads_percent": 40}})";
  programs.write("s.json", workload);
  for (const auto& [forgets, verdict] : {std::pair{"0", "passed"},
                                         {"atoi(key + 1) == 0", "always_linearizable"},
                                         {"atoi(key + 1) == 3", "always_keeps_writes"}}) {
    make_store(programs, "if (" + std::string(forgets) + ") *value = 0", keys);
    programs.run("$Q sweep s.json system.json --seeds 3");
    CHECK(programs.says(verdict));
  }
}

TEST_CASE("clients: one without timeouts that often draws a node without power accuses nobody") {
  Programs programs;
  make_store(programs, "", R"(, "promises": ["linearizable", "serves_without_minority"],
                              "node-3": {"run": "sleep 9999"}, "allow": "idle_node")",
             "time(0) < 1767225601 || arc4random() % 2 ? 1 : 3");
  programs.write("s.json", R"({"about": "A test.", "recover_within_ms": 12000,
      "cluster": {"write_timeout_ms": 600}, "workload": {"writes": 40, "think_us": 100000},
      "faults": [{"at_ms": 500, "fault": "crash", "node": "node-3"}]})");
  CHECK(programs.run_without_reads("$Q sweep s.json system.json --seeds 10") == 0);
}

TEST_CASE("clients: the operator reaches a node that is cut off from the others") {
  Programs programs;
  make_store(programs, "");
  programs.write("system.json", R"({"run": "./store", "client": "resp://{address}:6379",
      "actions": {"look": {"request": "GET x"}}})");
  programs.write("s.json", R"({"about": "A test.", "workload": {"writes": 2, "think_us": 400000},
      "faults": [{"fault": "partition", "at_ms": 100, "node": "node-1", "for_ms": 2000},
                 {"fault": "action", "at_ms": 200, "node": "node-1", "name": "look"}]})");
  programs.run(
      "for seed in $(seq 12); do $Q replay s.json system.json --trace --seed $seed; done | "
      "grep -c \"^ *20[0-9]\\..*the operator's GET\"");
  CHECK(programs.out == "12\n");
}

}  // namespace quorate::sim::program::clients_test
