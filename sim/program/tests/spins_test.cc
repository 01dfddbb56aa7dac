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

TEST_CASE_FIXTURE(Spins, "spins: threads that have waited for a turn then count at full speed") {
  for (const std::string flags : {"-O0", "-O2"}) {
    CAPTURE(flags);
    build(R"(
      pthread_mutex_t lock;
      long count;
      void* work(void* me) {
        for (int is_done = 0; !is_done; pthread_mutex_unlock(&lock)) {
          pthread_mutex_lock(&lock);
          is_done = count == 100000;
          if (!is_done && (count > 1 || count == (long)me)) ++count;
        }
      }
      int main(void) {
        pthread_t other;
        pthread_create(&other, 0, work, 0), work((void*)1), pthread_join(other, 0);
      })",
          flags);
    CHECK_MESSAGE(run("$Q test --jobs 1 --seeds 8 --time-limit 2s -- ./node") == 0, out, err);
  }
}

// Each loop begins with the same pass, which uses nothing that its work changes.
TEST_CASE_FIXTURE(Spins, "spins: work ends a wait, whatever it changes") {
  for (const std::string work :
       {"subq $256, %0; jne 1b",    // other memory
        "sub $256, %%rdx; jne 1b",  // a register
        "movq %%rdx, %%xmm1; paddq %%xmm1, %%xmm0; movq %%xmm0, %%rax; shr $39, %%rax; "
        "mov $0, %%eax; je 1b",                       // a vector register
        "fld1; fstp %%st; subq $256, %0; jne 1b"}) {  // no check can follow it
    CAPTURE(work);
    build(R"(
      volatile long began;
      void* start(void* unused) { usleep(100000), began = now_us(), pause(); }
      int main(void) {
        static long left = 20000 * 256;
        long step = left;
        pthread_t other;
        pthread_create(&other, 0, start, 0);
        asm volatile("pxor %%xmm0, %%xmm0; 1: cmpq $0, %2; je 1b;)" +
          work + R"("
                     : "+m"(left), "+d"(step) : "m"(began) : "rax", "xmm0", "xmm1");
        printf("%d", now_us() - began < 2500);
      })");
    CHECK(output() == "1");
  }
}

TEST_CASE_FIXTURE(Spins, "spins: two threads that take turns do not sleep through them") {
  build(R"(
    volatile long ball;
    void* play(void* side) {
      while (ball < 2000)
        if (ball % 2 == (long)side) ++ball;
    }
    int main(void) {
      pthread_t other;
      const long began = now_us();
      pthread_create(&other, 0, play, 0), play((void*)1);
      printf("%d", now_us() - began < 50000);
    })");
  CHECK(output() == "1");
}

TEST_CASE_FIXTURE(Spins, "spins: a worker without a counter does not sleep through its turns") {
  for (const std::string flags : {"-O0", "-O2"}) {
    build(R"(
      volatile long is_busy;
      void* work(void* unused) { for (;;) if (is_busy) is_busy = 0; }
      int main(void) {
        pthread_t other;
        const long began = now_us();
        pthread_create(&other, 0, work, 0);
        for (int turn = 0; turn < 1000; ++turn) for (is_busy = 1; is_busy;);
        printf("%d", now_us() - began < 50000);
      })",
          flags);
    CHECK_MESSAGE(output() == "1", flags);
  }
}

TEST_CASE_FIXTURE(Spins, "spins: threads that only undo each other's stores take naps") {
  build(R"(
    volatile long stop, owner;
    void* hammer(void* me) { while (!stop) owner = (long)me; }
    int main(void) {
      pthread_t others[2];
      for (long n = 0; n < 2; ++n) pthread_create(&others[n], 0, hammer, (void*)(n + 1));
      usleep(50000), stop = 1;
    })");
  // Some of these seeds pause the main thread before it sleeps.
  REQUIRE_MESSAGE(run("$Q test --seeds 32 --jobs 1 --json -- ./node") == 0, out, err);
  CHECK(nlohmann::json::parse(out).at("scenarios").at(0).at("cost") < 100'000);
}

// A loop that is mistaken for work loses its breakpoint, and is then found again.
TEST_CASE_FIXTURE(Spins, "spins: a loop that only seems to work keeps its breakpoint") {
  for (const auto& [pass, most_finds] :
       {std::pair{"for (volatile int pause = 0; pause < 5; ++pause);", 1},
        {"nth = (nth + 1) % 4;", 1},
        {"copy = ticks;", 1},
        {"if (copy < ticks) ++copy;", 1},
        {R"(asm volatile("fld1; fstp %st");)", 3}}) {
    CAPTURE(pass);
    build(R"(
      volatile long ticks, copy, nth;
      void* tick(void* unused) { for (;;) usleep(1000), ++ticks; }
      int main(void) {
        pthread_t other;
        pthread_create(&other, 0, tick, 0);
        while (ticks < 400) {)" +
          std::string(pass) + R"(}
        dprintf(1, "all done\n"), pause();
      })");
    write("system.json", R"({"nodes": 1, "run": "./node", "finally": "sleep 1"})");
    REQUIRE_MESSAGE(run("$Q replay calm system.json --trace >trace") == 0, err);
    CHECK(run("grep 'all done' trace") == 0);
    REQUIRE(run("grep -c 'is found to wait in a loop' trace") == 0);
    CHECK(std::stoi(out) <= most_finds);
    CHECK(run("$Q replay calm system.json --trace --isolate | cmp - trace") == 0);
  }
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
