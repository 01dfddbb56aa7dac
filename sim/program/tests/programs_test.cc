// Ordinary programs under `quorate`, as its user sees them.
#include "sim/program/tests/programs_fixture.h"

TEST_CASE("programs: a seed is the same run with any jobs, patches and processes") {
  Programs programs;
  programs.compile("lesson", "examples/lesson.c");
  programs.copy_example("lesson.json");
  REQUIRE(programs.run("sed 's/\"corrupts\"/\"warm_up_ms\": 50, &/' lesson.json >warm.json") == 0);
  for (const std::string system : {"lesson.json", "warm.json"}) {
    const auto digest = [&](const char* how) {
      programs.run("$Q sweep union_swarm --seeds 6 --without preemption --system " + system + how +
                   " | grep '^digest'");
      return programs.out;
    };
    const std::string first = digest(" --jobs 1");
    CHECK(first.size() > 16);
    for (const char* how : {" --jobs 2", " --no-patch", " --isolate"}) CHECK(digest(how) == first);
  }
}

TEST_CASE("programs: so it is with clients of the user's own, also static ones") {
  Programs programs;
  programs.make_server("", "");
  programs.write("client.c", R"(
    int main(void) {
      for (char line[99]; fgets(line, sizeof line, stdin); fflush(stdout))
        usleep(((long)malloc(1) >> 38) + arc4random() % 99), puts(*line == 'w' ? "ok" : "fail");
    })");
  programs.write("s.json", R"({"about": "A test.", "recover_within_ms": 20,
      "workload": {"clients": {"min": 1, "max": 4}, "writes": 8}})");
  for (const std::string flags : {"", "-static"}) {
    programs.compile("client", "client.c",
                     flags + " -include stdio.h -include stdlib.h -include unistd.h");
    const auto digest = [&](const std::string& how) {
      programs.run("$Q sweep s.json --seeds 12 --keep-going --nodes 1 --client ./client " + how +
                   " -- ./node | grep '^digest'");
      return programs.out;
    };
    const std::string first = digest("--jobs 1");
    CHECK(first.size() > 16);
    for (const char* how : {"--jobs 2", "--isolate"}) CHECK(digest(how) == first);
  }
}

TEST_CASE("programs: chance comes from the seed, also that of rdrand and rdtsc" *
          doctest::test_suite("smoke")) {
  Programs programs;
  programs.compile_main(R"(
    unsigned long drawn = 0, urandom = 0;
    if (__builtin_cpu_supports("avx2")) __asm__ volatile("rdrand %0" : "=r"(drawn));
    read(open("/dev/urandom", O_RDONLY), &urandom, 8);
    printf("%lx %lx %llx %p %p %d\n", drawn, urandom, __builtin_ia32_rdtsc(), &drawn, malloc(1),
           getpid());)");
  const auto printed = [&](const std::string& seed) {
    programs.run(Programs::kAlone + seed + " -- ./node | grep -m1 'node|'");
    return programs.out;
  };
  const std::string first = printed("--seed 1");
  CHECK(first.size() > 40);
  CHECK(printed("--seed 1") == first);
  CHECK(printed("--seed 2") != first);
}

TEST_CASE("programs: a thread that spins on a lock lets its holder go on") {
  Programs programs;
  programs.write("node.c", R"(
    #include <pthread.h>
    pthread_spinlock_t lock;
    void* wait(void* unused) { return pthread_spin_lock(&lock), (void*)(long)puts("has it"); }
    int main(void) {
      pthread_t other;
      pthread_spin_init(&lock, 0), pthread_spin_lock(&lock), pthread_create(&other, 0, wait, 0);
      usleep(100000), pthread_spin_unlock(&lock), pthread_join(other, 0);
    })");
  programs.compile("node", "node.c", "-include stdio.h -include unistd.h");
  programs.run(Programs::kAlone + std::string("-- ./node"));
  CHECK(programs.says("node| has it"));
}

TEST_CASE("programs: each thread keeps its vector and x87 registers over a call") {
  Programs programs;
  programs.write("node.c", R"C(
    #define ACROSS_YIELD(load, store) \
      __asm__ volatile(load "; mov $24, %%eax; syscall;" store : "+m"(got) : "m"(own) \
                       : "rax", "rcx", "r11", "xmm9")
    void* work(void* whose) {
      for (long round = 0; round < 200; ++round) {
        long own[4], got[4] = {0}, way = (round / 9 + (long)whose) % 4;
        for (int i = 0; i < 4; ++i) own[i] = round * 100 + (long)whose * 10 + i;
        if (way == 0) ACROSS_YIELD("movups %1, %%xmm9", "vmovups %%ymm9, %0; vzeroupper");
        if (way == 1) ACROSS_YIELD("vmovups %1, %%ymm9", "vmovups %%ymm9, %0; vzeroupper");
        if (way == 2 && round > 100) ACROSS_YIELD("fildq %1", "fistpq %0");
        for (int i = 0; i < 4; ++i)
          if (got[i] != (i < (way == 0 ? 2 : way == 1 ? 4 : way == 2 && round > 100) ? own[i] : 0))
            abort();
      }
      return 0;
    }
    int main(void) {
      pthread_t other;
      pthread_create(&other, 0, work, (void*)1), work(0), pthread_join(other, 0), puts("kept");
    })C");
  programs.compile("node", "node.c", "-include pthread.h -include stdio.h -include stdlib.h");
  for (const char* how : {"-- ./node", "--no-patch -- ./node"}) {
    programs.run(Programs::kAlone + std::string(how));
    CHECK(programs.says("node| kept"));
  }
}

TEST_CASE("programs: a power loss keeps a new name only if file and directory were synced") {
  Programs programs;
  programs.compile_main(R"(
    char text[9] = "";
    read(open("new", O_RDONLY), text, 8);
    printf("finds <%s> %d\n", text, access("new", F_OK));
    const int file = open("tmp", O_WRONLY | O_CREAT, 0644);
    write(file, "kept", 4);
    if (argv[1][0] == 'f') fsync(file);
    rename("tmp", "new");
    if (argv[1][1] == 'd') fsync(open(".", O_RDONLY));
    pause();)");
  programs.write("cut.json", R"({"about": "A power loss.", "recover_within_ms": 10, "faults": [
      {"at_ms": 20, "fault": "crash", "node": "node-1", "restart_after_ms": 1}]})");
  for (const auto& [syncs, found] :
       {std::pair{"fd", "<kept> 0"}, {"xd", "<> 0"}, {"fx", "<> -1"}}) {
    programs.run("$Q replay cut.json --nodes 1 --client resp://{address}:1 --trace -- ./node " +
                 std::string(syncs) + " | grep finds | sed -n 2p");
    CHECK(programs.says(found));
  }
}

TEST_CASE("programs: a crash is a violation, with the last line and the files") {
  Programs programs;
  programs.compile_main(R"(
    write(creat("left", 0644), "behind", 6);
    puts("last \033[2J words");
    *(volatile char*)8 = 0;)");
  CHECK(programs.run(Programs::kAlone + std::string("--calls --files kept -- ./node")) == 1);
  CHECK(programs.says("node on node-1 was ended by signal 11"));
  CHECK(programs.says("creat(\"left\", 420) = 3"));
  CHECK(programs.out.find('\033') == std::string::npos);
  CHECK(programs.text_of("kept/node-1/left") == "behind");
}

TEST_CASE("programs: the report of a crash has its stack, with lines") {
  Programs programs;
  programs.has_details = true;
  programs.write("node.c", R"(#define APART __attribute__((noipa))
    void (*volatile nowhere)(void);
    #define FAIL how == 'a' ? abort() : how == 'n' ? nowhere() : (void)(*(volatile char*)8 = 0)
    APART void inner(char how) { FAIL, puts(""); }
    APART void outer(char how) { char room[how]; inner(how), puts(room); }
    void pass_on(int number) { signal(number, SIG_DFL), raise(number); }
    int main(int argc, char** argv) {
      if (*argv[1] == 'h') sysv_signal(SIGSEGV, pass_on);
      return outer(*argv[1]), 0;
    })");
  for (const std::string flags : {"-O0", "-O2", "-O2 -static"}) {
    programs.compile(
        "node", "node.c",
        flags + " -g -D_GNU_SOURCE -include signal.h -include stdio.h -include stdlib.h");
    for (const char* how : {"fault", "abort", "null", "handled"}) {
      INFO(flags, std::string(how));
      programs.run(Programs::kAlone + std::string("-- ./node ") + how +
                   " | grep -o '[a-z_]* at node.c:.' | xargs");
      CHECK(programs.out == "inner at node.c:4 outer at node.c:5 main at node.c:9\n");
    }
  }
  programs.compile("node", "node.c",
                   "-s -D_GNU_SOURCE -include signal.h -include stdio.h -include stdlib.h");
  programs.run(Programs::kAlone + std::string("-- ./node fault"));
  CHECK(programs.says("The stack:\n  node+0x"));
}

TEST_CASE("programs: the last line of a command that ends is its own") {
  Programs programs;
  programs.write("system.json", R"({"nodes": 1, "client": "resp://{address}:1",
      "run": ["sh -c 'echo mine; sleep 0.1; exit 3'", "sh -c 'sleep 0.05; echo no; sleep 9'"]})");
  CHECK(programs.run("$Q replay calm --system system.json") == 1);
  CHECK(programs.says("exited with code 3; last output: mine"));
}

TEST_CASE("programs: a node that starts again has another pid, also if it is executed by others") {
  Programs programs;
  programs.make_server(R"(
    int before = 0, own = getpid(), file = open("pid", O_RDWR | O_CREAT, 0644);
    if (read(file, &before, 4) == 4 && before == own) abort();
    pwrite(file, &own, 4, 0);)",
                       "");
  std::string faults;
  for (const std::string at : {"5", "10", "15"})
    faults +=
        R"(,{"fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1, "at_ms": )" +
        at + '}';
  programs.write_scenario(faults.substr(1));
  for (const std::string command : {"./node", "env env $PWD/node"}) {
    CHECK(programs.run_without_reads(
              "$Q sweep s.json --seeds 3 --jobs 1 --nodes 1 --client resp://{address}:6379 -- " +
              command) == 0);
  }
}

TEST_CASE("programs: a client in Python imports its modules before the run" *
          Needs{"/usr/bin/python3"}) {
  Programs programs;
  programs.make_server("", "");
  programs.write("client.py", "import socket, json\nwhile input(): print('ok', flush=True)\n");
  programs.write_scenario("");
  programs.run(
      "$Q replay s.json --nodes 1 --trace --calls --client '/usr/bin/python3 ./client.py' -- "
      "./node");
  CHECK(programs.says("client-1: [100] read(0"));
  CHECK(programs.out.find("__pycache__") == std::string::npos);
}

TEST_CASE("programs: without the key `leader`, no report states a leader as a fact") {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "GET")) answer = "$-1\r\n")");
  programs.write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
      "workload": {"writes": 9, "keys": 1, "reads_percent": 50, "think_us": 10000}, "faults": [
      {"at_ms": 5, "fault": "churn", "node": "node-1", "for_ms": 5, "by_us": 1000}]})");
  REQUIRE(programs.run("sed -i 's/\"nodes\": 1/\"nodes\": 3/' system.json") == 0);
  CHECK(programs.run("$Q replay s.json --system system.json --trace --show all") == 1);
  CHECK(programs.says("counts as the leader now, by a guess"));
  CHECK(programs.says("for 5 ms one node after another is cut off"));
  for (const char* word : {"(leads)", "to lead", "no longer leads", "leader is"})
    CHECK_MESSAGE(programs.out.find(word) == std::string::npos, word);
}

TEST_CASE("programs: a node that starts again does not lead until it shows that it does") {
  Programs programs;
  programs.make_server(R"(if (open("began", O_CREAT | O_EXCL, 0644) >= 0) puts("I lead");
                          fflush(stdout);)",
                       "", R"(, "leader": "I lead")");
  programs.write_scenario(
      R"({"at_ms": 5, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
  CHECK(programs.run_filtered("$Q replay s.json --system system.json --trace --show roles",
                              "grep -c ': became leader'") == 0);
  CHECK(programs.out == "1\n");
}

TEST_CASE(
    "programs: a kept failure has the build ids, and a sweep names calls that few runs miss") {
  Programs programs;
  programs.has_details = true;
  programs.make_server(R"(
    if (access("began", F_OK) == 0) return syscall(101, 0), usleep(200000), 1;
    creat("began", 0644);)",
                       "");
  programs.compile("node", "node.c", "-Wl,--build-id=0x0123abcd");
  programs.write_scenario("");
  REQUIRE(programs.run("mv s.json plain.json") == 0);
  programs.write_scenario(
      R"({"at_ms": 5, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
  CHECK(programs.run("$Q sweep plain.json s.json --system system.json --seeds 2 --failures f "
                     "--sarif f.sarif") == 1);
  CHECK(programs.says("the simulator lacks them:\n  ptrace\n"));
  CHECK(programs.text_of("f.sarif").find("system.json\"") != std::string::npos);
  programs.run("cat f/*.json");
  CHECK(programs.says("\"0123abcd /"));
  CHECK(programs.says("/libc.so"));
}

TEST_CASE("programs: each run begins with the shared memory that the warm-up has left") {
  Programs programs;
  programs.make_server(R"(
    volatile int* const shared = mmap(0, 4, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANON, -1, 0);
    for (int own = 0, is_child = fork() == 0; is_child; usleep(1000))
      if (++*shared != ++own) kill(getppid(), 9);)",
                       "if (*shared == 0) abort()", R"(, "warm_up_ms": 10)");
  programs.write_scenario("");
  CHECK(programs.run_without_reads("$Q sweep s.json --system system.json --seeds 4 --jobs 1") == 0);
}

TEST_CASE("programs: a node may refuse all work after an error of its disk, but not without one") {
  Programs programs;
  programs.write_scenario(R"({"at_ms": 5, "fault": "fail_sync", "node": "node-1"})");
  for (const auto& [breaks, code] : {std::pair{"fsync(file) != 0", 0}, {"++count > 2", 1}}) {
    programs.make_server(R"(int file = creat("log", 0644), count = 0, is_broken = 0;)",
                         "if (is_broken |= " + std::string(breaks) + R"() answer = "-NO\r\n")");
    CHECK(programs.run("$Q replay s.json --system system.json --trace") == code);
    CHECK(programs.says(code == 0 ? "is stopped by an operator" : "eventually_serves"));
  }
}

TEST_CASE("programs: an action is a command or a request, and a wall clock can step") {
  Programs programs;
  // It closes each connection after one request, so that the operator's gets its turn.
  programs.make_server("", R"(
    shutdown(client, SHUT_RD);
    if (strstr(in, "SAVE")) printf("saves on day %ld\n", time(0) / 86400), answer = "-BUSY\r\n";)",
                       R"(, "actions": {"greet": "echo {id} greets {address:subject}",
                                        "snapshot": {"request": "SAVE now"}})");
  programs.write_scenario(R"(
      {"at_ms": 1, "fault": "clock_step", "node": "node-1", "by_us": 50000, "back": true},
      {"at_ms": 2, "fault": "action", "name": "greet", "node": "node-1"},
      {"at_ms": 3, "fault": "action", "name": "snapshot", "node": "node-1"})");
  CHECK(programs.run("$Q replay s.json --system system.json --trace") == 0);
  CHECK(programs.says("echo| 1 greets 127.0.1.1"));
  CHECK(programs.says("saves on day 20453"));  // the last one of 2025
  CHECK(programs.says("the operator's SAVE gets BUSY"));
}

TEST_CASE("programs: explore tries a crash between two calls of one turn") {
  Programs programs;
  programs.make_server(R"(if (access("half", F_OK) == 0) abort();)",
                       R"(close(creat("half", 0644)); unlink("half"))");
  programs.write_scenario("");
  CHECK(programs.run("$Q explore s.json --system system.json --only crash") == 1);
  CHECK(programs.says("always_alive"));
}

TEST_CASE("programs: one that is installed below /tmp finds its libraries") {
  Programs programs;
  programs.write("lib.c", "int seven(void) { return 7; }");
  programs.write("node.c", R"(int main(void) { printf("finds %d\n", seven()); })");
  REQUIRE(programs.run("mkdir -p own/bin own/lib system") == 0);
  programs.compile("own/lib/libseven.so", "lib.c", "-shared");
  programs.compile("own/bin/node", "node.c",
                   "-Lown/lib -lseven '-Wl,-rpath,$ORIGIN/../lib' -include stdio.h -std=gnu89");
  programs.run("cd system && " + std::string(Programs::kAlone) + "-- \"$PWD/../own/bin/node\"");
  CHECK(programs.says("node| finds 7"));
}

TEST_CASE("programs: nothing real can be written") {
  Programs programs;
  programs.compile_main(R"(
    printf("%d %d %d\n", open(argv[0], O_WRONLY), unlink(argv[0]), kill(atoi(argv[1]), 0));)");
  programs.run(Programs::kAlone + std::string("-- ./node 99999"));
  CHECK(programs.says("node| -1 -1 -1"));
  CHECK_FALSE(programs.text_of("node").empty());
}

TEST_CASE("programs: one that can't run gets a sentence and exit code 4") {
  Programs programs;
  for (const auto& [body, sentence] :
       {std::pair{"for (volatile int waits = 1; waits;);", "without a system call"},
        {"return syscall(425, 8, 0) < 0;", "io_uring_setup"}}) {
    programs.compile_main(body);
    CHECK(programs.run("$Q sweep --client resp://{address}:1 -- ./node") == 4);
    CHECK(programs.says(sentence));
  }
}

TEST_CASE("programs: a set-up that fails is shown with its last lines") {
  Programs programs;
  programs.make_server("", "", R"(, "setup": "sh -c 'echo the cause; echo giving up; exit 3'")");
  CHECK(programs.run("$Q sweep --system system.json") == 2);
  CHECK(programs.says("in the set-up, sh on node-1 has exited with code 3"));
  CHECK(programs.says("sh| the cause\n"));
}

TEST_CASE("programs: a system that confirms no write, or is wrongly described, is bad input") {
  Programs programs;
  programs.compile_main("pause();");
  CHECK(programs.run("$Q sweep --client resp://{address}:1 -- ./node") == 2);
  CHECK(programs.says("even without faults no write is confirmed"));
  for (const auto& [keys, complaint] :
       {std::pair{R"("run": "./node", "clients": "x")", "did you mean"},
        {R"("run": "./none", "client": "x")", "no executable file"},
        {R"("run": "./node {address:4}", "client": "x")", "the nodes are 1 to 3"},
        {R"("run": "./node", "client": "http://x")", "built in are resp://"},
        {R"("run": "./node", "client": "./node", "actions": {"add": "./node"})", "no node to add"},
        {R"("run": "./node", "client": "./node", "leader": "(")", "regular expression"}}) {
    programs.write("system.json", '{' + std::string(keys) + '}');
    CHECK(programs.run("$Q sweep --system system.json") == 2);
    CHECK(programs.says(complaint));
  }
}
