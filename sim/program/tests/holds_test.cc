// Holds of threads: preemption, aimed stalls, their lists and reports; and the speed of calls.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace holds_test {

struct Racer : Programs {
  void run_as(const std::string& command, const std::string& keys = R"("nodes": 1)") {
    write("system.json", '{' + kKnocks + R"(, "run": ")" + command + "\", " + keys + '}');
  }
  void draw(const std::string& fault, const std::string& sites) {
    write("s.json", R"({"about": "Drawn holds.", "random_faults": {")" + fault +
                        R"(": {"chance_percent": 100, "for_ms": 100, "by_us": 2000, "sites": [")" +
                        sites + "\"]}}}");
  }
  void list(const std::string& fault, const std::string& holds) {
    write("s.json", R"({"about": "Listed holds.", "faults": [{"fault": ")" + fault +
                        R"(", "node": "node-1", "at_ms": 0, "for_ms": 100, "by_us": 2000,
                        "holds": [)" +
                        holds + "]}]}");
  }
  int sweep(int seeds, const std::string& options = "") {
    return run("$Q sweep s.json system.json --seeds " + std::to_string(seeds) + ' ' + options);
  }
  std::string digest() const { return out.substr(out.find("\ndigest"), 26); }
  // The failure of the last sweep. Returns the holds that are left.
  nlohmann::json shrink() {
    const std::string seed = std::to_string(std::stoul(out.substr(out.find("--seed ") + 7)));
    REQUIRE(run("$Q shrink s.json system.json --seed " + seed) == 0);
    write("smaller.json", out);
    return nlohmann::json::parse(out).at("faults").at(0).at("holds");
  }
};

TEST_CASE("holds: only preemption finds a race between two calls, and shrink names its hold") {
  Racer racer;
  racer.compile("racer", "tests/racer.c", "-g");
  racer.run_as("./racer");
  CHECK(racer.run_filtered("$Q scenarios late_threads system.json", "grep -A6 preemption") == 0);
  CHECK(racer.says("few"));
  racer.draw("stall", "many");
  CHECK(racer.sweep(50) == 0);
  for (const char* sites : {"one", "few", "many"}) {
    racer.draw("preemption", sites);
    REQUIRE_MESSAGE(racer.sweep(300, "--jobs 1") == 1, std::string(sites));
  }
  CHECK(racer.shrink().size() == 1);
  CHECK(racer.says("needs racer ["));
  CHECK(racer.run("$Q replay smaller.json system.json") == 1);
  for (const char* part : {"needs racer [", " at racer+0x", "book at racer.c:", "meanwhile racer"})
    CHECK(racer.says(part));
  for (const char* how :
       {"--without preemption", "--without stall", "--without pause", "--no-patch"})
    CHECK(racer.sweep(30, how) == 0);
}

TEST_CASE("holds: preemption reaches forks, later libraries and shared code, and runs repeat") {
  Racer racer;
  racer.compile("racer", "tests/racer.c");
  racer.compile("fixed", "tests/racer.c", "-no-pie -s");
  racer.compile("book.so", "tests/racer.c", "-shared -fPIC");
  racer.draw("preemption", "many");
  for (const std::string command : {"./racer fork", "./racer {here}/book.so", "./fixed"}) {
    CAPTURE(command);
    racer.run_as(command, R"("nodes": 2, "warm_up_ms": 7)");
    CHECK(racer.sweep(12, "--keep-going --jobs 1") == 1);
    CHECK(racer.says("booked == 1"));
    const std::string first = racer.digest();
    for (const std::string how : {"--jobs 2", "--jobs 1 --isolate"}) {
      racer.sweep(12, "--keep-going " + how);
      CHECK(racer.digest() == first);
    }
  }
}

TEST_CASE("holds: a branch in the middle of a preemption leaves the points of its origin alone") {
  Racer racer;
  racer.compile("racer", "tests/racer.c");
  racer.run_as("./racer");
  racer.list("preemption", R"({"code": "race_threads", "for_us": 900},
                              {"code": "confirm", "for_us": 2000})");
  racer.run("$Q why s.json system.json --runs 8 --json");
  const auto why = nlohmann::json::parse(racer.out).at("why");
  REQUIRE(why.at("chances").size() > 1);
  for (const auto& chance : why.at("chances"))
    if (chance.at("at_us") >= 0) CHECK(chance.at("failed") == 8);
}

TEST_CASE("holds: a sound program with a spin lock passes") {
  Racer racer;
  racer.compile("racer", "tests/racer.c", "-O2 -DSOUND");
  racer.run_as("./racer");
  racer.draw("preemption", "many");
  CHECK(racer.sweep(100) == 0);
}

TEST_CASE("holds: a scenario can hold a function, and only a needed hold is named" *
          doctest::test_suite("smoke")) {
  Racer racer;
  racer.compile("racer", "tests/racer.c");
  racer.run_as("./racer");
  racer.list("preemption",
             R"({"code": "race_threads", "for_us": 9}, {"code": "confirm", "for_us": 2000})");
  REQUIRE(racer.run("$Q replay s.json system.json --json") == 1);
  const auto holds = nlohmann::json::parse(racer.out).at("violations").at(0).at("holds");
  CHECK(holds.size() == 1);
  CHECK(holds.dump().find("held for 2.000 ms at confirm") != std::string::npos);

  const std::tuple<const char*, const char*, int, const char*> mistakes[] = {
      {"preemption", R"({"code": "confrim", "for_us": 9})", 0, "no thread has reached"},
      {"preemption", R"({"code": "racer+0x1", "for_us": 9})", 0, "no thread has reached"},
      {"preemption", R"({"call": "kill", "for_us": 9})", 2, "has `code`"},
      {"stall", R"({"call": "kill", "for_us": 2001})", 2, "longer than the fault's `by_us`"},
      {R"(stall", "sites": "one)", "", 2, "no effect together with `holds`"},
      {"stall", R"({"call": "kil", "for_us": 9})", 2, "is no system call"}};
  for (const auto& [fault, hold, code, words] : mistakes) {
    racer.list(fault, hold);
    const bool is_told = racer.run("$Q replay s.json system.json") == code && racer.says(words);
    CHECK_MESSAGE(is_told, racer.out, racer.err);
  }
}

TEST_CASE("holds: a run under gdb is preempted, too" * Needs{"gdb"}) {
  Racer racer;
  racer.compile("racer", "tests/racer.c", "-g");
  racer.run_as("./racer");
  racer.list("preemption", R"({"code": "confirm", "for_us": 2000})");
  racer.run("printf 'c\\nc\\n' | $Q replay s.json system.json --gdb");
  CHECK(racer.says("VIOLATED: racer: "));
}

TEST_CASE("holds: a stripped program in Go is preempted in its own code" * Needs{"go"}) {
  Racer racer;
  racer.write("seats.go", R"(package main
    import ("sync/atomic"; "time")
    var booked int32
    func book() { if atomic.LoadInt32(&booked) == 0 { atomic.AddInt32(&booked, 1) } }
    func main() {
      go book()
      go book()
      for booked < 2 { time.Sleep(50 * time.Millisecond) }
      panic("overbooked")
    })");
  REQUIRE(racer.run("GOCACHE=$PWD/cache go build -ldflags '-s -w' seats.go") == 0);
  racer.run_as("./seats");
  racer.draw("preemption", "many");
  REQUIRE(racer.sweep(100, "--jobs 1") == 1);
  racer.shrink();
  CHECK(racer.says(", in main.book"));
}

TEST_CASE("holds: aimed stalls find the one call among thousands that must not be late") {
  Racer racer;
  racer.compile_main(R"(
    const int child = fork();
    if (child == 0) pause();
    for (int round = 0; round < 10; ++round) {
      for (int i = 0; i < 300; ++i) getppid();
      struct timespec from, to;
      clock_gettime(CLOCK_MONOTONIC, &from), kill(child, 0), clock_gettime(CLOCK_MONOTONIC, &to);
      if (to.tv_nsec - from.tv_nsec > 1500000) abort();
    }
    pause();)");
  racer.run_as("./node");
  for (const char* sites : {"few", "one"}) {
    racer.draw("stall", sites);
    REQUIRE(racer.sweep(8, "--jobs 1") == 1);
    const nlohmann::json holds = racer.shrink();
    CHECK(holds.size() == 1);
    CHECK(racer.says("ms after kill(), in main"));
  }
}

TEST_CASE("holds: a thread that spins for a held one makes few pauses") {
  Racer racer;
  racer.compile_main(R"(
    volatile int* is_done = mmap(0, 4, PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (fork() == 0) umask(0), *is_done = 1, pause();
    int pauses = 0;
    for (; !*is_done; ++pauses) __builtin_ia32_pause();
    dprintf(1, "%d hundred pauses\n", pauses / 100), pause();)");
  racer.run_as("./node");
  racer.list("stall", R"({"call": "umask", "for_us": 2000})");
  CHECK(racer.run("$Q replay s.json system.json --trace") == 0);
  CHECK(racer.says(" 1 hundred pauses"));
}

TEST_CASE("holds: each seed draws the time of a call") {
  Racer racer;
  racer.compile_main(R"(
    struct timespec from, to;
    clock_gettime(CLOCK_MONOTONIC, &from);
    for (int i = 0; i < 100; ++i) getppid();
    clock_gettime(CLOCK_MONOTONIC, &to);
    dprintf(1, "takes %ld\n", (to.tv_nsec - from.tv_nsec) / 100000), pause();)");
  racer.run_as("./node");
  racer.write("s.json", R"({"about": "Slow calls.", "clock": {"call_us": {"min": 2, "max": 4}}})");
  racer.run(
      "for s in $(seq 12); do $Q replay s.json system.json --trace --seed $s; done | "
      "grep -o 'takes [0-9]*' | sort -u");
  CHECK(racer.out == "takes 2\ntakes 3\ntakes 4\n");
}

}  // namespace holds_test
