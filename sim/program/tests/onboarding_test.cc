// The steps after a cluster has started: the choices of `init`, `.env`, and what may be uploaded.
#include "sim/program/tests/programs_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"

namespace onboarding_test {

// An HTTP store in memory, on the port argv[1]. With argv[2], it has only that status,
// and the body "not the leader". At its third write, it aborts if $MODE is "broken", and prints a
// line if it is "noisy".
constexpr const char* kServer = R"(
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  bind(listener, (void*)&(struct sockaddr_in){AF_INET, htons(atoi(argv[1]))}, 16);
  listen(listener, 99);
  static char values[100][99];
  for (int writes = 0;;) {
    FILE* const in = fdopen(accept(listener, 0, 0), "r");
    char line[999] = "", method[99] = "", *value;
    int key = 99, size = 0;
    fgets(line, 999, in), sscanf(line, "%98s /k%d", method, &key), value = values[key % 100];
    while (*method != '*' && fgets(line, 999, in) && *line != '\r')
      sscanf(line, "Content-Length: %d", &size);
    const int is_write = !strcmp(method, "PUT") && key < 99 && size < 99;
    if (is_write) value[fread(value, 1, size, in)] = 0;
    if (is_write && ++writes == 3 && !strcmp(getenv("MODE") ?: "", "broken")) abort();
    if (writes == 3 && !strcmp(getenv("MODE") ?: "", "noisy")) write(1, "busy\n", 5);
    if (argc > 2) dprintf(fileno(in), "HTTP/1.0 %s\r\n\r\nnot the leader", argv[2]);
    else dprintf(fileno(in), "HTTP/1.0 %d\r\n\r\n%s", *value ? 200 : 404, is_write ? "" : value);
    fclose(in);
  })";

struct Onboarding : Programs {
  Onboarding() { compile_main(kServer); }

  void make(const std::string& command) {
    write("system.json", R"({"project": ".", "nodes": 1, "warm_up_ms": 100, "max_value_bytes": 16,
        "client": {"write": "PUT http://127.0.0.1:8001/{key} {value}",
                   "read": "GET http://127.0.0.1:8001/{key}"}, "run": ")" +
                             command + "\"}");
  }
};

TEST_CASE_FIXTURE(Onboarding,
                  "onboarding: init names a node that does not serve, and `server` skips it") {
  CHECK(run("$Q init --node './node 8001 404' --node './node 8002'") == 0);
  CHECK((says("a missing key") && says("no value at node-1")));
  CHECK((says("127.0.0.1:8001") && says("127.0.0.1:8002")));
  CHECK(out.find(R"("127.0.0.1:8002")") == std::string::npos);  // it may be a shard, not the router
  CHECK(run(R"(sed -i '/"server"/s/800{id}/8002/' system.json &&
               $Q sweep system.json calm --without crash --seeds 2 --allow idle_node)") == 0);
}

TEST_CASE_FIXTURE(Onboarding, "onboarding: init shows a refusal that has the status 200") {
  run("$Q init --node './node 8001' --node './node 8002 200'");
  CHECK((says("not the leader") && says("confirmed_body") && says("missing_body")));
}

TEST_CASE_FIXTURE(Onboarding, "onboarding: init names the key that chooses among ports") {
  run("$Q init --node './node 8001 404 & ./node 8002 404'");
  CHECK((says("several ports") && says(R"("server")")));
}

TEST_CASE_FIXTURE(Onboarding, "onboarding: init drops tee, and starts after the newest file") {
  const std::string needs_date = "[ $(date +%Y%m%d) -gt 20260101 ] && ./node 8001";
  CHECK(run("$Q init --node '" + needs_date + " 2>&1 | tee -a kv.log'") == 0);
  CHECK(text_of("system.json").find("tee") == std::string::npos);
  make(needs_date);
  CHECK(run("$Q sweep system.json calm --seeds 1") == 2);
  CHECK(says(R"("date": ")"));
}

TEST_CASE_FIXTURE(Onboarding,
                  "onboarding: each command reads .env, also in a copy of the project") {
  write("Procfile", "kv: ./node 8001\n");
  write(".env", "MODE=sound\nTIMEOUT_MS=1000\n");
  REQUIRE(run("$Q init Procfile") == 0);
  write_scenario(R"({"fault": "pause", "node": "node-1", "for_ms": 1000})");
  REQUIRE(run("mkdir copy && cp .env node s.json system.json copy") == 0);
  const std::string replay = "cd copy && $Q replay s.json system.json --trace";
  CHECK(run(replay) == 0);
  CHECK(says("1000 ms"));
  write("copy/.env", "\xEF\xBB\xBFMODE=broken\r\n");
  CHECK(run(replay) == 1);
}

TEST_CASE_FIXTURE(Onboarding, "onboarding: a report only names private files" * Needs{"git"}) {
  if (!can_make_namespaces()) return;
  REQUIRE(run("git init -q . && echo ignored.pem >.gitignore && echo public-words >open.conf && "
              "echo made-up-secret | tee ignored.pem >own.pem && chmod 600 own.pem") == 0);
  make("cat ignored.pem own.pem open.conf >/dev/null && MODE=broken ./node 8001");
  write_scenario("");
  CHECK(run("$Q replay s.json system.json --report bug.md --tries 1") == 1);
  REQUIRE(run("cat bug.*") == 0);
  CHECK((says("public-words") && says("own.pem")));
  CHECK(out.find("made-up-secret") == out.npos);
}

TEST_CASE_FIXTURE(Programs, "onboarding: no recipe for CI makes a pack") {
  CHECK(run("grep -r -e --pack '" QUORATE_SOURCE_ROOT "/sim/docs/ci'") == 1);
}

TEST_CASE_FIXTURE(Onboarding, "onboarding: a story names a death by SIGPIPE") {
  make("MODE=noisy ./node 8001 | true");
  write_scenario("");
  CHECK(run("$Q replay s.json system.json") == 1);
  CHECK(says("node gets SIGPIPE"));
}

TEST_CASE_FIXTURE(Onboarding, "onboarding: slips in a command or a system file are named") {
  make("./node 8001");
  CHECK(run("$Q replay system.json") == 2);
  CHECK(says("such as calm"));
  run(R"(sed -i '1s/{/{"hide": "n{id}",/' system.json && $Q replay calm system.json)");
  CHECK(says("write * for {id}"));
  write("system.json", R"({"run": "./node",})");
  CHECK(run("$Q replay calm system.json") == 2);
  CHECK(says("line 1, column"));
}

TEST_CASE_FIXTURE(Programs,
                  "onboarding: --real cuts links on a shared 127.0.0.1" * Needs{"python3"}) {
  if (!can_make_namespaces()) return;
  copy_example("replicated.py");
  write("system.json", R"({"run": "python3 ./replicated.py 800{id} {others:800{id}}",
      "server": "127.0.0.1:800{id}", "warm_up_ms": 1000, "without": "crash",
      "client": {"write": "PUT http://{server}/{key} {value}",
                 "read": "GET http://{server}/{key}"}})");
  write("s.json", R"({"workload": {"clients": 2, "writes": 8, "reads_percent": 50, "think_ms": 20},
      "faults": [{"fault": "partition", "node": "node-2", "for_ms": 1000}]})");
  CHECK(run("$Q sweep s.json system.json --seeds 100 --no-shrink --real") == 1);
  CHECK(says("CONFIRMED"));
}

}  // namespace onboarding_test
