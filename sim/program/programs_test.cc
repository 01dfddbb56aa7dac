// Ordinary programs under `quorate`, as its user sees them.
#include "sim/program/programs_fixture.h"

TEST_CASE("programs: a seed is the same run with any jobs, patches and processes") {
  Programs programs;
  programs.compile("lesson", "examples/lesson.c");
  programs.copy_example("lesson.json");
  REQUIRE(programs.run("sed 's/\"corrupts\"/\"warm_up_ms\": 50, &/' lesson.json >warm.json") == 0);
  for (const std::string system : {"lesson.json", "warm.json"}) {
    const auto digest = [&](const char* how) {
      programs.run("$Q sweep mixed --seeds 6 --system " + system + how + " | grep '^digest'");
      return programs.out;
    };
    const std::string first = digest(" --jobs 1");
    CHECK(first.size() > 16);
    for (const char* how : {" --jobs 2", " --no-patch", " --isolate"}) CHECK(digest(how) == first);
  }
}

TEST_CASE("programs: chance comes from the seed, also that of rdrand and rdtsc") {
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

TEST_CASE("programs: a power loss keeps a file only if it and its directory were synced") {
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

TEST_CASE("programs: a system that confirms no write, or is wrongly described, is bad input") {
  Programs programs;
  programs.compile_main("pause();");
  CHECK(programs.run("$Q sweep --client resp://{address}:1 -- ./node") == 2);
  CHECK(programs.says("even without faults no write is confirmed"));
  for (const auto& [keys, complaint] :
       {std::pair{R"("run": "./node", "clients": "x")", "did you mean"},
        {R"("run": "./none", "client": "x")", "no executable file"},
        {R"("run": "./node {address:4}", "client": "x")", "the nodes are 1 to 3"},
        {R"("run": "./node", "client": "http://x")", "only resp://"},
        {R"("run": "./node", "client": "./node", "leader": "(")", "regular expression"}}) {
    programs.write("system.json", '{' + std::string(keys) + '}');
    CHECK(programs.run("$Q sweep --system system.json") == 2);
    CHECK(programs.says(complaint));
  }
}
