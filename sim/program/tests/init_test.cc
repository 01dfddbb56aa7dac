// `quorate init`, and what a sweep says of `failover_ms`.
#include "sim/program/tests/programs_fixture.h"

namespace init_test {

// A key-value server over HTTP. It keeps one value, and dies of a request that is not HTTP.
// Arguments: the start of a write's request, and the format of a read's answer.
constexpr const char* kHttpServer = R"(
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  bind(listener, &(struct sockaddr_in){AF_INET, htons(8080), {htonl(0x7f000001)}}, 16);
  char value[99] = "";
  for (listen(listener, 9);;) {
    const int client = accept(listener, 0, 0);
    char in[999] = "";
    read(client, in, 998);
    if (!strstr(in, "HTTP/")) abort();
    const int writes = !strncmp(in, argv[1], strlen(argv[1])), reads = *in == 'G' && *value;
    if (writes) strcpy(value, strstr(in, "\r\n\r\n") + 4);
    dprintf(client, "HTTP/1.0 %d\r\n\r\n", writes || reads ? 200 : 404);
    if (reads) dprintf(client, argv[2], value);
    close(client);
  })";

// Binds a socket as its arguments say (type, address), and then only waits.
constexpr const char* kMute = R"(
  const int one = socket(*argv[2] == '/' ? AF_UNIX : AF_INET, atoi(argv[1]), 0);
  struct { short family; char path[99]; } named = {AF_UNIX, "/run/s"};
  if (*argv[2] == '/') bind(one, (void*)&named, sizeof named);
  else bind(one, &(struct sockaddr_in){AF_INET, htons(7000), {inet_addr(argv[2])}}, 16);
  listen(one, 9), puts("is up"), fflush(stdout), pause();)";

// Nodes that confirm each write while they lead. A node leads if it has not heard from one with a
// lower number for argv[2] milliseconds. Argument 1 is its number.
constexpr const char* kBully = R"(
  const int id = atoi(argv[1]), beats = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  bind(beats, &(struct sockaddr_in){AF_INET, htons(7000)}, 16);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  bind(listener, &(struct sockaddr_in){AF_INET, htons(6379)}, 16), listen(listener, 99);
  signal(13, 1);  // ignores SIGPIPE
  char in[99], value[99] = "";
  for (int silence = id == 1 ? 1 << 20 : 0, led = 0, client = -1;; usleep(10000), silence += 10) {
    while (read(beats, in, 1) > 0) silence = 0;
    for (int to = id + 1; to <= 3; ++to)
      sendto(beats, "", 1, 0,
             &(struct sockaddr_in){AF_INET, htons(7000), {htonl(0x7f000100 + to)}}, 16);
    const int leads = silence > atoi(argv[2]);
    if (leads && !led) printf("n%d leads (n%d, term %d)\n", id, id, id), fflush(stdout);
    led = leads;
    const int next = accept4(listener, 0, 0, SOCK_NONBLOCK);
    if (next >= 0) close(client), client = next;
    memset(in, 0, 99);
    if (read(client, in, 98) <= 0) continue;
    if (!leads) dprintf(client, "-NOTLEADER\r\n");
    else if (sscanf(in, "*3 $3 SET $%*d %*s $%*d %s", value) == 1) dprintf(client, "+OK\r\n");
    else if (strstr(in, "missing")) dprintf(client, "$-1\r\n");
    else dprintf(client, "$%zu\r\n%s\r\n", strlen(value), value);
  })";

bool has(const std::string& text, const std::string& part) {
  INFO(text);
  return text.find(part) != std::string::npos;
}

TEST_CASE("init: the printed command sweeps a server that speaks RESP, and no file is replaced") {
  Programs programs;
  programs.write("node.c", Programs::kStore + std::string("int main(void) { serve(); }"));
  programs.compile("node", "node.c");
  REQUIRE(programs.run("$Q init -- ./node node.c --conf=node.c 'a b' missing") == 0);
  const std::string date = programs.out.substr(programs.out.find(R"("date")"), 20);
  const std::string system = R"({
  "project": ".",
  )" + date + R"(,
  "nodes": 1,
  "run": "./node node.c --conf=node.c 'a b' missing",
  "client": "resp://127.0.0.1:6379",
  "promises": "linearizable"
}
)";
  CHECK(programs.text_of("system.json") == system);
  CHECK(programs.says("replicas_agree"));
  CHECK(programs.says(R"("without")"));
  const std::string next = programs.out.substr(programs.out.rfind("Next:\n") + 6);
  CHECK(programs.run(next.substr(0, next.size() - 1) + " calm --seeds 2") == 0);
  CHECK(programs.run("$Q init -- ./node") == 2);
  CHECK(programs.says("system.json is there already"));
  CHECK(programs.text_of("system.json") == system);
  CHECK(programs.run("mkdir sub && $Q init --out sub/s.json -- ./node {id}") == 0);
  CHECK(has(programs.text_of("sub/s.json"), R"("nodes": 3,)"));
  CHECK(has(programs.text_of("sub/s.json"), "resp://{address}:6379"));
  CHECK(programs.run("$Q scenarios sub/s.json") == 0);
}

TEST_CASE("init: advises a PIE only to a cluster in Go with fixed addresses" * Needs{"go"}) {
  Programs programs;
  programs.write("node.go", R"(package main
    import ("io"; "net/http")
    func main() {
      values := map[string][]byte{}
      http.ListenAndServe(":8080", http.HandlerFunc(func(to http.ResponseWriter, r *http.Request) {
        if r.Method == "PUT" { values[r.URL.Path], _ = io.ReadAll(r.Body); return }
        if values[r.URL.Path] == nil { to.WriteHeader(404) }
        to.Write(values[r.URL.Path])
      }))
    })");
  const auto advises = [&](const std::string& mode, int nodes) {
    REQUIRE_MESSAGE(programs.run("GOCACHE=$PWD/.cache go build -buildmode=" + mode +
                                 " node.go && rm -f system.json && $Q init --nodes " +
                                 std::to_string(nodes) + " -- ./node") == 0,
                    programs.err);
    return programs.out.contains("-buildmode=pie");
  };
  CHECK(advises("exe", 2));
  CHECK_FALSE(advises("exe", 1));
  CHECK_FALSE(advises("pie", 2));
}

TEST_CASE("init: finds the HTTP request that reads back, though RESP kills the server") {
  Programs programs;
  programs.compile_main(kHttpServer);
  REQUIRE(programs.run(R"($Q init -- ./node 'POST /kv/' '{"got": [{"text": "%s"}]}')") == 0);
  CHECK(programs.says(R"("write": "POST http://127.0.0.1:8080/kv/{key} {value}")"));
  CHECK(programs.says(R"("value": "/got/0/text")"));
  REQUIRE(programs.run("$Q init --out other.json -- ./node PUT constant") == 0);
  CHECK(programs.says("No usual HTTP request"));
  CHECK(programs.run("$Q sweep other.json") == 2);
  CHECK(programs.says("/client/write: fill in this request"));
  CHECK(programs.run("sed -i s,/FILL_IN,, other.json && $Q init --measure other.json") == 2);
  CHECK(programs.says("but a read then gets: 200 constant"));
}

TEST_CASE("init: tells a write that is synced from one that is not, and a slow start") {
  Programs programs;
  programs.make_server(R"(const int log = creat("log", 0600); if (argc > 1) sleep(3);)",
                       R"(static char got[99];
    if (sscanf(in, "*3 $3 SET $2 k1 $%*d %s", got + 1) != 1) answer = got;
    else *got = '+', strcat(got, "\r\n"), write(log, in, 9), argc > 1 && fsync(log))");
  REQUIRE(programs.run("$Q init --out quick.json -- ./node") == 0);
  CHECK(programs.says("before any sync"));
  CHECK_FALSE(has(programs.text_of("quick.json"), "warm_up_ms"));
  REQUIRE(programs.run("$Q init --out slow.json -- ./node syncs") == 0);
  CHECK(programs.says(R"("warm_up_ms": 5000)"));
  CHECK_FALSE(has(programs.out, R"("without")"));
}

TEST_CASE("init: follows redirects, notes unusual statuses, and crashes a server that buffers") {
  Programs programs;
  programs.make_server(R"(FILE* const log = fopen("log", "a"); char value[99] = "", path[99];)", R"(
    char all[999] = "";
    recv(client, stpcpy(all, in), 800, MSG_DONTWAIT), sscanf(all, "%*s %s", path);
    if (!strstr(all, "HTTP/")) break;
    if (strrchr(path, '/')[1]) dprintf(client, "HTTP/1.0 308\nLocation: %s/\n\n", path);
    else if (strcmp(path, "/k1/")) dprintf(client, "HTTP/1.0 410\n\n");
    else if (*all == 'G') dprintf(client, "HTTP/1.0 200\n\n%s", value);
    else fputs(strcpy(value, strrchr(all, '\n') + 1), log), dprintf(client, "HTTP/1.0 303\n\n");
    break)");
  REQUIRE(programs.run("$Q init --out s.json -- ./node") == 0);
  CHECK(programs.says("It holds log open"));
  programs.run("tr -d ' \n' <s.json");
  CHECK(programs.says(R"("confirmed":[303],"missing":[410])"));
  CHECK_FALSE(has(programs.out, R"("without")"));
}

TEST_CASE("init: waits for a server that serves late, and applies each write late") {
  Programs programs;
  programs.make_server("time_t start = time(0), written = 0;", R"(static char got[99] = "+";
    if (time(0) < start + 40) answer = "-LOADING\r\n";
    else if (sscanf(in, "*3 $3 SET $2 k1 $%*d %s", got + 1) == 1)
      strcat(got, "\r\n"), written = time(0);
    else answer = time(0) < written + 3 ? "$-1\r\n" : got)");
  REQUIRE(programs.run("$Q init --out s.json -- ./node") == 0);
  CHECK(programs.says("A write was confirmed, and read back."));
}

TEST_CASE("init: a server whose reads always lag behind its writes can be measured") {
  Programs programs;
  programs.make_server("", R"(static char got[99], next[99] = "+old\r\n";
    if (!strstr(in, "SET")) answer = got;
    else strcpy(got, next), sscanf(in, "*3 $3 SET $2 k1 $%*d %s", next + 1),
      strcat(next, "\r\n"))");
  REQUIRE(programs.run("$Q init --out s.json -- ./node") == 0);
  CHECK(programs.says("A write was confirmed, and read back."));
}

TEST_CASE("init: nodes start together, unless some commands have further words") {
  Programs programs;
  programs.compile_main(kMute);
  const std::string first = "$Q init --node './node 1 0.0.0.0 red' ";
  REQUIRE(programs.run(first + "--node './node 1 0.0.0.0  green'") == 0);
  CHECK_FALSE(has(programs.out, "start_apart_ms"));
  REQUIRE(programs.run(first + "--node './node 1 0.0.0.0 green --join' --out s.json") == 0);
  CHECK(programs.says("no fault meets the first start"));
}

TEST_CASE("init: a write that timed out, and lands after the confirmed one, is no slow start") {
  Programs programs;
  programs.make_server("int writes = 0;", R"(static char got[99] = "+";
    if (!strstr(in, "SET")) answer = got;
    else if (++writes != 2) sscanf(in, "*3 $3 SET $2 k1 $%*d %s", got + 1), strcat(got, "\r\n");
    if (writes == 1) answer = "")");
  REQUIRE(programs.run("$Q init --measure system.json") == 0);
  CHECK_FALSE(has(programs.text_of("system.json"), "warm_up_ms"));
}

TEST_CASE("init: a server that ends, or that no client can reach, gets its last lines") {
  Programs programs;
  programs.compile_main(kMute);
  for (const auto& [command, message] :
       {std::pair{"sh -c 'echo is up; exit 3'", "has exited with code 3"},
        {"sh -c 'echo is up; sleep 999'", "listens on no port"},
        {"./node 1 /", "listens on /run/s"},
        {"./node 1 127.0.0.1 {addresses}", "listens on 127.0.0.1:7000"}}) {
    CHECK(programs.run(std::string("$Q init -- ") + command) == 2);
    CHECK(programs.says(message));
    CHECK(programs.says("| is up\n"));
    CHECK(programs.run("rm system.json") == 0);
  }
  CHECK(programs.run("$Q init") == 2);
  CHECK(programs.run("test -e system.json") == 1);
}

TEST_CASE("init: a skipped shim and a tool that builds first are named when the command fails") {
  Programs programs;
  programs.write("go", "#!/bin/sh\n[ $1 = run ] && echo SyntaxError >&2; exit 1\n");
  REQUIRE(programs.run("mkdir shims tools && install go tools && cp /bin/true shims/go") == 0);
  CHECK(programs.run("PATH=$PWD/shims:$PWD/tools:$PATH $Q init -- go silently") == 2);
  CHECK(programs.err.find("version manager") == std::string::npos);
  for (const std::string command :
       {"init -- go run .", "init --node 'go run . a' --node 'go run . b c'", "run -- go run ."}) {
    CHECK(programs.run("rm system.json; PATH=$PWD/shims:$PWD/tools:$PATH $Q " + command) != 0);
    CHECK(programs.says("shims/go is only a version manager's script"));
    CHECK(programs.says("Build it first"));
  }
}

// Two nodes with HTTP on the ports 700N and 800N. Node 1 dials node 2's first port, and stays.
// Only the second port stores a value, and only if node 2 was up within a second of node 1.
constexpr const char* kTwoPorts = R"(
  const int id = atoi(argv[1]), peer = socket(AF_INET, SOCK_STREAM, 0);
  const int port = (fork() ? 8000 : 7000) + id, listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  bind(listener, &(struct sockaddr_in){AF_INET, htons(port), {htonl(0x7f000001)}}, 16);
  listen(listener, 9), sleep(1);
  const int leads = port == 8001 &&
      !connect(peer, &(struct sockaddr_in){AF_INET, htons(7002), {htonl(0x7f000001)}}, 16);
  for (char value[99] = "";;) {
    const int client = accept(listener, 0, 0);
    char in[999] = "";
    read(client, in, 998);
    const int fits = leads && strstr(in, argv[2]);
    if (fits && *in == 'P') strcpy(value, strstr(in, "\r\n\r\n") + 4);
    dprintf(client, "HTTP/1.0 %d\r\n\r\n%s", fits ? 200 : 404, value), close(client);
  })";

TEST_CASE("init: tells two HTTP ports apart") {
  Programs programs;
  programs.compile_main(kTwoPorts);
  REQUIRE(programs.run("$Q init --node './node 1 /k1' --node './node 2 /k1'") == 0);
  CHECK(programs.says("A write was confirmed"));
  CHECK_FALSE(has(programs.text_of("system.json"), "start_apart_ms"));
  REQUIRE(programs.run("$Q init --out s.json --node './node 1 /own' --node './node 2 /own'") == 0);
  CHECK(programs.says(R"("server": "127.0.0.1:800{id}")"));
  CHECK(programs.says("127.0.0.1:7001, and speaks HTTP"));
  CHECK(programs.run("sed -i 's/FILL_IN/own/; s/:800/:700/' s.json && $Q init --measure s.json") ==
        2);
  CHECK(programs.says("node-1 listens on 127.0.0.1:7001, 127.0.0.1:8001"));
}

TEST_CASE("init: a failed start leaves a file, with which --measure goes on") {
  Programs programs;
  programs.write("node.c", Programs::kStore + std::string("int main(void) { serve(); }"));
  programs.compile("node", "node.c");
  CHECK(programs.run("$Q init --node 'cd n1 && echo ERROR: no peer && ../node'") == 2);
  REQUIRE_MESSAGE(programs.run("mkdir n1 && $Q init --measure system.json") == 0, programs.err);
  CHECK(has(programs.err, "node-1  ERROR: no peer"));
  CHECK(has(programs.text_of("system.json"), "resp://127.0.0.1:6379"));
}

TEST_CASE("init: requests to fill in go to the port that speaks HTTP, not to a silent one") {
  Programs programs;
  programs.compile_main(kMute);
  REQUIRE(programs.run("mv node mute") == 0);
  programs.compile_main(kHttpServer);
  REQUIRE(programs.run("$Q init --node './mute 1 0.0.0.0 & ./node PATCH %s'") == 0);
  CHECK(has(programs.text_of("system.json"), "127.0.0.1:8080/FILL_IN"));
}

TEST_CASE("init: another protocol gets a client's skeleton, which runs") {
  Programs programs;
  programs.compile_main(kMute);
  programs.write("client.py", "mine");
  REQUIRE(programs.run("$Q init --out udp.json -- ./node 2 0.0.0.0") == 0);
  CHECK(programs.says(R"("python3 {here}/client2.py udp {server}")"));
  CHECK(programs.text_of("client.py") == "mine");
  REQUIRE(programs.run("$Q init -- ./node 1 {address}") == 0);
  CHECK(programs.says(R"("python3 {here}/client3.py tcp {server}")"));
  CHECK(programs.says(R"("server": "{address}:7000")"));
  if (programs.run("test -x /usr/bin/python3") != 0) {
    MESSAGE("skipped: python3 is not installed");
    return;
  }
  CHECK(programs.run("PATH=/usr/bin $Q sweep udp.json") == 2);
  CHECK(programs.says("write() is not filled in"));
}

TEST_CASE("init: measures a failover, and none where one node is needed") {
  Programs programs;
  programs.compile_main(kBully);
  REQUIRE(programs.run("$Q init -- ./node {id} 1000 {address}") == 0);
  CHECK(programs.says(R"("failover_ms": 1100)"));
  CHECK(programs.says("node-2  n2 leads (n2, term 2)"));
  CHECK(programs.says(R"("log_lines": {"leads": "leads \\(\\w+, term {term}"})"));
  CHECK_FALSE(has(programs.text_of("system.json"), "log_lines"));
  CHECK(has(programs.text_of("system.json"), R"("leader": "leads")"));
  CHECK(has(programs.text_of("system.json"), R"("serves_without_minority")"));
  REQUIRE(programs.run("sed -i s/1100/77/ system.json && $Q init --measure system.json") == 0);
  CHECK(has(programs.text_of("system.json"), R"("failover_ms": 1100)"));
  REQUIRE(programs.run("$Q init --out fixed.json -- ./node {id} 999999 {address}") == 0);
  for (const char* key : {"failover_ms", "\"leader\"", "serves_without_minority"})
    CHECK_FALSE(has(programs.out, key));
}

TEST_CASE("init: no pattern of a leader's line has the placeholder of a secret") {
  for (const auto& [words, pattern] :
       {std::pair{"role=leader in=hunter-two", R"("leader": "role=leader in")"},
        {"leads in=hunter-two", R"("leads": "leads in=.+? \\(\\w+, term {term}")"}}) {
    Programs programs;
    std::string source = kBully;
    programs.compile_main(source.replace(source.find("leads (n%d"), 5, words));
    programs.write("secret.env", "TOKEN=hunter-two\n");
    programs.write("system.json", R"({"nodes": 3, "run": "./node {id} 1000 {address}",
        "client": "resp://{address}:6379", "env_file": "secret.env"})");
    REQUIRE(programs.run("$Q init --measure system.json") == 0);
    CHECK(has(programs.text_of("system.json") + programs.out + programs.err, pattern));
  }
}

// Confirms a write after argv[1] ms, or after argv[2] ms while a node is down, if no more than
// argv[3] of the argv[4] nodes are. With argv[5] "waits", it waits for all nodes at its start.
// With "even", it needs node 2 or node 4.
constexpr const char* kSlowWriter = R"(
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  bind(listener, &(struct sockaddr_in){AF_INET, htons(6379)}, 16), listen(listener, 999);
  signal(13, 1), signal(17, 1);  // ignores SIGPIPE and SIGCHLD
  for (int id = 1; id <= atoi(argv[4]) && *argv[5] == 'w'; usleep(10000)) {
    const int peer = socket(AF_INET, SOCK_STREAM, 0);
    id += !connect(peer, &(struct sockaddr_in){AF_INET, htons(6379), {htonl(0x7f000100 + id)}}, 16);
    close(peer);
  }
  for (char value[99] = "";;) {
    const int client = accept(listener, 0, 0);
    char in[99] = "";
    if (read(client, in, 98) > 0 && sscanf(in, "*3 $3 SET $%*d %*s $%*d %s", value) != 1)
      dprintf(client, *value ? "$%zu\r\n%s\r\n" : "$-1\r\n", strlen(value), value);
    else if (*in && fork() == 0) {
      int down = 0, even = 0;
      for (int id = 1; id <= atoi(argv[4]); ++id) {
        const int peer = socket(AF_INET, SOCK_STREAM, 0);
        const struct sockaddr_in to = {AF_INET, htons(6379), {htonl(0x7f000100 + id)}};
        if (connect(peer, &to, 16)) ++down, even += id % 2 == 0;
        close(peer);
      }
      usleep(1000 * atoi(argv[down ? 2 : 1]));
      if (*argv[5] == 'e' && even == 2) down = 9;
      dprintf(client, down > atoi(argv[3]) ? "-NOQUORUM\r\n" : "+OK\r\n"), exit(0);
    }
    close(client);
  })";

TEST_CASE("init: a slow write is not taken for a failover of ten times its length") {
  Programs programs;
  programs.compile_main(kSlowWriter);
  REQUIRE(programs.run("$Q init -- ./node 250 250 1 3 {address}") == 0);
  CHECK(programs.says(R"("failover_ms": 300)"));
  CHECK(programs.says(R"("warm_up_ms": 1000)"));
  REQUIRE(programs.run("$Q init --out waits.json -- ./node 1 450 1 3 {address}") == 0);
  CHECK(programs.says(R"("failover_ms": 500)"));
}

TEST_CASE("init: nodes that need all peers to start get no promise to serve without one") {
  Programs programs;
  programs.compile_main(kSlowWriter);
  REQUIRE(programs.run("$Q init -- ./node 1 1 1 3 waits {address}") == 0);
  CHECK_FALSE(programs.text_of("system.json").contains("serves_without_minority"));
}

TEST_CASE("init: five nodes serve without a minority only if they do without two") {
  Programs programs;
  programs.compile_main(kSlowWriter);
  for (const std::string most_down : {"1", "2"}) {
    REQUIRE(programs.run("$Q init --nodes 5 --out " + most_down + ".json -- ./node 1 1 " +
                         most_down + " 5 {address}") == 0);
    CHECK(programs.text_of(most_down + ".json").contains("serves_without_minority") ==
          (most_down == "2"));
  }
  REQUIRE(programs.run("$Q init --nodes 5 -- ./node 1 1 2 5 even {address}") == 0);
  CHECK_FALSE(programs.text_of("system.json").contains("serves_without_minority"));
}

TEST_CASE("a sweep says if failover_ms is far off, and so do its shards together") {
  Programs programs;
  programs.has_details = true;
  programs.compile_main(kBully);
  programs.write("s.json", R"({"about": "The leader is away.", "network": {"split_percent": 0},
    "workload": {"clients": 1, "writes": 60, "reads_percent": 0, "think_us": 20000},
    "faults": [{"fault": "crash", "node": "node-1", "at_ms": 300, "restart_after_ms": 2000}]})");
  const auto sweep = [&](const std::string& timeout, const std::string& keys,
                         const std::string& options = "--seeds 12") {
    programs.write("system.json", R"({"client": "resp://{address}:6379", "max_value_bytes": 16,
        "run": "./node {id} )" + timeout +
                                      "\", " + keys + '}');
    REQUIRE_MESSAGE(programs.run_without_reads("$Q sweep system.json s.json " + options) == 0,
                    programs.out, programs.err);
    return has(programs.out, "failover_ms is far off");
  };
  CHECK(sweep("500", R"("failover_ms": 100)"));
  CHECK(programs.says(R"("failover_ms": 500)"));
  CHECK(sweep("500", R"("failover_ms": 3000, "leader": "leads")"));
  CHECK(programs.says(R"("failover_ms": 500)"));
  CHECK_FALSE(sweep("500", R"("failover_ms": 300)"));
  CHECK_FALSE(sweep("999999", R"("failover_ms": 100)"));
  for (const std::string shard : {"1/2", "2/2"})
    CHECK_FALSE(sweep("500", R"("failover_ms": 100)", "--seeds 12 --results r --shard " + shard));
  CHECK(programs.run_without_reads("$Q merge r --system system.json") == 0);
  CHECK(programs.says("(the median of 12)"));
}

TEST_CASE("the help begins with replay, sweep and demo, and fits into 80 columns") {
  Programs programs;
  REQUIRE(programs.run("PATH=${Q%/*} quorate --help") == 0);
  std::size_t at = 0;
  for (const char* part :
       {"Linux programs", "library", "store", ":\n  replay ", "\n  sweep ", "\n  demo ",
        "\n  init ", "To begin:\n  quorate replay ", "\n  quorate init -- "})
    CHECK_MESSAGE((at = programs.out.find(part, at)) != std::string::npos, part);
  CHECK(programs.run_filtered("PATH=${Q%/*}; quorate --help && quorate init --help",
                              "grep '.\\{81\\}'") == 0);
  CHECK(programs.out.empty());
}

}  // namespace init_test
