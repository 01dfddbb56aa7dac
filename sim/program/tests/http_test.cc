// The built-in HTTP client: its messages, its keys, and the servers of three languages.
#include "sim/program/system/http.h"

#include "sim/json/json_text.h"
#include "sim/program/system/system.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::http_test {

constexpr const char* kClient = R"("client": {"write": "PUT http://{address}:8080/{key} {value}",
                                              "read": "GET http://{address}:8080/{key}"})";

System system_with(const std::string& keys) {
  return read_system(reading::parse_json(R"({"run": "true", )" + keys + '}', "s"), "s", ".");
}

HttpRequest write_of(const std::string& line) {
  const System system = system_with(R"("client": {"read": "GET http://node-1/{key}", "write": )" +
                                    reading::json_line(line) + '}');
  CHECK(system.warnings.empty());
  return system.nodes[1].http_write;
}

// Nodes that answer one request on each connection. `answer` sees `id`, `path`, `is_put`, and the
// key's `value`, which is `news` after a PUT. It may call reply(STATUS, HEADERS).
void make_nodes(Programs& programs, const std::string& answer, const std::string& keys = "") {
  programs.compile_main(R"(
    #define reply(status, ...) dprintf(client, "HTTP/1.1 " status "\r\n\r\n", ##__VA_ARGS__)
    static char values[1000][99], path[99], news[99], line[200];
    const int listener = socket(AF_INET, SOCK_STREAM, 0), id = atoi(argv[1]);
    bind(listener, &(struct sockaddr_in){AF_INET, htons(8080)}, sizeof(struct sockaddr_in));
    sigignore(13), listen(listener, 9);
    for (FILE* in;; fclose(in)) {
      int client = accept(listener, 0, 0), size = 0;
      if (fscanf(in = fdopen(client, "r"), "%s %s", line, path) != 2) continue;
      const int is_put = *line == 'P';
      while (fgets(line, 200, in) && *line != '\r') sscanf(line, "Content-Length: %d", &size);
      if (*line != '\r' || fread(memset(news, 0, 99), 1, size, in) < size) continue;
      char* const value = values[path[1] == 'k' ? atoi(path + 2) + 1 : 0];)" +
                        answer + R"(;
      if (is_put) strcpy(value, news), reply("204 No Content");
      else if (*value) reply("200 OK"), usleep(2000), dprintf(client, "%s\n", value);
      else reply("404 Not Found");
    })");
  programs.write("system.json", R"({"run": "./node {id}", )" + std::string(kClient) + keys + '}');
}

TEST_CASE("http: a response is whole with its last byte, however it is framed") {
  for (const std::string text :
       {"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.0 200\ncontent-LENGTH:5 \n\nhello",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: "
        "Chunked\r\n\r\n2;x=y\r\nhe\r\n03\r\nllo\r\n0\r\n\r\n"}) {
    INFO(text);
    for (std::size_t size = 0; size < text.size(); ++size)
      CHECK(!scan_response(text.substr(0, size), true));
    const HttpResponse response = scan_response(text, false).value_or(HttpResponse());
    CHECK(response.status == 200);
    CHECK(response.body == "hello");
  }
  CHECK(!scan_response("HTTP/1.0 200 OK\r\n\r\nhello", false));
  CHECK(scan_response("HTTP/1.0 200 OK\r\n\r\nhello", true).value().body == "hello");
  CHECK(scan_response("HTTP/1.1 204 No Content\r\n\r\n", false).value().status == 204);
  CHECK(scan_response("-ERR 200\r\n", false).value().status == 0);
  CHECK(!scan_response("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\nhello", true));
  CHECK(!scan_response("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nhello\r\n\r\n", true));
}

TEST_CASE("http: key and value are encoded as their place needs it") {
  CHECK(write_of("POST http://{address}:81?k={key}&v={value}").bytes("a/b", "c d") ==
        "POST /?k=a%2Fb&v=c%20d HTTP/1.1\r\nHost: 127.0.1.2:81\r\nConnection: close\r\n"
        "Content-Length: 0\r\n\r\n");
  for (const auto& [body, sent] :
       {std::pair{"{value}", "text/plain\r\nContent-Length: 3\r\n\r\n\"&."},
        {"v={value}", "x-www-form-urlencoded\r\nContent-Length: 9\r\n\r\nv=%22%26."},
        {R"({"data": "{value}"})", "json\r\nContent-Length: 16\r\n\r\n{\"data\": \"\\\"&.\"}"}})
    CHECK(write_of("PUT http://node-1/{key} " + std::string(body))
              .bytes("k", "\"&.")
              .ends_with(sent));
}

TEST_CASE("http: a location may be relative, and names only simulated servers") {
  for (const auto& [location, place] : {std::pair{"/x?y#z", "127.0.1.1:81/x?y"},
                                        {"x", "127.0.1.1:81/a/x"},
                                        {"?x=a:b", "127.0.1.1:81/a/b?x=a:b"},
                                        {"//node-3/x", "127.0.1.3:80/x"},
                                        {"http://localhost:82", "127.0.0.1:82/"},
                                        {"https://node-2/x", ""},
                                        {"http://leader.invalid/x", ""},
                                        {"http://node-2:99999/x", ""},
                                        {"", ""}}) {
    HttpRequest request = write_of("PUT http://node-1:81/a/b?c=/{key} {value}");
    const bool goes = request.go_to(location);
    CHECK((goes ? to_text(request.server) + request.target : "") == place);
  }
}

TEST_CASE("http: a bad key of the client is refused with its place") {
  const std::string read = R"({"read": "GET http://node-1/{key}")";
  const std::string both = read + R"(, "write": "PUT http://node-1/{key} {value}")";
  for (const auto& [client, complaint] :
       {std::pair{read + '}', "/client/write: must be given"},
        {read + R"(, "wirte": ""})", R"(did you mean "write"?)"},
        {read + R"(, "write": 1})", "/client/write: must be a text"},
        {read + R"(, "write": "http://node-1/{key} {value}"})", "/client/write: write METHOD"},
        {read + R"(, "write": "PUT https://node-1/{key} {value}"})", "write METHOD"},
        {read + R"(, "write": "PUT http://db/{key} {value}"})", "write METHOD"},
        {read + R"(, "write": "PUT http://node-1/ {value}"})", "{key} is missing"},
        {read + R"(, "write": "PUT http://node-1/{key} {vaule}"})", "must have {value}"},
        {both + R"(, "value": "a.b"})", "/client/value: this must be a path"},
        {both + R"(}, "cas": true)", "/cas: this needs a client program"},
        {both + R"(}, "actions": {"a": {"request": "B"}})", "needs a resp:// client"},
        {R"("http://{address}:80")", R"({"write": "PUT URL {value}")"}}) {
    const std::string keys = R"("client": )" + client, words = complaint;
    CHECK_THROWS_WITH(system_with(keys), doctest::Contains(words.c_str()));
  }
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

TEST_CASE("http: only a refused connection is a certain failure") {
  Programs programs;
  for (const auto& [answer, outcome] :
       {std::pair{R"(reply("302 Go\r\nLocation: //node-1:1/"))", "fail: no connection"},
        {R"(reply("308 Go\r\nLocation: /again"))", "unknown: a redirect is not followed: /again"},
        {R"(reply("303 See\r\nLocation: /k0"))", "unknown: HTTP/1.1 303 See"},
        {R"(reply("404 No"))", "unknown: HTTP/1.1 404 No"},
        {R"(reply("503 Busy"), write(client, "later", 5))", "unknown: HTTP/1.1 503 Busy: later"},
        {"", "unknown: the answer is cut off"}}) {
    make_nodes(programs, std::string(answer) + "; continue", R"(, "nodes": 1)");
    CHECK(programs.run("$Q sweep calm system.json --seeds 1") == 2);
    CHECK(programs.says(outcome));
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
    CHECK_MESSAGE(programs.run(path + "$Q sweep mixed system.json --seeds 3 --jobs 1") == 0,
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
}

}  // namespace quorate::sim::program::http_test
