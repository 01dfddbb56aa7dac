// `quorate test`, and `quorate run --test`.
#include "sim/suite/tests/suites_fixture.h"

namespace test_command_test {

struct Suite : Suites {
  // Sweeps with the failures that have been found so far as known ones.
  int sweep_after_known(const std::string& arguments) {
    run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
    return sweep("--failures kept " + arguments);
  }
  void compile_race() {
    write("race.c", R"(#include <assert.h>
      #include <pthread.h>
      _Atomic int next, given;
      void* take_number(void* none) { const int mine = next; next = mine + 1; given |= 1 << mine; }
      int main(void) {
        pthread_t other;
        pthread_create(&other, 0, take_number, 0), take_number(0), pthread_join(other, 0);
        assert(given == 3);
      })");
    compile("race", "race.c", "-g");
  }
};

TEST_CASE_FIXTURE(Suite, "test: a race between two calls is found, with its hold, and replays" *
                             doctest::test_suite("smoke")) {
  compile_race();
  CHECK(sweep("--seeds 100 --junit junit.xml -- ./race") == 1);
  CHECK(says(" of 100 seeds fail: race.c:8: Assertion `given == 3' failed."));
  CHECK(says(" held for "));
  CHECK(text_of("junit.xml").find("<failure message=\"race.c:8: ") != std::string::npos);
  CHECK(run("SHLVL=9 OLDPWD=/usr " + printed_command()) == 1);
  CHECK(err.starts_with("race: race.c:8: main: Assertion"));
}

TEST_CASE_FIXTURE(Suite,
                  "test: a hold that only shifts the time of a frequent flake is not named") {
  compile_main(R"(struct timespec now;
    for (int n = 0; n < 99; ++n) write(1, "x", 1);
    return clock_gettime(CLOCK_REALTIME, &now), now.tv_nsec / 1000 % 2;)");
  CHECK(run("for n in $(seq 40); do $Q test --seeds $n..$n -- ./node; done; true") == 0);
  CHECK(says("Failed tests:"));
  CHECK_FALSE(mentions(" held for "));
}

TEST_CASE_FIXTURE(Suite, "test: holds do not add up to a missed timeout") {
  compile_main(R"(struct timespec begin, end;
    sleep(9), clock_gettime(CLOCK_MONOTONIC, &begin);
    for (int n = 0; n < 200; ++n) write(1, "x", 1);
    clock_gettime(CLOCK_MONOTONIC, &end);
    return (end.tv_sec - begin.tv_sec) * 1e9 + end.tv_nsec - begin.tv_nsec > 50e6;)");
  CHECK(sweep("--seeds 200 --any-speed -- ./node") == 0);
}

TEST_CASE_FIXTURE(Suite, "test: gdb stops in the same run" * Needs{"gdb"}) {
  compile_race();
  REQUIRE(sweep("--seeds 100 -- ./race") == 1);
  run("printf 'backtrace\\ncontinue\\nbacktrace\\n' | " + printed_command("--gdb"));
  CHECK(says("main () at race.c:8"));
}

TEST_CASE_FIXTURE(Suite,
                  "test: shards merge, and a failure is kept, can be known, and gets fixed") {
  compile_main("return time(0) % 3 == 0;");
  CHECK(run("for n in 1 2; do N=$n $Q test --seeds 20 --shard $n/2 --results r -- ./node; done "
            ">/dev/null; $Q merge r") == 1);
  const std::string row = out.substr(0, out.find(" --variables"));
  CHECK(says("Failed tests:"));
  const std::string keeping = "--seeds 20 --failures kept -- ./node";
  CHECK(sweep(keeping) == 1);
  CHECK(out.starts_with(row));
  CHECK(run("OTHER=1 $Q run --test kept/*.json -- ./node") == 1);
  CHECK(says("variables differ"));
  CHECK(run(R"(sed 's/"speed": "/&very /' kept/* >odd.json; $Q run --test odd.json -- ./node)") >
        1);
  CHECK(says("there is no speed"));
  CHECK(sweep("--seeds 1 --failures kept -- true") == 0);
  CHECK(says("not run"));
  run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
  CHECK(sweep(keeping) == 0);
  compile_main("");
  CHECK(sweep(keeping) == 0);
  CHECK(says("fixed"));
}

TEST_CASE_FIXTURE(Suite,
                  "test: a bug that a harmless edit hides from its file does not get fixed") {
  const std::string job = "--date 2026-06-01 --failures kept --commit ";
  compile("node", "tests/systems/tickets.c", "");
  REQUIRE(sweep(job + "c0 --seeds 200 -- ./node") == 1);
  compile("node", "tests/systems/tickets.c", "-DSKIPS=2");
  CHECK(sweep(job + "c1 --seeds 1 -- ./node") == 1);
  CHECK(says("found again near it"));
  CHECK(sweep(job + "c2 --for 1ms -- ./node") == 1);
  compile("node", "tests/systems/tickets.c", "-DFIXED");
  CHECK(sweep(job + "c3 --for 1ms -- ./node") == 0);
}

TEST_CASE_FIXTURE(Suite, "test: a harmless error in the log names no failure") {
  const std::string flake = R"(fputs("net.c:40: ERROR: connection refused, retrying\n", stderr);
    if (time(0) % 4 == 0) return fputs("the old flake\n", stderr), 1;)";
  compile_main(flake);
  CHECK(sweep("--seeds 30 --failures kept -- ./node") == 1);
  CHECK(says("seeds fail: exit code 1: the old flake\n"));
  CHECK(sweep_after_known("--seeds 30 -- ./node") == 0);
  compile_main(flake + "if (time(0) % 4 == 1) *(volatile int*)0 = 1;");
  CHECK(sweep_after_known("--seeds 30 -- ./node") == 1);
  CHECK(says("Segmentation fault, in main"));
}

TEST_CASE_FIXTURE(Suite, "test: a known check hides no other check, and no way of ending") {
  const std::string check = R"(setbuf(stdout, 0);
    if (time(0) % 2) return 0;
    puts("a.cc:3: Failure\na typo\n");)",
                    summary = R"(return puts(" 1 FAILED TEST"), 1;)";
  compile_main(check + summary);
  CHECK(sweep("--seeds 8 --failures kept -- ./node") == 1);
  CHECK(sweep_after_known("--seeds 8 -- ./node") == 0);
  run("cp -r kept first");
  for (const auto& [code, words] : std::map<std::string, std::string>{
           {R"(puts("a.cc:4: Failure\nmoney is lost\n");)", "a.cc:4: money is lost"},
           {"*(volatile int*)0 = 1;", "Segmentation fault, in main"},
           {"pause();", "deadlock"},
           {R"(puts("no database"), exit(1);)", "exit code 1: no database"}}) {
    compile_main(check + code + summary);
    run("rm -r kept; cp -r first kept");
    const int exit_code = sweep("--seeds 8 --failures kept -- ./node");
    CHECK_MESSAGE(exit_code == 1, text_of("node.c"));
    CHECK(says(words));
  }
}

TEST_CASE_FIXTURE(Suite, "test: what needs only an extreme speed is listed apart") {
  compile_main(R"(const int file = creat("log", 0600);
    ualarm(900000, 0), write(file, "x", 1), fsync(file);
    return 900000 - ualarm(0, 0) < 400;)");
  CHECK(sweep("--seeds 120 --failures kept -- ./node") == 0);
  CHECK(says("\n  node   fails on a very fast machine: "));
  CHECK(sweep("--seeds 120 --details -- ./node") == 0);
  CHECK(says("depends on speed: only a very fast machine shows it"));
  CHECK(std::filesystem::is_empty(path() / "kept"));
  CHECK(sweep("--seeds 120 --any-speed -- ./node") == 1);
}

TEST_CASE_FIXTURE(Suite, "test: a deadlock fails, and so does a test beyond its user's limit") {
  compile_main("for (;;) argc > 1 ? sleep(100) : pause();");
  CHECK(sweep("--seeds 2 -- ./node") == 1);
  CHECK(says("fails with every seed (2): deadlock"));
  CHECK(says("has waited in pause()"));
  CHECK(sweep("-- ./node sleeps") == 4);
  CHECK(says("2 runs without a verdict"));
  CHECK(says("\n      main\n"));
  CHECK(sweep("--seeds 1 --time-limit 5s -- ./node sleeps") == 1);
  CHECK(run(printed_command()) == 1);
  CHECK(says("has not ended after 5,000.000 ms"));
}

TEST_CASE_FIXTURE(Suite, "test: a wait for slow loopback is no deadlock, and a spin has a stack") {
  compile_main(R"(const int own = socket(AF_INET, SOCK_DGRAM, 0);
    struct sockaddr_in address = {AF_INET, 99, {htonl(INADDR_LOOPBACK)}};
    bind(own, &address, sizeof address), connect(own, &address, sizeof address);
    for (char byte = 0;;) if (argc == 1) write(own, &byte, 1), read(own, &byte, 1);)");
  CHECK(sweep("--seeds 30 --time-limit 20ms -- ./node") == 1);
  CHECK(says("fails with every seed (30): it has not ended"));
  CHECK(sweep("--seeds 1 -- ./node spins") == 4);
  CHECK(says("is running\n      main\n"));
}

TEST_CASE_FIXTURE(Suite,
                  "test: a command that is missing, floods or is given to sweep gets a message") {
  CHECK(sweep("-- ./none") == 2);
  CHECK(says("no executable file"));
  CHECK(sweep("") == 2);
  CHECK(sweep("-- yes") == 4);
  CHECK(says("prints more than"));
  CHECK(run("$Q sweep -- /bin/true") == 2);
  CHECK(says(" test -- /bin/true"));
  CHECK(run("$Q run --test other -- true") == 2);
}

TEST_CASE_FIXTURE(Suite,
                  "test: each run has its own copy of the project, which --files writes out") {
  run("mkdir -p .git src/data docs/old; for f in src/log src/data/a docs/b docs/old/c; do echo 1 "
      ">$f; done");
  write("src/t",
        R"sh(echo 2 >>log; rm -r ../docs/old; mv data moved; chmod 700 moved/a; ln -s log link
    seen=$(echo $(cat log moved/a ../docs/b) * ../docs/*)
    test "$seen" = "1 2 1 1 link log moved t ../docs/b")sh");
  CHECK(run("cd src; $Q test --seeds 2 --files ../copy -- sh -e t") == 0);
  CHECK(text_of("src/log") + text_of("docs/old/c") == "1\n1\n");
  run("cd copy/sh-0$(pwd -P); cat src/link; find . -type f -perm 700; find . ! -type d | wc -l");
  CHECK(out == "1\n2\n./src/moved/a\n3\n");
}

TEST_CASE_FIXTURE(Suite, "test: a program that only seems to have no tests does not pass") {
  compile_main(R"(return getenv("RUST_TEST_THREADS") == 0 ? 5 : 0;)");
  CHECK(sweep("-- ./node") == 2);
  compile_main(R"(return getenv("GTEST_SHARD_INDEX") == 0 && argc == 1;)");
  CHECK(sweep("-- ./node") == 4);
  CHECK(sweep("--whole --seeds 1 -- ./node") == 1);
}

TEST_CASE_FIXTURE(Suite, "test: it gets the caller's variables, whose values are in no report") {
  CHECK(run("TOKEN=very-secret $Q test --seeds 1 --failures kept --junit junit.xml -- sh -c 'echo "
            "bad $TOKEN; exit 3'") == 1);
  CHECK(says("exit code 3: bad $TOKEN"));
  CHECK_FALSE(mentions("very-secret"));
  CHECK(run(printed_command()) == 1);
  CHECK(says("variables differ"));
  CHECK(run("grep -r very-secret kept junit.xml") == 1);
}

TEST_CASE_FIXTURE(Suite, "test: the lesson's test passes, and finds both of its mistakes") {
  compile("late", "examples/late_ack.c");
  CHECK(sweep("--seeds 50 -- ./late") == 0);
  compile("late", "examples/late_ack.c", "-DQUORUM=1");
  CHECK(sweep("--seeds 5 -- ./late") == 1);
  CHECK(says("fails with every seed"));
  compile("late", "examples/late_ack.c", "-DACKS_EARLY");
  CHECK(sweep("--seeds 20 -- ./late") == 1);
  CHECK(says(" of 20 seeds fail: late_ack.c:"));
}

TEST_CASE_FIXTURE(Suite,
                  "test: the report begins with the flake, and has no word of the simulator") {
  compile_race();
  REQUIRE(sweep("--seeds 100 -- ./race") == 1);
  CHECK(out.starts_with("Failed tests:\n\n  race   "));
  CHECK(std::ranges::count(out, '\n') <= 15);
  for (const char* word : {"digest", "always_passes", "VIOLATED", "fault"})
    CHECK_MESSAGE(!mentions(word), word);
  CHECK(out.find(" --test ") == out.rfind(" --test "));
  CHECK(sweep("--seeds 100 --details -- ./race") == 1);
  CHECK(says("digest"));
}

TEST_CASE_FIXTURE(Suite, "test: a bound is claimed only after many seeds") {
  CHECK(sweep("--seeds 5 -- true") == 0);
  CHECK(out.starts_with("warning[few_seeds]: a test has passed with only 5 seeds (true)"));
  CHECK(says("\n\nInjected: "));
  CHECK(out.ends_with("\npassed: 5 runs of 1 test: 1 passed, 1 warning\n"));
  CHECK(sweep("--seeds 60 --deny all -- true") == 0);
  CHECK(says("fewer than 1 of 20 such runs"));
}

TEST_CASE_FIXTURE(Suite, "test: --fail-fast stops at a failure, but not at one that is tolerated") {
  compile_race();
  CHECK(sweep("--seeds 1000 --fail-fast -- ./race") == 1);
  CHECK(says("   1 of "));
  CHECK(says("stopped at the first failure"));
  compile_main(R"(const int file = creat("log", 0600);
    ualarm(900000, 0), write(file, "x", 1), fsync(file);
    return 900000 - ualarm(0, 0) < 400;)");
  CHECK(sweep("--seeds 60 --fail-fast -- ./node") == 0);
  CHECK(says("60 runs of 1 test: 1 dependent on speed\n"));
}

TEST_CASE_FIXTURE(Suite, "test: --without leaves out a kind of hold") {
  compile_race();
  CHECK(sweep("--seeds 100 --without stall,preemption -- ./race") == 0);
  CHECK(sweep("--seeds 100 --without stall -- ./race") == 1);
  CHECK(says(" --without stall -- "));
  CHECK(run(printed_command()) == 1);
}

TEST_CASE_FIXTURE(Suite,
                  "test: at any date, make rebuilds what an edit has outdated" * Needs{"make"}) {
  write("Makefile",
        "check: program\n\tsh program\nprogram: object\n\tcp object program\n"
        "object: source\n\tcp source object\n");
  run("echo true | tee object program; touch -d '1 hour ago' object program; echo false >source");
  CHECK(sweep("--seeds 1 -- make check") == 1);
  CHECK(sweep("--seeds 1 --date 2020-01-01 -- make check") == 1);
  run("touch -d '2 hours ago' source");
  CHECK(sweep("--seeds 1 --date 2020-01-01 -- make check") == 0);
}

TEST_CASE_FIXTURE(Suite,
                  "test: the date follows the project's files, and a failure keeps its own") {
  run("mkdir project; echo 'date -u +%F; false' >project/t; touch -d 2026-01-05T12:00Z project/t");
  CHECK(run("cd project; $Q test --jobs 1 --seeds 1 --failures kept -- sh t") == 1);
  run("cd project; touch t; " + printed_command());
  CHECK(out == "2026-01-06\n");
  run("cd project; $Q run --test kept/*.json -- sh t");
  CHECK(out == "2026-01-06\n");
  run(R"(cd project; sed -i '/"date"/d' kept/*.json; $Q run --test kept/*.json -- sh t)");
  CHECK(out == "2026-01-01\n");
  CHECK(sweep("--date 2026-02-30 -- true") == 2);
}

TEST_CASE_FIXTURE(Suite, "test: shards of checkouts from different days merge") {
  CHECK(run(R"(for n in 1 2; do (mkdir $n; cd $n; echo '! date +%F | grep 01-03' >t
      touch -d 2026-01-0${n}T12:00Z t; $Q test --seeds 4 --shard $n/2 --results ../r -- sh t)
      done >/dev/null; $Q merge r)") == 1);
  CHECK(run("cd 1; " + printed_command()) == 1);
}

}  // namespace test_command_test
