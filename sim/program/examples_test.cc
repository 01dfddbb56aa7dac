// The examples show what sim/docs/programs.md says of them.
#include <array>

#include "sim/program/programs_fixture.h"

TEST_CASE("examples: the lesson's solution passes, and a sweep finds each of its mistakes") {
  Programs programs;
  programs.compile("lesson", "examples/lesson.c", "-O1");
  programs.copy_example("lesson.json");
  CHECK(programs.run("$Q sweep --system lesson.json --seeds 30") == 0);
  CHECK(programs.says("passed: 330 runs"));
  for (const auto& [mistake, scenario, check] :
       {std::array<const char*, 3>{"hasty", "leader_gone", "always_keeps_writes"},
        {"counts_crc", "leader_gone", "always_keeps_writes"},
        {"no_reship", "damaged_bytes", "eventually_serves"},
        {"restarts", "partitions", "always_answers_in_time"}}) {
    CHECK(programs.run("sed 's/lesson leader/& " + std::string(mistake) +
                       "/' lesson.json >wrong.json && $Q sweep --system wrong.json " + scenario) ==
          1);
    CHECK(programs.says(check));
  }
}

TEST_CASE("examples: libraft survives neither a crash in its bootstrap nor one in a truncation") {
  Programs programs;
  if (programs.run("test -f /usr/include/raft/uv.h && test -f /usr/include/uv.h") != 0) {
    MESSAGE("skipped: libraft-dev or libuv1-dev is not installed");
    return;
  }
  programs.compile("libraft", "examples/libraft.c", "-lraft -luv");
  programs.copy_example("libraft.json");
  REQUIRE(programs.run("sed 's/{addresses}/& careful/' libraft.json >careful.json") == 0);
  for (const auto& [scenario, sentence] : {std::pair{"early_crashes", "no change succeeds"},
                                           {"crashes_in_repairs", "unexpected closed segment"}}) {
    CHECK(programs.run("$Q sweep --system libraft.json --seeds 300 " + std::string(scenario)) == 1);
    CHECK(programs.says(sentence));
    CHECK(programs.run("$Q sweep --system careful.json --seeds 20 " + std::string(scenario)) == 0);
  }
}

TEST_CASE(
    "examples: with appendfsync everysec, a power cut loses a write that Redis has confirmed") {
  Programs programs;
  if (programs.run("command -v redis-server && test -x /usr/bin/python3") != 0) {
    MESSAGE("skipped: redis-server or python3 is not installed");
    return;
  }
  programs.copy_example("redis.json");
  programs.copy_example("redis_client.py");
  programs.write("cut.json", R"({"about": "A power cut.", "recover_within_ms": 60000,
      "workload": {"writes": 10, "think_us": 100000},
      "faults": [{"at_ms": 550, "fault": "power_cut", "node": "node-1", "for_ms": 100}]})");
  CHECK(programs.run("sed 's/appendfsync always/appendfsync everysec/' redis.json >hasty.json && "
                     "PATH=/usr/bin $Q sweep --system hasty.json cut.json --seeds 20") == 1);
  CHECK(programs.says("always_keeps_writes"));
}

TEST_CASE("examples: gdb stops in the lesson's own code, with its lines" *
          doctest::skip(std::system("command -v gdb >/dev/null") != 0)) {
  Programs programs;
  programs.compile("lesson", "examples/lesson.c", "-g");
  programs.copy_example("lesson.json");
  programs.run(
      "run=\"$Q replay calm --system lesson.json\"; "
      "event=$($run --trace --show all --numbers | grep -m1 'node-1: receives from client' | "
      "cut -c2-7); echo 'bt 1' | $run --gdb --event $event");
  CHECK(programs.says("The turn of node-1"));
  CHECK(programs.out.find("lesson.c:", programs.out.find("(gdb) #0")) != std::string::npos);
}
