// Sound code is never accused, and broken code never passes: whole test programs, run as their
// users would. They are designs_fixture.cc and habits_fixture.cc.
#include <doctest/doctest.h>

#include <filesystem>
#include <regex>
#include <string>

#include "core/base/instrumented.h"
#include "sim/harness/commands/shell_fixture.h"

namespace verdicts_test {

struct Programs : Shell {
  Programs() {
    const auto folder = std::filesystem::path(QUORATE_BINARY).parent_path().parent_path() / "guest";
    for (const char* name : {"designs", "habits"})
      std::filesystem::create_symlink(folder / name, path() / name);
    write("calm.json", R"({"about": "No faults.", "workload": {"think_us": 20000}})");
  }

  // Reports wrap their lines, so all white space becomes one blank.
  int shell(const std::string& command) {
    const int code = run(command);
    out = std::regex_replace(out, std::regex("\\s+"), " ");
    return code;
  }
  int habit(const std::string& name, const std::string& arguments = "sweep small --seeds 20") {
    return shell("HABIT=" + name + " ./habits " + arguments);
  }
  bool says(const std::string& part) const {
    if (out.find(part) == std::string::npos) MESSAGE(out);
    return out.find(part) != std::string::npos;
  }
  std::string digest() const { return out.substr(out.find(" digest "), 24); }
};

TEST_CASE("verdicts: sound logs pass, whatever their design, heartbeat and election timeout") {
  Programs programs;
  const std::string runs = quorate::kInstrumented ? "union_swarm --seeds 2" : "--seeds 4";
  for (const std::string design :
       {"HEARTBEAT=2", "HEARTBEAT=60", "HEARTBEAT=700", "HEARTBEAT=3000", "BATCHES=1 HEARTBEAT=20",
        "BATCHES=1 HEARTBEAT=1000", "ELECTION=80 HEARTBEAT=10", "ELECTION=150 HEARTBEAT=50",
        "ELECTION=300 HEARTBEAT=100", "ELECTION=2000 HEARTBEAT=500",
        "ELECTION=1000 HEARTBEAT=200 BATCHES=1", "ELECTION=150 VOTERS=2 SAYS_SO=1"}) {
    const int code = programs.shell(design + " ./designs sweep " + runs);
    CHECK_MESSAGE(code == 0, design, programs.out);
  }
}

TEST_CASE("verdicts: where not all nodes vote, a key brings every crashed node back") {
  Programs programs;
  const std::string scenario = R"({"about": "A voter crashes.", "cluster": {"nodes": 3},
      "faults": [{"fault": "crash", "node": "node-2", "at_ms": 1}])";
  programs.write("gone.json", scenario + "}");
  programs.write("back.json", scenario + R"(, "restart_all_after_ms": 9000})");
  CHECK(programs.shell("VOTERS=2 ./designs replay gone.json") == 1);
  CHECK(programs.says("a majority has to be enough, unless the scenario has restart_all_after_ms"));
  CHECK(programs.shell("VOTERS=2 ./designs replay back.json") == 0);
}

TEST_CASE("verdicts: an outage is found while clients still ask, though it ends before they do") {
  Programs programs;
  const std::string scenario = R"({"about": "Mostly reads.", "workload": {"clients": 3,
      "writes": 300, "reads_percent": 70, "think_us": 30000}, "recover_within_ms": )";
  programs.write("strict.json", scenario + "2000}");
  programs.write("lenient.json", scenario + "5000}");
  for (const char* outage : {"refuses_writes", "fails_writes", "ignores_writes"}) {
    CAPTURE(outage);
    CHECK(programs.habit(outage, "replay strict.json") == 1);
    CHECK(programs.says("eventually_serves"));
    CHECK(programs.habit(outage, "replay lenient.json") == 0);
  }
}

TEST_CASE("verdicts: one lost write among rare ones is no outage") {
  Programs programs;
  programs.write("rare.json", R"({"about": "A write each 4 s.", "recover_within_ms": 1000,
      "workload": {"writes": 4, "think_us": 4000000}})");
  CHECK(programs.habit("fails_writes", "replay rare.json") == 0);
  CHECK(programs.says("3 ok, 1 timeout"));
}

TEST_CASE("verdicts: a Host or an Env is safe to use between calls") {
  Programs programs;
  CHECK(programs.habit("acts_in_destructor") == 0);
  CHECK(programs.habit("clock_in_invariant", "sweep small --seeds 20 --json") == 0);
  CHECK(programs.says("time between calls"));
  CHECK(programs.habit("draws_in_describe", "replay small --trace") == 0);
  CHECK(programs.habit("acts_in_invariant") == 1);
  CHECK(programs.says("node-1: append() outside of a call of this replica"));
  programs.write("quiet.json", R"({"about": "No requests.", "workload": {"writes": 0},
      "faults": [{"fault": "crash", "node": "node-1", "at_ms": 5}]})");
  CHECK(programs.habit("server_closes", "replay quiet.json") == 0);
}

TEST_CASE("verdicts: statics are as they were at the start of each run, with any number of jobs") {
  Programs programs;
  for (const char* habit : {"thread_local", "static_with_heap", "static_that_grows",
                            "static_with_file", "large_static", "rounding_mode"}) {
    CAPTURE(habit);
    CHECK(programs.habit(habit, "sweep small --seeds 12 --jobs 1") == 0);
    const std::string digest = programs.digest();
    CHECK(programs.habit(habit, "sweep small --seeds 12 --jobs 2") == 0);
    CHECK(programs.digest() == digest);
  }
}

TEST_CASE("verdicts: what differs between processes is found by a sweep and by a replay") {
  Programs programs;
  for (const char* habit : {"heap_address", "drawn_at_start", "process_id"}) {
    for (const char* command : {"sweep small --seeds 2", "replay small --seed 3"}) {
      CAPTURE(habit);
      CHECK(programs.habit(habit, command) == 1);
      CHECK(programs.says("always_repeats"));
      CHECK(programs.says("only one of them has the message from node-"));
    }
  }
  // Where the system does not randomise addresses, the run does repeat.
  if (programs.habit("static_address", "replay small") == 0) {
    const std::string digest = programs.digest();
    programs.habit("static_address", "replay small");
    CHECK(programs.digest() == digest);
  } else {
    CHECK(programs.says("always_repeats"));
  }
}

// A sanitizer's malloc fills every new block with the same bytes.
TEST_CASE("verdicts: a sweep names the node, the message and the byte that nobody has set" *
          doctest::skip(quorate::kInstrumented)) {
  Programs programs;
  programs.has_details = true;
  CHECK(programs.habit("sends_unset_byte") == 1);
  CHECK(programs.says("byte 4 of the message from node-2 to node-"));
  CHECK(programs.says("which begins \"tick...\""));
  CHECK(programs.habit("sends_unset_byte", "sweep --json") == 1);
  CHECK(programs.says("data from a real file"));
  CHECK(programs.habit("stores_unset_byte") == 1);
  CHECK(programs.says("byte 4 of the record that node-1 stores at 0.000 ms"));
  CHECK(programs.habit("sends_unset_byte", "shrink small --seed 0 >smaller.json") == 0);
  CHECK(programs.habit("sends_unset_byte", "replay smaller.json") == 1);
  CHECK(programs.says(" faults 0 "));
}

TEST_CASE("verdicts: what a node prints is in the trace, as text, also just before its death") {
  Programs programs;
  for (const std::string habit : {"prints", "prints_and_aborts"}) {
    CHECK(programs.habit(habit, "replay calm.json --trace") == (habit == "prints" ? 0 : 1));
    CHECK(programs.says("node-2: prints: to stdout \\u001b[2J0x"));
    CHECK(programs.says("node-2: prints: to stderr"));
  }
}

TEST_CASE("verdicts: nodes that would keep a run from ending are named") {
  Programs programs;
  CHECK(programs.habit("timer_of_zero") == 1);
  CHECK(programs.says("the timer of node-2 is zero"));
  CHECK(programs.habit("yields", "replay calm.json") == 0);
  CHECK(programs.habit("server_echoes", "replay calm.json") == 1);
  CHECK(programs.says("a storm of messages: node-"));
  CHECK(programs.habit("sends_for_ever", "replay calm.json") == 1);
  CHECK(programs.says("node-1 in start() at 0.000 ms: has sent more than a million messages"));
  CHECK(programs.habit("appends_for_ever", "replay calm.json") == 1);
  CHECK(programs.says("has appended more than a million records"));
  CHECK(programs.habit("stops_at_start", "replay calm.json") == 1);
  CHECK(programs.says("stops itself again and again"));
  if (quorate::kInstrumented) {
    MESSAGE("skipped: the longest storm takes too long with sanitizers");
    return;
  }
  CHECK(programs.habit("echoes", "replay calm.json") == 1);
  CHECK(programs.says("are under way, such as \"tick\" from node-"));
}

TEST_CASE("verdicts: a misuse is named with its node and call") {
  Programs programs;
  CHECK(programs.habit("throws_int", "replay calm.json") == 1);
  CHECK(programs.says("node-2 has thrown an exception: a value of type int (in on_request)"));
  CHECK(programs.habit("sends_to_itself") == 1);
  CHECK(programs.says("a node can't send to itself"));
}

TEST_CASE("verdicts: a worker that is killed from outside leaves a note, and no violation") {
  Programs programs;
  programs.has_details = true;
  for (const char* command : {"sweep small --seeds 20", "replay small --trace"}) {
    REQUIRE(programs.habit("is_killed_once", command) == 0);
    const std::string digest = programs.digest();
    const std::string trace = programs.out.substr(0, programs.out.find("passed"));
    programs.write("kill_me", "");
    CHECK(programs.habit("is_killed_once", command) == 0);
    CHECK((programs.digest() == digest && programs.out.starts_with(trace)));
    CHECK(programs.err.find("killed from outside") != std::string::npos);
  }
  CHECK(programs.habit("kills_itself") == 1);
  CHECK(programs.says("in on_request("));
}

}  // namespace verdicts_test
