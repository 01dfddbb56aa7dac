#include "sim/program/output/observed_output.h"

#include <doctest/doctest.h>

#include <csignal>
#include <sstream>

#include "sim/program/output/command_kinds.h"

namespace quorate::sim::program::observed_output_test {

ObservedOutput after(const std::string& text, CommandId command = {}) {
  ObservedOutput output;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) output.hear(1, command, "kv", line);
  return output;
}

Exit with_code(int code) { return {{}, code << 8, "kv", {}}; }

Ending ending(const std::string& text, const Exit& exit) {
  return after(text).process_end(1, exit).ending;
}

TEST_CASE("endings: what a process has printed counts only if it fits its exit") {
  const std::string traceback = "Traceback (most recent call last):\n  File \"a\", line 1, in f\n";
  CHECK(ending("SUMMARY: 0 keys loaded", with_code(0)) == Ending::success);
  CHECK(ending("SUMMARY: 0 keys loaded", with_code(1)) == Ending::code_one);
  CHECK(ending("SUMMARY: AddressSanitizer: SEGV", with_code(1)) == Ending::memory_fault);
  CHECK(ending("corrupted log, giving up", with_code(1)) == Ending::code_one);
  CHECK(ending("corrupted size vs. prev_size", {{}, SIGABRT, "kv", {}}) == Ending::memory_fault);
  CHECK(ending("panic: runtime error: nil", with_code(2)) == Ending::memory_fault);
  CHECK(ending("00:00:01 panic: runtime error: nil\ngoroutine 1 "
               "[running]:\nruntime/debug.Stack()\n\ta.go:1",
               with_code(1)) == Ending::memory_fault);
  CHECK(ending("panic: runtime error: nil", with_code(1)) == Ending::code_one);
  CHECK(ending("panic: no log", with_code(2)) == Ending::failed_assertion);
  CHECK(ending("thread 'main' panicked at a.rs:1:2:\nno", with_code(101)) ==
        Ending::failed_assertion);
  CHECK(ending(traceback + "AssertionError", with_code(1)) == Ending::failed_assertion);
  CHECK(ending(traceback + "CancelledError", with_code(1)) == Ending::code_one);
  CHECK(ending(traceback + "AssertionError\nERROR no db", with_code(75)) == Ending::other_code);
  CHECK(ending("java.lang.AssertionError\n\tat A.f(A.java:1)", with_code(143)) == Ending::killed);
  CHECK(ending("", with_code(255)) == Ending::other_code);
  CHECK(ending("", {{}, 0, "kv", {{}, SIGSEGV}}) == Ending::memory_fault);
  Exit child{{}, 2 << 8, "kv", {}, true};
  CHECK(ending("panic: of its parent", child) == Ending::other_code);
  child.own_words = "panic: no log\n";
  CHECK(ending("INFO of a neighbour", child) == Ending::failed_assertion);
}

std::string groups_of(const ObservedOutput::Failure& failure) {
  std::string groups = place_text(failure.finding.signature);
  for (const FurtherFailure& further : failure.also)
    groups += " | " + place_text(further.finding.signature);
  return groups;
}

TEST_CASE("groups: each names its program and its role") {
  const Role roles[] = {{.name = "db", .nodes = 0b01}, {.name = "api", .nodes = 0b10}};
  const ObservedOutput output(roles);
  const auto group = [&](Party machine, CommandId command) {
    return groups_of(output.failure_of(machine, {command, SIGABRT, "kv", {}}));
  };
  CHECK(group(1, {}) == "kv (db): Aborted");
  CHECK(group(2, {}) == "kv (api): Aborted");
  CHECK(group(2, command_id(CommandKind::action)) == "kv (operator on api): Aborted");
  CHECK(group(kFirstClient, command_id(CommandKind::client)) == "kv (client): Aborted");
  CHECK(group(kFirstClient, command_id(CommandKind::test)) == "kv (test): Aborted");
  CHECK(group(kFirstClient, kFinally) == "kv (finally): Aborted");
}

TEST_CASE("groups: a check has one for each of its failures, and a signal or a hang comes first") {
  const ObservedOutput output = after(
      "--- FAIL: a (0s)\n    a.go:1: a typo\n--- FAIL: b (0s)\n    a.go:2: 5 lost\nFAIL", kFinally);
  const std::string both = "kv (finally): a: a.go:1: a typo | kv (finally): b: a.go:2: * lost";
  CHECK(groups_of(output.failure_of(1, {kFinally, 1 << 8, "kv", {}})) == both);
  CHECK(groups_of(output.failure_of(1, {kFinally, SIGSEGV, "kv", {}})) ==
        "kv (finally): Segmentation fault | " + both);
  CHECK(groups_of(output.hang_of(1, kFinally, "no end in 5 ms")) ==
        "finally: a hang: no end in * ms | " + both);
}

TEST_CASE("groups: an error after a framework's report is a further failure of its script") {
  const auto groups = [](const std::string& rest) {
    return groups_of(after("not ok 1 - typo\n1..1\n" + rest, kFinally)
                         .failure_of(1, {kFinally, 1 << 8, "kv", {}}));
  };
  CHECK(groups("order 7 is lost") == groups("") + " | kv (finally): order * is lost");
  for (const char* error :
       {"[ERROR] no order", "the latest order is lost", "12:00:01 ERROR no order"})
    CHECK_MESSAGE(groups(error) != groups(""), error);
  CHECK(groups("cleaning up") == groups(""));
  CHECK(groups("order 7 is lost\nremoving test data") == groups("order 7 is lost"));
  CHECK(groups("error: test failed, to rerun pass `--lib`") == groups(""));
}

TEST_CASE("groups: no failure of a script hides behind another") {
  const auto groups = [](const std::string& text) {
    return groups_of(after(text, kFinally).failure_of(1, {kFinally, 1 << 8, "kv", {}}));
  };
  CHECK(groups("FAIL: no orders\nok\nFAIL: no stats") ==
        groups("FAIL: no stats") + " | " + groups("FAIL: no orders"));
  CHECK(groups("1..2\nnot ok 1 - a\nok 2") == groups("not ok 1 - a"));
  CHECK(groups("1..2\nnot ok 1 - a") == "kv (finally): exit code 1 | " + groups("not ok 1 - a"));
  const auto raised_in = [&](const std::string& function) {
    return groups("Traceback (most recent call last):\n  File \"a.py\", line 1, in " + function +
                  "\nAssertionError\ncleaning up");
  };
  CHECK(raised_in("orders") != raised_in("stats"));
  const auto asserted_in = [](const std::string& line) {
    return "Traceback (most recent call last):\n  File \"a.py\", line " + line +
           ", in <module>\nAssertionError\n";
  };
  CHECK(groups(asserted_in("4")) != groups(asserted_in("5")));
  const auto with_value = [](std::string text) { return text.insert(text.size() - 1, ": 7"); };
  CHECK(groups(with_value(asserted_in("4"))) != groups(with_value(asserted_in("5"))));
  CHECK(groups("FAIL: no orders\nnot ok 1 - a") != groups("not ok 1 - a"));
  for (const std::string& end :
       {asserted_in("4"), std::string("INFO a\nINFO b\nINFO c\nINFO d\nINFO e")})
    CHECK(groups("FAIL: no orders after reconnecting\nFAIL: no stats\n" + end) !=
          groups("FAIL: no stats\n" + end));
  const std::string go = "--- FAIL: TestA (0.00s)\n", known = "    a_test.go:5: stats are gone\n";
  CHECK(groups(go + "    a_test.go:4: orders are gone\n" + known) != groups(go + known));
}

TEST_CASE("groups: a server's exit is named by its cause, and not by what follows that") {
  const auto group = [](const std::string& text) {
    return groups_of(after(text).failure_of(1, with_code(1))).substr(sizeof "kv (node):");
  };
  CHECK(group("Error: no log\nUsage:\n -a\n -b\n -c\n -d\n --error-log") == "Error: no log");
  CHECK(group("[ERROR] no page\n[Note] a\n[ERROR] Aborting") == "[ERROR] no page");
  CHECK(group("F0101 00:00:17.000 v.go:9 no header\ngoroutine 1 [running]:\nf()\n\tv.go:9 +0xd3") ==
        "* no header");
  CHECK(group("1:M 01 Jan 2026 00:00:00.413 # Unable to open it\n"
              "1:M 01 Jan 2026 00:00:00.413 * monotonic clock") ==
        "exit code 1: * # Unable to open it");
}

}  // namespace quorate::sim::program::observed_output_test
