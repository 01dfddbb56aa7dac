// What language runtimes need: fixed addresses, clocks without calls, busy waits, random bytes.
#include <list>

#include "sim/linux/cpu/space.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/workers/workers.h"

namespace {

constexpr const char* kHeaders =
    " -D_GNU_SOURCE -include pthread.h -include signal.h -include stdio.h -include stdlib.h"
    " -include sys/auxv.h -include sys/mman.h -include sys/stat.h -include sys/time.h"
    " -include poll.h -include time.h -include unistd.h";

// The lines of nodes that serve nobody, without their times.
std::string printed(Programs& programs, const std::string& source, const std::string& flags = "",
                    const std::string& options = "--nodes 1") {
  programs.write("node.c", R"(
    static long now_us(void) {
      struct timespec now;
      return clock_gettime(CLOCK_MONOTONIC, &now), now.tv_sec * 1000000 + now.tv_nsec / 1000;
    })" + source);
  programs.compile("node", "node.c", flags + kHeaders);
  programs.run("$Q replay calm --client resp://{address}:1 --trace " + options +
               " -- ./node | sed '/^VIOLATED/,$d' | grep -o 'node| .*' | cut -c7-");
  return programs.out;
}

std::string digest_of_sweep(Programs& programs, const std::string& options) {
  CHECK_MESSAGE(
      programs.run_without_reads("$Q sweep system.json --without preemption " + options) == 0,
      programs.out, programs.err);
  const std::size_t at = programs.out.find("\ndigest");
  REQUIRE(at != std::string::npos);
  return programs.out.substr(at, 26);
}

void check_same_runs(Programs& programs, const std::string& sweep) {
  const std::string first = digest_of_sweep(programs, sweep + " --jobs 1");
  for (const char* how : {" --jobs 2", " --no-patch", " --isolate"})
    CHECK(digest_of_sweep(programs, sweep + how) == first);
}

}  // namespace

TEST_CASE("runtimes: two programs with the same fixed addresses keep their own code and data") {
  Programs programs;
  programs.make_server(R"(
    static volatile long own[99999] = {1}, other;
    void* watch(void* id) {
      for (long round = 1;; poll(0, 0, 1))
        if (own[0]++ != round++ || own[99998] != *(char*)id) abort();
    }
    own[99998] = *argv[1], pthread_create(&other, 0, watch, argv[1]);)",
                       "");
  programs.compile("node", "node.c", "-O1 -no-pie");
  programs.write("client.c", R"(
    char line[99], *low;
    int main(void) {
      low = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON | MAP_32BIT, -1, 0);
      for (*low = 7; fgets(line, sizeof line, stdin); fflush(stdout)) {
        if (fork() == 0) return usleep(100), *low != 7 || !*line;
        int status = 1;
        wait(&status), puts(status != 0 ? "bad" : *line == 'r' && line[5] == 'k' ? "fail" : "ok");
      }
    })");
  programs.compile("client", "client.c", std::string("-static -include sys/wait.h") + kHeaders);
  programs.write_scenario(
      R"({"at_ms": 15, "fault": "crash", "node": "node-2", "restart_after_ms": 1})");
  programs.write("system.json", R"({"run": "./node {id}", "warm_up_ms": 5, "client": "./client"})");
  check_same_runs(programs, "s.json --seeds 4 --allow idle_node");
}

TEST_CASE("runtimes: a far hint is taken only from a program that has demanded a far address") {
  Programs programs;
  CHECK(printed(programs, R"(
    int gets_it(long wish, int flags) {
      return mmap((void*)wish, 1 << 26, 0, MAP_PRIVATE | MAP_ANON | flags, -1, 0) == (void*)wish;
    }
    int main(void) {
      printf("%d", gets_it(0x12L << 40, 0));
      printf(" %d", gets_it(0x12L << 40, MAP_FIXED));
      printf(" %d\n", gets_it(0x13L << 40, 0));
    })") == "0 1 1\n");
}

TEST_CASE("runtimes: far memory is each node's own, whether or not their addresses overlap") {
  Programs programs;
  programs.make_server(R"(
    char* const far = mmap((void*)(0x12L << 40 | (*argv[1] & 1L) << 30), 1 << 20, PROT_WRITE,
                           MAP_PRIVATE | MAP_ANON | MAP_FIXED_NOREPLACE, -1, 0);
    char wanted = *argv[1];
    memset(far, wanted, 1 << 20);
    if (!fork()) return *far == wanted || raise(11), 0;)",
                       "if (far[9]++ != wanted++) abort()");
  programs.write_scenario(
      R"({"at_ms": 15, "fault": "crash", "node": "node-1", "restart_after_ms": 1})");
  programs.write("system.json",
                 R"({"run": "./node {id}", "warm_up_ms": 5, "client": "resp://{address}:6379"})");
  check_same_runs(programs, "s.json --seeds 8");
}

TEST_CASE("runtimes: far memory needs no helper process until another space wants its addresses") {
  using namespace quorate::sim;
  const auto map_thrice = [](std::uint64_t) {
    std::list<program::Space> spaces;
    std::string seen;
    for (const unsigned window : {1U, 2U, 3U}) {
      const program::Address at = (0x12ULL + window % 2) << 40;
      spaces.emplace_back(program::Window{window}, program::Mechanics())
          .map(at, {.end = at + program::kGiB});
      seen += program::RealMemory::helpers() > 0 ? "helper " : "here ";
    }
    return seen;
  };
  run_in_workers(1, map_thrice, [](JobResult&& job) {
    CHECK(job.answer == "here here helper ");
    return false;
  });
}

TEST_CASE("runtimes: two readings of the clock may be more or less than a microsecond apart") {
  Programs programs;
  CHECK(printed(programs, R"(
    int main(void) {
      int longer = 0, shorter = 0;
      struct timespec from, to;
      for (int i = 0; i < 200; ++i) {
        clock_gettime(CLOCK_MONOTONIC, &from), clock_gettime(CLOCK_MONOTONIC, &to);
        longer += to.tv_nsec - from.tv_nsec > 1000, shorter += to.tv_nsec - from.tv_nsec < 1000;
      }
      printf("%d %d\n", longer > 150, shorter > 0);
    })") == "1 1\n");
}

TEST_CASE("runtimes: a thread that spins while another is held sleeps until the hold ends") {
  Programs programs;
  programs.write("node.c", R"(
    volatile int is_done;
    void* work(void* unused) { return write(1, "", 0), is_done = 1, unused; }
    int main(void) {
      for (pthread_t other;; pthread_join(other, 0), usleep(1000)) {
        int spins = is_done = 0;
        for (pthread_create(&other, 0, work, 0); !is_done; ++spins) sched_yield();
        if (spins > 1000) dprintf(1, "%d thousand\n", spins / 1000);
      }
    })");
  programs.compile("node", "node.c", kHeaders);
  programs.write("system.json", R"({"nodes": 1, "run": "./node", "finally": "true"})");
  programs.write("s.json", R"({"about": "Long holds.", "seed": 5, "faults": [
      {"at_ms": 1, "fault": "stall", "node": "node-1", "for_ms": 2000, "by_us": 500000}]})");
  programs.run(
      "$Q replay s.json system.json --trace | grep -o '[0-9]* thousand' | sort -n | tail -1");
  CHECK_MESSAGE(programs.out == "2 thousand\n", programs.err);
}

TEST_CASE("runtimes: each run finds large memory as the warm-up has left it") {
  Programs programs;
  programs.make_server(R"(
    enum { kPages = 600 };
    char(*pages)[4096] =
        mmap(0, kPages * 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
    char wanted[kPages] = {0};
    for (int i = 0; i < kPages / 2; ++i) pages[i][9] = wanted[i] = 1 + i % 99;)",
                       R"(
    const int one = arc4random() % (kPages - 1), how = arc4random() % 8;
    if (how == 0) madvise(pages[one], 4096, MADV_DONTNEED), wanted[one] = 0;
    if (how == 1) {
      void* const to = mmap(0, kPages * 4096, 0, MAP_PRIVATE | MAP_ANON, -1, 0);
      pages = mremap(pages, kPages * 4096, kPages * 4096, MREMAP_MAYMOVE | MREMAP_FIXED, to);
    }
    pages[one + 1][9] = ++wanted[one + 1];
    for (int i = 0; i < kPages; ++i)
      if (pages[i][9] != wanted[i]) abort())",
                       R"(, "warm_up_ms": 1)");
  programs.write_scenario("");
  check_same_runs(programs, "s.json --seeds 40");
}

TEST_CASE("runtimes: the vDSO, the vsyscall page and the calls show one time" *
          doctest::test_suite("smoke")) {
  Programs programs;
  const std::string source = R"(
    int main(void) {
      long last = 0, goes_back = 0;
      for (int i = 0; i < 1000; ++i) {
        struct timespec fine;
        struct timeval now;
        if (i % 4 == 0) gettimeofday(&now, 0);
        if (i % 4 == 1) ((int (*)(void*, void*))0xffffffffff600000)(&now, 0);
        if (i % 4 == 2) clock_gettime(CLOCK_REALTIME, &fine);
        if (i % 4 == 3) syscall(228, CLOCK_REALTIME, &fine);
        const long us = i % 4 < 2 ? now.tv_sec * 1000000 + now.tv_usec
                                  : fine.tv_sec * 1000000 + fine.tv_nsec / 1000;
        goes_back += us <= last, last = us;
      }
      printf("%ld %ld %ld %ld\n", goes_back, last / 1000000, time(0),
             ((long (*)(long*))0xffffffffff600400)(0));
    })";
  for (const char* flags : {"", "-static"})
    CHECK(printed(programs, source, flags) == "0 1767225600 1767225600 1767225600\n");
  printed(programs, "int main(void) { for (int i = 0; i < 640; ++i) now_us(); }");
  programs.run(Programs::kAlone + std::string("--calls -- ./node | grep -c clock_gettime"));
  CHECK(std::stoi(programs.out) < 20);
}

TEST_CASE("runtimes: many calls in a row take a microsecond each") {
  Programs programs;
  CHECK(printed(programs, R"(
    int main(void) {
      struct stat status;
      for (int kind = 0; kind < 4; ++kind) {
        const long began = now_us();
        for (int i = 0; i < 24000; ++i)
          kind == 0 ? now_us() : kind == 1 ? stat(".", &status)
          : kind == 2 ? write(2, "\n", 1) : poll(0, 0, 0);
        printf("%ld\n", (now_us() - began) / 1000);
      }
    })") == "24\n24\n24\n24\n");
}

TEST_CASE("runtimes: time is skipped for a busy wait, and the trace says so") {
  Programs programs;
  for (const std::string look : {"0", "poll(0, 0, 0)"}) {
    // Without that, these 25 seconds would be more calls than a run may make.
    CHECK(printed(programs, R"(
      int main(void) {
        const long began = now_us();
        while (now_us() < began + 25000000) )" +
                                look + R"(;
        printf("%ld\n", (now_us() - began) / 10000);
      })") == "2500\n");
    programs.run(Programs::kAlone + std::string("-- ./node"));
    CHECK(programs.says("node [100] waits busily: the simulator has skipped"));
  }
}

TEST_CASE("runtimes: skipped time makes no answer late, and a busy wait that is late is found") {
  Programs programs;
  programs.write_scenario("");
  for (const auto& [work, code] : {std::pair{"i < 100000", 0}, {"i < 200000", 1}}) {
    programs.make_server(
        "int asked = 0;",
        "++asked; for (int i = 0; asked == 2 && " + std::string(work) + "; ++i) syscall(24)",
        R"(, "answers_within_ms": 150, "failover_ms": 10)");
    CHECK(programs.run("$Q replay s.json --system system.json") == code);
  }
  programs.make_server("for (int i = 0; i < 1000000; ++i) syscall(24);", "");
  CHECK(programs.run("$Q replay s.json --system system.json") == 0);
}

TEST_CASE("runtimes: a thread that sleeps again and again keeps its pace") {
  Programs programs;
  CHECK(printed(programs, R"(
    int main(void) {
      const long began = now_us();
      for (int i = 0; i < 1000; ++i) usleep(249);
      printf("%ld\n", (now_us() - began) / 1000);
    })") == "300\n");
}

TEST_CASE("runtimes: a loop without a call lets the thread run that it waits for") {
  Programs programs;
  programs.write_scenario("");
  std::string wait = "while (!flag);";
  SUBCASE("its passes are all the same") {}
  bool compares = true;
  SUBCASE("it counts them") {
    wait = "while (!flag) ++passes;";
    compares = is_thorough();  // each such run takes seconds
  }
  programs.make_server(R"(
    static volatile long flag, passes;
    void* set_flag(void* unused) { return usleep(3000), flag = 1, unused; })",
                       "long other; flag = 0, pthread_create(&other, 0, set_flag, 0);" + wait +
                           R"(pthread_join(other, 0), dprintf(1, "%ld\n", passes))");
  programs.compile("node", "node.c", "-O1");  // or its nested function needs a trampoline
  CHECK(programs.run("$Q replay s.json --system system.json --trace") == 0);
  if (!compares) return;
  const std::string trace = programs.out;
  programs.run("$Q replay s.json --system system.json --trace --isolate");
  CHECK(programs.out == trace);
}

TEST_CASE("runtimes: a signal ends such a loop, too") {
  Programs programs;
  CHECK(printed(programs, R"(
    volatile int rang;
    void ring(int number) { rang = number; }
    int main(void) {
      const long began = now_us();
      for (signal(SIGALRM, ring), alarm(1); !rang;);
      printf("%ld\n", (now_us() - began) / 10000);
    })") == "100\n");
}

TEST_CASE("runtimes: AT_RANDOM differs by node, start and seed") {
  Programs programs;
  programs.write("node.c", R"(int main(void) {
      const long* const bytes = (long*)getauxval(AT_RANDOM);
      const long first = bytes[0];
      printf("%lx\n%lx\n", first, bytes[1]), fflush(stdout), pause();
    })");
  programs.write("s.json", R"({"about": "Two restarts.", "recover_within_ms": 10, "faults": [
      {"at_ms": 2, "fault": "crash", "node": "node-1", "restart_after_ms": 1},
      {"at_ms": 5, "fault": "crash", "node": "node-1", "restart_after_ms": 1}]})");
  for (const std::string flags : {"", "-static"}) {
    programs.compile("node", "node.c", flags + kHeaders);
    programs.run(
        "for seed in 1 2; do $Q replay s.json --seed $seed --nodes 2 --client resp://{address}:1 "
        "--trace -- ./node; done | grep -o 'node| .*' | sort -u | wc -l");
    CHECK(programs.out == "16\n");
  }
}

TEST_CASE("runtimes: Go collects garbage on two processors, in the same way each time" *
          Needs{"go"}) {
  Programs programs;
  programs.write("node.go", R"(package main
    import ("net"; "time")
    var garbage [][]byte
    func main() {
      listener, _ := net.Listen("tcp", ":6379")
      go func() {
        for range time.Tick(2 * time.Millisecond) {
          for garbage = nil; len(garbage) < 2000; { garbage = append(garbage, make([]byte, 700)) }
        }
      }()
      for {
        client, _ := listener.Accept()
        for in := make([]byte, 99); ; client.Write([]byte("+OK\r\n")) {
          if _, err := client.Read(in); err != nil { break }
        }
      }
    })");
  REQUIRE_MESSAGE(programs.run("GOCACHE=$PWD/cache go build -o node node.go") == 0, programs.err);
  programs.write("system.json",
                 R"({"nodes": 2, "run": "./node", "client": "resp://{address}:6379"})");
  programs.write_scenario("");
  check_same_runs(programs, is_thorough() ? "s.json --seeds 4" : "s.json --seeds 2");
}

TEST_CASE("runtimes: a copy of a program's code runs under preemption") {
  Programs programs;
  programs.write("node.c", R"(
    #define TEN(step) step step step step step step step step step step
    __attribute__((section("copied"))) void add(volatile long* to) { TEN(TEN(*to += __COUNTER__;)) }
    extern char __start_copied[], __stop_copied[];
    void* rest(void* none) { return usleep(100000), none; }
    int main(void) {
      long own = 0, of_copy = 0;
      pthread_create(&(pthread_t){0}, 0, rest, 0), usleep(2000);
      char* const copy = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
      for (long n = 0; n < __stop_copied - __start_copied; ++n) copy[n] = __start_copied[n];
      mprotect(copy, 8192, PROT_READ | PROT_EXEC);
      add(&own), ((void (*)(long*))copy)(&of_copy);
      return puts(memchr(copy + 20, 0xf4, 999) ? "broken" : own == of_copy ? "same" : "other"), 0;
    })");
  programs.compile("node", "node.c", std::string("-include string.h") + kHeaders);
  programs.write("s.json", R"({"about": "A test.", "faults": [
      {"at_ms": 0, "fault": "preemption", "node": "node-1", "for_ms": 500, "by_us": 100}]})");
  const std::string replay = "$Q replay s.json --nodes 1 --client resp://{address}:1 --trace";
  programs.run("for n in 1 2 3 4; do " + replay + " --seed $n -- ./node | grep -m1 -o 'node| .*'" +
               "; done");
  CHECK(programs.out == "node| same\nnode| same\nnode| same\nnode| same\n");
}

TEST_CASE("runtimes: Node's tests have a verdict, although V8 copies its code" * Needs{"node"}) {
  Programs programs;
  programs.write("sum.test.js", "require('node:test')('adds', () => {});");
  CHECK(programs.run("$Q test --jobs 1 --whole --seeds 8 -- node sum.test.js") == 0);
}
