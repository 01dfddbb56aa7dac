// Bugs of replicas that no single answer shows: conflicts, stuck followers and large catch-ups.
#include "sim/program/tests/programs_fixture.h"

namespace replicas_test {

constexpr const char* kAgree = R"("promises": ["keeps_writes", "replicas_agree"])";
constexpr const char* kApplied = R"("log_lines": {"applied": "applied {index}: {entry}"})";
constexpr const char* kSpares = R"("spares": 2, "actions": {"add": "true"})";

struct Pullers : Programs {
  Pullers() { compile("puller", "tests/puller.c"); }

  void make(const std::string& variant, const std::string& keys) {
    write("system.json", R"({"client": "resp://{address}:6379", "without": "crash", )" + keys +
                             R"(, "run": "./puller {id} )" + variant + R"( {each( ):{address}}"})");
  }
  int sweep(const std::string& arguments) {
    return run("$Q sweep system.json --jobs 1 " + arguments);
  }
  int replay(const std::string& faults) {
    write("s.json", R"({"checks_each_node": true, "reads_at_end": true,
        "workload": {"writes": 8, "think_ms": 50, "reads_percent": 40}, "faults": [)" +
                        faults + "]}");
    return run("$Q replay s.json system.json");
  }
};

TEST_CASE_FIXTURE(Pullers, "replicas: crossed writes must end alike, but any of them may win") {
  make("any_arrival", kAgree);
  CHECK(sweep("partitions --seeds 5") == 1);
  CHECK(says("the nodes have different values"));
  for (const char* const variant : {"any_newest", "any_once"}) {
    make(variant, kAgree);
    CHECK_MESSAGE(sweep("partitions --seeds 5 --json") == 0, variant, out, err);
    CHECK(says("replicas_agree (conflicts)"));
  }
}

TEST_CASE_FIXTURE(Pullers, "replicas: a member must apply new entries, if it does without faults") {
  const std::string cut =
      R"({"fault": "partition", "node": "node-3", "at_ms": 250, "for_ms": 2000})";
  make("gives_up", kApplied);
  CHECK(replay("") == 0);
  CHECK(replay(cut) == 1);
  CHECK((says("eventually_catches_up") && says("node-3 stays at index")));
  for (const char* const variant : {"sound", "witness"}) {
    make(variant, kApplied);
    CHECK_MESSAGE(replay(cut) == 0, variant, out, err);
  }
}

TEST_CASE_FIXTURE(Pullers,
                  "replicas: if nothing looks at the followers, a sweep and init name the key") {
  make("gives_up", R"("nodes": 3)");
  CHECK(sweep("partitions --seeds 1") == 0);
  CHECK((says("(log_lines.applied)") && says("much data")));
  CHECK(run("$Q init --measure system.json") == 0);
  CHECK(says(R"("applied": "applied {index})"));
}

TEST_CASE_FIXTURE(Pullers, "replicas: some runs begin with enough data to fill a batch") {
  make("skips", kSpares);
  CHECK(sweep("changing_members --seeds 8") == 1);
  CHECK((says("nth == *pulled") && says("MB of data")));
  make("sound", kSpares);
  CHECK(sweep("changing_members --seeds 8 --json") == 0);
  CHECK(says("MB of data in 1,000 keys"));
  make("few_slots", kSpares);
  CHECK(sweep("changing_members --seeds 8") == 0);
  CHECK(says("could not begin with data"));
}

TEST_CASE_FIXTURE(Pullers, "replicas: a shrink drops data that the failure does not need") {
  make("gives_up", kApplied);
  write("s.json", R"({"cluster": {"warm_up": 4}, "checks_each_node": true,
      "faults": [{"fault": "partition", "node": "node-3", "for_ms": 2000}]})");
  CHECK(sweep("s.json --seeds 1 --no-shrink") == 1);
  CHECK(says("MB of data"));
  CHECK(sweep("s.json --seeds 1") == 1);
  CHECK(out.find("of data") == out.npos);
}

TEST_CASE_FIXTURE(Pullers, "replicas: a leader whose removal has failed is still asked") {
  for (const std::string remove : {"false", "sleep 9999"}) {
    make("sound", R"("actions": {"remove": ")" + remove + "\"}");
    CHECK_MESSAGE(replay(R"({"fault": "action", "name": "remove", "node": "node-2",
                             "subject": "node-1", "at_ms": 60})") == 0,
                  out);
  }
}

TEST_CASE_FIXTURE(Pullers, "replicas: a screen has the end of a line, and the caller of a wait") {
  make("freezes", R"("actions": {"backup": {"request": "FREEZE"}})");
  CHECK(replay(R"({"fault": "action", "name": "backup", "node": "node-1", "at_ms": 60})") == 1);
  CHECK((says("monitor_wait < wait_until_thawed") && says("for a backup")));
}

TEST_CASE_FIXTURE(Pullers, "replicas: a story has the latest of many faults") {
  make("gives_up", kApplied);
  std::string harmless;
  for (int at_ms = 0; at_ms < 200; at_ms += 10)
    harmless += R"({"fault": "pause", "node": "node-3", "for_ms": 1, "at_ms": )" +
                std::to_string(at_ms) + "},";
  CHECK(replay(harmless +
               R"({"fault": "partition", "node": "node-3", "at_ms": 250, "for_ms": 2000})") == 1);
  CHECK(says("nothing gets through"));
}

}  // namespace replicas_test
