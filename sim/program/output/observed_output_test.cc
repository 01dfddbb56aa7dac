#include "sim/program/output/observed_output.h"

#include <doctest/doctest.h>

#include <csignal>
#include <sstream>

namespace quorate::sim::program::observed_output_test {

ObservedOutput after(const std::string& text) {
  ObservedOutput output;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) output.hear(1, {}, "kv", line);
  return output;
}

Exit with_code(int code) { return {{}, code << 8, "kv", {}}; }

Ending ending(const std::string& text, const Exit& exit) {
  return ending_of(exit, after(text).cause_of(1, exit));
}

TEST_CASE("endings: what a process has printed counts only if it fits its exit") {
  const std::string traceback = "Traceback (most recent call last):\n  File \"a\", line 1, in f\n";
  CHECK(ending("SUMMARY: 0 keys loaded", with_code(0)) == Ending::success);
  CHECK(ending("SUMMARY: 0 keys loaded", with_code(1)) == Ending::code_one);
  CHECK(ending("SUMMARY: AddressSanitizer: SEGV", with_code(1)) == Ending::memory_fault);
  CHECK(ending("corrupted log, giving up", with_code(1)) == Ending::code_one);
  CHECK(ending("corrupted size vs. prev_size", {{}, SIGABRT, "kv", {}}) == Ending::memory_fault);
  CHECK(ending("panic: runtime error: nil", with_code(2)) == Ending::memory_fault);
  CHECK(ending("panic: runtime error: nil", with_code(1)) == Ending::code_one);
  CHECK(ending("panic: no log", with_code(2)) == Ending::failed_assertion);
  CHECK(ending("thread 'main' panicked at a.rs:1:2:\nno", with_code(101)) ==
        Ending::failed_assertion);
  CHECK(ending(traceback + "AssertionError", with_code(1)) == Ending::failed_assertion);
  CHECK(ending(traceback + "CancelledError", with_code(1)) == Ending::code_one);
  CHECK(ending("java.lang.AssertionError\n\tat A.f(A.java:1)", with_code(143)) == Ending::killed);
  CHECK(ending("", with_code(255)) == Ending::other_code);
  CHECK(ending("", {{}, 0, "kv", {{}, SIGSEGV}}) == Ending::memory_fault);
  CHECK(ending("panic: no log", {{}, 2 << 8, "kv", {}, true}) == Ending::failed_assertion);
  CHECK(ending("panic: no log", {{}, 2 << 8, "ls", {}, true}) == Ending::other_code);
}

TEST_CASE("failed tests: each is known by its name and message") {
  const auto group = [](const std::string& text) {
    return after(text).failed_check(1, with_code(1), "").group;
  };
  for (const char* text :
       {"--- FAIL: money (0.00s)\n    a_test.go:6: begins\n    a_test.go:7: 5 lost\nFAIL",
        "=== RUN   money\n    a_test.go:7: 6 lost\n--- FAIL: money (0.01s)\nFAIL",
        "FAIL: money (a.B.money)\n------\nTraceback:\n  File\n7 lost\nFAILED",
        "FAILED a.py::money - 8 lost\n1 failed in 0.01s",
        "---- money stdout ----\nthread 'money' panicked at a.rs:1:2:\n9 lost\nfailures:",
        "[ RUN      ] money\na.cc:3: Failure\n10 lost\n[  FAILED  ] money (0 ms)",
        "1) money(Bank)\n11 lost\n\tat Bank.money(Bank.java:3)\nFAILURES!!!"})
    CHECK_MESSAGE(group(text) == "money: * lost", text);
  CHECK(group("ok 1 banner\nnot ok 2 money\n# 3 lost") == "2 money: * lost");
  CHECK(group("--- FAIL: a (0s)\n    a.go:1: typo\n--- FAIL: b (0s)\n    a.go:1: lost") ==
        "a: typo; b: lost");
  CHECK(group("check.c:9: a typo") != group("check.c:9: money is lost"));
}

TEST_CASE("crashes: two messages from one line of a wrapper are two groups") {
  const auto group = [](const std::string& message) {
    return after("thread 'main' panicked at must.rs:4:5:\n" + message)
        .crash_of(1, with_code(101))
        .group;
  };
  CHECK(group("entry 1 is missing") == group("entry 2 is missing"));
  CHECK(group("entry 1 is missing") != group("a typo"));
}

TEST_CASE("crashes: neither the date nor what follows the cause makes the group") {
  const auto group = [](const std::string& text) {
    return after(text).crash_of(1, with_code(1)).group;
  };
  CHECK(group("1:M 31 Dec 2025 23:59:59 # Bad file") == "kv ends: * Jan * # Bad file");
  CHECK(group("[Wed Dec 31 23:59:59] bad") == group("[Thu Jan 1 00:00:00] bad"));
  CHECK(group("Error: no log\nUsage:\n-a\n-b\n-c\n-d\n--error-log") == "kv ends: Error: no log");
  CHECK(group("[ERROR] no page\n[Note] a\n[ERROR] Aborting") == "kv ends: [ERROR] no page");
  CHECK(group("# Unable to open it\nmonotonic clock") == "kv ends: # Unable to open it");
  CHECK(group("F0101 00:00:17.000 v.go:9 no header\ngoroutine 1 [running]:\nf()\n\tv.go:9 +0xd3") ==
        "* no header");
  CHECK(group("[FATAL] InnoDB: no page\n1\n2\n3\n4\nMax open files") == "InnoDB: no page");
}

}  // namespace quorate::sim::program::observed_output_test
