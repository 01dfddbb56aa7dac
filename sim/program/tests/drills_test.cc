// A sweep breaks the system on purpose, and says what its checks would not notice.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::drills_test {

using Json = nlohmann::json;

class Drills : public Programs {
 public:
  Drills() {
    compile("store", "tests/saboteur.c");
    // ask ADDRESS REQUEST ANSWER
    write("ask", "#!/bin/sh\necho \"$2\" | \"${0%/*}/store\" client \"$1\" | grep -qx \"$3\"\n");
    REQUIRE(run("chmod +x ask") == 0);
  }

  int sweep(const std::string& keys, const std::string& options = "") {
    write("system.json", R"({"run": "./store serve none", )" + keys + '}');
    return run("$Q sweep calm --system system.json --seeds 2 --jobs 1 " + options);
  }
  std::string last_line() const { return out.substr(out.rfind('\n', out.size() - 2) + 1); }
};

constexpr const char* kClient = R"("nodes": 1, "client": "resp://{address}:7000")";
// `test` reaches only `front`. `finally` reads at `db` what its `init` has written.
const std::string kChecksOfRoles = R"("clients_ask": "front", "test": "./store test {node} {id}",
    "finally": "./ask {address:db} 'read kept' 'ok yes'",
    "roles": {"db": {"init": "./ask {address} 'write kept yes' ok"}, "front": {},)";

TEST_CASE_FIXTURE(Drills, "drills: an empty file is data, too" * doctest::test_suite("smoke")) {
  write("system.json",
        R"({"nodes": 1, "run": "sh -c ': >order; exec sleep 9999'", )" + kKnocks + '}');
  CHECK(run("$Q sweep calm --system system.json --seeds 2 --jobs 1 --need-drills") == 5);
  CHECK(says("if the system lost its data"));
}

TEST_CASE_FIXTURE(Drills, "drills: a system that takes long to start gets all of its time") {
  has_details = true;
  write("system.json", R"({"run": "sh -c 'sleep 4; exec {here}/store serve none'", )" +
                           std::string(kClient) + '}');
  CHECK(run("$Q sweep calm --system system.json --seeds 2 --jobs 1") == 0);
  CHECK(says("cut off permanently: noticed by eventually_serves"));
}

TEST_CASE_FIXTURE(Drills, "drills: a node that fails after its loss of data gets no extra load") {
  write("system.json", R"({"restarts": true, "run":
      "sh -c '[ -e once ] || { touch once; exit 1; }; exec {here}/store serve none'", )" +
                           std::string(kClient) + '}');
  CHECK(run("$Q replay drill_data_loss --system system.json --trace >trace") == 1);
  run("sed -n '/DRILL: is/,/^VIOLATED/p' trace | grep -c 'SET.*gets OK'");
  CHECK(out == "1\n");  // which shows that it serves again
}

TEST_CASE_FIXTURE(Drills, "drills: a built-in client notices both, in one run each") {
  REQUIRE(sweep(kClient, "--json --need-drills") == 0);
  const Json drills = Json::parse(out).at("drills");
  REQUIRE(drills.size() == 2);
  CHECK(drills[0].at("detail") == "eventually_serves");
  CHECK(drills[1].at("detail") == "always_linearizable");
  for (const Json& drill : drills) {
    CHECK(drill.at("runs") == 1);
    CHECK(run("$Q" + drill.at("repro").get<std::string>().substr(7) + " --trace") == 1);
    CHECK(says("DRILL: is "));
  }
  CHECK(sweep(kClient, "--without crash") == 0);
  CHECK(out.find("loses its data") == out.npos);
}

TEST_CASE_FIXTURE(Drills, "drills: a sweep is undecided if nothing notices that all is gone") {
  CHECK(sweep(R"("finally": "sh -c '{here}/ask {node} \"read k\" \"ok \" || true'")",
              "--junit out.xml") == 4);
  CHECK(says("UNDECIDED: no check would notice if the system were cut off permanently"));
  CHECK(text_of("out.xml").find("<error message=\"NOT NOTICED") != std::string::npos);
  CHECK(sweep(R"("finally": "true", "drills": [])") == 2);
}

TEST_CASE_FIXTURE(Drills, "drills: a client that does not ask the nodes leaves a sweep undecided") {
  // It guesses the value of each key that the one client has written.
  write("fake", R"(#!/bin/sh
    while read -r verb key value; do
      case "$verb $key" in read\ k*) echo "ok c1.${key#k}" ;; *) echo ok ;; esac
    done)");
  REQUIRE(run("chmod +x fake") == 0);
  CHECK(sweep(R"("client": "./fake", "promises": "keeps_writes", "max_value_bytes": 1,
                 "allow": "idle_node", "finally": "./ask {node} 'read k' 'ok '")") == 4);
  CHECK(says("only `finally` fails"));
  CHECK(says("keeps_writes would not notice if the system lost its data"));
}

TEST_CASE_FIXTURE(Drills, "drills: a role that no check needs is named, unless it says so") {
  has_details = true;
  const std::string idle = kChecksOfRoles + R"("idle": {"run": "sleep 9999"}})";
  CHECK(sweep(idle, "--junit out.xml") == 0);
  CHECK(says("db loses its data: noticed by `finally`"));
  CHECK(says("db is cut off permanently: noticed by `finally`"));
  CHECK(says("front loses its data: noticed by `test`"));
  CHECK(says("idle loses its data: skipped"));
  CHECK(says("[missed_drill]: no check would notice if idle were cut off permanently\n"));
  CHECK(text_of("out.xml").find("<skipped message=\"NOT NOTICED") != std::string::npos);
  CHECK(sweep(idle, "--need-drills") == 5);
  CHECK(sweep(kChecksOfRoles + R"("idle": {"run": "sleep 9999", "drills": [], "ready": "true"}})",
              "--need-drills") == 0);
  CHECK(last_line().ends_with(".json\n"));
}

TEST_CASE_FIXTURE(Drills, "drills: the writes that follow a job's restarts cover up no loss") {
  for (const std::string seconds : {"0.01", "0.05", "0.1"})
    CHECK(sweep(R"("clients_ask": "db", "client": "resp://{address}:7000", "roles": {"db": {},
        "job": {"restarts": true, "drills": [], "run": "sleep )" +
                    seconds + "\"}}",
                "--need-drills") == 0);
}

TEST_CASE_FIXTURE(Drills,
                  "drills: a job that fails when it is cut off leaves the client its turn") {
  has_details = true;
  CHECK(sweep(R"("clients_ask": "db", "client": "resp://{address}:7000", "roles": {"db": {},
      "job": {"restarts": true, "drills": [],
        "run": "sh -c 'sleep 4; timeout .2 {here}/ask {address:db} \"read k\" \"ok.*\"'"}})") == 0);
  CHECK(says("the system is cut off permanently: noticed by eventually_serves"));
}

TEST_CASE_FIXTURE(Drills, "drills: a store that writes through a mapping has data to lose") {
  compile_main(R"(
      *(char*)mmap(0, 1, PROT_WRITE, MAP_SHARED, open("data", O_RDWR), 0) = 1;
      pause();)");
  CHECK(sweep(kKnocks +
              R"(, "nodes": 1, "setup": "truncate -s 1 data", "node-1": {"run": "./node"})") == 0);
  CHECK(says("[missed_drill]: no check would notice if the system lost its data\n"));
}

TEST_CASE_FIXTURE(Drills, "drills: one that shows as a known failure is noticed, with a warning") {
  write("system.json", R"({"run": "./store serve none", )" + std::string(kClient) + '}');
  REQUIRE(run("$Q sweep drill_cut_off --system system.json --seeds 1 --failures kept") == 1);
  REQUIRE(run(R"(sed -i 's/"known": false/"known": true/' kept/*)") == 0);
  REQUIRE(sweep(kClient, "--failures kept --json") == 0);
  CHECK(Json::parse(out).at("drills")[0].at("outcome") == "noticed");
  CHECK(Json::parse(out).at("warnings").at(0).at("name") == "known_drill");
}

TEST_CASE_FIXTURE(Drills, "drills: scratch files are no data, unless a check misses them") {
  const auto loss_with = [&](const std::string& script, const std::string& keys) {
    write("system.json", R"({"run": "sh -c ')" + script + "'\", " + keys + '}');
    REQUIRE(run("$Q sweep calm --system system.json --seeds 1 --jobs 1 --json") == 0);
    return Json::parse(out).at("drills")[1].at("outcome").get<std::string>();
  };
  CHECK(loss_with("mkdir /tmp/stats; echo 1 | tee /tmp/stats/7 >app.pid; exec sleep 9999",
                  R"("nodes": 1, )" + kKnocks) == "no_data");
  CHECK(loss_with("cd /tmp; exec {here}/store serve none", kClient) == "noticed");
}

TEST_CASE_FIXTURE(Drills, "drills: one shard makes them, and `merge` judges them") {
  const std::string keys = R"("finally": "true")";
  CHECK(sweep(keys, "--shard 1/2 --results results --need-drills") == 2);
  for (const std::string shard : {"1", "2"}) {
    CHECK(sweep(keys, "--json --results results --shard " + shard + "/2") == 0);
    CHECK(Json::parse(out).contains("drills") == (shard == "1"));
  }
  CHECK(run("$Q merge results --system system.json") == 4);
  CHECK(says("no check would notice"));
}

}  // namespace quorate::sim::program::drills_test
