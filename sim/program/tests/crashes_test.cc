// The crashes of programs in several languages: their headlines, groups and stacks; known failures.
#include <nlohmann/json.hpp>
#include <set>

#include "sim/program/tests/programs_fixture.h"

namespace crashes_test {
namespace {

using Json = nlohmann::json;

// A node that crashes by its number: the nodes before it only wait.
struct Crasher : Programs {
  // False: its compiler or interpreter is not installed.
  bool prepare(const std::string& tool, const std::string& file, const std::string& source,
               const std::string& build = "true") {
    if (run("command -v " + tool) != 0) {
      MESSAGE("skipped: ", tool, " is not installed");
      return false;
    }
    write(file, source);
    REQUIRE_MESSAGE(run(build) == 0, err);
    return true;
  }

  // The one failure of a sweep of that command.
  void crash(const std::string& command) {
    write("system.json",
          Json{{"nodes", 1}, {"run", command}, {"client", "resp://{address}:1"}}.dump());
    write("s.json", R"({"about": "A test."})");
    CHECK_MESSAGE(run("$Q replay s.json --system system.json --json") == 1, err);
    violation = Json::parse(out).at("violations").at(0);
    sentence = violation.at("sentence");
    stack = violation.value("stack", Json::array({""})).at(0);
  }

  Json violation;
  std::string sentence, stack;  // the latter's innermost frame
};

// Each start of it crashes in one of three ways, or answers wrongly in one of two, by the seed.
constexpr const char* kFiveBugs = R"(
  #include <assert.h>
  #include <sys/random.h>
  void trim(volatile int* log) { *log = 0; }
  void merge(void) { abort(); }
  void* misbehave(void* unused) {
    unsigned char way;
    while (!*values[1]) usleep(100);
    usleep(30000), getrandom(&way, 1, 0);
    printf("step %d\n", way), fflush(stdout);
    if (way % 5 == 0) trim(0);
    if (way % 5 == 1) merge();
    if (way % 5 == 2) assert(way == 3);
    for (char* const old = strdup(way % 5 == 3 ? values[1] : "junk");; usleep(100))
      strcpy(values[1], old);
  }
  int main(int argc, char** argv) {
    pthread_t other;
    if (argc == 1) pthread_create(&other, 0, misbehave, 0);
    serve();
  })";

struct FiveBugs : Programs {
  FiveBugs() {
    write("node.c", kStore + std::string(kFiveBugs));
    compile("node", "node.c", "-g");
    write("system.json", R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379"})");
    write("s.json", R"({"about": "A test.", "workload": {"clients": 1, "keys": 1, "writes": 30,
                        "reads_percent": 70, "think_us": 2000}})");
  }

  Json sweep(int exit_code) {
    CHECK_MESSAGE(run(std::string(kSweep) + "--json --junit j.xml --sarif s.sarif") == exit_code,
                  err);
    return Json::parse(out);
  }

  static constexpr const char* kSweep =
      "$Q sweep s.json --system system.json --seeds 30 --failures kept ";
};

std::set<std::string> places_of(const Json& sweep, bool are_known) {
  std::set<std::string> places;
  for (const Json& failure : sweep.at("failures"))
    if (failure.value("known", false) == are_known)
      places.insert(failure.at("place").get<std::string>());
  return places;
}

void check_reports_of_known(FiveBugs& programs) {
  programs.run(
      "grep -c '<failure' j.xml; grep -c '<skipped.*: known; ' j.xml; grep -c '\"accepted\"' "
      "s.sarif");
  CHECK(programs.out == "3\n4\n4\n");  // the scenario, the trial and the fifth file fail
  CHECK(programs.run_filtered(FiveBugs::kSweep, "grep -c '^VIOLATED: .*, seed'") == 1);
  CHECK(programs.out == "1\n");
}

}  // namespace

TEST_CASE("crashes: five bugs make five groups, and only one that is not known fails the sweep") {
  FiveBugs programs;
  const std::set<std::string> five{
      "node (node): node.c: Aborted, in merge, called by misbehave",
      "node (node): node.c: Segmentation fault, in trim, called by misbehave",
      "node (node): node.c:45: Assertion `way == * failed.", "a stale read",
      "a value that nobody wrote"};
  CHECK(Json(places_of(programs.sweep(1), false)) == Json(five));
  const std::string mark = R"(sed -i 's/"known": false/"known": true/' )";
  REQUIRE(programs.run(mark + "$(grep -L 'in merge' kept/*)") == 0);
  const Json second = programs.sweep(1);
  CHECK(places_of(second, false) ==
        std::set<std::string>{"node (node): node.c: Aborted, in merge, called by misbehave"});
  CHECK(places_of(second, true).size() == 4);
  check_reports_of_known(programs);

  REQUIRE(programs.run(mark + "kept/*") == 0);
  CHECK(programs.sweep(4).at("verdict") == "undecided");  // they end all runs
  const std::string shard = FiveBugs::kSweep + std::string("--results results --shard ");
  CHECK(programs.run(shard + "1/2 && " + shard + "2/2 && $Q merge results --system system.json") ==
        4);

  REQUIRE(programs.run(
              "sed -i 's|./node|./node fixed|' system.json && rm $(grep -L 'in merge' kept/*)") ==
          0);
  CHECK(programs.run(FiveBugs::kSweep) == 0);
  CHECK(programs.says("known, but it no longer"));
}

TEST_CASE("crashes: exits without a message are told apart by their functions, not by the log") {
  Programs programs;
  programs.write("node.c", Programs::kStore + std::string(R"(
    #include <sys/random.h>
    void load(void) { exit(1); }
    void elect(void) { exit(1); }
    void* give_up(void* unused) {
      const char* const news[] = {"compacts", "panic: a peer is slow", "WARN can't sync", "idle"};
      unsigned char way;
      while (!*values[1]) usleep(100);
      usleep(30000), getrandom(&way, 1, 0);
      fprintf(stderr, "%s\n%s\n%s\n", news[way % 4], "INFO a tick", news[way % 4]);
      way / 4 % 2 ? load() : elect();
    }
    int main(void) { pthread_create(&(pthread_t){0}, 0, give_up, 0), serve(); })"));
  programs.compile("node", "node.c", "-g");
  programs.write("system.json",
                 R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379"})");
  programs.write("s.json", R"({"about": "A test.", "workload": {"clients": 1, "keys": 1,
                               "writes": 30, "think_us": 2000}})");
  CHECK(programs.run("$Q sweep s.json --system system.json --seeds 20 --keep-going --json") == 1);
  CHECK(Json(places_of(Json::parse(programs.out), false)) ==
        Json{"node (node): node.c: exit code 1, in elect, called by give_up",
             "node (node): node.c: exit code 1, in load, called by give_up"});
}

TEST_CASE("crashes: C, by the first fault, also behind a handler or a shell" *
          doctest::test_suite("smoke")) {
  Crasher node;
  node.prepare("cc", "a.c", R"(#include <signal.h>
    #include <stdio.h>
    #include <stdlib.h>
    char* way;
    void report(int signal) { *way == 'e' ? exit(1) : *way == 'a' ? abort() : (void)puts(0); }
    void apply(volatile int* entry) { *entry = 1; }
    int main(int argc, char** argv) {
      if ((way = argv[1])) signal(SIGSEGV, report);
      fputs("error: unrelated\n", stderr), apply(0);
    })",
               "cc -g a.c");
  for (const char* command : {"./a.out", "./a.out exit", "./a.out abort", "./a.out fault",
                              "sh -c '{here}/a.out; exit $?'"}) {
    node.crash(command);
    CHECK_MESSAGE(node.sentence.ends_with(
                      "was ended by signal 11 (Segmentation fault), in apply, called by main"),
                  node.sentence);
    CHECK(node.stack == "apply at a.c:6");
  }
}

TEST_CASE("crashes: the first fault is found behind a broken stack, unless it was survived") {
  Crasher node;
  node.prepare("cc", "a.c", R"(#include <pthread.h>
    #include <setjmp.h>
    #include <signal.h>
    #include <sys/mman.h>
    #include <unistd.h>
    char way, *page;
    sigjmp_buf back;
    void first(void) { *page = 1; }
    void second(void);  // it has no unwind table
    asm(".text; .type second, @function; second: movb $0, 0; .size second, . - second");
    void report(int number) {
      if (way != 'n') signal(number, SIG_DFL);
      if (way == 'f' || way == 'n') second();
      if (way == 'k') kill(getpid(), number);
      if (way == 'o') sleep(9);
      if (way == 'j') siglongjmp(back, 1);
      if (way == 'r') mprotect(page, 1, PROT_WRITE);
    }
    void descend(int depth) { depth ? descend(depth - 1) : second(); }
    void* work(void* none) { if (!sigsetjmp(back, 1)) first(); descend(200); }
    int main(int argc, char** argv) {
      way = *argv[1], page = mmap(0, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
      sigaction(SIGSEGV, &(struct sigaction){.sa_handler = report, .sa_flags = SA_NODEFER}, 0);
      pthread_create(&(pthread_t){0}, 0, work, 0), usleep(1000), second();
    })",
               "cc -w -pthread a.c");
  for (const std::string way : {"faults", "nests", "kills", "other_thread", "jumps", "returns"}) {
    node.crash("./a.out " + way);
    const bool survives = way == "jumps" || way == "returns";
    CHECK_MESSAGE(node.sentence.find(survives ? "in second" : "in first, called by work") !=
                      std::string::npos,
                  way, ": ", node.sentence);
  }
}

TEST_CASE("crashes: C++, by its exception") {
  Crasher node;
  node.prepare("c++", "a.cc",
               "#include <stdexcept>\nvoid load() { throw std::range_error(\"no log\"); }\nint "
               "main() { load(); }",
               "c++ -g a.cc");
  node.crash("./a.out");
  CHECK_MESSAGE(node.sentence.starts_with("uncaught 'std::range_error': no log (a.out on node-1"),
                node.sentence);
  CHECK(node.stack == "load() at a.cc:2");
}

TEST_CASE("crashes: a library's assertion, by the functions that have called it") {
  Crasher node;
  node.prepare(
      "c++", "a.cc",
      "#include <vector>\nint load() { return std::vector<int>()[0]; }\nint main() { load(); }",
      "c++ -g -D_GLIBCXX_ASSERTIONS a.cc");
  node.crash("./a.out");
  CHECK_MESSAGE(node.sentence.starts_with("Assertion '__n < this->size()' failed. (a.out on"),
                node.sentence);
  CHECK(node.stack == "load() at a.cc:2");
  CHECK(node.run("$Q sweep s.json --system system.json --seeds 1 --json") == 1);
  CHECK(node.says("failed., in load, called by main"));
}

TEST_CASE("crashes: Go, by its panic, and its waits have the names of its functions") {
  Crasher node;
  if (!node.prepare("go", "a.go", R"(package main
    import ("os"; "syscall")
    //go:noinline
    func load(n int) { if n == 1 { panic("log not found") }; syscall.Pause() }
    func main() { load(len(os.Args)) })",
                    "GOCACHE=$PWD/cache go build -ldflags=-s a.go"))
    return;
  node.crash("./a");
  CHECK(node.sentence.starts_with("panic: log not found (a on node-1 has exited with code 2)"));
  CHECK(node.stack == "main.load at a.go:4");
  node.crash("./a waits");
  CHECK(node.says("has waited in pause() since"));
  CHECK(node.says("main.load at a.go:4"));
}

TEST_CASE("crashes: the stack of a stripped program in Go has each inlined call") {
  Crasher node;
  if (!node.prepare("go", "a.go", R"(package main
    import "syscall"
    func rest() { syscall.Pause() }
    func serve() { rest() }
    func main() { serve() })",
                    "GOCACHE=$PWD/cache go build -ldflags='-s -w' a.go"))
    return;
  node.crash("./a");
  CHECK(node.violation.at("waits").at(0).at("stack") ==
        Json::array({"main.rest at a.go:3", "main.serve at a.go:4", "main.main at a.go:5"}));
}

TEST_CASE("crashes: the stack of Rust has inlined calls and readable names, in both schemes") {
  for (const std::string scheme : {"", " -C symbol-mangling-version=v0"}) {
    Crasher node;
    if (!node.prepare("rustc", "a.rs", R"(struct Log(*mut u8);
      impl Drop for Log { fn drop(&mut self) { unsafe { self.0.write_volatile(1) } } }
      #[inline(never)] fn load(at: usize) { (|| drop(Log(at as *mut u8)))() }
      fn main() { load(std::env::args().count()) })",
                      "rustc -g -O a.rs" + scheme))
      return;
    node.crash("./a");
    CHECK(node.stack == "<a::Log as core::ops::drop::Drop>::drop at a.rs:2");
    CHECK(node.violation.at("stack").at(1) == "a::load::{{closure}} at a.rs:3");
    CHECK(node.violation.at("stack").at(2) == "a::load at a.rs:3");
    CHECK_MESSAGE(node.sentence.ends_with("Drop>::drop, called by a::load::{{closure}}"),
                  node.sentence);
  }
}

TEST_CASE("crashes: Rust, by its panic") {
  Crasher node;
  if (!node.prepare("rustc", "a.rs", "fn main() { panic!(\"no log\") }", "rustc a.rs")) return;
  node.crash("./a");
  CHECK_MESSAGE(node.sentence.starts_with("panicked at "), node.sentence);
  CHECK(node.sentence.find("no log") != std::string::npos);
}

TEST_CASE("crashes: Java, by the root cause of its exception") {
  Crasher node;
  if (!node.prepare("javac", "A.java", R"(class A {
      static void load() { throw new IllegalStateException("no log"); }
      public static void main(String[] words) {
        try { load(); } catch (RuntimeException cause) { throw new Error("no start", cause); }
      }
    })",
                    "javac A.java"))
    return;
  node.crash("java -Xshare:auto -cp {here} A");
  CHECK(node.sentence.starts_with(
      "java.lang.IllegalStateException: no log (java on node-1 has exited with code 1)"));
  CHECK(node.stack == "A.load at A.java:2");
}

TEST_CASE("crashes: Python, by its exception; a thread's death is named in a hang") {
  Crasher node;
  if (!node.prepare("python3", "a.py",
                    "import sys, threading, time\ndef load():\n    {}['log']\n"
                    "if sys.argv[1:]:\n    threading.Thread(target=load).start()\n    "
                    "time.sleep(9999)\nload()\n"))
    return;
  node.crash("python3 ./a.py");
  CHECK(node.sentence.starts_with("KeyError: 'log' (python3 on node-1 has exited with code 1)"));
  CHECK(node.stack == "load at a.py:3");
  node.crash("python3 ./a.py thread");
  CHECK(node.says("node-1: a thread has died of KeyError: 'log'"));
}

TEST_CASE("crashes: Node, by its exception") {
  Crasher node;
  if (!node.prepare("node", "a.js",
                    "function load() { throw new RangeError('no log'); }\nload();\n"))
    return;
  node.crash("node ./a.js");
  CHECK(node.sentence.starts_with("RangeError: no log (node"));
  CHECK(node.stack == "load at a.js:1:25");
}

TEST_CASE("crashes: gdb stops in abort()") {
  Crasher node;
  if (!node.prepare("gdb", "a.c",
                    "#include <stdlib.h>\n#include <unistd.h>\nvoid give_up(void) { abort(); }\n"
                    "int main(void) { write(1, \"a\\n\", 2), usleep(9999), write(1, \"b\\n\", 2), "
                    "give_up(); }",
                    "cc -g a.c"))
    return;
  node.crash("./a.out");
  node.run("printf 'continue\\nbt\\n' | $Q replay s.json --system system.json --gdb");
  CHECK(node.says("in give_up () at a.c:3"));
}

}  // namespace crashes_test
