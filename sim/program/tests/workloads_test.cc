// Programs under a workload of the catalogue, and the promises about every node.
#include <nlohmann/json.hpp>

#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/workload/set_fixture.h"
#include "sim/program/program_kind.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program::workloads_test {

TEST_CASE("workloads: one that a test has added serves programs") {
  workload::GrowingSet::add_to_catalogue();
  Programs programs;
  programs.make_server(R"(char all[9999] = "+0", list[9999];)", R"(
      if (strstr(in, "add")) sprintf(all + strlen(all), " %d", atoi(strchr(strrchr(in, '$'), 13)));
      else sprintf(list, "%s\r\n", all), answer = list)",
                       R"(, "workload": "set")");
  ProgramKind kind("quorate");
  kind.load(read_system(reading::parse_json(programs.text_of("system.json"), "system.json"),
                        "system.json", programs.path()),
            {});
  const auto verdict = [&](const std::string& faults) {
    programs.write_scenario(faults);
    const Scenario scenario = read_scenario(kind.format(), programs.text_of("s.json"), "s.json");
    const RunResult run = run_one(kind, scenario, 1, {.checks_repeats = false});
    CHECK(run.cannot_run() == "");
    return (run.violated() ? run.violated()->check : "");
  };
  CHECK(verdict("") == "");
  CHECK(verdict(R"({"at_ms": 900, "fault": "crash", "node": "node-1"})") ==
        "always_keeps_elements");
}

TEST_CASE("workloads: a malformed answer is bad input, also after a fault") {
  Programs programs;
  programs.make_server(
      R"(const int is_again = mkdir("seen", 0700); sync();)",
      R"(if (is_again) answer = "+soon\r\n"; else if (strstr(in, "send")) answer = "+1\r\n")",
      R"(, "workload": "log")");
  programs.write_scenario(R"({"at_ms": 5, "fault": "crash", "node": "node-1"})");
  for (const std::string command : {"sweep --seeds 3", "replay"}) {
    CHECK(programs.run("$Q " + command + " s.json system.json") == 2);
    CHECK(programs.says(R"(with "ok soon"; expected )"));
  }
}

// Three stores that know nothing of each other, and a client that writes to all of them, and reads
// from the one that it is given. `writes_to` and `reads` are conditions on `node`.
void make_copies(Programs& programs, const std::string& writes_to, const std::string& reads,
                 const std::string& promise) {
  programs.write("store.c", std::string(Programs::kStore) + "int main(void) { serve(); }");
  programs.compile("store", "store.c");
  programs.compile_main(R"(
    const int given = argv[1][8] - '0';
    for (char line[99], key[99], value[99], got[99]; fgets(line, 99, stdin); fflush(stdout)) {
      const int is_write = sscanf(line, "%*s %s %s", key, value) == 2;
      const char* answer = "ok";
      *got = 0;
      for (int node = 1; node <= 3; ++node) {
        if (is_write ? !()" +
                        writes_to + R"() : node != given) continue;
        if (!is_write && !()" +
                        reads + R"()) { answer = "fail"; break; }
        const int server = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(server, &(struct sockaddr_in){AF_INET, htons(6379), htonl(0x7f000100 + node)},
                    sizeof(struct sockaddr_in))) exit(0);
        dprintf(server, is_write ? "*3 $3 SET $0 %s $0 %s\n" : "*2 $3 GET $0 %s\n", key, value);
        FILE* const in = fdopen(server, "r");
        if (fgets(line, 99, in) && *line == '$' && line[1] != '-') fscanf(in, "%s", got);
        fclose(in);
      }
      printf("%s %s\n", answer, got);
    })");
  programs.write("system.json", R"({"run": "./store", "client": "./node {node}",
      "promises": ["keeps_writes")" +
                                    promise + "]}");
  programs.write_scenario("");
}

TEST_CASE("workloads: one node that has diverged passes, unless replicas_agree is promised") {
  Programs programs;
  const std::string skips = R"(node != 3 || strcmp(key, "k4"))";
  make_copies(programs, skips, "1", "");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 5") == 0);
  make_copies(programs, skips, "1", R"(, "replicas_agree")");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 5") == 1);
  CHECK(programs.says("eventually_replicas_agree"));
  CHECK(programs.says("and node-3 with nothing"));
  const std::string group = "a node lacks a value that another has";
  CHECK(programs.says(group));
  make_copies(programs, R"(node != 1 || strcmp(key, "k4"))", "1", R"(, "replicas_agree")");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 5") == 1);
  CHECK((programs.says("with nothing, and node-2") && programs.says(group)));
  make_copies(programs, "1", "1", R"(, "replicas_agree")");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 5") == 0);
}

TEST_CASE("workloads: one node that never answers passes, unless every_node_serves is promised") {
  Programs programs;
  make_copies(programs, "1", "node != 2", "");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 5") == 0);
  make_copies(programs, "1", "node != 2", R"(, "every_node_serves")");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 5") == 1);
  CHECK(programs.says("node-2 does not answer GET k0"));
  programs.run("sed -i 's/{node}/{address}/' system.json");
  CHECK(programs.run("$Q sweep s.json system.json") == 2);
  CHECK(programs.says("needs {node}"));
}

TEST_CASE("workloads: a reader that is done does not keep restarting the final reads") {
  Programs programs;
  programs.write("store.c", std::string(Programs::kStore) + "int main(void) { serve(); }");
  programs.compile("store", "store.c");
  programs.write("system.json", R"({"run": "./store", "client": "resp://{address}:6379", "nodes": 1,
      "promises": ["linearizable", "keeps_writes"]})");
  programs.write("s.json", R"({"about": "A test.", "cluster": {"write_timeout_ms": 100},
      "workload": {"clients": 3, "writes": 6, "think_us": 100000, "reads_percent": 30},
      "random_faults": {"window_ms": 300,
        "pause": {"chance_percent": 100, "count": 2, "for_ms": {"min": 100, "max": 900}}}})");
  CHECK(programs.run("$Q sweep s.json system.json --seeds 150 --json") == 0);
  const nlohmann::json longest = nlohmann::json::parse(programs.out)["scenarios"][0]["longest"];
  CHECK(longest.at("events").get<int>() < 2000);
}

TEST_CASE("workloads: a key or promise that could have no effect is refused, or gets a warning") {
  Programs programs;
  const auto load = [&](const std::string& keys) {
    programs.write("system.json", R"({"run": "sleep 999 {address}", )" + keys + '}');
    return programs.run("$Q scenarios --system system.json");
  };
  CHECK(load(R"("client": "resp://{address}:1", "promises": "replicas_agree")") == 0);
  CHECK(load(R"("client": "resp://{address:1}:1", "promises": "replicas_agree")") == 2);
  CHECK(programs.says("a different address or port for each"));
  CHECK(load(R"("promises": "every_node_serves", "client": {
      "write": "PUT http://{address}:1/{key} {value}", "read": "GET http://node-1:1/{key}"})") ==
        2);
  CHECK(load(R"("client": "true", "workload": "log", "cas": true)") == 2);
  CHECK(programs.says("only the workload \"registers\""));
  CHECK(load(R"("client": "true", "promises": "keeps_writes", "cas": true)") == 0);
  CHECK(programs.says("`cas` has no effect"));
  CHECK(load(R"("client": "true", "workload": "log", "max_value_bytes": 9)") == 2);
  CHECK(load(R"("client": "true", "nodes": 2, "promises": "survives_damage")") == 0);
  CHECK(programs.says("`survives_damage` has no effect"));
  CHECK(load(R"("client": "true", "spares": 1)") == 2);
  CHECK(load(R"("client": "true", "join": "true")") == 2);
  CHECK(load(R"("client": "true", "upgrade": {"run": "true", "join": "true"})") == 2);
  CHECK(load(R"("test": "true", "max_writes": 9)") == 2);
  CHECK(load(R"("client": "true", "nodes": {"min": 3, "max": 4}, "node-4": {"run": "./none"})") ==
        2);
  CHECK(programs.says("no executable file"));
}

}  // namespace quorate::sim::program::workloads_test
