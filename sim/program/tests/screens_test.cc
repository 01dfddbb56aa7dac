// The short report and the warnings of a sweep, as a user meets them.
#include <nlohmann/json.hpp>

#include "reports/text/screen.h"
#include "sim/harness/explain/headline_fixture.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::screens_test {

struct Screens : Programs {
  // Checks that the sweep fails on one screen, with `cause` at its top and in its last line.
  void check_screen(const std::string& arguments, const std::string& cause) {
    REQUIRE_MESSAGE(run("$Q sweep --jobs 1 " + arguments) == 1, out, err);
    const std::string screen = out;
    CAPTURE(screen);
    const std::deque<std::string> lines = split_lines(screen);
    CHECK(lines.size() <= reports::kScreenLines);
    CHECK(contains_any(lines.at(1), {cause}));
    CHECK(contains_any(lines.back(), {cause}));
    for (const std::string& line : lines)
      CHECK((line.size() <= reports::kScreenColumns ||
             starts_with_any(line, {"replay", "shrink", "VIOLATED"})));
    CHECK(run(between(screen, "\nreplay ")) == 1);
    CHECK(split_lines(out).at(1) == lines[1]);
  }
};

constexpr const char* kOneRun = "s.json --system system.json --seeds 1";

TEST_CASE_FIXTURE(Screens, "screens: a failure of the store, and its full report on request") {
  check_screen("general_swarm --mistake skips_crc", "follower-1 wrote");
  const std::string replay = "$Q replay general_swarm --seed 3 --mistake skips_crc";
  CHECK(run(replay + " --details") == 1);
  const std::string full = out;
  CHECK(split_lines(full).size() > reports::kScreenLines);
  CHECK(run("QUORATE_DETAILS=1 " + replay) == 1);
  CHECK(out == full);
}

TEST_CASE_FIXTURE(Screens, "screens: a crash") {
  make_server("", "*(volatile int*)0 = 1");
  write_scenario("");
  check_screen(kOneRun, "Segmentation fault");
}

TEST_CASE_FIXTURE(Screens, "screens: an answer that the client can't read is the cause") {
  make_server(R"(const int is_restart = open("began", O_CREAT | O_EXCL, 0644) < 0;)",
              R"(if (is_restart) answer = ":1\r\n")", R"(, "recover_within_ms": 1000)");
  write_scenario(
      R"({"at_ms": 30, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
  check_screen(kOneRun, "is answered with an integer");
}

TEST_CASE_FIXTURE(Screens, "screens: a refused bind is the cause, unless a later one succeeds") {
  const std::string no_reuse = "\n#define setsockopt(...)\n";
  make_server(no_reuse, "", R"(, "recover_within_ms": 1000)");
  write_scenario(
      R"({"at_ms": 30, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
  check_screen(kOneRun, "can't bind to port 6379");

  make_server(no_reuse + "#define bind(...) while (bind(__VA_ARGS__)) sleep(1)\n", "",
              R"(, "recover_within_ms": 70000)");
  CHECK(run("$Q replay s.json --system system.json --json --trace") == 0);
  CHECK(says("can't bind"));
  CHECK_FALSE(contains_any(out, {"refused_bind"}));
}

TEST_CASE_FIXTURE(Screens, "screens: a replica that lacks a value, and the error that says why" *
                               Needs{"/usr/bin/python3"}) {
  write("pair.py", R"(import http.client, http.server, sys
values = {}
class Handler(http.server.BaseHTTPRequestHandler):
    def end(self, status, body=b""):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)
    def keep(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
    def do_GET(self): self.end(200, values.get(self.path, b""))
    def do_POST(self): self.keep(); self.end(200)
    def do_PUT(self):
        if sys.argv[1] == "2": return self.end(403)
        self.keep()
        try:
            backup = http.client.HTTPConnection("node-2", timeout=0.05)
            backup.request("POST", self.path, values[self.path])
            backup.getresponse()
        except OSError: print("cannot reach the backup", flush=True)
        self.end(200)
http.server.HTTPServer(("", 80), Handler).serve_forever())");
  write("system.json", R"({"nodes": 2, "run": "/usr/bin/python3 ./pair.py {id}", "without": "crash",
    "warm_up_ms": 200, "max_value_bytes": 16, "promises": ["keeps_writes", "replicas_agree"],
    "client": {"write": "PUT http://{address}/{key} {value}", "read": "GET http://{address}/{key}",
               "refused": [403]}})");
  write("s.json", R"({"workload": {"writes": 10, "think_ms": 50}, "faults": [
    {"fault": "black_hole", "node": "node-1", "peer": "node-2", "at_ms": 200, "for_ms": 600}]})");
  REQUIRE(run("$Q sweep s.json --system system.json --jobs 1 --seeds 10") == 1);
  CAPTURE(out);
  for (const char* part : {"python3| cannot reach the backup", "(asked node-1)",
                           "node-1  up  received c1.", " not seen in its traffic"})
    CHECK(says(part));
  CHECK_FALSE(contains_any(out, {"  connection", "only a part", "the limit is"}));
}

TEST_CASE_FIXTURE(Screens, "screens: a pass with few runs offers a sweep of the next seeds") {
  write("store.c", std::string(kStore) + "int main(void) { serve(); }");
  compile("store", "store.c");
  write("system.json", R"({"run": "./store", "client": "resp://{address}:6379", "nodes": 1,
                           "without": "crash"})");
  write("s.json", R"({"about": "A test.", "reads_at_end": true,
                      "random_faults": {"pause": {"chance_percent": 100, "for_ms": 1}}})");
  for (const std::string enough : {"s.json --seeds 100", "calm --seeds 3"}) {
    REQUIRE(run("$Q sweep --system system.json --jobs 1 " + enough) == 0);
    CHECK_FALSE(contains_any(out, {"few runs"}));
  }
  REQUIRE(run("$Q sweep s.json --system system.json --jobs 1 --seeds 3") == 0);
  std::string command = between(out, "for rarer bugs: ");
  run("for n in 1 2; do $Q sweep s.json --system system.json --seeds 3 --shard $n/2 --results r; "
      "done >shards; $Q merge r");
  CHECK(between(out, "for rarer bugs: ") == command);
  const std::string time = "--for 30m";
  REQUIRE(says(time));
  REQUIRE(run(command.replace(command.find(time), time.size(), "--seeds 1 --json")) == 0);
  const nlohmann::json result = nlohmann::json::parse(out);
  CHECK(result.at("first_seed") == 3);
  CHECK(result.at("runs") == 1);
}

TEST_CASE_FIXTURE(Screens, "screens: a warning survives a merge, and can be allowed or denied") {
  write("store.c", kStore + std::string("int main(void) { serve(); }"));
  compile("store", "store.c");
  const std::string system = R"({"run": "./store", "client": "resp://{address}:6379", "nodes": 1,
      "without": "crash", "max_value_bytes": 16,
      "log_lines": {"leads": "leads in {term}", "files": "no.log"})";
  write("system.json", system + '}');
  const std::string sweep = "$Q sweep system.json calm late_threads --seeds 2 --jobs 1 ";
  for (const char* shard : {"1/2", "2/2"})
    REQUIRE(run(sweep + "--results r --shard " + shard) == 0);
  REQUIRE(run("$Q merge r --json") == 0);
  const nlohmann::json warnings = nlohmann::json::parse(out).at("warnings");
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].at("name") == "unmatched_pattern");
  CHECK(run("$Q merge r --deny no_effect,unmatched_pattern") == 5);
  CHECK(run("$Q merge --deny all --allow unmatched_pattern r") == 0);
  CHECK(run("$Q merge r --deny unmatched") == 2);
  CHECK(run(sweep + "--shard 1/2 --deny all") == 2);

  write("system.json", system + R"(, "allow": ["unmatched_pattern"]})");
  CHECK(run(sweep + "--deny all --results allowed") == 0);
  CHECK(run("$Q merge allowed --deny all") == 0);
  CHECK(run("$Q merge allowed --deny unmatched_pattern") == 5);
}

struct Sabotaged : Programs {
  Sabotaged() { compile("saboteur", "tests/saboteur.c"); }

  int sweep(const std::string& bug, const std::string& arguments) {
    write("system.json", R"({"nodes": 1, "client": "resp://{address}:7000", "max_value_bytes": 16,
        "max_writes": 200, "run": "./saboteur serve )" +
                             bug + "\"}");
    return run("$Q sweep system.json --jobs 1 " + arguments);
  }
};

TEST_CASE_FIXTURE(Sabotaged, "screens: each event of a headline has a row, also in a long run") {
  int events = 0;
  for (const char* const bug : {"forgets", "skips_sync", "stale", "garbles"})
    for (const std::string swarm : {"power_cuts", "crashes", "composed"})
      if (sweep(bug, swarm + " --seeds 5 --no-shrink") == 1) events += check_rows_of_headline(out);
  CHECK(events > 12);
}

TEST_CASE_FIXTURE(Sabotaged,
                  "screens: one missing sync is one failure, and is called a lost write") {
  CHECK(sweep("skips_sync", "power_cuts crashes --seeds 15 --keep-going --no-shrink") == 1);
  CHECK_MESSAGE(out.ends_with(": a lost write (not synced)\n"), out);
  write("s.json", R"({"workload": {"writes": 30, "keys": 20, "reads_percent": 30, "think_ms": 20},
      "tests_recovery": true, "reads_at_end": true, "faults": [{"fault": "crash", "node": "node-1",
      "at_ms": 2000, "restart_after_ms": 10, "survives_percent": 80}]})");
  CHECK(sweep("skips_sync", "s.json --seeds 30 --failures saved") == 1);
  run("ls saved | wc -l");
  CHECK(out == "1\n");
}

}  // namespace quorate::sim::program::screens_test
