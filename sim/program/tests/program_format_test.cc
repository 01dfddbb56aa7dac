// Each key of a scenario has an effect on programs, gets a warning, or is refused.
#include "sim/program/system/program_format.h"

#include <map>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::program_format_test {

using Parts = std::map<std::string, std::map<std::string, std::string>>;

// Writes s.json, with that key set, and returns the digest of a few runs.
std::string digest_with(Programs& programs, const std::string& key, const std::string& value) {
  Parts parts{{"workload", {{"writes", "30"}, {"think_us", "1000"}}},
              {"cluster", {{"write_timeout_ms", "300"}}}};
  const std::size_t dot = key.find('.');
  if (dot != key.npos) parts[key.substr(0, dot)][key.substr(dot + 1)] = value;
  std::string text = R"({"about": "A test.", "faults": [{"at_ms": 20, "fault": "crash",
      "node": "node-1", "restart_after_ms": 1, "survives_percent": 50}])";
  for (const auto& [part, keys] : parts) {
    text += ", \"" + part + "\": {";
    for (const auto& [name, set] : keys)
      text.append("\"").append(name).append("\":").append(set) += ',';
    text.back() = '}';
  }
  programs.write("s.json", text + '}');
  programs.run("$Q sweep s.json system.json --seeds 3 --keep-going --details | grep '^digest'");
  return programs.out;
}

// It shows its requests, its clock and what is left of its file, and sleeps and syncs for each
// request.
void make_telltale(Programs& programs, const std::string& keys) {
  programs.make_server(
      R"(
    static char left[1 << 16];
    const int file = open("log", O_RDWR | O_CREAT | O_APPEND, 0644), other = creat("other", 0644);
    fsync(open(".", O_RDONLY)), write(1, left, read(file, left, sizeof left));
    for (char name[] = "a"; *name < 'e'; ++*name) fsync(open(name, O_CREAT | O_EXCL, 0644));
    memset(left, 'x', sizeof left), write(file, left, sizeof left);)",
      R"(struct timespec now; clock_gettime(CLOCK_REALTIME, &now), write(1, &now, sizeof now);
                          write(1, in, 99), usleep(2000), fsync(other))",
      keys);
}

TEST_CASE("program format: each key that programs read changes the runs") {
  const std::map<std::string_view, std::string> changes{{"cluster.write_timeout_ms", "1"},
                                                        {"network.delay", "900"},
                                                        {"workload.first_key", "7"},
                                                        {"network.split_percent", "90"},
                                                        {"network.segment_bytes", "2"},
                                                        {"disk.sync", "900"},
                                                        {"disk.page_sectors", "8"},
                                                        {"disk.strict", "true"},
                                                        {"clock.drift_ppm", "100000"},
                                                        {"clock.call_us", "20"},
                                                        {"clock.skew_us", "0"},
                                                        {"workload.clients", "2"},
                                                        {"workload.keys", "5"},
                                                        {"workload.writes", "9"},
                                                        {"workload.value_bytes", "30"},
                                                        {"workload.think_us", "7"},
                                                        {"workload.reads_percent", "50"},
                                                        {"workload.deletes_percent", "50"},
                                                        {"workload.period_us", "90000"},
                                                        {"workload.cas_percent", "50"}};
  Programs programs;
  make_telltale(programs, R"(, "cas": true, "deletes": true)");
  const std::string plain = digest_with(programs, "", "");
  REQUIRE(plain.size() > 16);
  REQUIRE(digest_with(programs, "cluster.nodes", "1") == plain);
  for (const std::string_view key : ProgramFormat::keys_read()) {
    // The number of nodes is the system's, and names are only for the reader.
    if (key == "cluster.nodes" || key == "cluster.names") continue;
    // These need several nodes: see lives_test.cc and swarms_test.cc.
    if (key == "cluster.spares" || key == "workload.stays_percent" ||
        key.ends_with("_leader_percent"))
      continue;
    // These need several nodes, or a warm-up: see varied_machines_test.cc.
    if (key == "cluster.distinct_pids" || key == "cluster.warm_up" ||
        key == "network.unreachable_percent")
      continue;
    // It needs a warm-up: see first_starts_test.cc.
    if (key == "cluster.first_start") continue;
    // These need a period: see aimed_faults_test.cc.
    if (key == "workload.burst" || key == "workload.overdue_writes") continue;
    // It needs a busy socket: see machines_test.cc.
    if (key == "network.short_write_percent") continue;
    // It needs several keys: see registers_test.cc.
    if (key == "workload.active_keys") continue;
    // These need UDP: see roles_test.cc.
    if (key == "network.lost_percent" || key == "network.late_percent" ||
        key == "network.twice_percent")
      continue;
    INFO(std::string(key));
    REQUIRE(changes.contains(key));
    const std::string changed = digest_with(programs, std::string(key), changes.at(key));
    CHECK(changed.size() == plain.size());
    CHECK(changed != plain);
    CHECK(programs.err.find("no effect") == std::string::npos);
  }
}

TEST_CASE("program format: a file with a key that was always ignored loads, with a warning") {
  Programs programs;
  make_telltale(programs, "");
  for (const std::string key :
       {"network.join_percent", "workload.deletes_percent", "workload.cas_percent"}) {
    CHECK(digest_with(programs, key, "50").size() > 16);
    CHECK(programs.says("s.json: " + key + " has no effect"));
    digest_with(programs, key, "0");
    CHECK(programs.err.find("no effect") == std::string::npos);
  }
}

TEST_CASE("program format: a key that it does not know to be read is refused") {
  System system;
  system.nodes.resize(3);
  Scenario scenario;
  scenario.network.batch_us = 5;
  CHECK_THROWS_WITH(ProgramFormat(system, {}).check(scenario, reading::Place("s.json")),
                    "s.json: /network/batch_us: this is not simulated for programs");
}

}  // namespace quorate::sim::program::program_format_test
