// The keys of a system file: what the reader makes of their table, and what is generated from it.
#include "sim/program/system/system_keys.h"

#include <algorithm>
#include <map>

#include "sim/harness/scenario/schema_fixture.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program::system_keys_test {

using namespace reading;

System system_of(const std::string& keys) {
  return read_system(parse_json('{' + keys + '}', "s"), "s", ".");
}

std::string without_links(const KeyShape& key) {
  std::string about(key.use.about);
  for (std::size_t at = 0; (at = about.find("](")) != about.npos;) {
    about.erase(at, about.find(')', at) + 1 - at);
    about.erase(about.rfind('[', at), 1);
  }
  return about;
}

std::string rows_of(const Shape& object, const auto& keys) {
  std::string rows;
  for (const KeyShape& key : keys) {
    const JsonList* const items = key.by_default.list();
    rows += "| `" + std::string(key.key) + "` | ";
    if (has_default(key, object) || (items != nullptr && !items->empty()))
      rows += '`' + json_line(key.by_default) + "` ";
    rows += "| " + std::string(key.use.about);
    if (key.shape.kind == ShapeKind::whole || key.shape.kind == ShapeKind::range)
      rows += " (" + std::to_string(key.shape.limits.min) + " to " +
              reports::grouped(static_cast<std::uint64_t>(key.shape.limits.max)) + ')';
    rows += " |\n";
  }
  return rows;
}

// Divides the keys among the manual's tables, which are named by their first column.
std::map<std::string, std::vector<KeyShape>> tables_of(const Shape& system) {
  const Words main_keys{"run",   "nodes",       "client",   "server",
                        "ready", "failover_ms", "promises", "without"};
  const std::map<std::string_view, std::string> begun_by{
      {"files", "starting the nodes"},           {"restarts", "exits and leaders"},
      {"recover_within_ms", "times and limits"}, {"project", "files and images"},
      {"test", "checks and requests"},           {"corrupts", "faults and actions"},
      {"clients_ask", "roles, and the rest"}};
  std::map<std::string, std::vector<KeyShape>> tables;
  std::string table;
  for (const KeyShape& key : system.keys) {
    if (begun_by.contains(key.key)) table = begun_by.at(key.key);
    tables[std::ranges::count(main_keys, key.key) > 0 ? "main keys" : table].push_back(key);
  }
  return tables;
}

TEST_CASE("system keys: the schema and the tables of the manual are up to date") {
  check_generated(
      "scenarios/schema/system.schema.json",
      SchemaWriter(without_links)
          .text(system_shape(), "A quorate system file", "sim/program/system/system_keys.cc"));
  const std::string page = "sim/docs/reference/programs.md",
                    rest = " | default | meaning |\n|---|---|---|\n";
  const Shape system = shape_of(system_keys()), client = shape_of(http_client_keys());
  for (const auto& [name, keys] : tables_of(system))
    check_table(page, "| " + name + rest, rows_of(system, keys));
  check_table(page, "| key of `client`" + rest, rows_of(client, client.keys));
}

TEST_CASE("system keys: each refuses values of the wrong type, and numbers beyond its limits") {
  for (const KeyShape& key : system_shape().keys) {
    if (key.shape.kind == ShapeKind::any) continue;
    const std::string name(key.key), place = "s: /" + name;
    for (const std::string& value : std::vector<std::string>{
             "null", "[null]", R"({"run": null})", std::to_string(key.shape.limits.min - 1),
             std::to_string(static_cast<std::uint64_t>(key.shape.limits.max) + 1)})
      CHECK_THROWS_WITH(system_of('"' + name + "\": " + value), doctest::Contains(place.c_str()));
  }
}

TEST_CASE("system keys: a mistake is named with its place") {
  const std::string http = R"("client": {"read": "GET http://node-1/{key}",
                                         "write": "PUT http://node-1/{key} {value}", )";
  for (const auto& [keys, complaint] : std::vector<std::pair<std::string, const char*>>{
           {R"("restart": true)", R"(/restart: there is no such key; did you mean "restarts"?)"},
           {R"("nodes": 1)", R"(the key "client" is missing)"},
           {R"("setup": 1)", "/setup: must be a text or a list, not the number 1"},
           {R"("node-4": {})", "/node-4: there is no such node: the last is node-3"},
           {R"("node-1": {"cas": true})", "/node-1/cas: there is no such key"},
           {R"("spares": 14)", "/spares: must be from 0 to 13, not 14"},
           {R"("actions": {"a": {}})", "/actions/a/request: must be given"},
           {R"("test": "true", "max_writes": 5)", R"(/max_writes: this needs a "client")"},
           {http + R"("missing": [40]})", "/client/missing/0: must be from 200 to 599"},
           {http + R"("refused": [302], "confirmed": [302]})", "302 is also in"},
           {http + R"("headers": {"A:": "b"}})", "not the name of a header"},
           {http + R"("headers": {"A": "b\r\nC: d"}})", "/client/headers/A: must be one line"},
           {http + R"("headers": {"Content-length": "1"}})", "omit this header"}}) {
    const std::string all = R"("run": "true", )" + keys, words = complaint;
    CHECK_THROWS_WITH(system_of(all), doctest::Contains(words.c_str()));
  }
}

TEST_CASE("system keys: a file may have a schema and any comment, and overrides its workload") {
  const std::string keys = R"("$schema": "system.schema.json", "about": ["Two", "lines."],
      "run": "true", "client": "true", "workload": "log")";
  CHECK(system_of(keys).max_clients == 8);
  CHECK(system_of(keys + R"(, "max_clients": 4)").max_clients == 4);
}

TEST_CASE("system keys: only a node's name or address ends the sharing of 127.0.0.1") {
  const auto with = [](const std::string& words) {
    return system_of(R"("client": "resp://127.0.0.1:1", "run": "true )" + words + '"');
  };
  for (const std::string words : {"--node-id {id}", "--cluster-node-timeout 5", "/opt/node-20/x"})
    CHECK_MESSAGE(with(words).shares_localhost, words);
  for (const std::string words :
       {"{address}", "node-{id}", "--peer=node-2:80", "node-$i", "node-"}) {
    CHECK_MESSAGE(!with(words).shares_localhost, words);
    CHECK(with(words).hints.size() == 1);
  }
}

TEST_CASE("system keys: a path below /tmp that a node may not see gets a hint") {
  const auto hints_of = [](const std::string& keys) {
    const std::string file = R"({"client": "resp://127.0.0.1:1", )" + keys + '}';
    return read_system(parse_json(file, "s"), "s", "/usr").hints.size();
  };
  CHECK(hints_of(R"("run": "sh -c 'ls /tmp/.'")") == 1);
  CHECK(hints_of(R"("run": "true", "env": {"PATH": "/tmp/.:/bin"})") == 1);
  CHECK(hints_of(R"("run": "sh -c 'touch /tmp/no/such/file'")") == 0);
}

}  // namespace quorate::sim::program::system_keys_test
