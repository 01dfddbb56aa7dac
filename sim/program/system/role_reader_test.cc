// Roles: how a file's are read, and which faults scenarios may list and draw for them.
#include "sim/program/system/role_reader.h"

#include <doctest/doctest.h>

#include "sim/harness/fault/pinned.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/program/system/scaled_swarms.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program::role_reader_test {

using Complaints = std::vector<std::pair<std::string, const char*>>;

System system_of(const std::string& roles, const std::string& top = R"("finally": "true")") {
  return read_system(
      reading::parse_json(R"({"run": "true", "roles": {)" + roles + "}, " + top + '}', "s"), "s",
      ".");
}

System shop() {
  return system_of(R"("db": {"without": ["power_loss", "disk_full"], "actions": {"vacuum": "true"}},
      "log": {"nodes": 10, "spares": 1, "may_lose": 2, "leader": "leads",
              "actions": {"add": "true", "remove": "true"}},
      "cache": {"nodes": 2, "without": ["crash", "partition"]},
      "api": {"nodes": 2, "upgrade": {"run": "true 2"}})",
                   R"("clients_ask": "api", "client": "resp://api:1", "corrupts": true,
                      "promises": ["linearizable", "survives_damage"])");
}

TEST_CASE("roles: placeholders count within the role, unless they name another") {
  const System system = system_of(R"("db": {"nodes": 2}, "one": {}, "api": {"nodes": 2, "run":
      "true {id} {address} {address:1} {address:db-2} {address:one} {addresses} {addresses( ):db}",
      "setup": "true {each(;):db:db-{id}={address}} {each:http://api-{id}} {addresses(x)}"})",
                                  R"("clients_ask": "db", "test": "true {address} {addresses}")");
  using Texts = std::vector<std::string>;
  CHECK(system.name_of(5) == "api-2");
  CHECK(system.nodes[4].run[0].words == Texts{"true", "2", "127.0.1.5", "127.0.1.4", "127.0.1.2",
                                              "127.0.1.3", "127.0.1.4,127.0.1.5", "127.0.1.1",
                                              "127.0.1.2"});
  CHECK(system.nodes[4].setup[0].words == Texts{"true", "db-1=127.0.1.1;db-2=127.0.1.2",
                                                "http://api-1,http://api-2", "{addresses(x)}"});
  CHECK(system.tests.at(0).words == Texts{"true", "127.0.1.1", "127.0.1.1,127.0.1.2"});
  CHECK(to_text(shop().nodes[15].server) == "127.0.1.16:1");
}

TEST_CASE("roles: keys at the top are defaults, and files add up") {
  const System system = system_of(
      R"("a": {}, "b": {"nodes": 1, "restarts": false, "without": [],
      "files": {"y": ""}, "node-1": {"run": "false"}})",
      R"("nodes": 2, "restarts": true, "without": "pause", "files": {"x": ""}, "finally": "true")");
  REQUIRE(system.nodes.size() == 3);
  CHECK(system.settings_of(NodeId(2)).restarts);
  CHECK(!system.settings_of(NodeId(3)).restarts);
  CHECK(exposed_to(system.roles, FaultKind::pause) == bit(NodeId(3)));
  CHECK(system.nodes[2].files.size() == 2);
  CHECK(system.nodes[2].run[0].words[0] == "false");
}

TEST_CASE("roles: a mistake is named with its place") {
  for (const auto& row : Complaints{
           {"", "/roles: there must be at least one role"},
           {R"("a": {"after": "b"}, "b": {"after": "c"}, "c": {"after": "b"})",
            "start: b after c after b"},
           {R"("queue": {}, "b": {"after": "queu"})", R"(/b/after: there is no role "queu"; did)"},
           {R"("a": {"nodes": 9}, "b": {"nodes": 8})", "/roles/b: this makes 17 machines"},
           {R"("a": {"nodes": {"min": 1, "max": 2}})", "/roles/a/nodes: must be a whole number"},
           {R"("../a": {})", "a role's name is a host name"},
           {R"("a-1": {})", "would be ambiguous"},
           {R"("a": {"node-2": {}})", "/roles/a/node-2: there is no such node"},
           {R"("a": {"cas": true})", "/roles/a/cas: there is no such key"},
           {R"("a": {"leader": "("})", "/roles/a/leader: this is not a valid"},
           {R"("a": {"run": "false"})", "/run: this has no effect"},
           {R"("a": {"agree": "true"})", "/a/agree: this takes two"},
           {R"("a": {"without": "client_pause"})", "applies to no role"},
           {R"("a": {"may_lose": 1})", "/a/may_lose: must be at most 0"},
           {R"("a": {"nodes": 2, "may_lose": 1, "without": "crash"})", "this has no effect"},
           {R"("a": {"nodes": 2, "init": "true {address:a}"})", "write {address:a-1}"},
           {R"("a": {"init": "true {address:2}"})", "(machines: a-1)"},
           {R"("a": {"init": "true {each:b:{id}}"})", R"(there is no role "b")"}})
    CHECK_THROWS_WITH(system_of(row.first), doctest::Contains(row.second));
  for (const auto& row :
       Complaints{{R"("test": "true {node}")", R"("clients_ask" is missing)"},
                  {R"("clients_ask": "c")", "/clients_ask: there is no role"},
                  {R"("test": "true", "promises": "survives_minority")", "no role has a minority"},
                  {R"("node-1": {})", "/node-1: this belongs within a role"}})
    CHECK_THROWS_WITH(system_of(R"("a": {}, "b": {})", row.first), doctest::Contains(row.second));
}

TEST_CASE("roles: a listed fault must suit the roles that it names") {
  const System system = shop();
  const ProgramFormat format(system, {});
  for (const auto& row : Complaints{
           {R"("crash", "node": "node-1")", "(nodes: leader, db-1, log-1,"},
           {R"("crash", "node": "log")", "one machine, such as log-1"},
           {R"("crash", "node": "cache-1")", R"(/node: not for the role "cache")"},
           {R"("crash", "node": "db-leader")", "has no key `leader`"},
           {R"("upgrade", "node": "db-1")", "it has no `upgrade`"},
           {R"("partition", "for_ms": 1, "node": "api", "peer": "cache")", "/peer: not for"},
           {R"("cut", "node": "api", "peer": "api-1")", "a link has two ends"},
           {R"("action", "name": "add", "node": "db-1")", R"(has no action "add")"},
           {R"("action", "name": "add", "node": "log-10", "subject": "db-1")", "/subject: "}}) {
    const std::string text =
        R"({"about": "A.", "faults": [{"at_ms": 1, "fault": )" + row.first + "}]}";
    CHECK_THROWS_WITH(read_scenario(format, text, "s"), doctest::Contains(row.second));
  }
}

TEST_CASE("roles: the swarms draw only what a scenario may list, within roles and between them") {
  const System system = shop();
  const ProgramFormat format(system, [](const std::string&) {});
  std::set<std::string> seen;
  for (const Swarm& swarm : scaled_swarms(system, format)) {
    const Scenario scenario = read_scenario(format, swarm.text, swarm.name);
    for (std::uint64_t seed = 0; seed < (swarm.name == "union_swarm" ? 200 : 20); ++seed) {
      Scenario drawn = pinned(scenario, seed);
      for (FaultEntry& fault : drawn.faults) fault.part = {};  // only the store has this key
      const std::string text = write_scenario(format, drawn);
      CAPTURE(text);
      for (const FaultEntry& fault : read_scenario(format, text, swarm.name).faults) {
        seen.insert(std::string(row_of(fault.fault).word) + ' ' + fault.node + ' ' + fault.peer);
        if (fault.fault != FaultKind::crash) continue;
        if (fault.node == "db-1") CHECK(fault.kills);
        if (!fault.restart_after_ms) CHECK(fault.node.starts_with("log-"));
      }
    }
  }
  for (const std::string one : {"partition api log", "partition log-leader log", "crash log-10 ",
                                "upgrade api-2 ", "action db-1 ", "disk_full writer "})
    CHECK_MESSAGE(seen.contains(one), one);
}

}  // namespace quorate::sim::program::role_reader_test
