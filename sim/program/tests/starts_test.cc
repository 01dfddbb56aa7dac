// What the starts of a command share by their image, and what each has of its own.
#include <cstdlib>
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
  for (const auto& [early, late, is_cached] :
       {Row{"0", "random.getrandbits(64)", true},
        {"time.time()", "x if 0 <= time.time() - x < 0.001 else 0", true},
        {"time.time_ns()", "x if 0 <= time.time_ns() - x < 1e6 else 0", true},
        {"os.urandom(5)", "x.hex()", true},
        {"random.SystemRandom().randrange(2**24)", "x", true},
        {"os.urandom(8)[0] % 3", "os.urandom(8).hex()", false},
        {"random.getrandbits(64)", "x", false},
        {"os.urandom(8).hex()", "x", false},
        {"int(time.time() * 1e6)", "x", false},
        {"time.monotonic_ns()", "x", false}}) {
    INFO(std::string(early));
    programs.write("a.py", "import logging, os, random, time\nx = " + early +
                               "\nimport colorsys\ninput()\nos.write(2, f'id {" + late +
                               "}\\n'.encode())\nos._exit(0)\n");
    check_ids_differ(programs, "/usr/bin/python3 ./a.py");
    CHECK(programs.run("grep -q colorsys trace") == (is_cached ? 1 : 0));
    CHECK(programs.run("grep -q logging trace") == 1);
  }
}

// A node in Python, a.py, with five lives. The variable QUORATE_PYTHON names another interpreter.
class PythonNode : public Programs {
 public:
  // Returns the values that the lives have passed to show(), one in each line.
  std::string shown_by(const std::string& code, bool is_in_project) {
    const char* const python = std::getenv("QUORATE_PYTHON");
    write("a.py",
          "import os, time\ndef show(x): print(f'shown {x}')\n" + code + "\ntime.sleep(99)");
    write("system.json", R"({"nodes": 1, "client": "resp://{address}:1", "run": ")" +
                             std::string(python != nullptr ? python : "/usr/bin/python3") +
                             (is_in_project ? R"( a.py", "project": "."})" : R"( ./a.py"})"));
    std::string faults;
    for (const std::string ms : {"100", "200", "300", "400"})
      faults +=
          R"(,{"fault": "stop", "node": "node-1", "restart_after_ms": 1, "at_ms": )" + ms + '}';
    write("s.json", R"({"about": "A test.", "recover_within_ms": 200, "faults": [)" +
                        faults.substr(1) + "]}");
    run("$Q replay s.json system.json --trace --calls | sed '/^$/q' >trace; "
        "sed -n 's/.*| shown //p' trace");
    return out;
  }
  int lives_that_import(const std::string& module) {
    run("grep -c 'openat.*/" + module + "\\..*pyc' trace");
    return std::stoi(out);
  }
  int distinct_values(int column) {
    run("sed -n 's/.*| shown //p' trace | cut -d, -f" + std::to_string(column) +
        " | sort -u | wc -l");
    return std::stoi(out);
  }
};

TEST_CASE_FIXTURE(PythonNode,
                  "starts: a Python node restarts after its imports, with fresh values" *
                      Needs{"/usr/bin/python3"}) {
  for (const bool is_in_project : {false, true}) {
    CAPTURE(is_in_project);
    shown_by(R"(
import asyncio, random
began, token = time.time(), os.urandom(8)
import colorsys
os.makedirs(f"life{token.hex()}" if not os.path.exists("none") else "")
show((random.random(), token.hex(), began, hash("a"))))",
             is_in_project);
    CHECK(lives_that_import("colorsys") == 1);
    for (const int column : {1, 2, 3}) CHECK(distinct_values(column) == 5);
    CHECK(distinct_values(4) == 3);
  }
}

TEST_CASE_FIXTURE(PythonNode, "starts: an import that reads the node's files ends the image" *
                                  Needs{"/usr/bin/python3"}) {
  for (const bool is_in_project : {false, true})
    for (const std::string count :
         {"len(open('log').read()) if os.path.exists('log') else 0",
          "sum(name.startswith('life') for name in os.listdir())",
          "sum(name.startswith('life') for name in os.listdir(os.getcwd()))",
          "sum(os.access(f'life{n}', os.F_OK) for n in range(9, -1, -1))"}) {
      INFO(count, is_in_project);
      write("recovery.py", "import os\nlives = " + count);
      CHECK(shown_by("import keyword\nfrom recovery import lives\nimport colorsys\nshow(lives)\n"
                     "open('log', 'a').write('x'), open(f'life{lives}', 'w')",
                     is_in_project) == "0\n1\n2\n3\n4\n");
      CHECK(lives_that_import("keyword") == 1);
      CHECK(lives_that_import("colorsys") == 5);
    }
}

TEST_CASE_FIXTURE(PythonNode, "starts: a script's own listing is not taken for the importer's" *
                                  Needs{"/usr/bin/python3"}) {
  CHECK(shown_by("lives = sum(name.startswith('life') for name in os.listdir(os.getcwd()))\n"
                 "show(lives), open(f'life{lives}', 'w')",
                 true) == "0\n1\n2\n3\n4\n");
}

TEST_CASE_FIXTURE(PythonNode, "starts: an image is not used after the node has changed a module" *
                                  Needs{"/usr/bin/python3"}) {
  write("own.py", "");
  // The third life writes the module, when both images exist. `colorsys` hides the library's.
  for (const std::string module : {"own", "colorsys"})
    CHECK(shown_by("import " + module + R"( as module
show(getattr(module, "version", 1)), open("log", "a").write("x")
if os.path.getsize("log") == 3: open(module.__name__ + ".py", "w").write("version = 2"))",
                   true) == "1\n1\n1\n2\n2\n");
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
TEST_CASE_FIXTURE(Programs,
                  "starts: a sweep says that Python has no checkpoint" * Needs{"python3"}) {
  write("node.py", "import json, time\ntime.sleep(9999)\n");
  write_scenario(R"({"fault": "crash", "node": "node-1", "at_ms": 200, "restart_after_ms": 1})");
  write("system.json",
        '{' + kKnocks + R"(, "nodes": 1, "run": "sh -c 'python3 $0; true' ./node.py"})");
  CHECK(run("$Q sweep s.json system.json --seeds 1") == 0);
  CHECK(says("restarted without its checkpoint"));
}

}  // namespace starts_test
