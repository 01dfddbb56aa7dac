// The table of sabotage: no key, client or known failure lets a gross bug pass, and none makes a
// sound server fail. The rows are the bugs of saboteur.c. generated_systems_test.cc combines keys.
#include <nlohmann/json.hpp>
#include <span>

#include "sim/program/system/system_keys.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::sabotage_test {

using Json = nlohmann::json;

// With the checks that may catch each.
constexpr const char* kOfData =
    "always_linearizable always_keeps_writes always_test_passes always_one_log";
const std::map<std::string, std::string> kBugs{
    {"forgets", kOfData},
    {"skips_sync", kOfData},
    {"stale", kOfData},
    {"garbles", kOfData},
    {"segfaults", "always_alive"},
    {"child_segfaults", "always_alive"},
    {"aborts", "always_alive eventually_up"},
    {"aborts_at_sigterm", "always_alive"},
    {"exits_at_restart", "always_alive eventually_serves eventually_up"},
    {"never_serves_again", "eventually_serves always_answers_in_time"},
    {"fails_assertion", "always_assertions_hold"}};

// Only node 1 is asked, so further nodes do no harm.
constexpr const char* kSystem =
    R"({"nodes": 1, "run": "./saboteur serve BUG", "client": "resp://{address:1}:7000"})";
constexpr const char* kHttp = R"({"write": "PUT http://{address:1}:7000/text/{key}/{value}",
                                  "read": "GET http://{address:1}:7000/text/{key}/-"})";
// The last fault ends without an event, and after the last request.
constexpr const char* kScenario =
    R"({"about": "A stop and a power loss.", "recover_within_ms": 3000,
    "workload": {"clients": 2, "keys": 6, "writes": 12, "reads_percent": 50, "think_us": 40000},
    "reads_at_end": true, "faults": [
      {"at_ms": 200, "fault": "stop", "node": "node-1", "restart_after_ms": 5},
      {"at_ms": 500, "fault": "crash", "node": "node-1", "restart_after_ms": 5},
      {"at_ms": 900, "fault": "slow_disk", "node": "node-1", "for_ms": 5000, "by_us": 10}]})";
constexpr const char* kScenarioOfOldBug = R"({"about": "The clock jumps back.",
    "workload": {"writes": 3, "think_us": 40000},
    "faults": [{"at_ms": 10, "fault": "clock_step", "node": "node-1", "by_us": 50000000,
                "back": true}]})";

struct Column {
  std::string keys;         // that change the system
  std::string faults = {};  // that these keys need to have an effect
  // The bugs that can't be caught, with the reason that the summary must give.
  std::map<std::string, std::string> excused = {};
};

std::string action(int at_ms, const std::string& name) {
  return Json{{"at_ms", at_ms},
              {"fault", "action"},
              {"name", name},
              {"node", "node-1"},
              {"subject", "node-3"}}
      .dump();
}

const std::vector<Column> kColumns{
    {R"("about": "RESP, and no timer", "$schema": "system.schema.json")"},
    {R"("env": {"TIMER": "1"}, "env_file": ".env")"},
    {R"("env": {"OLD_BUG": "assertion"})"},
    {R"("env": {"OLD_BUG": "crash"})"},
    {R"("client": "./saboteur client {address:1}")"},
    {R"("client": {"headers": {"Authorization": "Bearer test"}})"},
    {R"("client": {"value": "/value", "read": "GET http://{address:1}:7000/json/{key}/-"})"},
    {R"("client": {"missing": [404, 500], "refused": [503], "confirmed": [202]})"},
    {R"("client": null, "test": "./saboteur test {address:1} {id}")"},
    {R"("finally": "true", "drills": "cut_off", "follow": "k[0-9]+")"},
    {R"("nodes": 3, "agree": "echo same", "agree_exactly": true)"},
    {R"("run": "sh -c '{here}/saboteur serve BUG; exit $?'")"},
    {R"("node-1": {"run": ["sleep 9999", "./saboteur serve BUG"]})"},
    // The excuse of a lost process ends with the node's next start.
    {R"("run": ["sleep 9999", "./saboteur serve BUG"])",
     R"({"at_ms": 1, "fault": "kill_process", "node": "node-1", "for_ms": 20})"},
    {R"("files": {"log": ""})"},
    {R"("project": ".", "hide": "log", "run": "cd . && ./saboteur serve BUG")"},
    {R"("choose": {"name": ["a", "b"]}, "env": {"NAME": "{name}"})"},
    {R"("setup": "touch log")"},
    {R"("init": "true")"},
    {R"("ready": "true")"},
    // What one role is excused for, another is not.
    {R"("clients_ask": "node", "roles": {"node": {"after": "helper"},
        "helper": {"nodes": 2, "run": "sleep 9999", "restarts": true, "may_lose": 1}})",
     R"({"at_ms": 50, "fault": "crash", "node": "helper-2"})"},
    {R"("nodes": 3, "may_lose": 1, "roles": {"node": {}})",
     R"({"at_ms": 50, "fault": "crash", "node": "node-2"})"},
    {R"("warm_up_ms": 100)"},
    {R"("nodes": 2, "start_apart_ms": 100)"},
    {R"("server": "{address}:7000", "client": "resp://{server}")"},
    {R"("client": {"confirmed_body": "value", "missing_body": ".*",
                   "write": "PUT http://{address:1}:7000/json/{key}/{value}"})"},
    {R"("recover_within_ms": 2000)"},
    {R"("client": null, "test": ["true {shared}", "./saboteur test {address:1} {id}"])"},
    {std::string(Programs::kMountsOfHost) + R"(, "run": "{here}/saboteur serve BUG", "user": "7",
        "workdir": "/app", "volumes": "/store", "tmpfs": "/run")"},
    {R"("hostname": "kv{id}", "secrets": {"a": "s.json"}, "env": {"A": "{secret:a}"})"},
    {R"("client_image": "./static", "client": "/saboteur client {address:1}")"},
    {R"("restarts": true)", "", {{"aborts_at_sigterm", "under `restarts`"}}},
    {R"("restarts": true, "ok_exits": [124])", "", {{"aborts_at_sigterm", "under `restarts`"}}},
    {R"("leader": "serves")"},
    {R"("log_lines": {"leads": "serves {term}", "files": "*"})"},
    {R"("failover_ms": 100)"},
    {R"("date": "2030-01-01")"},
    {R"("memory_mib": 64)"},
    {R"("max_calls": 1000000, "max_busy_ms": 60000, "allow": "no_effect")"},
    {R"("workload": "log", "promises": "keeps_writes")"},
    {R"("cas": true)"},
    {R"("deletes": true)"},
    {R"("promises": "keeps_writes")"},
    {R"("promises": "every_node_serves")"},
    {R"("nodes": 3, "promises": ["linearizable", "serves_without_minority"])",
     R"({"at_ms": 50, "fault": "crash", "node": "node-2"})"},
    {R"("nodes": 3, "promises": ["linearizable", "survives_damage", "serves_without_minority"])",
     R"({"at_ms": 50, "fault": "wipe_disk", "node": "node-2"},
        {"at_ms": 50, "fault": "crash", "node": "node-2", "restart_after_ms": 5})"},
    {R"("answers_within_ms": 500)"},
    {R"("max_clients": 1)"},
    {R"("max_writes": 30)"},
    {R"("max_value_bytes": 20)"},
    {R"("without": "pause")"},
    {R"("nodes": 3, "corrupts": true)"},
    {R"("fails_opens": true)"},
    {R"("fsync_keeps_name": false)"},
    {R"("nodes": 2, "spares": 1, "join": "sleep 9999", "actions": {"add": "true"},
        "refusals": "already a member")",
     action(10, "add")},
    {R"("nodes": 3, "rejoins": true, "actions": {"add": "true", "remove": "true"})",
     action(10, "remove") + ',' + action(100, "add")},
    {R"("upgrade": {"run": "./saboteur serve BUG"})",
     R"({"at_ms": 100, "fault": "upgrade", "node": "node-1", "restart_after_ms": 5})"}};

Json system_with(const Column& column) {
  Json system = Json::parse(kSystem);
  const Json keys = Json::parse('{' + column.keys + '}');
  if (keys.value("client", Json()).is_object()) system["client"] = Json::parse(kHttp);
  system.merge_patch(keys);
  return system;
}

class Table : public Programs {
 public:
  Table() {
    compile("saboteur", "tests/saboteur.c");
    make_root_for_host();
    run("mkdir static");
    compile("static/saboteur", "tests/saboteur.c", "-static");
    write("old.json", kScenarioOfOldBug);
  }

  // Tries each row. False: quorate refuses the column.
  bool holds(const Column& column, const std::string& how = "s.json --seeds 4") {
    const Json system = system_with(column);
    CAPTURE(system.dump());
    Json scenario = Json::parse(kScenario);
    for (const Json& fault : Json::parse('[' + column.faults + ']'))
      scenario["faults"].push_back(fault);
    if (system.contains("spares"))
      scenario["cluster"] = {{"nodes", system["nodes"].get<int>() + 1}, {"spares", 1}};
    write("s.json", scenario.dump());
    write(".env", "UNUSED=made-up\n");
    std::string options = how;
    run("rm -rf kept known; mkdir known");
    if (system.contains("/env/OLD_BUG"_json_pointer)) {
      if (sweep(system, "none", "old.json --seeds 1 --failures kept") == 2) return false;
      REQUIRE(run(R"(mv kept/* known && sed -i 's/"known": false/"known": true/' known/*)") == 0);
      options += " --failures kept";
    }
    const int of_sound = sweep(system, "none", options);
    if (of_sound == 2) return false;
    CHECK_MESSAGE(of_sound == 0, out, err);
    for (const auto& row : kBugs) {
      CAPTURE(row.first);
      const int code = sweep(system, row.first, options + " --json");
      if (column.excused.contains(row.first))
        CHECK((code == 0 && says(column.excused.at(row.first))));
      else
        CHECK_MESSAGE((code == 1 && is_caught_by(row.second)), code, err);
    }
    return true;
  }

 private:
  int sweep(const Json& system, const std::string& bug, const std::string& options) {
    std::string text = system.dump();
    for (std::size_t at = 0; (at = text.find(" BUG")) != text.npos;) text.replace(at, 4, ' ' + bug);
    write("system.json", text);
    // In a column with several nodes, only the first one serves.
    return run("rm -rf kept; cp -r known kept; $Q sweep --system system.json --jobs 1 " + options +
               " --allow idle_node");
  }

  bool is_caught_by(const std::string& checks) {
    for (const Json result = Json::parse(out); const Json& failure : result.at("failures")) {
      if (!failure.value("known", false) &&
          checks.find(failure.at("check").get<std::string>()) != checks.npos)
        return true;
      err += failure.at("check").dump() + failure.at("place").dump();
    }
    return false;
  }
};

TEST_CASE("sabotage: every key of a system file has a column") {
  const auto check = [](const auto& table, const std::string& within) {
    for (const auto& field : table.fields) {
      const Json::json_pointer key(within + std::string(field.key.key));
      const auto has_it = [&](const Column& column) { return system_with(column).contains(key); };
      CHECK_MESSAGE(std::ranges::any_of(kColumns, has_it), key.to_string());
    }
  };
  check(system_keys(), "/");
  check(http_client_keys(), "/client/");
}

TEST_CASE_FIXTURE(Table, "sabotage: each bug is caught in the plainest system" *
                             doctest::test_suite("smoke")) {
  CHECK_MESSAGE(holds(kColumns.front()), err);
}

TEST_CASE_FIXTURE(Table, "sabotage: each bug is caught in each other column") {
  for (const Column& column : std::span(kColumns).subspan(1))
    CHECK_MESSAGE(holds(column), column.keys, err);
}

TEST_CASE_FIXTURE(Table, "sabotage: by the default sweep" * doctest::test_suite("thorough")) {
  // The swarms would aim the other columns' faults at node 1, too, which has the only copy.
  for (const Column& column : kColumns)
    if (column.faults.empty()) CHECK_MESSAGE(holds(column, "--seeds 8"), column.keys, err);
}

}  // namespace quorate::sim::program::sabotage_test
