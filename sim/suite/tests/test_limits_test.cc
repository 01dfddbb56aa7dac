// `quorate test` at the limits of the simulator and of what it can read.
#include "core/base/instrumented.h"
#include "sim/suite/tests/suites_fixture.h"

namespace test_limits_test {

// A sanitized simulator can't run it: both need the same addresses for their shadow memory.
struct Sanitized : Suites {
  Sanitized() {
    write("freed.c", R"(#include <stdlib.h>
      int main(int argc, char** argv) {
        int* volatile p = malloc(4);
        return free(p), argc > 1 && *p;
      })");
    compile("freed", "freed.c", "-g -fsanitize=address");
  }
};

TEST_CASE_FIXTURE(Sanitized, "limits: a sanitizer keeps its options, but looks for no leaks" *
                                 doctest::skip(quorate::kInstrumented)) {
  const std::string options = "ASAN_OPTIONS=exitcode=7:detect_leaks=1 LSAN_OPTIONS=detect_leaks=1 ";
  CHECK(run(options + "$Q test --jobs 1 --seeds 1 -- ./freed") == 0);
  CHECK(says("warning[unchecked_leaks]"));
  CHECK(run(options + "$Q test --jobs 1 --seeds 1 -- sh -c './freed use; test $? = 7'") == 0);
  CHECK(says("warning[unchecked_leaks]"));
  CHECK(run("ASAN_OPTIONS=detect_leaks=0 $Q test --jobs 1 --seeds 1 --deny unchecked_leaks -- "
            "./freed") == 0);
}

TEST_CASE_FIXTURE(Sanitized, "limits: --gdb refuses a program that gdb can't see" *
                                 doctest::skip(quorate::kInstrumented)) {
  CHECK(run("$Q run --test freed --seed 0 --gdb -- ./freed use </dev/null") == 2);
  CHECK(says("which gdb can't see"));
}

TEST_CASE_FIXTURE(Suites, "limits: a failure counts after a refusal, which is named beside it") {
  const auto failure_of = [this](const std::string& command) {
    REQUIRE_MESSAGE(sweep("--seeds 3 --json -- " + command) == 1, command, err);
    const nlohmann::json failure = nlohmann::json::parse(out).at("failures").at(0);
    CHECK(failure.at("runs") == 3);
    CHECK(failure.value("place", "").find("lacks") == std::string::npos);
    const nlohmann::json& first = failure.at("first");
    return first.contains("differences") ? first.at("differences").at(0).value("subject", "")
                                         : first.at("violations").at(0).value("sentence", "");
  };
  compile_main(R"(return open("/dev/ptmx", O_RDWR) < 0;)");
  CHECK(failure_of("./node") == "terminals");
  CHECK(run("$Q run --test node -- ./node") == 1);
  CHECK(says("The simulator lacks terminals."));
  // OpenJDK 25 tries random addresses until it gets one.
  compile_main("mmap(0x7100L << 32, 1, 0, MAP_PRIVATE | MAP_ANON | MAP_FIXED, -1, 0); return 1;");
  CHECK(failure_of("./node").ends_with("own addresses"));
  CHECK(failure_of("cat /proc/vmstat") == "/proc/vmstat");
  CHECK(failure_of("sh -c 'test -e /proc/vmstat; false'") == "exit code 1");
  CHECK(failure_of("sh -ec 'mkdir d; echo 1 >d/a; sed -i s/1/2/ d/a; cp -a d e; install e/a b; "
                   "cat b; false'") == "exit code 1: 2");
}

TEST_CASE_FIXTURE(Suites, "limits: a crash at the simulator's limit of the stack has no verdict") {
  compile_main(R"(setrlimit(3, (long[]){1 << 26, -1});
      for (int n = 0; n < 4000; ++n) memset(__builtin_alloca(4096), 1, 4096);)");
  CHECK(sweep("--seeds 1 -- ./node") == 4);
}

TEST_CASE_FIXTURE(Suites,
                  "limits: an unknown command is one test, and shows the end of its output") {
  CHECK(sweep("--seeds 1 -- sh -c 'seq 99; exit 3'") == 1);
  CHECK(says("counts as one test"));
  CHECK(says("    | 98\n    | 99\n"));
  CHECK(std::ranges::count(out, '\n') <= 20);
}

TEST_CASE_FIXTURE(Suites, "limits: the tests that an unknown runner marks as failed are shown") {
  write("output",
        "XFAIL: old\nFAIL: reader\nPASS: TEST_FAIL\nt.c:7:sum:FAIL: wrong\ncut ... FAILURE\n");
  CHECK(sweep("--seeds 1 -- sh -c 'cat output; seq 99; exit 1'") == 1);
  CHECK(says("| FAIL: reader\n    | t.c:7:sum:FAIL: wrong\n    | cut ... FAILURE\n    | ...\n"));
  CHECK(says("    | 98\n    | 99\n"));
  CHECK_FALSE(mentions("XFAIL"));
  CHECK(sweep("--seeds 1 -- sh -c 'seq 99; echo FAILED; echo reason; seq 8; exit 1'") == 1);
  CHECK(says("| FAILED\n    | reason\n"));
}

TEST_CASE_FIXTURE(Suites, "limits: the end of the output is shown without its colours") {
  CHECK(sweep(R"(--seeds 1 -- sh -c 'printf "\033[96mblue\033[0m sky\nend\n"; exit 3')") == 1);
  CHECK(says("    | blue sky\n"));
}

TEST_CASE_FIXTURE(Suites, "limits: a deadlock under a script shows the test, and not the shell") {
  write("stuck.c", R"(#include <unistd.h>
    void block(void) { pause(); }
    void put(void) { block(); }
    void test_put(void) { put(); }
    int main(void) { test_put(); })");
  compile("stuck", "stuck.c", "-g -O0");
  CHECK(sweep("--seeds 1 -- sh -c './stuck; true'") == 1);
  CHECK(says("test_put at stuck.c:4"));
  CHECK_FALSE(mentions("wait4()"));
}

// With a coarse clock this sound test would fail, since its computing takes no simulated time.
TEST_CASE_FIXTURE(Suites, "limits: times of files are exact, and a pass says so") {
  write("stamps.c", R"(
    #include <fcntl.h>
    #include <sys/stat.h>
    long time_of_new(const char* name) {
      struct stat file;
      fstat(creat(name, 0600), &file);
      return file.st_mtim.tv_sec * 1000000000 + file.st_mtim.tv_nsec;
    }
    int main(void) {
      const long first = time_of_new("a");
      for (volatile long step = 0; step < 50000000; ++step) {}
      return time_of_new("b") <= first;
    })");
  compile("stamps", "stamps.c");
  CHECK_MESSAGE(sweep("--seeds 8 -- ./stamps") == 0, out, err);
  CHECK(says("\nNot tested: coarse times of files.\n"));
  CHECK(sweep("--seeds 1 --details -- ./stamps") == 0);
  CHECK(says("coarse times of files: here they are exact"));
  CHECK(sweep("--seeds 1 --json -- ./stamps") == 0);
  CHECK(nlohmann::json::parse(out).at("not_looked_at").dump().contains("coarse times of files"));
  CHECK(sweep("--seeds 1 -- false") == 1);
  CHECK_FALSE(mentions("Not tested"));
}

TEST_CASE_FIXTURE(Suites,
                  "limits: a file that Node writes after much computing is newer" * Needs{"node"}) {
  write("stamps.test.js", R"(const fs = require("fs"), assert = require("assert");
    const timeOfNew = (name) => (fs.writeFileSync(name, "x"), fs.statSync(name).mtimeMs);
    require("node:test").test("newer", () => {
      const start = Date.now(), first = timeOfNew("a");
      require("crypto").pbkdf2Sync("word", "salt", 300000, 32, "sha256");
      assert(timeOfNew("b") > Math.max(start, first));
    });)");
  CHECK_MESSAGE(sweep("--seeds 4 --without together -- node --test") == 0, out, err);
  CHECK(says("\nNot tested: coarse times of files.\n"));
}

}  // namespace test_limits_test
