// What the starts of a client share by their image, and what each has of its own.
#include <set>
#include <sstream>

#include "sim/program/tests/programs_fixture.h"

namespace starts_test {
namespace {

// The client prints "id ID", and exits. With {node} and one client, all starts have one image.
void check_ids_differ(Programs& programs, const std::string& client) {
  programs.write("system.json",
                 R"({"nodes": 1, "run": "sleep 999", "failover_ms": 200, "client": ")" + client +
                     " {node}\"}");
  programs.write("s.json",
                 R"({"about": "A test.", "recover_within_ms": 200, "workload": {"writes": 3}})");
  programs.run(
      "$Q replay s.json system.json --trace --calls | sed '/^$/q' >trace; sed -n 's/.*| id //p' "
      "trace");
  std::istringstream words(programs.out);
  std::set<std::string> ids;
  for (std::string id; words >> id;) REQUIRE_MESSAGE(ids.insert(id).second, client, ": ", id);
  CHECK_MESSAGE(ids.size() >= 3, client, programs.err);
}

TEST_CASE("starts: each has its own random bytes and time") {
  Programs programs;
  programs.compile_main(R"(
    unsigned long id[2] = {0};
    const char* const way = argv[1];
    if (*way == '/') read(open(way, O_RDONLY), id, 16);
    if (!strcmp(way, "entropy")) getentropy(id, 16);
    if (!strcmp(way, "clock")) clock_gettime(CLOCK_REALTIME, (struct timespec*)id);
    if (!strcmp(way, "rdtsc")) *id = __builtin_ia32_rdtsc();
    if (!strcmp(way, "rdrand")) asm volatile("rdrand %0" : "=r"(*id));
    fprintf(stderr, "id %lx.%lx\n", id[0], id[1]);)");
  for (const std::string way :
       {"entropy", "clock", "rdtsc", "rdrand", "/dev/urandom", "/proc/sys/kernel/random/uuid"})
    check_ids_differ(programs, "./node " + way);
}

TEST_CASE("starts: Python's imports stay in the image until something depends on time or chance" *
          Needs{"/usr/bin/python3"}) {
  struct Row {
    std::string early, late;
    bool is_cached;
  };
  Programs programs;
  // A known limit (install.md): with Python 3.13 the image ends before the imports.
  const bool keeps_imports =
      programs.run("/usr/bin/python3 -c 'import sys; sys.exit(sys.version_info >= (3, 13))'") == 0;
  for (const auto& [early, late, is_cached] :
       {Row{"0", "random.getrandbits(64)", true},
        {"time.time()", "x if 0 <= time.time() - x < 0.001 else 0", true},
        {"os.urandom(5)", "x.hex()", true},
        {"random.SystemRandom().randrange(2**24)", "x", true},
        {"os.urandom(8)[0] % 3", "os.urandom(8).hex()", false},
        {"random.getrandbits(64)", "x", false},
        {"os.urandom(8).hex()", "x", false},
        {"int(time.time() * 1e6)", "x", false},
        {"time.monotonic_ns()", "x", false}}) {
    const std::string row = early;  // clang 14 lets no lambda capture a binding
    INFO(row);
    programs.write("a.py", "import logging, os, random, time\nx = " + early +
                               "\nimport colorsys\ninput()\nos.write(2, f'id {" + late +
                               "}\\n'.encode())\nos._exit(0)\n");
    check_ids_differ(programs, "/usr/bin/python3 ./a.py");
    if (!keeps_imports) continue;
    CHECK(programs.run("grep -q colorsys trace") == (is_cached ? 1 : 0));
    CHECK(programs.run("grep -q logging trace") == 1);
  }
}

TEST_CASE("starts: clients and tests get past uname() in their images, each with its own name") {
  Programs programs;
  programs.compile_main(R"(char names[6][65]; syscall(63, names), getppid();
                           dprintf(2, "on %s\n", names[1]), read(0, names, 65);)");
  for (const std::string key : {"client", "test"}) {
    programs.write("system.json",
                   R"({"nodes": 1, "run": "sleep 999", ")" + key + R"(": "./node"})");
    programs.write("s.json",
                   R"({"about": "A test.", "recover_within_ms": 200, "workload": {"clients": 2}})");
    programs.run(
        "$Q replay s.json system.json --trace --calls >trace; grep -o 'client-.: node| .*' trace | "
        "sort -u");
    CHECK(programs.out == "client-1: node| on client-1\nclient-2: node| on client-2\n");
    CHECK(programs.run("grep -q 'client.*getppid' trace") == 1);
  }
}

TEST_CASE("starts: a program finds its neighbours on the PATH, after the usual folders") {
  Programs programs;
  programs.write("main", "#!/bin/sh\nneighbour; uname\n");
  programs.write("neighbour", "#!/bin/sh\necho beside\n");
  programs.run(
      "chmod +x main neighbour; cp neighbour uname; $Q run -- ./main; $Q run -- PATH=/bin ./main");
  CHECK(programs.out == "beside\nLinux\nLinux\n");
}

}  // namespace
}  // namespace starts_test
