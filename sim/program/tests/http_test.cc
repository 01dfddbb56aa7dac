// The built-in HTTP client in whole runs, also with the servers of three languages.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::http_test {

constexpr const char* kClient = R"("client": {"write": "PUT http://{address}:8080/{key} {value}",
                                              "read": "GET http://{address}:8080/{key}"})";

// Nodes that answer one request on each connection. `answer` sees `id`, `path`, `is_put`, and the
// key's `value`, which is `news` after a PUT. It may call reply(STATUS, HEADERS).
void make_nodes(Programs& programs, const std::string& answer, const std::string& keys = "") {
  programs.compile_main(R"(
    #define reply(status, ...) dprintf(client, "HTTP/1.1 " status "\r\n\r\n", ##__VA_ARGS__)
    static char values[1000][99], path[99], news[99], line[200];
    const int listener = socket(AF_INET, SOCK_STREAM, 0), id = atoi(argv[1]);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    bind(listener, &(struct sockaddr_in){AF_INET, htons(8080)}, sizeof(struct sockaddr_in));
    sigignore(13), listen(listener, 9);
    for (FILE* in;; fclose(in)) {
      int client = accept(listener, 0, 0), size = 0;
      if (fscanf(in = fdopen(client, "r"), "%s %s", line, path) != 2) continue;
      const int is_put = *line == 'P';
      while (fgets(line, 200, in) && *line != '\r') sscanf(line, "Content-Length: %d", &size);
      if (*line != '\r' || fread(memset(news, 0, 99), 1, size, in) < size) continue;
      char* const value = values[path[1] == 'k' ? atoi(path + 2) + 2 : path[1] == 'm'];)" +
                        answer + R"(;
      if (is_put) strcpy(value, news), reply("204 No Content");
      else if (*value) reply("200 OK"), usleep(2000), dprintf(client, "%s\n", value);
      else reply("404 Not Found");
    })");
  programs.write("system.json",
                 R"({"run": "./node {id}", "max_value_bytes": 16, "allow": "idle_node", )" +
                     std::string(kClient) + keys + '}');
}

TEST_CASE("http: a sweep follows redirects to the leader, and finds a follower that reads itself") {
  Programs programs;
  const std::string redirect =
      R"({ reply("307 Go\r\nlocation: http://node-1:8080%s", path); continue; })";
  const std::string sweep = "$Q sweep partitions system.json --seeds 20 --without crash";
  make_nodes(programs, "if (id > 1) " + redirect);
  CHECK(programs.run(sweep) == 0);
  make_nodes(programs, "if (id > 1 && is_put) " + redirect);
  CHECK(programs.run(sweep) == 1);
  CHECK(programs.says("always_linearizable"));
}

TEST_CASE("http: one node may fail to read a key, unless every node must serve") {
  Programs programs;
  programs.write("s.json", R"({"checks_each_node": true, "reads_at_end": true,
      "workload": {"keys": 2, "writes": 12, "reads_percent": 40},
      "faults": [{"fault": "pause", "node": "node-3", "at_ms": 5, "for_ms": 5}]})");
  const auto replay = [&](const std::string& key, const std::string& promises) {
    make_nodes(programs, R"(if (id == 2 && !is_put && !strcmp(path, "/)" + key + R"(")) {
        reply("500 Broken");
        continue;
      }
      if (id > 1) { reply("307 Go\r\nlocation: http://node-1:8080%s", path); continue; })",
               R"(, "recover_within_ms": 2000, "promises": ["linearizable")" + promises + ']');
    return programs.run("$Q replay s.json system.json");
  };
  CHECK(replay("k0", "") == 0);
  for (const std::string key : {"k0", "k1"}) {
    CHECK(replay(key, R"(, "every_node_serves")") == 1);
    CHECK((programs.says("node-2 does not answer GET " + key) && programs.says("Broken")));
  }
}

TEST_CASE("http: a verdict that depends on how a body is read names confirmed_body") {
  Programs programs;
  // `answer` is the body for each write, from the third on; `keeps` says whether those are stored.
  const auto sweep = [&](const std::string& answer, const std::string& keeps) {
    make_nodes(programs,
               "static int writes; if (is_put && ++writes > 2) { if (" + keeps +
                   ") strcpy(value, news); reply(\"200 OK\"), dprintf(client, \"" + answer +
                   "\"); continue; }",
               R"(, "nodes": 1, "promises": "keeps_writes", "recover_within_ms": 2000)");
    programs.write("s.json", R"({"workload": {"clients": 1, "writes": 6}})");
    return programs.run("$Q replay s.json system.json");
  };
  for (const char* const answer : {R"({\"errcode\":1})", R"({\"SET\":[false,\"OOM\"]})"}) {
    CHECK(sweep(answer, "0") == 0);
    CHECK((programs.says("warning[unreadable_answer]") && programs.says("confirmed_body")));
  }
  CHECK((sweep(R"({\"errcode\":1})", "1") == 0 && !programs.says("warning[")));
  CHECK(sweep(R"({\"error\":\"slow\"})", "1") == 1);
  CHECK((programs.says(R"(answer 200 {"error":"slow"})") && programs.says("`confirmed_body`")));
}

TEST_CASE("http: a write is tried at each node before an outage is reported") {
  Programs programs;
  // Node 1 leads for three writes, and node 2 from the fourth second on. Only node 1 serves reads.
  const std::string nodes = R"(
      static int writes;
      struct timespec now;
      clock_gettime(CLOCK_MONOTONIC, &now);
      static long start;
      if (!start) start = now.tv_sec;
      if (is_put ? id == 1 ? ++writes > 3 : id != SUCCESSOR || now.tv_sec < start + 3 : id != 1) {
        REFUSE;
        continue;
      })";
  programs.write("s.json", R"({"recover_within_ms": 10000, "workload": {"clients": 1,
      "writes": 200, "reads_percent": 10, "asks_leader_percent": 100}})");
  // The nodes share no data, so other checks fail too.
  const auto has_outage = [&](const std::string& refusal, const std::string& successor) {
    make_nodes(programs,
               "\n#define SUCCESSOR " + successor + "\n#define REFUSE " + refusal + nodes);
    CHECK(programs.run("$Q sweep s.json system.json --seeds 6 --keep-going --no-shrink --json") <=
          1);
    return programs.out.find("no write succeeds") != std::string::npos;
  };
  for (const std::string refusal : {R"(reply("409 Conflict"))", "dup(client)"}) {
    CHECK_FALSE(has_outage(refusal, "2"));
    CHECK(has_outage(refusal, "0"));
  }
}

TEST_CASE("http: the story shows a redirect, and the answer that was taken for no value") {
  Programs programs;
  make_nodes(programs, R"(
      const char* const kept = is_put ? path : "";
      if (id > 1) { reply("307 Go\r\nlocation: http://node-1:8080%s", kept); continue; }
      if (!path[1]) { reply("404 Not Found"), dprintf(client, "no such page\n"); continue; })",
             R"(, "nodes": 2)");
  programs.write("s.json", R"({"workload": {"clients": 4, "keys": 1, "writes": 20,
      "reads_percent": 50}})");
  CHECK(programs.run_filtered("$Q sweep s.json system.json --seeds 9 --no-shrink",
                              "tr -s ' \\n' ' '") == 1);
  CHECK(programs.says("; redirected by node-2 to http://node-1:8080; status 404: no such page"));
  programs.run("for seed in 1 2 3; do $Q replay s.json system.json --trace --seed $seed; done");
  CHECK(programs.says("follows a redirect (307) to http://node-1:8080\n"));
}

TEST_CASE("http: a lost write shows the answer that has confirmed it") {
  Programs programs;
  make_nodes(programs,
             R"(if (is_put) { reply("200 OK"), dprintf(client, "{\"set\":0}"); continue; })");
  CHECK(programs.run_filtered("$Q replay calm system.json", "tr -s ' \\n' ' '") == 1);
  CHECK(programs.says(R"(status 200: {"set":0})"));
}

TEST_CASE("http: init takes no status for `missing` that may stand for an error") {
  Programs programs;
  const auto init = [&](const std::string& status, bool do_followers_fail) {
    make_nodes(programs, "if (id > 1 ? " + std::to_string(static_cast<int>(do_followers_fail)) +
                             " : !is_put && !*value) { reply(\"" + status + "\"); continue; }");
    REQUIRE(programs.run_filtered("rm system.json; $Q init -- ./node {id} {address}",
                                  "tr -s ' \\n' ' '") == 0);
    return programs.text_of("system.json").find("missing") != std::string::npos;
  };
  CHECK(init("400", false));
  CHECK_FALSE(init("400", true));
  CHECK(programs.says("gives the same answer"));
  CHECK_FALSE(init("500", false));
  CHECK(programs.says(R"(give the client "missing": [500])"));
}

TEST_CASE("http: `missing_body` tells a key without a value from an error with the same status") {
  Programs programs;
  make_nodes(programs, R"(if (id > 1 || (!is_put && !*value)) {
      reply("500 Error"), dprintf(client, id > 1 ? "not leader\n" : "not found\n"); continue; })");
  programs.write("s.json", R"({"workload": {"clients": 4, "keys": 1, "writes": 20,
      "reads_percent": 50}})");
  REQUIRE(programs.run_filtered("rm system.json; $Q init -- ./node {id} {address}",
                                "tr -s ' \\n' ' '") == 0);
  CHECK(programs.says(R"(It was: "not found")"));
  const auto sweep_with = [&programs](const std::string& keys) {
    return programs.run(
        R"(sed 's/"write":/"missing": [500], )" + keys +
        " &/' system.json >t.json; $Q sweep s.json t.json --seeds 9 --no-shrink --allow idle_node");
  };
  CHECK(sweep_with("") == 1);
  CHECK_MESSAGE(sweep_with(R"("missing_body": "not found$",)") == 0, programs.out, programs.err);
  CHECK((sweep_with(R"("missing_body": "(",)") == 2 && programs.says("/client/missing_body")));
}

TEST_CASE("http: if all writes get a status that confirms nothing, the first line has the remedy") {
  Programs programs;
  for (const std::string status : {"202", "302"}) {
    make_nodes(programs,
               "if (is_put) { strcpy(value, news), reply(\"" + status +
                   R"(\r\nLocation: %s", path); continue; })",
               R"(, "nodes": 1)");
    const std::string remedy = "\"confirmed\": [" + status + ']';
    CHECK(programs.run("$Q sweep calm system.json --seeds 1") == 2);
    CHECK(programs.err.find(remedy) < programs.err.find('\n'));
    CHECK(programs.run("sed -i 's/\"read\"/" + remedy +
                       ", &/' system.json && $Q replay calm system.json") == 0);
  }
}

TEST_CASE("http: a body that a crash has cut off is no value") {
  Programs programs;
  make_nodes(programs, R"(if (!is_put) { reply("200 OK"), write(client, "c", 1), sleep(9); })",
             R"(, "nodes": 1)");
  for (const std::string restart_after_ms : {"0", "100"}) {
    programs.write("s.json", R"({"about": "A test.", "workload": {"writes": 1, "clients": 1,
        "reads_percent": 100}, "faults": [{"at_ms": 50, "fault": "crash", "node": "node-1",
        "kills": true, "restart_after_ms": )" +
                                 restart_after_ms + "}]}");
    programs.run("$Q replay s.json system.json --trace");
    CHECK(programs.says("unknown: the answer is cut off"));
  }
}

TEST_CASE("http: the servers of Python, Go and Node.js are understood") {
  Programs programs;
  programs.write("s.py", R"(
import http.server, sys
values = {}
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = sys.argv[1]
    def answer(self, status, body=b""):
        self.send_response(status), self.end_headers(), self.wfile.write(body)
    def do_PUT(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(201)
    def do_GET(self):
        self.answer(200, values[self.path]) if self.path in values else self.send_error(404)
http.server.HTTPServer(("", 8080), Handler).serve_forever())");
  programs.write("s.js", R"(
    const values = {};
    require("http").createServer(async (request, response) => {
      let body = "";
      for await (const part of request) body += part;
      if (request.method == "PUT") values[request.url] = body;
      response.writeContinue();
      response.writeHead(request.url in values ? 200 : 404).write(values[request.url] ?? "none");
      response.end("\n");
    }).listen(8080);)");
  programs.write("s.go", R"(package main
    import ("io"; "net/http"; "sync")
    func main() {
      var values sync.Map
      http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
        if body, err := io.ReadAll(r.Body); err == nil && r.Method == "PUT" {
          values.Store(r.URL.Path, body)
        } else if value, ok := values.Load(r.URL.Path); ok {
          w.Write(value.([]byte))
        } else {
          http.NotFound(w, r)
        }
      }))
    })");
  for (const auto& [prepare, run] : {std::pair{"python3 -V", "python3 ./s.py HTTP/1.0"},
                                     {"python3 -V", "python3 ./s.py HTTP/1.1"},
                                     {"node -v", "node ./s.js"},
                                     {"GOCACHE=$PWD/cache go build s.go", "./s"}}) {
    const std::string path = "export PATH=/usr/bin:$PATH; ", command = run;
    if (programs.run(path + prepare) == 127) {
      MESSAGE("skipped, as its language is not installed: ", command);
      continue;
    }
    programs.write("system.json",
                   R"({"nodes": 1, "warm_up_ms": 1000, "without": "crash", "run": ")" + command +
                       "\", " + kClient + '}');
    CHECK_MESSAGE(programs.run(path + "$Q sweep union_swarm system.json --seeds 3 --jobs 1") == 0,
                  command, programs.out, programs.err);
  }
}

TEST_CASE("http: a path finds the value in JSON") {
  Programs programs;
  make_nodes(programs, R"(if (!is_put) { reply("200 OK");
      dprintf(client, *value ? "{\"%s\": [1, \"%s\"]}" : "{\"%s\": [1, null]}", path + 1, value);
      continue; })",
             R"(, "nodes": 1)");
  const auto sweep_with = [&](const std::string& path) {
    return programs.run(R"(sed 's|"read"|"value": ")" + path +
                        R"(", &|' system.json >s.json && $Q sweep calm s.json --seeds 3)");
  };
  CHECK(sweep_with("/{key}/1") == 0);
  CHECK(sweep_with("/{key}") == 2);
  CHECK(programs.says("even without faults it reads \"[1, "));
  CHECK(sweep_with("/{key}/2") == 2);
  CHECK(programs.says("the path `value` finds nothing"));
  CHECK(programs.run("$Q replay deposed_leaders s.json --without crash") == 2);
  CHECK(programs.says("which has the value"));
  make_nodes(programs, R"(if (!is_put) { reply("200 OK");
      dprintf(client, *value ? "{\"base64\": \"YzE=\"}" : "{}"); continue; })",
             R"(, "nodes": 1)");
  CHECK(sweep_with("/value") == 2);
  CHECK(programs.says("the path `value` finds nothing"));
}

}  // namespace quorate::sim::program::http_test
