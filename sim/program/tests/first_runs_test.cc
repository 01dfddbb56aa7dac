// From the commands of a cluster on one host to its first verdict.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::first_runs_test {

using Json = nlohmann::json;

// A client of primary.c. It asks the HOST:PORT that it is given, or else a random node.
constexpr const char* kClient = R"(
  for (char line[999]; fgets(line, 999, stdin); fflush(stdout)) {
    const int port = argc > 1 ? atoi(strchr(argv[1], ':') + 1) : 7001 + arc4random() % 3;
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(server, &(struct sockaddr_in){AF_INET, htons(port), htonl(0x7f000001)}, 16)) break;
    dprintf(server, "%s%s", *line == 'w' ? "set" : "get", strchr(line, ' '));
    FILE* const in = fdopen(server, "r");
    if (!fgets(line, 999, in)) break;
    printf("%s%s", *line == 'o' ? "" : "unknown ", line), fclose(in);
  })";
const Json kAimed{{"server", "127.0.0.1:700{id}"}, {"client", "./node {server}"}};

class OneHost : public Programs {
 public:
  OneHost() {
    compile("primary", "tests/primary.c", "-g");
    compile_main(kClient);
  }

  int sweep(const std::string& traits, const Json& keys = Json::object(),
            const std::string& how = "calm --seeds 1") {
    Json system{{"run", "./primary {id} 7001 " + traits},
                {"client", "./node"},
                {"without", "crash"},
                {"warm_up_ms", 100},
                {"max_value_bytes", 16}};
    system.merge_patch(keys);
    write("system.json", system.dump());
    return run("PATH=/usr/bin:$PATH $Q sweep --system system.json --jobs 1 --no-shrink " + how);
  }
  bool lacks(const std::string& part) const { return (out + err).find(part) == std::string::npos; }
};

TEST_CASE_FIXTURE(OneHost, "first runs: a client that keeps drawing the wrong nodes is no outage") {
  write("s.json", R"({"recover_within_ms": 3000, "cluster": {"write_timeout_ms": 600},
      "workload": {"writes": 30}, "reads_at_end": true})");
  CHECK_MESSAGE(sweep("deaf", Json::object(), "s.json --seeds 10") == 0, out, err);
  CHECK_MESSAGE(sweep("deaf", kAimed, "s.json --seeds 3") == 0, out, err);
}

TEST_CASE_FIXTURE(OneHost, "first runs: the story of a stale read names the nodes, aimed or not") {
  write("s.json", R"({"workload": {"clients": 3, "writes": 9, "reads_percent": 50},
      "network": {"lost_percent": 5}})");
  for (const Json& keys : {Json::object(), kAimed}) {
    CHECK(sweep("stale", keys, "s.json --seeds 20") == 1);
    CHECK((says("(asked node-1)") && lacks("UDP")));
    CHECK_FALSE((lacks("(asked node-2)") && lacks("(asked node-3)")));
  }
}

TEST_CASE_FIXTURE(OneHost, "first runs: {server} aims a client at each port of 127.0.0.1") {
  Json keys = kAimed;
  CHECK_MESSAGE(sweep("--name=node-{id}", keys, "calm --seeds 3 --deny all") == 0, out, err);
  keys["promises"] = "every_node_serves";
  CHECK(sweep("", keys) == 1);
  CHECK(sweep("", {{"client", "./node {node}:700{id}"}}) == 2);
  CHECK((says("put {server} into") && lacks("flush")));
  for (const auto& [wrong, complaint] :
       {std::pair{R"({"server": "700{id}"})", "write {address}:PORT"},
        {R"({"server": "localhost:700{id}"})", "must have {server}"},
        {R"({"node-1": {"server": "localhost:7001"}})", "node-2 lacks"}}) {
    CHECK(sweep("", Json::parse(wrong)) == 2);
    CHECK(says(complaint));
  }
}

TEST_CASE_FIXTURE(OneHost, "first runs: a node can't take the port at which another is asked") {
  Json keys = kAimed;
  keys["node-2"] = {{"run", "sh -c 'sleep 0.3; {here}/primary 1 7001; sleep 999'"}};
  sweep("", keys);
  write("s.json", R"({"workload": {"clients": 1, "writes": 9, "think_us": 100000}})");
  CHECK(run("$Q replay s.json system.json --trace") == 0);
  CHECK(says("node-2: can't bind to port 7001: node-1 has it"));
}

TEST_CASE_FIXTURE(OneHost, "first runs: a deadlock shows its line, and blames no client") {
  CHECK(sweep("greets") == 2);
  CHECK((says("call_peer at primary.c:") && lacks("flush")));
  REQUIRE(run("sed -i 's/fflush(stdout)//' node.c") == 0);
  compile("node", "node.c");
  CHECK(sweep("") == 2);
  CHECK(says("must flush"));
}

TEST_CASE_FIXTURE(OneHost, "first runs: an exception in the warm-up shows with its line" *
                               Needs{"python3"}) {
  write("typo.py",
        "import threading, time\ndef elect(): time.slep(1)\n"
        "threading.Thread(target=elect).start()\ntime.sleep(999)\n");
  CHECK(sweep("", {{"node-1", {{"run", "python3 ./typo.py"}}}, {"warm_up_ms", 1000}}) == 2);
  CHECK((says("node-1  AttributeError") && says("typo.py:2") && lacks("but the client asks")));
}

TEST_CASE_FIXTURE(OneHost, "first runs: nodes that have failed to join are idle") {
  for (Json keys : {Json::object(), kAimed}) {
    CHECK(sweep("joins", keys, "calm --seeds 1") == 4);
    for (const std::string& text : {out, err})
      CHECK(text.find("warning[idle_node]: node-2, node-3:") != text.npos);
    keys["start_apart_ms"] = 1500;
    CHECK((sweep("joins", keys) == 0 && lacks("idle_node")));
  }
  CHECK((sweep("joins", kAimed, "calm --seeds 1 --allow idle_node") == 0 && lacks("warning[")));
}

TEST_CASE_FIXTURE(OneHost, "first runs: nodes that never talk, but take writes, are not idle") {
  Json keys = kAimed;
  keys["run"] = "./primary 1 700{id} joins";
  CHECK(
      (sweep("", keys, "calm --seeds 1 --json") == 1 && lacks("idle_node")));  // no node replicates
}

TEST_CASE_FIXTURE(OneHost, "first runs: a refusal with the status 200 confirms no write") {
  Json client{{"write", "GET http://127.0.0.1:7002/set/{key}/{value}"},
              {"read", "GET http://127.0.0.1:7002/get/{key}"},
              {"value", "/value"}};
  CHECK(sweep("", {{"client", client}}) == 2);
  CHECK(says("has an error"));
  client["write"] = "GET http://127.0.0.1:700{id}/set/{key}/{value}";
  client["read"] = "GET http://127.0.0.1:700{id}/get/{key}";
  CHECK_MESSAGE(sweep("", {{"client", client}}, "calm --seeds 9") == 0, out, err);
  client["confirmed_body"] = "value";
  CHECK_MESSAGE(sweep("", {{"client", client}}, "calm --seeds 9") == 0, out, err);
  client["confirmed_body"] = "(";
  CHECK((sweep("", {{"client", client}}) == 2 && says("/client/confirmed_body")));
}

TEST_CASE_FIXTURE(OneHost, "first runs: pasted commands and the skeleton's own example pass" *
                               Needs{"python3"}) {
  REQUIRE_MESSAGE(run("$Q init --node '$ ./primary 1 7000 joins first &' "
                      "--node './primary 2 7000 \\\n joins' --node './primary 3 7000 joins'") == 0,
                  err);
  Json written = Json::parse(text_of("system.json"));
  CHECK(written.erase("date") == 1);
  CHECK(written == Json::parse(R"({"project": ".", "nodes": 3,
      "run": "./primary {id} 7000 joins", "start_apart_ms": 5000,
      "node-1": {"run": "./primary 1 7000 joins first", "server": "127.0.0.1:7000"},
      "node-2": {"server": "127.0.0.1:7001"}, "node-3": {"server": "127.0.0.1:7002"},
      "client": "python3 {here}/client.py tcp {server}", "promises": "linearizable"})"));
  const std::string quorate = "PATH=/usr/bin:$PATH $Q ";
  CHECK((run(quorate + "init --measure system.json") == 2 && says("write() is not filled in")));
  REQUIRE(run("sed -i '/kv.Client/d; /raise NotImplemented/d; s/#   //' client.py") == 0);
  REQUIRE_MESSAGE(run(quorate + "init --measure system.json") == 0, err);
  CHECK_FALSE(Json::parse(text_of("system.json")).contains("without"));
  CHECK_MESSAGE(run(quorate + "sweep calm system.json --seeds 1 --jobs 1 --deny idle_node") == 0,
                out, err);
  run("for seed in 0 1; do " + quorate + "replay calm system.json --trace --seed $seed; done");
  CHECK(says("fail: not the leader"));
}

TEST_CASE_FIXTURE(OneHost, "first runs: a Procfile becomes one command, with its files and peers") {
  REQUIRE(run("mkdir sub && touch sub/1.conf sub/2.conf sub/3.conf") == 0);
  write("sub/Procfile",
        "# The cluster.\na: ../primary 1 7001 -c=1.conf --peers=2=:7002,3=:7003\n\n"
        "b: ../primary 2 7001 -c=2.conf --peers=1=:7001,3=:7003\r\n"
        "c: ../primary 3 7001 -c=3.conf --peers=1=:7001,2=:7002\n");
  REQUIRE_MESSAGE(run("$Q init sub/Procfile") == 0, err);
  CHECK(Json::parse(text_of("system.json"))["run"] ==
        "../primary {id} 7001 -c={id}.conf --peers={others:{id}=:700{id}}");
  CHECK(lacks("start_apart_ms"));
  write("Procfile", "a: ./primary 1 $PORT\nb: ./primary 1 ${PORT}\n");
  CHECK((run("$Q init Procfile --out ports.json") == 0 && says("127.0.0.1:5100")));
  write("Procfile", "\n./primary 1 7001\n");
  CHECK((run("$Q init Procfile --out bad.json") == 2 && says("Procfile, line 2")));
  CHECK(run("$Q init --node ./primary 1 7001 --out bad.json") == 2);
  run("$Q replay calm --client ./node --trace -- "
      "sh -c 'echo {id}:{others(+):n{id}} {\\others:a}; sleep 99'");
  CHECK(says("2:n1+n3 {others:a}"));
}

TEST_CASE_FIXTURE(OneHost, "first runs: a Procfile and its .env are read as all text files are") {
  write("Procfile", "\xEF\xBB\xBF# two\ra: ./primary 1 $PORT\rb: ./primary 1 $PORT\r");
  REQUIRE_MESSAGE(run("$Q init Procfile") == 0, err);
  CHECK(Json::parse(text_of("system.json")).at("nodes") == 2);
  write(".env", "NAME=Caf\xE9\n");
  CHECK(run("$Q init Procfile --out bad.json") == 2);
  CHECK(says(".env: line 1, column 9: the byte 0xE9 is not UTF-8"));
  CHECK(run("rm .env; echo 'a: ./primary' | iconv -t UTF-16 >Procfile; "
            "$Q init Procfile --out bad.json") == 2);
  CHECK(says("Procfile: line 1, column 1: this is UTF-16"));
}

TEST_CASE_FIXTURE(OneHost, "first runs: a Procfile gets .env, and its worker hides no server") {
  write(".env",
        "\xEF\xBB\xBFPORT=7101\r\n# a comment\r\n\r\nexport WORD=\"hush \\\"hush\"\r\nID=1 # "
        "one\r\n");
  write("kv.procfile",
        "worker: [ ${#WORD} = 10 ] && cat\n"
        "a: ./primary $ID $PORT\nb: sleep 9 && ./primary $ID $PORT\n");
  REQUIRE_MESSAGE(run("$Q init kv.procfile --not-secret ID") == 0, err);
  const Json system = Json::parse(text_of("system.json"));
  CHECK(system.at("env") == Json{{"ID", "1"}});
  CHECK((system.at("env_file") == ".env" && lacks("hush")));
  CHECK(system.at("clients_ask") == "node");
  CHECK(system.at("roles").at("node").at("nodes") == 2);
  CHECK(system.at("roles").at("node").at("server") == "127.0.0.1:7301");
}

TEST_CASE_FIXTURE(OneHost,
                  "first runs: a pasted line only loses what puts it into the background") {
  for (const auto& [pasted, line] :
       {std::pair{"./primary 1 7001 --mode node", "./primary 1 7001 --mode node"},
        {"(cd . && ./primary 1 7001 >log)", "(cd . && ./primary 1 7001 >log)"},
        {"nohup ./primary 1 7001 > 1.log 2>&1 &", "./primary 1 7001"},
        {"./primary 1 7001 \"a > b\" &>>1.log", "./primary 1 7001 \"a > b\""}}) {
    REQUIRE_MESSAGE(run("rm -f system.json; $Q init --node '" + std::string(pasted) + "'") == 0,
                    err);
    CHECK(Json::parse(text_of("system.json"))["run"] == line);
  }
}

TEST_CASE_FIXTURE(OneHost, "first runs: --measure takes no node's own exit for a failover") {
  Json keys = kAimed;
  keys["run"] = "./primary 1 700{id} joins";
  keys["node-3"] = {
      {"run", "sh -c 'test -e once && exec sleep 999; touch once; sleep 12; exit 1'"}};
  sweep("", keys);
  REQUIRE_MESSAGE(run("$Q init --measure system.json") == 0, err);
  CHECK_MESSAGE(Json::parse(text_of("system.json")).value("failover_ms", 0) < 1000, out);
}

TEST_CASE_FIXTURE(OneHost, "first runs: --measure gives each node's answer if no write works") {
  Json keys = kAimed;
  keys["node-1"] = {{"run", "sh -c 'echo ERROR: no log; sleep 999'"}};
  for (const Json& apart_ms : {Json(), Json(100)}) {
    keys["start_apart_ms"] = apart_ms;
    sweep("", keys);
    CHECK(run("$Q init --measure system.json") == 2);
    CHECK((says("node-1: no answer") && says("node-3: unknown") && says("node-1  ERROR: no log")));
  }
}

}  // namespace quorate::sim::program::first_runs_test
