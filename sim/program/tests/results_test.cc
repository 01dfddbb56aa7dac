// The results that sweeps of programs leave: shards and kept failures, also those of earlier
// releases.
#include "sim/program/tests/programs_fixture.h"

namespace results_test {

constexpr const char* kCopyReleased = "cp -r '" QUORATE_SOURCE_ROOT "/sim/cli/released/0.3.0/.' .";
constexpr const char* kCopyRoles = "cp -r '" QUORATE_SOURCE_ROOT "/sim/cli/released/0.4.0/.' .";
constexpr const char* kMarkKnown = R"(sed -i 's/"known": false/"known": true/' failures/*)";

TEST_CASE_FIXTURE(Programs, "results: shards and a history of 0.3.0 keep their verdicts") {
  REQUIRE(run(kCopyReleased) == 0);
  CHECK(run("$Q check history.jsonl") == 1);
  CHECK(run("$Q merge results/* --details") == 1);
  CHECK(says("VIOLATED: 5 of 6 runs"));
  CHECK(says("not at all:\n  clone3: fails with ENOSYS\n"));
  REQUIRE(run(kMarkKnown) == 0);
  CHECK(run("$Q merge results/* --failures failures") == 0);
  CHECK(out.find("clone3") == std::string::npos);
}

TEST_CASE_FIXTURE(Programs, "results: a failure that 0.3.0 has kept replays, and stays known") {
  if (run("command -v python3") != 0) {
    MESSAGE("skipped: python3 is not installed");
    return;
  }
  REQUIRE((run(kCopyReleased) == 0 && run(kMarkKnown) == 0));
  CHECK(run("$Q sweep calm --system system.json --seeds 1 --jobs 1 --failures failures") == 0);
  CHECK(says("still failing"));
  CHECK((says("a lost write") && says(": known;")));
}

TEST_CASE_FIXTURE(Programs, "results: shards of commit 0f74f2e keep their verdict") {
  REQUIRE(run(kCopyRoles) == 0);
  CHECK(run("$Q merge results/*") == 1);
  CHECK(says("VIOLATED: 3 of 6 runs"));
  CHECK(run("$Q merge results/* --system system.json --failures known") == 0);
}

TEST_CASE_FIXTURE(Programs, "results: a lost write that commit 0f74f2e has kept stays known" *
                                Needs{"python3"}) {
  REQUIRE(run(kCopyRoles) == 0);
  CHECK(run("$Q replay failures/*.json --system system.json") == 1);
  const std::string sweep = "$Q sweep calm --system system.json --seeds 1 --jobs 1 ";
  CHECK(run(sweep + "--failures known") == 0);
  CHECK((says("still failing") && says("known (the log is not synced)")));
  REQUIRE(run("sed -i 's/log.flush()/&; os.fsync(log)/' store.py") == 0);
  CHECK(run("$Q sweep crashes power_cuts --system system.json --seeds 1 --jobs 1") == 0);
}

TEST_CASE_FIXTURE(Programs, "results: a failed test that commit 0f74f2e has kept can be known") {
  REQUIRE(run(kCopyRoles + std::string(" && rm -r failures && mv test_failures failures")) == 0);
  compile("late_ack", "late_ack.c", "-g -DACKS_EARLY");
  const std::string sweep = "$Q test --seeds 20 --jobs 1 --failures failures -- ./late_ack";
  CHECK(run(sweep) == 1);
  CHECK(says("still failing"));
  REQUIRE(run(kMarkKnown) == 0);
  CHECK(run(sweep + " && [ $(ls failures | wc -l) = 1 ]") == 0);
}

// A copy of the files that commit e54e667 has written.
struct Slots : Programs {
  Slots() { REQUIRE(run("cp -r '" QUORATE_SOURCE_ROOT "/sim/cli/released/0.5.0/.' .") == 0); }
  void build(const std::string& flags = "") {
    compile("slots", "slots.c", "-O1 -static -nostdlib -fno-stack-protector " + flags);
  }
};

TEST_CASE_FIXTURE(Slots, "results: shards of commit e54e667 keep their verdict") {
  CHECK(run("$Q merge results/*") == 1);
  CHECK(says("14 of 20 runs"));
}

TEST_CASE_FIXTURE(Slots, "results: a pack of commit e54e667 replays") {
  const int code = run("QUORATE_CACHE=$PWD/cache $Q replay lost_write.pack");
  if (code == 2 && err.find("libarchive") != err.npos) {
    MESSAGE("skipped: quorate was built without libarchive");
    return;
  }
  CHECK(code == 1);
  CHECK(says("(not synced)"));
}

TEST_CASE_FIXTURE(Slots, "results: a lost write that commit e54e667 has kept stays known" *
                             doctest::test_suite("smoke")) {
  build();
  CHECK(run("$Q replay failures/*.json --system system.json") == 1);
  const std::string sweep = "$Q sweep crashes power_cuts --system system.json --seeds 10";
  CHECK(run(sweep + " --failures known") == 0);
  CHECK(says("still failing"));
  build("-DSYNCS");
  CHECK(run(sweep) == 0);
}

TEST_CASE_FIXTURE(Slots, "results: an exit with symptoms of commit e54e667 stays known") {
  build("-DSYNCS");
  CHECK(run("$Q sweep crashes partitions --system crashes.json --seeds 10 "
            "--failures known_exit") == 0);
  CHECK(says("still failing"));
}

TEST_CASE_FIXTURE(Slots, "results: a failed test that commit e54e667 has kept stays known" *
                             Needs{"/usr/bin/python3"}) {
  CHECK(run("PATH=/usr/bin $Q test --seeds 6 --jobs 1 --failures known_test -- "
            "python3 -m unittest test_totals") == 0);
  CHECK(says("test_first_of_a_set"));
}

TEST_CASE_FIXTURE(Slots, "results: the files of commit 0f543a6 keep their verdicts") {
  REQUIRE(run("rm -r known results && cp -r '" QUORATE_SOURCE_ROOT
              "/sim/cli/released/0.6.0/.' .") == 0);
  CHECK((run("$Q merge results/*") == 1 && says("14 of 20 runs")));
  build();
  const std::string sweep = "$Q sweep crashes power_cuts --system system.json --seeds 10";
  CHECK(run(sweep + " --failures known") == 0);
  CHECK(says("accepting every wrong answer like"));
  CHECK(run(sweep + " --failures known --details") == 0);
  CHECK_FALSE(says("such runs fail"));  // known failures leave no bound on the rate
  // That release called the lost write of one seed a stale read.
  CHECK(run("rm known/* && cp '" QUORATE_SOURCE_ROOT
            "/sim/cli/released/0.6.0/known/stale_read.json' "
            "known && $Q sweep crashes --system system.json --seeds 4..4 --failures known") == 4);
  CHECK(says("known failures have ended all runs"));
  build("-DSYNCS");
  CHECK((run(sweep + " --details") == 0 && says("such runs fail")));
  CHECK(run("$Q sweep crashes partitions --system crashes.json --seeds 10 "
            "--failures known_match") == 0);
}

TEST_CASE_FIXTURE(Slots, "results: the files of commit bb5bc47 keep their verdicts and groups") {
  REQUIRE(run("rm -r known results && cp -r '" QUORATE_SOURCE_ROOT
              "/sim/cli/released/0.7.0/.' .") == 0);
  CHECK((run("$Q merge results/*") == 1 && says("14 of 20 runs")));
  build();
  CHECK(run("$Q replay known/*.json --system system.json") == 1);
  const std::string sweep =
      "$Q sweep crashes power_cuts --system system.json --seeds 10 --failures known "
      "--deny known_covers_more";
  for (int sweeps = 0; sweeps < 2; ++sweeps) CHECK(run(sweep) == 0);
  build("-DSYNCS");
  CHECK(run("$Q sweep crashes partitions --system crashes.json --seeds 10 "
            "--failures known_match") == 0);
}

TEST_CASE_FIXTURE(Slots, "results: the files of commit 7e7124b keep their verdicts") {
  REQUIRE(run("rm -r known results && cp -r '" QUORATE_SOURCE_ROOT
              "/sim/cli/released/0.8.0/.' .") == 0);
  CHECK((run("$Q merge results/*") == 1 && says("14 of 20 runs")));
  build();
  CHECK(run("$Q replay known/*.json --system system.json") == 1);
  for (int sweeps = 0; sweeps < 2; ++sweeps)
    CHECK(run("$Q sweep crashes power_cuts --system system.json --seeds 10 --failures known "
              "--deny known_covers_more") == 0);
  build("-DSYNCS");
  CHECK(run("$Q sweep crashes partitions --system crashes.json --seeds 10 "
            "--failures known_match") == 0);
}

TEST_CASE_FIXTURE(Slots, "results: the files of commits 0acfa81 to 927650c keep their verdicts") {
  std::string release, failing = "14 of 20 runs";
  SUBCASE("0acfa81") { release = "0.9.0"; }
  SUBCASE("6817531") { release = "1.0.0"; }
  SUBCASE("927650c") {
    release = "1.1.0";
    failing = "15 of 20 runs";
  }
  REQUIRE(run("rm -r known results && cp -r '" QUORATE_SOURCE_ROOT "/sim/cli/released/" + release +
              "/.' .") == 0);
  CHECK((run("$Q merge results/*") == 1 && says(failing)));
  build();
  const std::string sweep = "$Q sweep crashes power_cuts --system system.json --seeds 10";
  CHECK(run(sweep + " --failures known --deny known_covers_more") == 0);
  CHECK((run(sweep + " --failures fixed") == 1 && says("failing again")));
}

TEST_CASE_FIXTURE(Programs, "results: a sweep that can't start leaves no earlier pass behind") {
  write("system.json", R"({"nodes": 1, "run": "sleep 99", )" + kKnocks + '}');
  REQUIRE(run("cp /bin/true program") == 0);
  const std::string reports = " --junit junit --sarif sarif";
  const std::string options = " --seeds 1 --jobs 1 --results r" + reports;
  std::string command = "$Q sweep calm --system system.json" + options;
  SUBCASE("of programs") {}
  SUBCASE("of tests") { command = "$Q test" + options + " -- ./program"; }
  REQUIRE(run(command + " && $Q merge r --junit merged") == 0);
  write("system.json", "{");
  REQUIRE(run("rm program") == 0);
  CHECK(run(command) == 2);
  CHECK(run("$Q merge r --junit merged") == 2);
  CHECK(run("ls junit sarif merged r/*") != 0);
  CHECK(out.empty());
  // A file that is no report stays.
  CHECK(run("$Q sweep calm --system system.json --junit system.json") == 2);
  CHECK(text_of("system.json") == "{");
}

TEST_CASE_FIXTURE(Programs, "results: merge refuses shards of tests with different arguments") {
  REQUIRE(run("cp /bin/true program") == 0);
  const std::string shard = "$Q test --seeds 2 --jobs 1 --results r --shard ";
  REQUIRE(run(shard + "1/2 -- ./program") == 0);
  CHECK(run(shard + "2/2 -- $PWD/program && $Q merge r") == 0);
  for (const char* other : {"2/2 -- ./program quick", "2/2 --time-limit 1s -- ./program"}) {
    CHECK(run(shard + other + " && $Q merge r") == 2);
    CHECK(says("belong to different sweeps: the command is"));
  }
}

TEST_CASE_FIXTURE(Programs, "results: merge joins the shards of one system, from any folder") {
  run("mkdir there");
  write("a.json", R"({"nodes": 1, "run": "sleep 99", "setup": "ls )" + path().string() + "\"," +
                      kKnocks + '}');
  write("there/b.json", R"({"setup": "ls {here}", "run":"sleep 99", "nodes":1,)" + kKnocks + '}');
  write("other.json", R"({"nodes": 1, "run": "sleep 98", "setup": "ls {here}",)" + kKnocks + '}');
  const std::string shard = "$Q sweep calm --seeds 2 --results r --shard ";
  REQUIRE(run(shard + "1/2 --system a.json && " + shard + "2/2 --system there/b.json") == 0);
  CHECK(run("$Q merge r --system a.json") == 0);
  CHECK(run("$Q merge r --system other.json") == 2);
  CHECK(says("another system than --system other.json"));
  for (const char* other : {"other.json", "a.json --without pause"}) {
    CHECK(run(shard + "2/2 --system " + other + " && $Q merge r") == 2);
    CHECK(says("belong to different sweeps"));
  }
  CHECK(run_filtered("$Q replay calm --system a.json --json", "grep -A99 build_ids") == 0);
  CHECK(says("bin/sleep"));
}

TEST_CASE_FIXTURE(Programs,
                  "results: a gross bug in the group of a rare known one fails the sweep") {
  write("s.json", R"({"about": "A test.", "cluster": {"nodes": {"min": 1, "max": 7}}})");
  const auto sweep = [this](const std::string& least_nodes) {
    write("system.json",
          R"({"nodes": {"min": 1, "max": 7}, "run": "sleep 99",
                             "finally": "bash ./count.sh {addresses}"})");
    write("count.sh", "IFS=,; set -- $1; true </dev/tcp/$1/1; [ $# -ge " + least_nodes + " ]");
    return run("$Q sweep s.json --system system.json --seeds 20 --jobs 1 --failures failures");
  };
  CHECK(sweep("2") == 1);
  REQUIRE(run(kMarkKnown) == 0);
  CHECK(sweep("2") == 0);
  for (int night = 0; night < 2; ++night) {
    CHECK(sweep("7") == 1);
    CHECK(says("jumped"));
  }
}

}  // namespace results_test
