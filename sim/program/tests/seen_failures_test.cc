// A failure that a trial, a warm-up or a test framework has shown never passes. Nor does something
// declared that has no evidence, or an ambiguous answer. The systems' files describe their
// variants.
#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/program/tests/programs_fixture.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::seen_failures_test {

using Json = nlohmann::json;

struct Systems : Programs {
  Systems() { REQUIRE(run("cp '" QUORATE_SOURCE_ROOT "'/sim/program/tests/systems/*.py .") == 0); }

  // Returns the exit code.
  int quorate(const std::string& arguments) {
    write("system.json", system.dump());
    write("s.json", scenario.dump());
    return run("$Q " + arguments + " --system system.json");
  }
  int sweep(const std::string& program, const std::string& arguments) {
    system["run"] = "python3 ./" + program;
    return quorate("sweep --jobs 1 " + arguments);
  }
  bool lacks(const std::string& text) const { return !contains_any(out + err, {text}); }

  Json system = Json::parse(R"({"nodes": 1, "without": "crash", "warm_up_ms": 500, "client": {
      "write": "PUT http://{address}:8080/{key} {value}",
      "read": "GET http://{address}:8080/{key}"}})");
  Json scenario = Json::parse(R"({"about": "A test.", "recover_within_ms": 3000,
      "workload": {"writes": 12, "reads_percent": 50}, "reads_at_end": true})");
};

TEST_CASE_FIXTURE(Systems, "seen failures: a long value may be refused, but not be read wrongly" *
                               Needs{"python3"}) {
  for (const char* const scenarios : {"", "partitions"}) {
    CHECK(sweep("sizes.py {address} cuts", scenarios + std::string(" --seeds 1")) == 1);
    CHECK((says("a value that nobody wrote") && says(R"("max_value_bytes": 255)")));
  }
  CHECK(quorate("replay calm") == 1);
  CHECK(sweep("sizes.py {address} refuses", "calm partitions --seeds 1") == 0);
  system["max_value_bytes"] = 300;
  scenario["workload"]["value_bytes"] = 300;
  CHECK(
      (sweep("sizes.py {address} refuses", "s.json --seeds 1") == 1 && says("`max_value_bytes`")));
  system.erase("max_value_bytes");
  system["answers_within_ms"] = 200;
  REQUIRE(run("sed -i 's/^def put.*/&\\n    __import__(\"time\").sleep(len(value) > 30000)/' "
              "sizes.py") == 0);
  CHECK(sweep("sizes.py {address}", "calm partitions --seeds 1") == 0);
  system["max_value_bytes"] = 255;
  CHECK(sweep("sizes.py {address} cuts", "calm partitions --seeds 1") == 0);
}

TEST_CASE_FIXTURE(Systems, "seen failures: a length is used only after a trial has confirmed it" *
                               Needs{"python3"}) {
  scenario["variations"] = Json::parse(R"([{"name": "large_values", "chance_percent": 100,
      "workload": {"value_bytes": 70000}}])");
  CHECK((sweep("sizes.py {address}", "s.json --seeds 2") == 0 && says("up to 70,000 bytes")));
  system["max_value_bytes"] = 65'536;
  CHECK((sweep("sizes.py {address}", "s.json --seeds 2") == 0 && says("up to 65,536 bytes")));
  for (const std::string limit : {"refuses", "hangs", "closes"}) {
    CHECK_MESSAGE(sweep("sizes.py {address} " + limit, "s.json --seeds 2") == 0, out, err);
    CHECK((says("up to 16 bytes") && says("values of more than 16 bytes")));
  }
  CHECK((sweep("sizes.py {address} cuts", "s.json --seeds 2") == 1 && says(R"(bytes": 255)")));
  system.erase("max_value_bytes");
  scenario["variations"][0]["name"] = "longest_values";
  CHECK((sweep("sizes.py {address} refuses", "s.json --seeds 2") == 0 && says("up to 16 bytes")));
  CHECK((sweep("sizes.py {address} mute", "s.json --seeds 2") == 0 && says("up to 20,000 bytes")));
}

TEST_CASE_FIXTURE(Systems, "seen failures: a confirmed long value must not be read as an error" *
                               Needs{"python3"}) {
  system["recover_within_ms"] = 3000;
  for (const char* const promise : {"linearizable", "keeps_writes"}) {
    CAPTURE(promise);
    system["promises"] = promise;
    CHECK_MESSAGE(sweep("sizes.py {address} fails", "calm --seeds 1 --no-shrink") == 1, out, err);
    CHECK((says("an unreadable value") && says("record too long") && says("65,536 bytes")));
    for (const std::string limit : {"slow", "moves"})
      CHECK_MESSAGE(sweep("sizes.py {address} " + limit, "calm --seeds 1") == 0, limit, out, err);
  }
  CHECK(sweep("sizes.py {address} busy", "calm --seeds 1 --no-shrink") == 1);
  system["max_value_bytes"] = 65'536;
  CHECK(sweep("sizes.py {address} fails", "calm --seeds 1") == 0);
}

TEST_CASE_FIXTURE(Systems,
                  "seen failures: the shards count a failed trial once" * Needs{"python3"}) {
  const std::string shard = "partitions --seeds 2 --no-shrink --results r --shard ";
  CHECK(sweep("sizes.py {address} cuts", shard + "1/2") == 1);
  CHECK(sweep("sizes.py {address} cuts", shard + "2/2") == 0);
  CHECK((run("$Q merge r") == 1 && says("VIOLATED: 1 of 3 runs")));
}

TEST_CASE_FIXTURE(Systems, "seen failures: much data must cause no crash and no wrong answer" *
                               Needs{"python3"}) {
  system["max_value_bytes"] = 16;
  scenario["cluster"]["warm_up"] = 4;
  CHECK(sweep("sizes.py {address} picky", "s.json --seeds 1") == 0);
  CHECK(sweep("sizes.py {address} collides", "s.json --seeds 1") == 1);
  CHECK((says("a value that nobody wrote") && says("max_writes")));
  CHECK(sweep("sizes.py {address} aborts", "s.json --seeds 1") == 1);
  CHECK((says("signal 6") && says(R"("max_writes": 500)")));
  // The warm-up itself stays below this limit, but the writes of a long run would not.
  REQUIRE(run("sed -i 's/255, 500/255, 1005/' sizes.py") == 0);
  CHECK(sweep("sizes.py {address} aborts", "s.json --seeds 1") == 1);
  system["max_writes"] = 500;
  CHECK(sweep("sizes.py {address} aborts", "s.json --seeds 1") == 0);
}

struct Scripts : Systems {
  Scripts() {
    write("check.py", R"(import os, subprocess, sys, unittest
class Orders(unittest.TestCase):
    def test_kept(self): self.assertFalse(os.environ.get("LOST"), "an order is gone")
class Prices(unittest.TestCase):
    def test_sum(self): pass
class Runner(unittest.TestCase):
    def test_notices(self):
        self.assertTrue(subprocess.call([sys.executable, __file__, "Orders"], env={"LOST": "1"}))
unittest.main()
)");
    system = Json::parse(R"({"nodes": 1, "run": "sleep 9999"})");
    scenario.erase("workload");
  }

  // Makes `key` a script in which `check` runs the tests of check.py.
  void set_script(const std::string& key, const std::string& script, const std::string& shell) {
    write("script.sh", "here=${0%/*}; check() { python3 $here/check.py \"$@\"; }\n" + script);
    system.erase("test");
    system.erase("finally");
    system[key] = shell + " ./script.sh";
  }
  // Returns whether a replay, which must pass, warns of an ignored failure.
  bool warns(const std::string& key, const std::string& script, const std::string& shell = "sh") {
    set_script(key, script, shell);
    CHECK_MESSAGE(quorate("replay s.json") == 0, script, out, err);
    return !lacks("warning[ignored_failure]: `" + key);
  }
};

TEST_CASE_FIXTURE(Scripts, "scripts: a framework's failure is noticed without its output" *
                               Needs{"python3"}) {
  for (const std::string script :
       {"LOST=1 check Orders 2>&1 | tee log", "LOST=1 check Orders 2>log; echo done",
        "LOST=1 check Orders; check Prices", "LOST=1 check Orders || exit 0; check Prices",
        "check Orders; LOST=1 check Orders; true", "LOST=1 check Orders & wait",
        "LOST=1 check Orders; mkdir other && cd other && check Orders"})
    CHECK_MESSAGE(warns("finally", script), script, out);
  for (const std::string end : {"| cat", "; sleep 999"})
    CHECK_MESSAGE(warns("test", "LOST=1 check Orders" + end), end, out);
  set_script("finally", "set -o pipefail; LOST=1 check Orders | cat", "bash");
  CHECK((quorate("replay s.json") == 1 && says("an order is gone") && lacks("ignored_failure")));
}

TEST_CASE_FIXTURE(Scripts, "scripts: a retry, an expected failure and printed words all pass" *
                               Needs{"python3"}) {
  for (const std::string script :
       {"LOST=1 check Orders || check Orders >log 2>&1",
        "LOST=1 check Orders || exec python3 $here/check.py Orders", "check Runner; true",
        "python3 -c 'exit(1)'; false; echo not ok 7 retrying later; echo 'FAILED (errors=1)'"})
    CHECK_FALSE_MESSAGE(warns("finally", script), script, out);
}

TEST_CASE_FIXTURE(Scripts, "scripts: pytest is known by its command" * Needs{"pytest-3"}) {
  write("test_sums.py", "def test_sum(): assert 1 + 1 == 3\n");
  for (const std::string command : {"pytest-3", "python3 -mpytest", "python3 -Bm pytest"})
    CHECK_MESSAGE(warns("finally", "cp $here/test_sums.py .; " + command + " -q | cat"), command);
}

TEST_CASE_FIXTURE(Scripts, "scripts: a runner is known by its name" * Needs{"node"}) {
  for (const std::string name : {"mocha", "jest.js", "vitest.mjs", "probe.js"}) {
    write(name, "process.exit(1)");
    CHECK_MESSAGE(warns("finally", "node $here/" + name + " | cat") == (name != "probe.js"), name);
  }
  write("bats", "exit 1");
  CHECK(warns("finally", "bash $here/bats | cat"));
  CHECK_FALSE(warns("finally", "grep -q mocha $here/mocha; ls jest; true"));
}

struct CompiledSuite : Scripts {
  // It has the mark of Rust's tests. An argument makes it sleep that long, and then fail.
  CompiledSuite() {
    write("suite.c", R"(#include <stdlib.h>
      #include <unistd.h>
      int main(int count, char** words) {
        if (count > 1) sleep(atoi(words[1]));
        return getenv("RUST_TEST_THREADS") || count > 1;
      })");
    REQUIRE(run("cc -o suite suite.c") == 0);
  }
};

TEST_CASE_FIXTURE(CompiledSuite, "scripts: a compiled framework is known by its program") {
  CHECK_FALSE(warns("finally", "$here/suite | cat"));
  CHECK(warns("finally", "$here/suite 0 | cat"));
  CHECK(warns("finally", "cp $here/suite .; ./suite 0; true"));
  // A copy does not inherit the processes that were killed to make room for it.
  CHECK_FALSE(warns("test", "$here/suite 999 & sleep 0.01"));
}

TEST_CASE_FIXTURE(CompiledSuite, "scripts: CTest counts as a framework" * Needs{"ctest"}) {
  CHECK(warns("finally", "echo 'add_test(a false)' >CTestTestfile.cmake; ctest | cat"));
}

TEST_CASE_FIXTURE(CompiledSuite, "scripts: an ignored failure leaves the sweep undecided" *
                                     Needs{"python3"} * Needs{"curl"}) {
  system.update({{"warm_up_ms", 500}, {"drills", Json::array({"cut_off"})}});
  const auto sweep_with = [this](const std::string& shell) {
    set_script("finally", "$here/suite 0 | cat; curl -s -m 1 http://node-1:8080/k", shell);
    return sweep("sizes.py {address}", "s.json --seeds 1");
  };
  CHECK((sweep_with("sh") == 4 && says("(ignored_failure)") && lacks("pipefail")));
  CHECK((sweep_with("bash") == 4 && says("suite N") && says("pipefail")));
  system["allow"] = "ignored_failure";
  CHECK_MESSAGE(sweep_with("sh") == 0, out, err);
}

TEST_CASE_FIXTURE(Programs, "seen failures: the system must serve after a repeated action" *
                                doctest::test_suite("smoke")) {
  const auto replay = [this](const std::string& effect) {
    make_server("", R"(if (access("broken", F_OK) == 0) answer = "-ERR broken\r\n")",
                R"(, "actions": {"compact": "sh -c 'mkdir tried && exit 1; )" + effect + "'\"}");
    write_scenario(R"({"fault": "action", "name": "compact", "node": "node-1", "at_ms": 20})");
    return run("$Q replay s.json system.json");
  };
  CHECK(replay("true") == 0);
  CHECK((replay("touch broken") == 1 && says("eventually_serves")));
}

struct Fronts : Systems {
  Fronts() {
    system.update({{"nodes", 3}, {"max_value_bytes", 16}});
    system["client"]["refused"] = {421};
    scenario.merge_patch(Json::parse(R"({"checks_each_node": true,
        "workload": {"clients": 4, "keys": 3, "writes": 60, "reads_percent": 0, "think_ms": 20},
        "faults": [{"fault": "partition", "node": "node-1", "at_ms": 150, "for_ms": 1500}]})"));
  }
  int sweep_fronts(const std::string& variant, const std::string& arguments = "s.json --seeds 4") {
    return sweep("fronts.py {id} {address} {address:1} " + variant, arguments + " --no-shrink");
  }
};

TEST_CASE_FIXTURE(Fronts, "seen failures: a node that takes no more writes is not a shard" *
                              Needs{"python3"}) {
  CHECK((sweep_fronts("gives_up") == 1 && says("used to take writes")));
  for (const char* const promise : {"linearizable", "keeps_writes"}) {
    system["promises"] = promise;
    for (const char* const variant : {"sound", "shards"})
      CHECK_MESSAGE((sweep_fronts(variant) == 0 && lacks("stuck_node")), variant, out, err);
    for (const char* const variant : {"moving_shards", "routed_shards"})
      CHECK_MESSAGE(sweep_fronts(variant, "s.json --seeds 4 --allow idle_node") == 0, out, err);
  }
  scenario["faults"][0]["node"] = "node-3";
  CHECK((sweep_fronts("gives_up") == 1 && says("node-3 used to take writes")));
}

TEST_CASE_FIXTURE(Fronts,
                  "seen failures: two stuck nodes do not hide each other" * Needs{"python3"}) {
  // Neither of them has had a write before that, and only node 1 takes one afterwards.
  scenario["faults"][0]["at_ms"] = 0;
  CHECK(sweep_fronts("sound") == 0);
  CHECK(sweep_fronts("gives_up", "s.json --seeds 1 --failures kept") == 1);
  CHECK(says("takes writes in a run without faults, but takes none"));
  CHECK(quorate("replay kept/*.json") == 1);
  CHECK(sweep_fronts("gives_up", "s.json --seeds 2 --shard 2/2 --results results") == 1);
  system["nodes"] = {{"min", 3}, {"max", 5}};
  scenario["cluster"]["nodes"] = 5;
  CHECK((quorate("replay s.json") == 1 && says("eventually_every_node_serves")));
}

TEST_CASE_FIXTURE(Fronts, "evidence: stuck nodes of a job queue leave a sweep undecided" *
                              Needs{"python3"}) {
  system.merge_patch(Json::parse(R"({"workload": "jobs", "max_value_bytes": null, "client": {
      "write": "PUT http://{address}:8080/{key} done", "read": "GET http://{address}:8080/"}})"));
  scenario["workload"].erase("keys");
  scenario["workload"].erase("reads_percent");
  CHECK((sweep_fronts("sound") == 0 && lacks("stuck_node")));
  CHECK((sweep_fronts("gives_up") == 4 && says("(stuck_node)") && says("quorate replay")));
  system["allow"] = "stuck_node";
  CHECK(sweep_fronts("gives_up") == 0);
}

TEST_CASE_FIXTURE(Fronts, "seen failures: the write of a check does not repair a stale copy" *
                              Needs{"python3"}) {
  scenario.merge_patch(Json::parse(R"({"workload": {"clients": 1, "keys": 1, "writes": 2},
      "faults": [{"fault": "black_hole", "node": "node-1", "peer": "node-3", "at_ms": 0,
                  "for_ms": 8000}]})"));
  const std::string arguments = "s.json --seeds 6 --keep-going --json";
  REQUIRE(sweep_fronts("pushes {address:2} {address:3}", arguments) == 1);
  CHECK(Json::parse(out)["violations"] == 6);
}

TEST_CASE_FIXTURE(Fronts, "evidence: each node must take part" * Needs{"python3"}) {
  CHECK((sweep_fronts("unjoined", "calm --seeds 3") == 4 && says("(idle_node)")));
  system["allow"] = "idle_node";
  CHECK(sweep_fronts("unjoined", "calm --seeds 3") == 0);
}

TEST_CASE_FIXTURE(Fronts,
                  "evidence: a pattern must match, if it has had a chance" * Needs{"python3"}) {
  system["log_lines"] = {{"leads", "leads in {term}"}};
  CHECK((sweep_fronts("sound", "calm --seeds 1") == 0 && says("log_lines.leads") &&
         lacks("warning[")));
  CHECK((sweep_fronts("sound", "s.json --seeds 1") == 4 && says("(unmatched_pattern)")));
  scenario["faults"][0]["node"] = "node-3";
  CHECK(sweep_fronts("sound", "s.json --seeds 1") == 0);
  system["log_lines"] = {{"applied", "applies {index}: {entry}"}};
  CHECK(sweep_fronts("sound", "calm --seeds 1") == 4);
  CHECK(sweep_fronts("sound", "calm --seeds 1 --allow unmatched_pattern") == 0);
}

TEST_CASE_FIXTURE(Systems, "evidence: an action must succeed or be refused, in some shard" *
                               Needs{"python3"}) {
  const std::string store = "sizes.py {address}";
  system["actions"]["tidy"] = "sh -c 'echo not now; exit 1'";
  CHECK((sweep(store, "s.json --seeds 1") == 0 && says("not tested")));
  scenario["faults"] =
      Json::parse(R"([{"fault": "action", "name": "tidy", "node": "node-1", "at_ms": 1}])");
  CHECK((sweep(store, "s.json --seeds 1") == 4 && says("(failing_action)") && says("`refusals`")));
  const std::string allowed = " --allow failing_action --need-drills";
  CHECK(sweep(store, "s.json --seeds 1" + allowed) == 0);
  CHECK(sweep(store, "s.json --seeds 1 --results whole") == 4);
  CHECK(run("$Q merge whole" + allowed) == 0);
  for (const std::string shard : {"1/2", "2/2"})
    CHECK(sweep(store, "s.json --seeds 2 --results r --shard " + shard) == 0);
  CHECK(run("$Q merge r") == 4);
  system["refusals"] = "not now";
  CHECK(sweep(store, "s.json --seeds 1") == 0);
}

TEST_CASE_FIXTURE(Systems, "ambiguous answers: the sweep is undecided until a pattern is pasted" *
                               Needs{"python3"}) {
  system["promises"] = "keeps_writes";
  // Returns the nth `confirmed_body` that the last sweep has proposed.
  const auto proposal = [this](int nth) {
    const std::string key = R"("confirmed_body":)";
    std::size_t at = out.find(key);
    if (nth == 2) at = out.find(key, at + 1);
    REQUIRE_MESSAGE(at != out.npos, out);
    Json pattern;
    std::istringstream(out.substr(at + key.size())) >> pattern;
    return pattern;
  };
  for (const auto& [variant, nth] : {std::pair{"busy", 1}, {"full", 1}, {"degraded", 2}}) {
    const std::string store = std::string("envelopes.py {address} ") + variant;
    CHECK((sweep(store, "s.json --seeds 2") == 4 && says("(unreadable_answer)")));
    system["client"]["confirmed_body"] = proposal(nth);
    CHECK_MESSAGE(sweep(store, "s.json --seeds 2 --deny all") == 0, out, err);
    system["client"].erase("confirmed_body");
  }
  CHECK((sweep("envelopes.py {address} forgets", "s.json --seeds 2") == 1 && says("is lost")));
  REQUIRE(run("sed -i 's/nth % 3 == 0/True/' envelopes.py") == 0);
  CHECK((sweep("envelopes.py {address} busy", "s.json --seeds 2") == 4 && says("confirmed_body")));
}

TEST_CASE_FIXTURE(Systems, "ambiguous answers: signs that the trial has read back do confirm" *
                               Needs{"python3"}) {
  CHECK_MESSAGE(sweep("envelopes.py {address} chatty", "s.json --seeds 2 --deny all") == 0, out,
                err);
  CHECK((quorate("replay s.json") == 0 && lacks("warning[")));
  CHECK((sweep("envelopes.py {address} full", "s.json --seeds 2") == 4 && lacks("stale read")));
  system["promises"] = "keeps_writes";
  CHECK(
      (sweep("envelopes.py {address} chatty_forgets", "s.json --seeds 2") == 1 && says("is lost")));
}

TEST_CASE_FIXTURE(Systems, "ambiguous answers: an id is reported if it recurs" * Needs{"python3"}) {
  CHECK_MESSAGE(sweep("envelopes.py {address} ids", "s.json --seeds 2") == 0, out, err);
  REQUIRE(run("sed -i 's/{nth:04}//; s/if not MODE.endswith.*/if nth % 3:/' envelopes.py") == 0);
  CHECK((sweep("envelopes.py {address} ids", "s.json --seeds 2") == 4 && says("confirmed_body")));
}

TEST_CASE_FIXTURE(Fronts,
                  "ambiguous answers: the trial reads back those of each node" * Needs{"python3"}) {
  system["nodes"] = {{"min", 3}, {"max", 5}};
  scenario["cluster"]["nodes"] = 5;
  scenario["workload"]["clients"] = 8;
  for (const int most_writes : {1000, 4}) {
    system["max_writes"] = most_writes;
    CHECK_MESSAGE(sweep_fronts("tells_route", "s.json --seeds 4 --allow idle_node") == 0, out, err);
  }
}

TEST_CASE_FIXTURE(Systems, "lost writes: a known stale read hides none, whichever node is read" *
                               Needs{"python3"}) {
  system.update({{"nodes", 3}, {"run", "python3 ./unsynced.py {address} {others( ):{address}}"}});
  system.erase("without");
  scenario = Json::parse(R"({"seed": 2, "faults": [], "workload": {"clients": 1, "keys": 1,
      "writes": 2, "reads_percent": 70, "think_ms": 500}})");
  for (const char* const node : {"node-1", "node-2", "node-3"})
    scenario["faults"].push_back({{"fault", "crash"},
                                  {"node", node},
                                  {"at_ms", 750},
                                  {"restart_after_ms", 10},
                                  {"survives_percent", 0}});
  // With this seed, node-3 takes the write, and node-2 the read.
  scenario["faults"][2]["restart_after_ms"] = 2000;
  CHECK((quorate("replay s.json") == 1 && says("a lost write: ") && says("(not synced)") &&
         lacks("eventually consistent")));
  const Json all = scenario["faults"];
  scenario["faults"][2]["survives_percent"] = 100;
  CHECK(quorate("sweep s.json --seeds 2..2 --no-shrink --failures saved") == 1);
  CHECK((says("a stale read") && lacks("a lost write")));
  REQUIRE(run(R"(sed -i '/"known"/s/false/true/' saved/*)") == 0);
  scenario["faults"] = all;
  CHECK((quorate("sweep s.json --seeds 2..2 --no-shrink --failures saved") == 1 &&
         says("a lost write")));
}

}  // namespace quorate::sim::program::seen_failures_test
