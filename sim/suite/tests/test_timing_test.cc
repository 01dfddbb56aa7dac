// `quorate test`: long holds and their margins, time for computing, and the plain run.
#include "sim/suite/test_timing.h"

#include <nlohmann/json.hpp>

#include "sim/harness/fault/pinned.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/suite/test_kind.h"
#include "sim/suite/tests/suites_fixture.h"

namespace test_timing_test {

using namespace quorate;
using namespace quorate::sim;
using namespace quorate::sim::program;

struct Timing : Suites {
  // Makes ./flaky. The first line of `body` is line 8 of flaky.c.
  void compile_flaky(const std::string& body) {
    write("flaky.c", R"(#include <assert.h>
      #include <pthread.h>
      #include <sys/time.h>
      #include <unistd.h>
      pthread_t one, other; _Atomic long done; struct timeval t;
      long now_ms(void) { return gettimeofday(&t, 0), t.tv_sec * 1000 + t.tv_usec / 1000; }
      void* worker(void* ms) { if (ms) usleep((long)ms * 1000); done = done * 100 + 1 + (long)ms; }
      )" + body);
    compile("flaky", "flaky.c", "-g");
  }
  // Of the only failure. The sweep must pass.
  std::int64_t margin_ms(const std::string& arguments) {
    const int code = sweep("--json " + arguments);
    REQUIRE_MESSAGE(code == 0, out, err);
    const auto violation =
        nlohmann::json::parse(out).at("failures").at(0).at("first").at("violations").at(0);
    CHECK(violation.at("tolerated") == true);
    CHECK(violation.at("needed_holds").size() == 1);
    return violation.at("margin_us").get<std::int64_t>() / 1000;
  }
  // The report's own lines, after the story of the run.
  bool sums_up(const std::string& pattern) {
    write("report", out);
    const bool is_there = run("grep -E '^    " + pattern + "' report") == 0;
    out = text_of("report");
    if (!is_there) MESSAGE(out);
    return is_there;
  }
};

constexpr const char* kSleepsAndChecks = R"(int main(void) {
  pthread_create(&one, 0, worker, 0);
  usleep(50000);
  assert(done);
})";

TEST_CASE_FIXTURE(Timing, "timing: each kind of flake gets its margin, and is listed apart") {
  const std::pair<const char*, std::int64_t> flakes[] = {
      {"pthread_create(&one, 0, worker, 0), usleep(50000); assert(done);", 50},
      {"pthread_create(&one, 0, worker, (void*)90), usleep(30000); assert(!done);", 60},
      {"const long from = now_ms(); usleep(20000); assert(now_ms() - from < 100);", 80},
      {"if (fork() == 0) _exit(0); usleep(40000); assert(waitpid(-1, 0, 1) > 0);", 40},
      {R"(pthread_create(&one, 0, worker, (void*)10), pthread_create(&other, 0, worker, (void*)45);
          pthread_join(one, 0), pthread_join(other, 0); assert(done == 1146);)",
       35}};
  for (const auto& flake : flakes) {
    CAPTURE(std::string(flake.first));
    compile_flaky(std::string("int main(void) {") + flake.first + '}');
    const std::int64_t margin = margin_ms("--seeds 100 -- ./flaky");
    CHECK(margin >= flake.second - 1);
    CHECK(margin <= flake.second * 9 / 8 + 1);
  }
}

TEST_CASE_FIXTURE(Timing, "timing: the report has the user's lines, and --hold decides the sweep") {
  compile_flaky(kSleepsAndChecks);
  CHECK(sweep("--seeds 100 --failures kept --details -- ./flaky") == 0);
  CHECK(sums_up("fails if .* is held for 5. ms"));
  CHECK(sums_up("meanwhile `main` wakes after 50 ms at flaky.c:10.* gets to flaky.c:11"));
  CHECK(sums_up("--hold 5.ms makes this fail the sweep"));
  CHECK(std::filesystem::is_empty(path() / "kept"));
  CHECK(sweep("--seeds 100 --hold 40ms -- ./flaky") == 0);
  CHECK(sweep("--seeds 100 --hold 60ms --failures kept -- ./flaky") == 1);
  CHECK(says(" --hold 60ms -- ./flaky"));
  CHECK(run("grep -c for_us kept/*.json && $Q run --test kept/*.json -- ./flaky") == 1);
  CHECK(says("Assertion `done' failed"));
  for (const std::string bad : {"1ms", "1h", "long"})
    CHECK(sweep("--hold " + bad + " -- ./flaky") == 2);
  compile_flaky(
      "int main(void) { long from = now_ms(); usleep(9000); assert(now_ms() < from + 99); }");
  CHECK(sweep("--seeds 50 --details -- ./flaky") == 0);
  CHECK(sums_up("fails if `main` is held for 9. ms at flaky.c:8"));
}

TEST_CASE_FIXTURE(Timing, "timing: the report is of a run that fails the sweep, also from shards") {
  compile_flaky(R"(int main(void) {
    unsigned char luck;
    getentropy(&luck, 1), pthread_create(&one, 0, worker, 0), usleep(50000);
    assert(done && luck > 3);
  })");
  REQUIRE(sweep("--seeds 300 --json -- ./flaky") == 1);
  const auto failure = nlohmann::json::parse(out).at("failures").at(0);
  const std::string told = failure.at("first").at("seed").dump();
  const std::string lowest = failure.at("broken").at(0).at("seeds").at(0).dump();
  REQUIRE(sweep("--seeds 0.." + lowest + " -- ./flaky") == 0);
  CHECK(sweep("--seeds " + told + ".." + told + " -- ./flaky") == 1);

  for (const std::string shard : {"1/3", "2/3", "3/3"})
    sweep("--seeds 300 --results parts --shard " + shard + " -- ./flaky");
  CHECK(run("$Q merge parts") == 1);
  CHECK(says(" --seed " + told + ' '));
}

TEST_CASE_FIXTURE(Timing, "timing: a generous timeout passes, unless --hold asks for more") {
  compile_flaky(R"(int main(void) {
    const long from = now_ms();
    for (int n = 0; n < 20; ++n) pthread_create(&one, 0, worker, (void*)1), pthread_join(one, 0);
    assert(now_ms() - from < 1000);
  })");
  CHECK(sweep("--seeds 200 -- ./flaky") == 0);
  CHECK(out.find("Assertion") == out.npos);
  CHECK(sweep("--seeds 50 --hold 2s -- ./flaky") == 1);
}

TEST_CASE_FIXTURE(Timing,
                  "timing: the last of many sleeps is held, too" * doctest::test_suite("smoke")) {
  compile_flaky(R"(int main(void) {
    for (int n = 0; n < 1000; ++n) usleep(600), getppid();
    const long from = now_ms();
    sleep(1);
    assert(now_ms() - from < 1050);
  })");
  CHECK(margin_ms("--seeds 100 -- ./flaky") >= 49);
}

TEST_CASE_FIXTURE(Timing, "timing: a race fails the sweep, whichever hold has found it") {
  compile_flaky(R"(void* take(void* none) { const long mine = done; getppid(); done = mine + 1; }
    int main(void) {
      pthread_create(&one, 0, take, 0), usleep(2000), take(0), pthread_join(one, 0);
      assert(done == 2);
    })");
  const TestKind kind;
  const Scenario test = read_scenario(kind.format(), test_scenario_text({}), "flaky");
  int found = 0;
  for (std::uint64_t seed = 1; seed < 1000 && found < 2; ++seed) {
    const Scenario drawn = pinned(test, seed);
    if (drawn.faults.empty() || !draws_long_hold(drawn.faults.front())) continue;
    const std::string word = std::to_string(seed);
    const int code = sweep("--seeds " + word + ".." + word + " -- ./flaky");
    CHECK((code == 1) == (out.find("Assertion") != out.npos));
    found += code == 1 ? 1 : 0;
  }
  CHECK(found == 2);
}

TEST_CASE_FIXTURE(Timing, "timing: seed 0 has no hold, and neither a slow machine nor processor") {
  compile_flaky(R"(void* count(void* none) {
      for (int n = 0; n < 100; ++n) {
        const long from = now_ms();
        for (int pass = 0; pass < 20; ++pass) getppid();
        assert(now_ms() - from <= 1);
      }
    }
    int main(void) { pthread_create(&one, 0, count, 0), pthread_join(one, 0); })");
  CHECK(sweep("--seeds 1 -- ./flaky") == 0);
  CHECK(sweep("--seeds 20 -- ./flaky") == 1);

  const TestKind kind;
  Scenario test = read_scenario(kind.format(), test_scenario_text({}), "flaky");
  test.variations.clear();
  for (RandomFault& fault : test.random_faults.faults) fault.chance_percent = 100;
  test = pinned(test, 0);
  REQUIRE(test.faults.size() == 2);
  pin_timing(test);
  CHECK(test.faults.empty());
  CHECK(test_keys_of(test).speed == "usual");
}

TEST_CASE("timing: seeds draw what the scenario's shape allows, and delays never add up") {
  const TestKind kind;
  const auto drawn_by = [&](const TestScenarioShape& shape) {
    const Scenario test = read_scenario(kind.format(), test_scenario_text(shape), "test");
    std::set<std::string> all;
    for (std::uint64_t seed = 0; seed < 1000; ++seed) {
      Scenario run = pinned(test, seed);
      pin_timing(run);
      const std::string speed = test_keys_of(run).speed;
      if (run.faults.empty()) all.insert(speed);
      for (const FaultEntry& fault : run.faults) {
        const bool is_long = draws_long_hold(fault);
        CHECK((is_long ? speed == "usual" && run.faults.size() == 1
                       : speed == "usual" || speed == "fast"));
        all.insert((is_long ? "long_" : "") + std::string(row_of(fault.fault).word));
      }
    }
    std::string words;
    for (const std::string& word : all) words += (words.empty() ? "" : " ") + word;
    return words;
  };
  const FaultKindSet stall = bit_of(FaultKind::stall), preemption = bit_of(FaultKind::preemption);
  CHECK(drawn_by({}) == "computing fast long_preemption long_stall preemption slow stall usual");
  CHECK(drawn_by({.without = stall}) == "computing fast long_preemption preemption slow usual");
  CHECK(drawn_by({.without = preemption}) == "fast long_stall slow stall usual");
  CHECK(drawn_by({.without = stall | preemption}) == "fast slow usual");
}

TEST_CASE_FIXTURE(Timing,
                  "timing: Python hands over its lock while it computes" * Needs{"python3"}) {
  write("bank.py", R"(import sys, threading, time
balance, began = 0, time.monotonic()
def interest(): return sum(range(100)) * 0
def pay_in():
    global balance
    for _ in range(5000):
        before = balance
        balance = before + 1 + interest()
clerks = [threading.Thread(target=pay_in) for _ in range(2)]
for clerk in clerks: clerk.start()
for clerk in clerks: clerk.join()
assert balance == 10000 if sys.argv[1] == "sum" else time.monotonic() - began < 0.5
)");
  const std::string python = "--seeds 60 -- \"$(python3 -c 'import sys; print(sys.executable)')\"";
  REQUIRE(sweep("--json " + python + " -S bank.py sum") == 1);
  CHECK(nlohmann::json::parse(out).at("violations") >= 6);
  CHECK(sweep(python + " -S bank.py time") == 0);
  CHECK(out.find("AssertionError") == out.npos);
}

TEST_CASE_FIXTURE(Timing,
                  "timing: a thread of Python is overtaken between two lines" * Needs{"python3"}) {
  write("late.py", R"(import threading, time, unittest
class Late(unittest.TestCase):
    def test_it(self):
        started, done = threading.Event(), []
        def work(): time.sleep(1); started.set(); [time.time() for _ in range(99)]; done.append(1)
        threading.Thread(target=work).start()
        started.wait()
        self.assertTrue(done)
unittest.main()
)");
  CHECK(sweep("--seeds 300 --without stall,preemption --fail-fast -- /usr/bin/python3 late.py") ==
        1);
}

TEST_CASE_FIXTURE(Timing,
                  "timing: a held thread of Python does not stop the others" * Needs{"python3"}) {
  write("late.py", R"(import queue, threading, time
started, done = queue.SimpleQueue(), []
def work(): time.sleep(1); started.put(1); finish()
def finish(): done.append(1)
threading.Thread(target=work).start()
started.get()
time.sleep(0.02)
assert done
)");
  CHECK(sweep("--seeds 2000 --without preemption --hold 100ms --fail-fast -- /usr/bin/python3 -S "
              "late.py") == 1);
  CHECK(says("is held for"));
}

TEST_CASE_FIXTURE(Timing, "timing: an event loop is late for its own timer") {
  compile_flaky(R"(#include <poll.h>
      int main(void) {
        int ends[2]; pipe(ends);
        for (int n = 0; n < 2000; ++n) getppid();
        const long began = now_ms();
        write(ends[1], "x", 1), poll(&(struct pollfd){ends[0], POLLIN}, 1, 10);
        assert(now_ms() < began + 10);
      })");
  CHECK(margin_ms("--seeds 30 -- ./flaky") >= 10);
}

TEST_CASE_FIXTURE(Timing, "timing: a goroutine is held at its own line" * Needs{"go"}) {
  write("go.mod", "module late\n");
  write("late_test.go", R"(package late
    import ("sync/atomic"; "testing"; "time")
    var done int32
    func finish() { atomic.StoreInt32(&done, 1) }
    func TestLate(t *testing.T) {
      go finish()
      time.Sleep(50 * time.Millisecond)
      if atomic.LoadInt32(&done) == 0 { t.Fatal("not done") }
    })");
  REQUIRE(run("go test -vet=off -c") == 0);
  CHECK(sweep("--seeds 2000 --hold 100ms --fail-fast -- ./late.test") == 1);
  CHECK(sums_up("fails if `late.finish` is held for 5. ms at late_test.go:4"));
}

TEST_CASE_FIXTURE(Timing, "timing: a hold in Go's scheduler names its goroutine" * Needs{"go"}) {
  write("go.mod", "module late\n");
  write("late_test.go", R"(package late
    import ("sync/atomic"; "testing"; "time")
    var done int32
    func finish(sent chan int) {
      time.Sleep(time.Millisecond)
      sent <- 1
      atomic.StoreInt32(&done, 1)
    }
    func check(t *testing.T) { if atomic.LoadInt32(&done) == 0 { t.Fatal("not done") } }
    func TestSends(t *testing.T) { sent := make(chan int); go finish(sent); <-sent; check(t) }
    func TestSleeps(t *testing.T) {
      go finish(make(chan int, 1))
      time.Sleep(3 * time.Millisecond)
      check(t)
    })");
  REQUIRE(run("go test -vet=off -c -ldflags=-s") == 0);
  const std::string arguments = "--seeds 400 --without preemption --fail-fast -- ./late.test ";
  CHECK(sweep(arguments + "-test.run Sends") == 1);
  CHECK(sums_up(".* if the goroutine `late.*` is held for .* at late_test.go:6"));
  CHECK(sweep(arguments + "-test.run Sleeps") == 1);
  CHECK(sums_up("fails if the goroutine `late.*` is held for .* at late_test.go:[45]"));
}

}  // namespace test_timing_test
