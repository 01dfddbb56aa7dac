// A thread that spins costs little work, and misses nothing.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::spins_test {

constexpr std::array kWaysToSpin{"", "__builtin_ia32_pause()", "sched_yield()"};

struct Spins : Programs {
  void build(const std::string& text, const std::string& flags = "-O1") {
    write("node.c", R"(
      #include <pthread.h>
      #include <signal.h>
      #include <stdio.h>
      #include <sys/mman.h>
      #include <time.h>
      #include <unistd.h>
      static long now_us(void) {
        struct timespec now;
        return clock_gettime(CLOCK_MONOTONIC, &now), now.tv_sec * 1000000 + now.tv_nsec / 1000;
      })" + text);
    compile("node", "node.c", flags);
  }
  std::string output() {
    CHECK_MESSAGE(run("$Q run -- ./node") == 0, err);
    return out;
  }
};

TEST_CASE_FIXTURE(Spins, "spins: a hang in a loop does not take a pass for each millisecond") {
  write_scenario("");
  for (const std::string way : kWaysToSpin) {
    CAPTURE(way);
    make_server("static volatile int is_open; if (fork() == 0) for (;;) usleep(500000);",
                "static int asked; if (++asked == 3) while (!is_open) " + way,
                R"(, "recover_within_ms": 200000)");
    REQUIRE_MESSAGE(run("$Q sweep s.json system.json --seeds 1 --no-shrink --json") == 1, err);
    const nlohmann::json result = nlohmann::json::parse(out);
    CHECK(result.at("failures").at(0).at("check") == "eventually_serves");
    CHECK(result.at("scenarios").at(0).at("cost") < 100'000);
  }
}

TEST_CASE_FIXTURE(Spins, "spins: after a long wait, a thread sees a store or a signal in time") {
  for (const std::string way : kWaysToSpin) {
    CAPTURE(way);
    build(R"(
      volatile long flags[99], rang, began, nth = 70, *shared;
      __thread volatile long own;
      volatile long* own_of_main;
      void ring(int number) { rang = 1; }
      void* work(void* unused) {
        sleep(7), began = now_us(), flags[nth] = 1;
        sleep(7), began = now_us(), *own_of_main = 1;
        sleep(7), began = now_us(), pthread_kill((pthread_t)unused, SIGALRM);
        sleep(7), began = now_us();
        if (fork() == 0) *shared = 1, _exit(0);
        pause();
      }
      #define AWAIT(flag) while (!(flag)) )" +
          way + R"(; printf("%d", now_us() - began < 2500)
      int main(void) {
        pthread_t other;
        own_of_main = &own, signal(SIGALRM, ring);
        shared = mmap(0, 8, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        pthread_create(&other, 0, work, (void*)pthread_self());
        AWAIT(flags[nth]);
        AWAIT(own);
        AWAIT(rang);
        AWAIT(*shared);
      })");
    CHECK(output() == "1111");
  }
}

// Only memory shows their progress: each pass leaves the same registers and flags.
TEST_CASE_FIXTURE(Spins, "spins: a loop that makes progress keeps its pace") {
  build(R"(
    int main(void) {
      static long left = 32000 * 256;
      const long began = now_us();
      asm volatile("1: pause; subq $256, %0; jne 1b" : "+m"(left));
      printf("%d", now_us() - began < 2200000);
    })");
  CHECK(output() == "1");
  build(R"(
    volatile long left;
    void* fill(void* unused) { sleep(5), left = 3000 * 256, pause(); }
    int main(void) {
      pthread_t other;
      pthread_create(&other, 0, fill, 0);
      const long began = now_us();
      asm volatile("1: cmpq $0, %0; je 1b; subq $256, %0; jne 1b" : "+m"(left));
      printf("%d", now_us() - began < 8100000);
    })");
  CHECK(output() == "1");
}

TEST_CASE_FIXTURE(Spins, "spins: a loop is found once, however often threads wait in it") {
  build(R"(
    volatile long turn, work;
    pthread_mutex_t lock;
    void* serve(void* unused) { for (;;) usleep(300), ++turn; }
    int main(void) {
      pthread_t other;
      pthread_create(&other, 0, serve, 0);
      for (long wanted = 1; wanted <= 30; ++wanted, getppid(), work = 40)
        while (turn < wanted || work > 0) {
          pthread_mutex_lock(&lock);
          if (work > 0) __sync_fetch_and_sub(&work, 1);
          pthread_mutex_unlock(&lock);
        }
      dprintf(1, "all done\n"), pause();
    })");
  write("system.json", R"({"nodes": 1, "run": "./node", "finally": "sleep 1"})");
  REQUIRE_MESSAGE(run("$Q replay calm system.json --trace >trace") == 0, err);
  run("grep -c 'is found to wait in a loop' trace; grep -c 'all done' trace");
  CHECK(out == "1\n1\n");
  for (const std::string how : {"--isolate", "--no-patch"})
    CHECK(run("$Q replay calm system.json --trace " + how + " | cmp - trace") == 0);
}

TEST_CASE_FIXTURE(Spins, "spins: nodes that share code at fixed addresses each stop in its loop") {
  build(R"(
    volatile long turn, passes;
    void* serve(void* unused) { for (;;) usleep(300), ++turn; }
    int main(void) {
      pthread_t other;
      pthread_create(&other, 0, serve, 0);
      for (long wanted = 1; wanted <= 30; ++wanted, getppid())
        while (turn < wanted) ++passes;
      char code[200];
      int ends[2];
      if (pipe(ends) || write(ends[1], main, 200) < 0 || read(ends[0], code, 200) < 0) return 1;
      int sum = 0;
      for (int at = 0; at < 200; ++at) sum += code[at] == '\xcc';
      dprintf(1, "all done after %ld, with %d breakpoints\n", passes, sum), pause();
    })",
        "-O1 -no-pie -fno-pie");
  write("system.json", R"({"nodes": 3, "run": "./node", "finally": "sleep 1"})");
  REQUIRE_MESSAGE(run("$Q replay calm system.json --trace >trace") == 0, err);
  run("grep -c 'all done' trace");
  CHECK(out == "3\n");
  CHECK(run("$Q replay calm system.json --trace --isolate | cmp - trace") == 0);
}

}  // namespace quorate::sim::program::spins_test
