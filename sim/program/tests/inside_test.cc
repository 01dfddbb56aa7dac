// Looking inside a run: `replay` with --exec, --logs and --files, and after a rebuild.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace inside_test {

// Two nodes that count the requests in a file. Each also prints a line in the warm-up.
struct Counters : Programs {
  Counters() {
    make_server(R"(dprintf(2, "12:00:01 ERROR:\tcold start with %s\n", getenv("PW")); int n = 0;)",
                R"(dprintf(creat("count", 0644), "%d\n", ++n), dprintf(1, "request %d\n", n))");
    write("password", "swordfish");
    write("system.json", R"({"nodes": 2, "run": "./node", "client": "resp://{address:1}:6379",
        "warm_up_ms": 100, "secrets": {"PW": "password"}, "env": {"PW": "{secret:PW}"}})");
    write_scenario("");
  }

  int replay(const std::string& options) { return run("$Q replay s.json system.json " + options); }
};

TEST_CASE_FIXTURE(Counters, "inside: --exec and --files see the same moment") {
  CHECK(replay("--exec 'cat count' --on node-1 --at 5ms") == 0);
  CHECK(out == "1\n");
  CHECK(err == "== node-1 at 5.000 ms\n");
  CHECK(replay("--files early --to 5ms") == 0);
  CHECK(text_of("early/node-1/count") == "1\n");
  CHECK(replay("--files late") == 0);
  CHECK(replay("--exec 'cat count' --on node-1") == 0);
  CHECK(std::stoi(out) >= 5);
  CHECK(text_of("late/node-1/count") == out);
}

TEST_CASE_FIXTURE(Counters, "inside: --exec runs on every node, and its output stays text") {
  write("show.sh", R"(echo $1 $PW; printf 'a\tb\007' >&2)");
  CHECK(replay("--exec 'sh ./show.sh {id}' --at 1ms") == 0);
  CHECK(
      out ==
      "== node-1 at 1.000 ms\n1 {secret:PW}\na\tb?\n== node-2 at 1.000 ms\n2 {secret:PW}\na\tb?\n");
}

TEST_CASE_FIXTURE(Counters, "inside: a command can ask the servers, under the faults of its time") {
  write("ask.sh", "exec 3<>/dev/tcp/node-2/6379; echo asking; echo PING >&3; head -1 <&3");
  write_scenario(R"({"at_ms": 10, "fault": "partition", "node": "node-2", "for_ms": 5},
      {"at_ms": 20, "fault": "pause", "node": "node-2", "for_ms": 5},
      {"at_ms": 30, "fault": "crash", "node": "node-2", "restart_after_ms": 5})");
  const std::string ask = "--exec 'bash ./ask.sh' ";
  CHECK(replay(ask + "--on node-1 --at 5ms") == 0);
  CHECK(out == "asking\n+OK\n");
  CHECK(replay(ask + "--at 12ms") == 1);
  CHECK(says("node-1: the command has not ended after 60 s"));
  CHECK(out.ends_with("== node-2 at 12.000 ms\nasking\n+OK\n"));
  CHECK(replay(ask + "--on node-2 --at 22ms") == 1);
  CHECK(out == "asking\n");
  CHECK(says("the node is paused"));
  CHECK(replay(ask + "--on node-2 --at 32ms") == 1);
  CHECK(says("node-2: the node is down"));
}

TEST_CASE_FIXTURE(Counters, "inside: --exec says what is wrong") {
  CHECK(replay("--exec false") == 1);
  CHECK(says("node-2: the command has exited with code 1"));
  for (const auto& [options, message] : {std::pair{"--exec no_such_tool", "no_such_tool"},
                                         {"--exec 'ls | wc'", "sh -c"},
                                         {"--exec ls --on client-1", "but node-1, node-2"},
                                         {"--exec ls --at soon", "--at: "},
                                         {"--exec ls --at 999s", "the run ends earlier"},
                                         {"--exec ls --trace", "excludes"},
                                         {"--at 1s", "requires --exec"}}) {
    CHECK(replay(options) == 2);
    CHECK(says(message));
  }
  CHECK(run("$Q replay five_records --exec ls") == 2);
  CHECK(says("needs a system file"));
}

TEST_CASE_FIXTURE(Counters, "inside: the logs and the trace begin in the warm-up") {
  write_scenario(R"({"at_ms": 30, "fault": "crash", "node": "node-2", "restart_after_ms": 5})");
  CHECK(replay("--json") == 0);
  const nlohmann::json digest = nlohmann::json::parse(out).at("digest");
  CHECK(replay("--json --trace --logs logs") == 0);
  CHECK(nlohmann::json::parse(out).at("digest") == digest);
  CHECK(says("node-1: node| ERROR:"));
  const std::string start = "node| 12:00:01 ERROR:\tcold start with {secret:PW}\n";
  CHECK(std::stod(text_of("logs/node-2.log")) == doctest::Approx(-100).epsilon(0.01));
  run("cut -c17- logs/node-2.log | sed 's/FAULT.*/FAULT/'");
  CHECK(out == start + "-- FAULT\n-- node-2: is down\n-- node-2: is up\n" + start);
  CHECK(replay("--logs logs --to 5ms") == 0);
  run("cut -c17- logs/node-1.log");
  CHECK(out == start + "node| request 1\n");
  CHECK(replay("--logs password") == 2);
}

TEST_CASE_FIXTURE(Counters, "inside: a shrunk scenario that is gone falls back to its own seed") {
  CHECK(replay("--seed 7 --json") == 0);
  const nlohmann::json digest = nlohmann::json::parse(out).at("digest");
  CHECK(run("$Q replay s.json@7:a99-0000 system.json --seed 3 --json") == 0);
  CHECK(nlohmann::json::parse(out).at("digest") == digest);
  CHECK(says("This is s.json with seed 7"));
  CHECK(run("$Q replay none.json@7:a99-0000 system.json") == 2);
}

TEST_CASE_FIXTURE(Programs, "inside: the manual's example of a stall" * Needs{"/usr/bin/python3"}) {
  copy_example("stall.py");
  copy_example("stall.json");
  REQUIRE(run("$Q sweep stall.json partitions --seeds 9 --jobs 1") == 1);
  CHECK(says("for a lock"));
  CHECK(says("store at stall.py:20"));
  CHECK(out.find("poll()") == out.npos);
  write("screen", out);
  const std::string replay = "$Q $(sed -n 's/^replay .*quorate //p' screen) ";
  run(R"(sed -i 's/except OSError:/except OSError as e:\n        print("no copy:", e)/' stall.py)");
  CHECK(run(replay + "--logs logs") == 1);
  CHECK(text_of("logs/node-1.log").find("no copy: timed out") != std::string::npos);
  CHECK(run(replay + "--exec 'ls -l'") == 0);
  CHECK(says("the moment of the violation"));
  run(R"(sed -i 's/return False/order.release(); &/' stall.py)");
  CHECK(run(replay) == 0);
}

}  // namespace inside_test
