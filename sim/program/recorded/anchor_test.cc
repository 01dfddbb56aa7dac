#include "sim/program/recorded/anchor.h"

#include <doctest/doctest.h>
#include <sys/syscall.h>

namespace quorate::sim::program::anchor_test {

// Each letter stands for a class of calls.
FileCalls calls(std::string_view letters) {
  constexpr auto kFile = CallClass::Object::file;
  const std::map<char, CallClass> classes{{'w', {SYS_write, kFile, "log"}},
                                          {'p', {SYS_pwrite64, kFile, "log"}},
                                          {'s', {SYS_fsync, kFile, "log"}},
                                          {'r', {SYS_rename, kFile, "snapshot"}},
                                          {'t', {SYS_rename, kFile, "temporary"}}};
  FileCalls all;
  for (const char letter : letters) all.push_back(classes.at(letter));
  return all;
}

Approach approach(std::string_view wanted, std::string_view made) {
  Approach result(calls(wanted));
  for (const CallClass& call : calls(made)) result.add(call);
  return result;
}

TEST_CASE("anchor: the last call may come before those of another thread") {
  CHECK(approach("wsr", "wr").has_last_call());
  CHECK(approach("wsr", "wr").missing() == calls("s"));
  CHECK(approach("wsr", "wrs").missing().empty());
}

TEST_CASE("anchor: after too many calls, counting starts again at a call of a new class") {
  CHECK(approach("wsrw", "wswsws").missing() == calls("r"));
  CHECK(approach("wsrw", "wswswsr").missing() == calls("w"));
  CHECK(approach("wsrw", "wswswsrw").missing().empty());
  CHECK(approach("wsrw", "wswtr").missing().empty());
}

TEST_CASE("anchor: the nearest call is of the same class, a similar one, or an earlier one") {
  RecordedRun simulated;
  const auto nearest = [&](std::string_view wanted, std::string_view real) {
    return up_to_nearest_call(calls(real), calls(wanted), simulated);
  };
  CHECK(nearest("wswsw", "wswsr") == calls("wsw"));
  CHECK(nearest("wsw", "pspsps") == calls("psp"));
  CHECK(nearest("wsr", "wsws") == calls("ws"));
  CHECK(nearest("wr", "wstw") == calls("wst"));
  CHECK(nearest("r", "ws").empty());
  simulated.calls.push_back({.at = {}, .what = calls("t").front()});
  CHECK(nearest("wr", "wstw") == calls("w"));
}

}  // namespace quorate::sim::program::anchor_test
