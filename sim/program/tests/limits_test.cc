// Nodes that use something up without end.
#include <csignal>

#include "sim/program/tests/programs_fixture.h"

TEST_CASE("limits: the run ends without a verdict, and the node and its limit are named") {
  Programs programs;
  programs.write("system.json", R"({"nodes": 2, "memory_mib": 64, "run": "sleep 99",
      "node-2": {"run": "./node"}, "client": "resp://{address}:1"})");
  // Those that take memory stop by themselves at 1 GiB, in case the limit fails.
  for (const auto& [body, limit] :
       {std::pair{"for (int n = 0; n < 1024; ++n) memset(malloc(1 << 20), 1, 1 << 20);",
                  "uses more than 64 MiB"},
        {"if (fork()) pause(); for (int n = 0; n < 64; ++n) memset(malloc(1 << 24), 1, 1 << 24);",
         "uses more than 64 MiB"},
        {"time(0); for (volatile char* all = malloc(1 << 30);;) for (int n = 0; n < 1 << 30; n += "
         "16) ++all[n];",
         "uses more than 64 MiB"},
        {"for (memset(text, '\\n', sizeof text);;) write(1, text, 999);",
         "prints more than 1,000,000 lines"},
        {"for (;;) write(2, text, sizeof text);", "prints more than 256 MiB"},
        {"for (int n = 0;; ++n) sprintf(text, \"%d\", n), close(creat(text, 0644));",
         "makes more than 200,000 files"},
        {"\n#include <linux/sched.h>\n int clone(void*, ...);"
         " for (;;) clone(pause, malloc(256) + 256, "
         "CLONE_THREAD | CLONE_VM | CLONE_SIGHAND | CLONE_FS | CLONE_FILES, 0);",
         "has more than 4,096 threads"}}) {
    const std::string takes = body;
    INFO(takes);
    programs.compile_main("static char text[1 << 16];" + takes + "for (;;) umask(0);");
    CHECK(programs.run("$Q replay calm system.json") == 4);
    CHECK(programs.says("node-2 " + std::string(limit)));
  }
}

TEST_CASE("limits: an answer that never ends, in pieces that are too small for its other limit") {
  Programs programs;
  programs.make_server("", R"(dprintf(client, "$999999\r\n");
                              while (send(client, "x", 1, MSG_NOSIGNAL) > 0) continue)");
  CHECK(programs.run("$Q replay calm system.json") == 4);
  CHECK(
      programs.says("an answer of node-1 has no end within the client's limit of 100,000 pieces"));
}

TEST_CASE("limits: neither untouched memory nor that of other nodes counts") {
  Programs programs;
  programs.make_server(R"(
    mmap(0, 1L << 34, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON | MAP_NORESERVE, -1, 0);
    for (char* own = malloc(40 << 20); argc < 30; ++argc) memset(own, argc, 40 << 20), usleep(1);)",
                       "");
  programs.write("system.json",
                 R"({"memory_mib": 64, "run": "./node", "client": "resp://{address}:6379"})");
  CHECK(programs.run("$Q replay calm system.json") == 0);
}

TEST_CASE("limits: pauses count as calls, unless their loop counts down to a call" *
          doctest::test_suite("smoke")) {
  Programs programs;
  programs.write("system.json",
                 R"({"nodes": 1, "run": "./node", "finally": "sleep 1", "max_calls": 3000})");
  for (const auto& [loop, code] : {std::pair{"dec %r13d; jne 1b", 0},
                                   {"sub $1, %r13; jne 1b", 0},
                                   {"dec %r13d; jne 1b; nop", 4}}) {
    programs.compile_main(R"(time(0); asm("mov $9000, %r13d; 1: pause; )" + std::string(loop) +
                          R"(; call sched_yield"); pause();)");
    CHECK(programs.run("$Q replay calm system.json") == code);
  }
}

TEST_CASE("limits: the warm-up and the run each have max_calls, which the message names") {
  Programs programs;
  programs.compile_main(
      "for (int n = 0; n < 4000; ++n) umask(time(0)), n == 2000 && usleep(20000); pause();");
  const auto sweep = [&](const std::string& keys) {
    programs.write("system.json",
                   R"({"nodes": 1, "run": "./node", )" + Programs::kKnocks + ',' + keys + '}');
    return programs.run("$Q sweep calm --system system.json --seeds 1");
  };
  CHECK(sweep(R"("max_calls": 3000)") == 4);
  CHECK(programs.says("3,000 system calls in one run, which is their limit (max_calls)"));
  CHECK(sweep(R"("max_calls": 3000, "warm_up_ms": 100)") == 4);
  CHECK(programs.says("in the warm-up, which is their limit (max_calls); the last is of node on"));
  CHECK(sweep(R"("max_calls": 3000, "warm_up_ms": 10)") == 0);
  CHECK(sweep(R"("max_calls": 5000)") == 0);
}

TEST_CASE("limits: a denial of what Linux gives is named, and only a crash by it has no verdict") {
  Programs programs;
  for (const auto& [body, limit] :
       {std::pair{"setrlimit(3, (long[]){1 << 26, -1}); for (int n = 0; n < 4000; ++n) "
                  "memset(__builtin_alloca(4096), 1, 4096);",
                  "a stack of more than 8 MiB"},
        {"return mmap(0, 1L << 45, PROT_NONE, MAP_PRIVATE | MAP_ANON, -1, 0) == MAP_FAILED;",
         "more than 15 TiB of addresses"},
        {"return mmap(0x7100L << 32, 1, 0, MAP_PRIVATE | MAP_ANON | MAP_FIXED, -1, 0) == -1;",
         "a mapping at the simulator's own addresses"},
        {"sighold(40); for (int n = 0; n < 5000; ++n) raise(40); return 1;",
         "more than 4,096 queued signals"}}) {
    const std::string takes = body;
    INFO(takes);
    programs.compile_main(takes);
    const std::string named = limit;
    CHECK(programs.run("$Q run -- ./node") == (named.starts_with("a stack") ? 4 : 1));
    CHECK(programs.says(named));
  }
  programs.compile_main("mmap(0, 1L << 45, PROT_NONE, MAP_PRIVATE | MAP_ANON, -1, 0);");
  CHECK(programs.run("$Q run -- ./node") == 0);
  programs.compile_main("for (;;) memset(__builtin_alloca(4096), 1, 4096);");
  CHECK(programs.run("$Q run -- ./node") == 128 + SIGSEGV);
}
