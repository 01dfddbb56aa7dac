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

TEST_CASE_FIXTURE(Suites, "limits: what the simulator lacks is no failure, and hides no flake") {
  compile_main(R"(return open("/dev/ptmx", O_RDWR) < 0 && (argc == 1 || time(0) % 3 == 0);)");
  CHECK(sweep("--seeds 9 -- ./node") == 4);
  CHECK(says("what the simulator lacks (terminals), and then failed: exit code 1"));
  CHECK(run(printed_command()) == 4);
  CHECK(sweep("--seeds 9 -- ./node flaky") == 1);
  CHECK(run(printed_command()) == 1);
  CHECK(sweep("--seeds 1 -- sh -c 'cat /proc/vmstat'") == 4);
  CHECK(sweep("--seeds 1 -- sh -c 'test -e /proc/vmstat; false'") == 1);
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

}  // namespace test_limits_test
