// `log_lines`, with shell scripts as nodes.
#include <nlohmann/json.hpp>

#include "sim/harness/explain/headline_fixture.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"

namespace log_lines_test {

using Json = nlohmann::json;

constexpr const char* kRestart =
    R"({"fault": "crash", "kills": true, "node": "node-2", "at_ms": 100, "restart_after_ms": 1})";

struct Printers : Programs {
  // Each of two nodes runs the script with its number as $1, and then sleeps.
  void make(const std::string& script, const std::string& faults = "") {
    write("node.sh", script + "\nexec sleep 999\n");
    write("system.json", system.dump());
    write("s.json", R"({"about": "A test.", "faults": [)" + faults + "]}");
  }
  // Returns the name of the violated check, or "passed".
  std::string verdict(const std::string& script, const std::string& faults = "") {
    make(script, faults);
    const int code = run("$Q replay s.json --system system.json --json");
    REQUIRE_MESSAGE(code <= 1, out, err);
    result = Json::parse(out);
    return code == 0 ? "passed" : result.at("violations").at(0).at("check").get<std::string>();
  }
  void sweep(const std::string& script, const std::string& faults = "") {
    make(script, faults);
    const int code = run("$Q sweep s.json system.json --seeds 2 --jobs 1 --json");
    REQUIRE_MESSAGE((code == 0 || (code == 4 && says("(unmatched_pattern)"))), out, err);
    result = Json::parse(out);
  }
  bool is_untested(const std::string& what) const {
    return result.at("not_looked_at").dump().find(what) != std::string::npos;
  }

  Json system = Json::parse('{' + kKnocks + R"(, "nodes": 2, "run": "sh ./node.sh {id}",
      "log_lines": {"leads": "leads in {term}", "applied": "apply {index}: {entry}",
                    "files": "node-{id}*.txt"}})");
  Json result;
};

TEST_CASE_FIXTURE(Printers, "log lines: conflicts are found in both streams and in log files") {
  for (const std::string where : {"", " >&2", " >>node-$1.a.txt"}) {
    CAPTURE(where);
    CHECK(verdict("echo n$1 leads in 7" + where) == "always_one_leader");
    CHECK((says("n1 leads in 7") && says("n2 leads in 7")));
    CHECK(verdict("{ printf 'apply 3: '; echo x=$1; }" + where) == "always_applied_alike");
    CHECK((says("apply 3: x=1") && says("apply 3: x=2")));
  }
  CHECK(verdict("echo leads in 7 >other.txt") == "passed");
}

TEST_CASE_FIXTURE(Printers, "log lines: patterns do not see colours") {
  system["log_lines"]["leads"] = "leads in.*{term}";
  for (const std::string where : {"", " >>node-$1.txt"}) {
    CHECK(verdict(R"(printf 'leads in %s\033[0m\n' $1)" + where) == "passed");
    CHECK(verdict(R"(printf 'leads \033[1min\033[m 7\n')" + where) == "always_one_leader");
  }
}

TEST_CASE_FIXTURE(Printers, "log lines: an unmatched pattern is shown beside the nearest line") {
  system["log_lines"] = {{"applied", "leads term={index}"}};
  SUBCASE("from the run") {}
  SUBCASE("from the warm-up") { system["warm_up_ms"] = 100; }
  sweep(R"(echo new term; echo '{"msg":"Leads","term":7}'; echo ready)");
  const std::string line = R"({"msg":"Leads","term":7})";
  CHECK(result.at("warnings").at(0).at("text").get<std::string>().ends_with(line));
  CHECK((run("$Q replay s.json --system system.json") == 0 && says(line)));
}

TEST_CASE_FIXTURE(Printers, "log lines: the trace shows the lines of log files") {
  make("sleep 0.$1; echo n$1 leads in 7 >node-$1.txt");
  CHECK(run("$Q replay s.json --system system.json --trace") == 1);
  CHECK(says("node-1.txt| n1 leads in 7"));
  CHECK(says("node-2.txt| n2 leads in 7"));
}

TEST_CASE_FIXTURE(Printers, "log lines: a line outlasts the warm-up, and a crash of its node") {
  CHECK(verdict("[ $1 = 2 ] || sleep 0.2; mkdir once && echo leads in 7", kRestart) ==
        "always_one_leader");
  system["warm_up_ms"] = 100;
  CHECK(verdict("echo leads in 7") == "always_one_leader");
  CHECK(verdict("[ $1 = 2 ] || sleep 0.2; echo leads in 7 >node-$1.txt") == "always_one_leader");
}

TEST_CASE_FIXTURE(Printers, "log lines: a replay, a gap and a part of a line raise no alarm") {
  for (const std::string start : {"", "exec >>node-$1.txt 2>&1"}) {
    CAPTURE(start);
    CHECK(verdict(start + R"(
        echo leads in $1; echo apply 1: a; echo apply 9: z
        if [ $1 = 1 ]; then echo apply 2: whole; else printf 'apply 2: wh'; fi)",
                  kRestart) == "passed");
    CHECK(verdict(start + "\nprintf 'apply 1: a'; /bin/echo noise of $1") == "passed");
  }
  CHECK(verdict(R"(exec >node-$1.txt; printf 'apply 1: a'; sleep 0.1
                   printf '\n%9000s' ''; sleep 0.2; echo noise)",
                R"({"fault": "disk_full", "node": "node-2", "at_ms": 50, "for_ms": 150})") ==
        "passed");
}

TEST_CASE_FIXTURE(Printers, "log lines: long entries are compared in full") {
  CHECK(verdict(R"(printf "%$1s apply 1: %03000d\n" '' 5)") == "passed");
  CHECK(verdict(R"(printf "apply 1: %03000d\n" $1)") == "always_applied_alike");
}

TEST_CASE_FIXTURE(Printers, "log lines: each group and each role has a log of its own") {
  system["log_lines"] = {{"leads", "{group} leads in {term}"}};
  CHECK(verdict("echo shard-$1 leads in 7") == "passed");
  CHECK(verdict("echo shard-1 leads in 7") == "always_one_leader");
  system.merge_patch(
      Json::parse(R"({"nodes": 1, "clients_ask": "a", "roles": {"a": {}, "b": {}}})"));
  CHECK(verdict("echo shard-1 leads in 7") == "passed");
  system["log_lines"]["log"] = "common";
  CHECK(verdict("echo shard-1 leads in 7") == "always_one_leader");
  system["roles"]["b"]["log_lines"] = Json::object();
  CHECK(verdict("echo shard-1 leads in 7") == "passed");
}

TEST_CASE_FIXTURE(Printers, "log lines: faults aim at the highest term, unless `leader` is given") {
  const auto restarts = [this](const std::string& node) {
    return verdict("mkdir once || [ $1 != " + node + R"( ] || exit 1
                    [ $1 = 2 ] || sleep 0.05; echo leads in $1)",
                   R"({"fault": "crash", "kills": true, "node": "leader", "at_ms": 100,
                       "restart_after_ms": 1})") == "always_alive";
  };
  CHECK(restarts("2"));
  system["leader"] = "leads in 1";
  CHECK(restarts("1"));
}

TEST_CASE_FIXTURE(Printers, "log lines: a pass says what it has not compared") {
  system["log_lines"].erase("files");
  sweep("echo leads in $1");
  REQUIRE(result.at("warnings").size() == 1);
  CHECK(result["warnings"][0]["name"] == "unmatched_pattern");
  CHECK(says("nothing has matched log_lines.applied"));
  CHECK(!is_untested("log_lines"));
  CHECK(is_untested("(agree)"));
  system.merge_patch({{"log_lines", nullptr}, {"agree", "echo same"}});
  sweep("");
  CHECK((is_untested("log_lines.leads") && is_untested("log_lines.applied")));
  CHECK(!is_untested("(agree)"));
}

TEST_CASE_FIXTURE(Printers, "log lines: a path that matches no file on any node is named") {
  system["log_lines"] = {{"leads", "leads in {term}"}, {"files", {"a-{id}*.txt", "b-{id}.txt"}}};
  SUBCASE("in one role") {}
  SUBCASE("in two roles") {
    system.merge_patch(
        Json::parse(R"({"nodes": 1, "clients_ask": "a", "roles": {"a": {}, "b": {}}})"));
  }
  system["run"] = "sh ./node.sh {id} {address}";
  sweep("mkdir b-$1.txt; [ ${2##*.} = 1 ] || echo leads in 7 >a-$1.txt");
  std::vector<std::string> unmatched;
  for (const Json& warning : result.at("warnings"))
    if (warning.at("name") == "unmatched_pattern") unmatched.push_back(warning.at("text"));
  REQUIRE(unmatched.size() == 1);
  CHECK(unmatched[0].ends_with("/b-1.txt"));
}

TEST_CASE_FIXTURE(Printers, "log lines: a file that a start or a stop removes is not a snapshot") {
  system.erase("log_lines");
  sweep(": >probe; rm probe; : >pid; trap 'rm pid; exit 0' TERM; sleep 999 & wait",
        R"({"fault": "stop", "node": "node-2", "at_ms": 500, "restart_after_ms": 1})");
  CHECK(is_untested("snapshots"));
  sweep(": >old; sleep 0.5; rm old");
  CHECK(!is_untested("snapshots"));
}

TEST_CASE_FIXTURE(Printers, "log lines: after a snapshot in a new file, removal is untested") {
  system.erase("log_lines");
  sweep("sleep 0.5; echo state >snapshot-1; sync");
  CHECK(is_untested("the removal of old logs and snapshots: "));
  sweep(": >log-1; sleep 0.5; echo state >snapshot-1; sync; rm log-1");
  CHECK(!is_untested("the removal of old logs and snapshots: "));
}

TEST_CASE_FIXTURE(Printers, "log lines: they do not hide that the user's checks miss a drill") {
  system["nodes"] = 1;
  system["log_lines"].erase("leads");
  system["log_lines"].erase("files");
  sweep("[ -e entry ] || date +%s%N >entry; sync; echo apply 1: $(cat entry)");
  REQUIRE(result.at("warnings").size() == 1);
  CHECK(result["warnings"][0]["name"] == "missed_drill");
}

TEST_CASE_FIXTURE(Printers, "log lines: a wrong pattern is refused with its place") {
  system["log_lines"]["leads"] = "leads in {epoch}";
  make("");
  CHECK(run("$Q sweep system.json") == 2);
  CHECK(says("/log_lines/leads"));
}

TEST_CASE_FIXTURE(Printers, "log lines: a real run compares streams and log files, too") {
  if (!can_make_namespaces()) return;
  make("[ $1 = 1 ] || exec >node-2.txt; echo apply 1: $1");
  CHECK(run("$Q replay s.json --system system.json --real --tries 1 --json") == 1);
  CHECK(Json::parse(out).at("real").at("confirmed") == 1);
}

TEST_CASE_FIXTURE(Printers, "log lines: both lines have a row, however much lies between them") {
  make("sleep 0.0$1; echo n$1 leads in 7; for n in $(seq 99); do echo error $n; done");
  CHECK(run("$Q replay s.json system.json") == 1);
  CHECK(check_rows_of_headline(out) == 2);
}

}  // namespace log_lines_test
