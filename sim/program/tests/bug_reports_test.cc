// --report: what a maintainer gets, and the script that needs no quorate.
#include "sim/program/tests/programs_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"

namespace quorate::sim::program::bug_reports_test {

constexpr const char* kPowerLoss =
    R"({"fault": "crash", "node": "node-1", "at_ms": 100, "restart_after_ms": 1})";

// A store over HTTP, which leaves its log in a buffer.
constexpr const char* kLogServer = R"(import http.server, os
log = open("log", "a")
values = dict(line.split() for line in open("log"))
class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text=""):
        self.send_response(status); self.send_header("Content-Length", len(text))
        self.end_headers(); self.wfile.write(text.encode())
    def do_GET(self):
        self.answer(200, values[self.path]) if self.path in values else self.answer(404)
    def do_PUT(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"])).decode()
        print(self.path, values[self.path], file=log); self.answer(200)
http.server.HTTPServer(("", 8080), Handler).serve_forever()
)";

class BugReports : public Programs {
 public:
  static bool can_run_scripts() {
    return has_system_tools({"ip", "strace", "pkill"}) && can_make_namespaces();
  }
  void report(const std::string& system = "system.json") {
    REQUIRE(run("$Q replay s.json --system " + system + " --report bug.md --tries 1") == 1);
    REQUIRE_MESSAGE(!text_of("bug.repro.sh").empty(), out);
  }
  bool reports(const std::string& part) const {
    const std::string text = text_of("bug.md");
    if (text.find(part) == text.npos) MESSAGE(text);
    return text.find(part) != text.npos;
  }
  // Requires a fault, since only then the script has a control. quorate has tried that control,
  // which takes seconds to see that nothing happens.
  bool script_shows_it() {
    return (!is_thorough() || run("bash bug.repro.sh control") == 0) &&
           run("bash bug.repro.sh") == 1;
  }
  bool needs_root() const {
    return text_of("bug.repro.sh").find("NEEDS ROOT") != std::string::npos;
  }
  // It syncs each write, but not what it finds at a start.
  void make_store() {
    make_server(R"(const int file = open("values", O_RDWR | O_CREAT, 0600);)",
                R"(char verb[9], key[40], value[60] = "", text[80];
        sscanf(in, "*%*d $%*d %s $%*d %s $%*d %s", verb, key, value);
        const int at = 60 * (*key == 'k' ? atoi(key + 1) + 2 : *key == 'm');
        if (*verb == 'G') pread(file, value, 59, at),
          sprintf(answer = text, *value ? "$%zu\r\n%s\r\n" : "$-1\r\n", strlen(value), value);
        else pwrite(file, value, 60, at), fsync(file))",
                R"(, "warm_up_ms": 10)");
  }
};

TEST_CASE_FIXTURE(
    BugReports, "bug reports: a script kills a start between two calls, and its text stays text") {
  if (!can_run_scripts()) return;
  make_server(R"c(fclose(fopen("/tmp/quorate_test_of_scripts", "w"));
      if (access("a", F_OK) == 0 && access("b", F_OK) != 0)
        return puts("error: it's $(touch pwned) `touch pwned` \033 half"), 3;
      fsync(creat("a", 0600)), fsync(creat("b", 0600));)c",
              "", R"j(, "files": {"x.conf": ["$(touch pwned)", "dir {data}/x", "EOF"]})j");
  write_scenario(R"({"fault": "crash", "kills": true, "node": "node-1", "after": {"did": "sync"},
      "restart_after_ms": 1})");
  report();
  CHECK(text_of("bug.md").starts_with("# `node` crashes, or does not start\n\nSeen with real"));
  CHECK((reports("    bash bug.repro.sh\n") && reports("shown the failure in 1 of 1 run")));
  CHECK((reports("node.c <==\n    #define _GNU_SOURCE") && reports("    dir /data/x\n")));
  CHECK(run("grep pwned bug.md | grep -v '^    '") == 1);
  CHECK((script_shows_it() && !needs_root() && says("it's $(touch pwned)")));
  CHECK(run("test ! -e pwned -a ! -e /tmp/quorate_test_of_scripts") == 0);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a kill replaces a power loss where it is enough") {
  const bool has_clients = has_system_tools({"curl", "python3"});
  if (!can_run_scripts() || !has_clients) return;
  write("server.py", kLogServer);
  write("system.json", R"({"nodes": 1, "run": "/usr/bin/python3 ./server.py", "warm_up_ms": 100,
      "promises": "keeps_writes", "recover_within_ms": 2000, "client": {
      "write": "PUT http://{address}:8080/{key} {value}",
      "read": "GET http://{address}:8080/{key}"}})");
  write("s.json", R"({"about": "A test.", "workload": {"writes": 2, "value_bytes": 500},
      "faults": [)" + std::string(kPowerLoss) +
                      "]}");
  report();
  CHECK((reports("# `server.py` loses or changes a confirmed write") && reports(". kill node-1")));
  CHECK(
      (reports("c1.0[+496 dots]\", and gets \"200 \"") && reports("    import http.server, os\n")));
  CHECK((script_shows_it() && !needs_root()));
  CHECK(run("sed -i 's/file=log/&, flush=True/' server.py; bash bug.repro.sh") == 0);
  // The promise allows that a write shows late.
  CHECK(run("sed -i 's/os$/os, time; began = time.time()/; s/path in values/& and time.time() > "
            "began + 1/' "
            "server.py; bash bug.repro.sh") == 0);
  if (is_thorough())
    CHECK(run("sed -i 's/began + 1/began + 5/' server.py; WAIT=600 bash bug.repro.sh") == 0);
  CHECK((run("WAIT=1m bash bug.repro.sh") == 2 && says("seconds")));
  CHECK((run("HERE=nowhere bash bug.repro.sh") == 2 && says("server.py")));
}

TEST_CASE_FIXTURE(BugReports,
                  "bug reports: a stale read that repeats its client's read is a step") {
  const bool has_clients = has_system_tools({"curl", "python3"});
  if (!can_run_scripts() || !has_clients) return;
  // After a miss, the next read of that key misses too.
  write("server.py", kLogServer);
  REQUIRE(run("sed -i 's/^class/missed = set()\\n&/; s/def do_GET(self):/&\\n"
              "        if self.path in missed and self.path in values:"
              " missed.clear(); return self.answer(404)\\n"
              "        if self.path not in values: missed.add(self.path)/' server.py") == 0);
  write("system.json", R"({"nodes": 1, "run": "/usr/bin/python3 ./server.py", "warm_up_ms": 100,
      "client": {"write": "PUT http://{address}:8080/{key} {value}",
                 "read": "GET http://{address}:8080/{key}"}})");
  write("swarm.json", R"({"about": "A test.", "workload":
      {"clients": 3, "keys": 1, "writes": 1, "reads_percent": 80, "think_ms": 10}})");
  REQUIRE(run("$Q sweep swarm.json system.json --seeds 50 --jobs 1 --no-shrink --failures kept") ==
          1);
  run("cp kept/always_linearizable* s.json");
  report();
  run(R"(grep -E '^    [0-9]+\. client' bug.md | grep -oE 'write|404' | xargs)");
  CHECK(says("404 write 404"));
  CHECK(run("bash bug.repro.sh") == 1);
  CHECK(run("sed -i '/missed.clear/d' server.py; bash bug.repro.sh") == 0);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a script tells an outage from an exit and a recovery") {
  if (!can_run_scripts()) return;
  const auto make = [this](const std::string& at_restart, const std::string& on_request) {
    make_server(R"(const int is_new = access("a", F_OK); creat("a", 0600); if (!is_new) )" +
                    at_restart + ';',
                on_request, R"(, "promises": [], "recover_within_ms": 500, "failover_ms": 50)");
  };
  make("", R"(if (!is_new) answer = "-ERR locked\r\n")");
  write_scenario(R"({"fault": "crash", "kills": true, "node": "node-1", "at_ms": 25,
      "restart_after_ms": 1})");
  report();
  CHECK(script_shows_it());
  make("return 1", "");
  CHECK((run("bash bug.repro.sh") == 2 && says("Something else is wrong.")));
  make("", "");
  CHECK(run("bash bug.repro.sh") == 0);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a cycle's script passes a serializable server") {
  if (!can_run_scripts() || !has_system_tools({"python3"})) return;
  // A read misses the previous transaction's appends, unless its own transaction appends there too.
  write("server.py", R"(import collections, socket
lists, before = collections.defaultdict(list), {}
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as client:
        words, answer, sizes = client.makefile().readline().split(), ["ok"], {}
        own = {words[at + 1] for at, word in enumerate(words) if word == "append"}
        for at, word in enumerate(words):
            if word not in ("read", "append"): continue
            key = words[at + 1]
            if word == "append":
                sizes.setdefault(key, len(lists[key])); lists[key].append(words[at + 2])
            else:
                answer.append(",".join(lists[key][:None if key in own else before.get(key)]) or "-")
        before = sizes
        client.sendall(" ".join(answer).encode() + b"\n")
)");
  write("client.sh", R"(while read -r line; do
      { echo "$line" >&3; read -r answer <&3; echo "$answer"; } 3<>/dev/tcp/$1/7000 || echo fail
      done)");
  write("system.json", R"({"nodes": 1, "run": "/usr/bin/python3 ./server.py", "warm_up_ms": 500,
      "client": "bash ./client.sh {node}", "workload": "transactions"})");
  write("swarm.json", R"({"about": "A test.", "workload": {"clients": 2, "writes": 30}})");
  REQUIRE(run("$Q sweep swarm.json system.json --seeds 10 --jobs 1 --no-shrink --failures kept") ==
          1);
  run("cp $(ls kept/always_isolated* | head -n 1) s.json");
  report();
  CHECK((reports("rw: ") && run("bash bug.repro.sh") == 1));
  CHECK(run("sed -i 's/before = sizes/pass/' server.py; bash bug.repro.sh") == 0);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: without faults, a check gets all steps before it") {
  if (!can_run_scripts()) return;
  write("put.sh", "exec 3<>/dev/tcp/$1/6379 && echo put >&3 && read -r _ <&3 && echo >>$2/n; true");
  write("audit.sh", R"(exec 3<>/dev/tcp/$1/6379; echo get >&3; read -r count <&3
      (( count > 1 && count == $(wc -l <$2/n) )))");
  const auto make = [this](const std::string& step) {
    make_server("int count = 0; char text[20];",
                R"(sprintf(answer = text, "%d\n", count += *in == 'p' ? )" + step + " : 0)");
    write("system.json", R"({"nodes": 1, "run": "./node", "failover_ms": 50, "warm_up_ms": 10,
        "test": ["bash ./put.sh {node} {shared}", "bash ./put.sh {node} {shared} again"],
        "finally": "bash ./audit.sh {node} {shared}"})");
  };
  make("2");
  write("s.json", R"({"about": "A test."})");
  report();
  make("1");
  CHECK(run("bash bug.repro.sh") == 0);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a daemon's start is not its exit with code 0") {
  if (!can_run_scripts()) return;
  const auto make = [this](const std::string& bug) {
    make_server("if (fork()) return 0; int count = 0;", bug,
                R"(, "promises": [], "warm_up_ms": 10)");
  };
  make("if (++count == 3) return 0");
  write_scenario("");
  report();
  make("");
  CHECK(run("bash bug.repro.sh") == 0);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a scenario's expectation gets no script") {
  if (!can_make_namespaces()) return;
  make_server("", "usleep(50000)", R"(, "promises": [], "warm_up_ms": 10)");
  write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
      "workload": {"writes": 2}, "expect": {"write_ms": {"min": 0, "max": 20}}})");
  CHECK(run("$Q replay s.json system.json --report bug.md --tries 1") == 1);
  CHECK(reports("no script: a script can't make the check expect_answers"));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a script judges bodies as the system file says") {
  const bool has_clients = has_system_tools({"curl", "python3"});
  if (!can_run_scripts() || !has_clients) return;
  const auto answer_with = [this](const std::string& to_write, const std::string& to_read) {
    write("server.py", kLogServer);
    run("sed -i 's/(200)/(200, \"" + to_write + "\")/; s/(404)/(404, \"" + to_read +
        "\")/' server.py");
  };
  write("system.json", R"({"nodes": 1, "run": "/usr/bin/python3 ./server.py", "warm_up_ms": 100,
      "promises": "keeps_writes", "recover_within_ms": 1000, "client": {
      "write": "PUT http://{address}:8080/{key} {value}", "confirmed_body": "^stored \\d$",
      "read": "GET http://{address}:8080/{key}", "missing_body": "no key|isn't `here`"}})");
  write_scenario(kPowerLoss);
  answer_with("stored 1", "no key");
  report();
  CHECK(script_shows_it());
  answer_with("not stored", "no key");
  CHECK(run("bash bug.repro.sh") == 0);
  answer_with("stored 1", "no route");
  CHECK(run("bash bug.repro.sh") == 2);
}

TEST_CASE_FIXTURE(
    BugReports, "bug reports: a script takes neither a refusal nor a nested error for a success") {
  const bool has_clients = has_system_tools({"curl", "python3"});
  if (!can_run_scripts() || !has_clients) return;
  const auto answer_writes_with = [this](const std::string& body) {
    std::string server = kLogServer;
    write("server.py", server.replace(server.find("(200)"), 5, "(200, '" + body + "')"));
  };
  write("system.json", R"({"nodes": 1, "run": "/usr/bin/python3 ./server.py", "warm_up_ms": 100,
      "promises": "keeps_writes", "recover_within_ms": 1000, "client": {
      "write": "PUT http://{address}:8080/{key} {value}",
      "read": "GET http://{address}:8080/{key}"}})");
  write_scenario(kPowerLoss);
  answer_writes_with(R"({"ok": true, "peers": [{"ok": false}]})");
  report();
  CHECK(script_shows_it());
  answer_writes_with(R"({"ok": true, "peers": [{"error": "down"}]})");
  CHECK(run("bash bug.repro.sh") != 1);
  answer_writes_with(R"({"ok": false, "peers": [{"ok": true}]})");
  CHECK(run("bash bug.repro.sh") != 1);
}

TEST_CASE_FIXTURE(BugReports,
                  "bug reports: real runs and scripts have a private view of a project") {
  const bool has_clients = has_system_tools({"curl", "python3"});
  if (!can_run_scripts() || !has_clients || !can_mount_images()) return;
  write("server.py", kLogServer);
  REQUIRE(run("sed -i 's/file=log/&, flush=True/' server.py; mkdir n1; echo old | tee n1/log "
              ">starts") == 0);
  write("system.json", R"({"project": ".", "hide": "n1/log", "nodes": 1, "warm_up_ms": 100,
      "run": "echo >>starts && cd n1 && { cat; kill $$; } | /usr/bin/python3 ../server.py",
      "promises": "keeps_writes", "recover_within_ms": 1000, "client": {
      "write": "PUT http://{address}:8080/{key} {value}",
      "read": "GET http://{address}:8080/{key}"}})");
  write_scenario(kPowerLoss);
  report();
  CHECK(says("CONFIRMED"));
  CHECK((script_shows_it() && needs_root()));
  CHECK(run("sed -i 's/flush=True)/&; os.fsync(log)/' server.py; bash bug.repro.sh") == 0);
  CHECK(text_of("n1/log") + text_of("starts") == "old\nold\n");
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a script's disk holds the files of a project in /var") {
  const bool has_clients = has_system_tools({"curl", "python3"});
  if (!can_run_scripts() || !has_clients || !can_mount_images()) return;
  write("server.py", kLogServer);
  write("system.json", R"({"project": ".", "nodes": 1, "run": "/usr/bin/python3 ./server.py",
      "warm_up_ms": 100, "promises": "keeps_writes", "recover_within_ms": 1000, "client": {
      "write": "PUT http://{address}:8080/{key} {value}",
      "read": "GET http://{address}:8080/{key}"}})");
  SUBCASE("which writes within itself") {}
  SUBCASE("which writes elsewhere") {
    REQUIRE(run(R"(sed -i 's,"log","/var/log/quorate_test",' server.py)") == 0);
  }
  const TempFolder project("quorate_project", "/var/tmp");
  REQUIRE(run("sed -i 's/file=log/&, flush=True/' server.py; mv server.py system.json " +
              project.path()) == 0);
  write_scenario(kPowerLoss);
  report(project.path_of("system.json"));
  CHECK((script_shows_it() && needs_root()));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: the read between a kill and a power loss is a step") {
  if (!can_run_scripts() || !can_mount_images()) return;
  make_store();
  write("swarm.json", R"({"about": "A test.", "network": {"split_percent": 0},
      "workload": {"writes": 4, "keys": 1, "reads_percent": 60}, "faults": [
      {"fault": "crash", "kills": true, "node": "node-1", "after": {"did": "append"},
       "restart_after_ms": 0},
      {"fault": "crash", "node": "node-1", "after": {"did": "reply", "since": "recovery"},
       "restart_after_ms": 0}]})");
  REQUIRE(run("$Q sweep swarm.json system.json --seeds 50 --jobs 1 --failures kept") == 1);
  run("cp kept/always_linearizable* s.json");
  report();
  run(R"(grep -E '^    [0-9]+\. ' bug.md | grep -oE 'SET|GET|kill|cut the power' | xargs)");
  CHECK(says("SET kill GET cut the power"));
  CHECK((reports("CONFIRMED") && reports("cut the power of node-1, before its next write")));
  CHECK(reports("The kernel has decided, as ext4,"));
  CHECK((script_shows_it() && needs_root()));
}

TEST_CASE_FIXTURE(BugReports,
                  "bug reports: a failed call, the files that it costs, and the restart") {
  if (!can_run_scripts()) return;
  make_server(
      R"(if (access("new", F_OK) == 0) return puts("error: no base"), 3;
      close(creat("base", 0600));)",
      R"(if (close(creat("new", 0600)), rename("new", "base") < 0) unlink("base"), exit(1))");
  write_scenario(
      R"({"fault": "fail_call", "node": "node-1", "at_ms": 0, "site": "rename", "nth": 2})");
  report();
  CHECK(reports("after the first fault:\n\n    node-1: base\n"));
  CHECK((reports("when node-1 has ended, start it again") &&
         reports("quorate has made rename() of")));
  CHECK(script_shows_it());
  report();  // again, beside the first script
  make_server(R"(if (creat("base", 0600), access("new", F_OK) == 0) return 4;)",
              R"(if (close(creat("new", 0600)), rename("new", "base") < 0) exit(1))");
  CHECK((run("bash bug.repro.sh") == 2 && says("Something else is wrong.")));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a file that can't be opened is a step") {
  if (!can_run_scripts()) return;
  make_server(R"(close(creat("base", 0600));)",
              R"(if (close(open("base", O_RDONLY)) < 0) *(volatile int*)0 = 0)",
              R"(, "fails_opens": true, "warm_up_ms": 10)");
  write_scenario(R"({"fault": "fail_call", "node": "node-1", "at_ms": 0, "site": "openat base"})");
  report();
  CHECK(reports("on node-1, let openat() of base fail with EIO"));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: the script passes a daemon after its fix") {
  if (!can_run_scripts()) return;
  const auto make = [this](const std::string& bug) {
    make_server(R"(if (fork()) return 0;
        if (access("a", F_OK) == 0) dprintf(2, "recovering\n"))" +
                    bug + R"(; creat("a", 0600);)",
                "");
  };
  make(", abort()");
  write_scenario(R"({"fault": "crash", "kills": true, "node": "node-1", "at_ms": 25,
      "restart_after_ms": 1})");
  report();
  make("");
  CHECK(run("bash bug.repro.sh") == 0);
  make_server(R"(if (fork()) return 0; if (access("a", F_OK) == 0) abort(); creat("a", 0600);)",
              "");
  CHECK(run("bash bug.repro.sh") == 2);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a clean exit at SIGTERM is no crash") {
  if (!can_run_scripts()) return;
  const auto make = [this](const std::string& end) {
    make_server("void* signal(int, void*); signal(15, " + end + ");", "");
  };
  make("abort");
  write_scenario(R"({"fault": "stop", "node": "node-1", "at_ms": 25, "restart_after_ms": 1})");
  report();
  make("({ void end() { _exit(0); } end; })");
  CHECK(run("bash bug.repro.sh") == 0);
}

TEST_CASE_FIXTURE(BugReports,
                  "bug reports: a late answer gets no script" * doctest::test_suite("smoke")) {
  if (!can_make_namespaces()) return;
  make_server("int count = 0;", "if (++count == 3) usleep(400000)",
              R"(, "promises": [], "answers_within_ms": 200, "warm_up_ms": 10, "failover_ms": 10)");
  write_scenario("");
  CHECK(run("$Q replay s.json system.json --report bug.md --tries 1") == 1);
  CHECK(reports("no script: a script can't make the check always_answers_in_time"));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a script runs the user's own checks") {
  if (!can_run_scripts()) return;
  write("system.json", R"({"nodes": 1, "run": "./node", "test": "bash ./put.sh {node} {shared}",
      "finally": "bash ./audit.sh {node} {shared}", "failover_ms": 50})");
  write("put.sh", "exec 3<>/dev/tcp/$1/6379 && echo put >&3 && read -r _ <&3 && echo >>$2/n; true");
  write("audit.sh", R"(exec 3<>/dev/tcp/$1/6379; echo get >&3; read -r count <&3
      (( count >= $(wc -l <$2/n) )) || { echo "only $count are left"; exit 1; })");
  const std::string own = text_of("system.json");
  make_server("int count = 0; char text[20];",
              R"(sprintf(answer = text, "%d\n", count += *in == 'p'))");
  write("system.json", own);
  write("s.json", R"({"about": "A test.", "faults": [)" + std::string(kPowerLoss) + "]}");
  report();
  CHECK((script_shows_it() && says("are left")));
  CHECK(run("bash bug.repro.sh control") == 0);
  CHECK(run("rm audit.sh; bash bug.repro.sh") == 2);
}

TEST_CASE_FIXTURE(BugReports, "bug reports: a script waits as long as a recovery may take") {
  if (!can_run_scripts()) return;
  write("system.json", R"({"roles": {"db": {"run": "./node", "ready": "true"}},
      "finally": "bash -c 'read -r word </dev/tcp/{node}/6379; echo $word; [ $word = kept ]'",
      "recover_within_ms": 120000, "failover_ms": 50})");
  compile_main(R"(const int is_new = access("a", F_OK), listener = socket(AF_INET, SOCK_STREAM, 0);
      creat("a", 0600);
      bind(listener, &(struct sockaddr_in){AF_INET, htons(6379)}, sizeof(struct sockaddr_in));
      for (listen(listener, 9);;) dprintf(accept(listener, 0, 0), is_new ? "kept\n" : "lost\n");)");
  write("s.json", R"({"about": "A test.", "faults": [
      {"fault": "crash", "kills": true, "node": "db-1", "at_ms": 25, "restart_after_ms": 1}]})");
  report();
  CHECK((run("env SHELLOPTS=xtrace bash bug.repro.sh") == 1 && says("+ await 121 run")));
  CHECK(reports("WAIT=31"));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: an outage with another log confirms nothing") {
  if (!can_run_scripts()) return;
  const auto replay = [this](const std::string& real_words) {
    make_server(R"(if (access("a", F_OK) == 0)
        dprintf(2, access("/proc/self/ns", F_OK) ? "error: the index is gone\n" : ")" +
                    real_words + R"(\n"), pause();
        creat("a", 0600);)",
                "", R"(, "promises": [], "recover_within_ms": 500, "failover_ms": 50)");
    write_scenario(
        R"({"fault": "crash", "kills": true, "node": "node-1", "at_ms": 25,
        "restart_after_ms": 1})");
    return run("$Q replay s.json --system system.json --real --tries 2");
  };
  CHECK((replay("error: the lock is taken") == 1 && says("2 tries failed in another way")));
  CHECK((replay("error: the index is gone") == 1 && says("CONFIRMED")));
  CHECK(says("Without the faults it failed in 0 of 2 tries."));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: another end after the same warning confirms nothing") {
  if (!can_run_scripts()) return;
  make_server(R"(if (access("a", F_OK) == 0)
      dprintf(2, "error: unclean end\n"), access("/proc/self/ns", F_OK) ? abort() : exit(9);
      creat("a", 0600);)",
              "");
  write_scenario(R"({"fault": "crash", "kills": true, "node": "node-1", "at_ms": 25,
      "restart_after_ms": 1})");
  CHECK(run("$Q replay s.json --system system.json --real --tries 1") == 1);
  CHECK(says("1 try failed in another way"));
}

TEST_CASE_FIXTURE(BugReports, "bug reports: several machines get no script, and no file is lost") {
  if (!can_make_namespaces()) return;
  write("system.json", R"({"nodes": 2, "run": "sleep 99", "finally": "false", "failover_ms": 50})");
  write("s.json", R"({"about": "A test."})");
  write("bug.repro.sh", "mine");
  CHECK(run("$Q replay s.json system.json --report bug.md") == 2);
  CHECK(text_of("bug.repro.sh") == "mine");
  CHECK(run("rm bug.repro.sh; $Q replay s.json system.json --report bug.md --tries 1") == 1);
  CHECK(reports("There is no script: the failure needs several machines."));
}

}  // namespace quorate::sim::program::bug_reports_test
