#include "sim/support/endings/last_words.h"

#include <doctest/doctest.h>

#include <csignal>

#include "sim/support/endings/groups.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings::last_words_test {

constexpr Termination kExit{.exit_code = 1}, kAbort{.signal = SIGABRT}, kFault{.signal = SIGSEGV};

LastWords said(const std::string& text, Termination end, Speaker speaker = Speaker::server) {
  const Lines lines = split_lines(text);
  return last_words(Output(lines), end, speaker);
}

std::string group(const std::string& text, Termination end, Speaker speaker = Speaker::server) {
  const LastWords words = said(text, end, speaker);
  Signature signature = signature_of_end(words, end, finding_of_end(words, end, {}));
  if (signature.line == 0) signature.file.clear();  // it only goes with the functions
  return place_text(signature);
}

const std::string kPanic = "panic: no log\n\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:4 +0x1\n";
const std::string kTraceback =
    "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\nKeyError: 'k'\n";
const std::string kException = "java.io.EOFException\n\tat A.f(A.java:1)\n";

TEST_CASE("last words: a panic of Go has its stack, however long its message is") {
  std::string lines;
  for (int nth = 0; nth < 300; ++nth) lines += "\nwrapped in step\n\t/src/log.go:1";
  const std::string stack = "\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:4 +0x1\n";
  CHECK(group("panic: no log" + lines + '\n' + stack, {.exit_code = 2}) == "panic, in main.f");
  // These stacks are of a handler that goes on, and of a dump on request.
  for (const std::string& later : {stack, "\nSIGQUIT: quit\n" + stack})
    CHECK_FALSE(said("panic: the peer has gone" + lines + later, {.exit_code = 2}).is_certain);
}

TEST_CASE("last words: a panic of Go is grouped by its first place, not by its handlers") {
  const auto call = [](const std::string& function) { return function + "()\n\t/a.go:4 +0x1\n"; };
  const std::string running = "\n\ngoroutine 1 [running]:\n",
                    panic = "panic({0x48b160, 0x4ba188})\n\t/go/src/runtime/panic.go:884 +0x212\n",
                    handler = call("main.rethrow") + call("main.loop.func1") + panic,
                    first = call("main.vote") + call("main.loop") + call("main.main");
  for (const std::string& beginning : {
           "panic: no term [recovered]\n\tpanic: no term" + running,    // Go 1.19
           "panic: no term [recovered, repanicked]" + running,          // Go 1.26
           "panic: no term [recovered, repanicked]" + running + panic,  // with GOTRACEBACK=system
           "panic: no term [recovered]\n\tpanic: in loop: no term" + running + handler,
           "panic: no term" + running + call("runtime/debug.Stack"),
       })
    CHECK_MESSAGE(group(beginning + handler + first, {.exit_code = 2}) ==
                      "panic, in main.vote, called by main.loop",
                  beginning);
  // These errors are the handler's own.
  for (const std::string beginning :
       {"fatal error: sync: unlock of unlocked mutex",
        "panic: no term [recovered]\n\tpanic: assignment to entry in nil map"})
    CHECK_MESSAGE(group(beginning + running + handler + first, {.exit_code = 2})
                      .ends_with("in main.rethrow, called by main.loop.func1"),
                  beginning);
}

TEST_CASE("last words: a signal outranks any text that does not explain it") {
  for (const std::string& text : {std::string("net.c:40: ERROR: refused\n"), kPanic, kTraceback,
                                  std::string("panic: runtime error: nil\n"),
                                  std::string("SUMMARY: AddressSanitizer: SEGV\n"),
                                  std::string("a: a.c:3: f: Assertion `x' failed.\n")}) {
    CHECK_MESSAGE(group(text, kFault) == "Segmentation fault", text);
    CHECK_MESSAGE(group(text, {.signal = SIGKILL}) == "Killed", text);
  }
  CHECK(group(kTraceback, kAbort) == "Aborted");
  CHECK(group("panic: all is well\n", kAbort) == "Aborted");
  CHECK(group("error: connection reset\n", kAbort) == "Aborted");
  CHECK(group("a: a.c:3: f: Assertion `x' failed.\n", kAbort) == "a.c:3: Assertion `x' failed.");
  CHECK(group("panic: runtime error: nil\n\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:4\n",
              {SIGSEGV, 2}) == "panic: runtime error: nil, in main.f");
}

TEST_CASE("last words: a signal has the same group whether or not a sanitizer catches it") {
  const auto reported = [](const std::string& error, int signal) {
    return group("==7==ERROR: " + error + " on\n    #0 0x5f1 in load /src/a.c:2\nSUMMARY: " +
                     error + " /src/a.c:2 in load\n",
                 {signal, 1});
  };
  CHECK(reported("AddressSanitizer: SEGV", SIGSEGV) == "Segmentation fault, in load");
  CHECK(reported("AddressSanitizer: stack-overflow", SIGSEGV) == "Segmentation fault, in load");
  CHECK(reported("ThreadSanitizer: FPE", SIGFPE) == group("", {SIGFPE}) + ", in load");
  CHECK(reported("AddressSanitizer: double-free", 0) == "AddressSanitizer: double-free, in load");
}

TEST_CASE("last words: a report names an exit unless the process has given up for another reason") {
  CHECK(group(kPanic, {.exit_code = 2}) == "panic, in main.f");
  CHECK(group(kPanic + "exit status 2\nFAIL\tsums\t0.1s\nFAIL\n", kExit) == "panic, in main.f");
  CHECK(group(kPanic + "fatal: disk is gone\n", kExit) == "exit code 1: fatal: disk is gone");
  CHECK(group(kException + "12:00:01 [main] ERROR o.a.z.Utils - Exiting JVM with code 1\n",
              kExit) == "java.io.EOFException, in A.f");
  CHECK(group(kTraceback + "INFO up\n", {.exit_code = 3}) == "KeyError, in a.f");
  const LastWords later = said(kTraceback + "error: no quorum\n", kExit);
  CHECK(later.message == "error: no quorum");
  CHECK(later.quote == "error: no quorum; before that: KeyError: 'k'");
  CHECK(group("WARN a client has gone\n" + kException, kExit) == "exit code 1");
  std::string outlived = kTraceback;
  for (int n = 0; n < 20; ++n) outlived += "INFO a request\n";
  CHECK_FALSE(said(outlived, kExit).cause);
}

TEST_CASE("last words: an exception is grouped by its message only outside of functions") {
  const auto raised = [](const std::string& function, const std::string& message) {
    return group("Traceback (most recent call last):\n  File \"/src/a.py\", line 1, in " +
                     function +
                     "\n  File \"/usr/lib/python3.11/json/decoder.py\", line 3, in raw_decode\n"
                     "ValueError: " +
                     message,
                 kExit);
  };
  CHECK(raised("load_log", "Expecting value") == raised("load_log", "Unterminated string"));
  CHECK(raised("load_log", "Expecting value") != raised("load_stats", "Expecting value"));
  CHECK(raised("<module>", "an order is lost") != raised("<module>", "an order is doubled"));
}

TEST_CASE("last words: an old line that the exit has flushed does not hide the reason") {
  const std::string flushed = "clock: the flag is not present\n";
  CHECK(group("Bad file format\n" + flushed, kExit).starts_with("exit code 1: Bad file format"));
  CHECK(group("Unable to open\n" + flushed, kExit).starts_with("exit code 1: Unable to open"));
}

TEST_CASE("last words: the message before an exit tells two exits apart, whatever is logged") {
  for (const std::string before : {"", "INFO up\n", "error: refused, retrying\n",
                                   "tick 1\nread failed\ntick 2\nread failed\n"})
    for (const std::string after :
         {"", "I0101 00:00:01.000 a.go:3] gc\n", R"({"level":"warn","msg":"slow disk"})",
          "time=1 level=info msg=flush\n", "shutting down\n", "make: *** [test] Error 1\n"}) {
      INFO(before, after);
      CHECK(group(before + "fatal: entry 7 is gone\n" + after, kExit) ==
            "exit code 1: fatal: entry * is gone");
      CHECK(group(before + "two holders\n" + after, kExit, Speaker::test) ==
            "exit code 1: two holders");
      CHECK(group(before + after, kExit) == "exit code 1");
    }
  CHECK(group("log is corrupt\nerror: startup failed\n", kExit) ==
        "exit code 1: log is corrupt; error: startup failed");
  CHECK(group("bad log: exiting\n", kExit) == "exit code 1: bad log: exiting");
  CHECK(group("1:M 31 Dec 2025 23:59:59.1 # Bad file\n", kExit) == "exit code 1: * # Bad file");
}

TEST_CASE("last words: an exception that wraps another is named by both") {
  CHECK(group(kTraceback +
                  "\nThe above exception was the direct cause of the following exception:\n\n"
                  "Traceback (most recent call last):\n  File \"a.py\", line 2, in g\nOSError: no "
                  "start\n",
              kExit) == "OSError, in a.g; from KeyError");
}

TEST_CASE("last words: a report that the program has outlived more than once names no end") {
  const std::string recovered = kPanic + "INFO recovered\n";
  CHECK(group(recovered + recovered, kAbort) == "Aborted");
  CHECK(group(recovered + recovered + kPanic, {.exit_code = 2}) == "panic, in main.f");
}

TEST_CASE("last words: a bare assertion is named by its line, and Ruby's error by its message") {
  CHECK(
      group("Traceback (most recent call last):\n  File \"/a.py\", line 4, in f\nAssertionError\n",
            kExit) == "a.py:4: AssertionError, in a.f");
  std::string ruby = "w.rb:1:in `g': bad size (ArgumentError)\n";
  for (int n = 0; n < 9; ++n) ruby += "\tfrom w.rb:2:in `f'\n";
  CHECK(group(ruby, kExit) == "exit code 1: * `g': bad size (ArgumentError)");
}

TEST_CASE("last words: a panic of Go that the log outlasts names no signal") {
  const std::string fault =
      "panic: runtime error: nil\n\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:4\nINFO recovered\n";
  CHECK(group(fault, kAbort) == "Aborted");
  CHECK(group(fault, kFault) == "Segmentation fault");
  CHECK(group(fault + "error: disk full\n", {.exit_code = 2}) == "exit code 2: error: disk full");
  // That line may also be of another process.
  CHECK(group(fault, {.exit_code = 2}) == "panic: runtime error: nil, in main.f");
}

TEST_CASE("last words: a server's last line is only quoted, unless it tells of an error") {
  CHECK(group("compacts the log\n", kExit) == "exit code 1");
  CHECK(said("compacts the log\n\n", kExit).quote == "compacts the log");
  // Neither of these lines can be ruled out, so neither hides a change of the other.
  CHECK(group("error: no lock\ntwo leaders\n", kExit) ==
        "exit code 1: error: no lock; two leaders");
}

TEST_CASE("last words: a line that is the same for each exception does not merge them") {
  CHECK(group(kTraceback + "CRITICAL see above\n", kExit) ==
        "exit code 1: CRITICAL see above; after KeyError, in a.f");
  CHECK(group("stale pid file at a.pl line 3.\n", kExit) !=
        group("odd sum at a.pl line 4.\n", kExit));
}

TEST_CASE("last words: failed checks explain an exit only after their framework's summary") {
  const std::string check = "[ RUN      ] A.b\na.cc:3: Failure\nValue of: x\n";
  const std::string whole = check + check + "[  FAILED  ] A.b (0 ms)\n\n 1 FAILED TEST\n";
  CHECK(said(whole, kExit).failed_checks.size() == 1);
  CHECK(said(whole, kExit).are_checks_all);
  CHECK_FALSE(said(check, kExit).are_checks_all);
  CHECK_FALSE(said(whole, kFault).are_checks_all);
  CHECK_FALSE(said(whole + "SUMMARY: AddressSanitizer: 8 byte(s) leaked\n", kExit).are_checks_all);
  CHECK(said("thread 'main' panicked at 'no', a.rs:1:2\nfailures:\n    a\n\ntest result: FAILED.\n",
             {.exit_code = 101})
            .are_checks_all);
}

}  // namespace quorate::sim::endings::last_words_test
