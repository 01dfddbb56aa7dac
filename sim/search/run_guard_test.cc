#include "sim/search/run_guard.h"

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <string>

namespace run_guard_test {

using quorate::sim::RunGuard;

std::int64_t processor_us() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return (used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1'000'000 + used.ru_utime.tv_usec +
         used.ru_stime.tv_usec;
}

// Calls `act` again and again in a child, for ten times the guard's patience. Returns the exit code
// and what the child has reported.
std::string fate_of(void (*act)(RunGuard&)) {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const pid_t child = ::fork();
  if (child == 0) {
    ::dup2(ends[1], STDERR_FILENO);
    RunGuard guard(std::chrono::milliseconds(30));
    guard.begin("a\x1b.json", 17);
    while (processor_us() < 300'000) act(guard);
    ::_exit(0);
  }
  ::close(ends[1]);
  int status = 0;
  ::waitpid(child, &status, 0);
  std::string told(200, 0);
  told.resize(static_cast<std::size_t>(::read(ends[0], told.data(), told.size())));
  ::close(ends[0]);
  return std::to_string(WIFEXITED(status) ? WEXITSTATUS(status) : -1) +
         told.substr(0, told.find(';'));
}

TEST_CASE("run guard: an endless step is reported with its seed") {
  CHECK(fate_of([](RunGuard&) {}) ==
        "3\nquorate: a bug in quorate itself: an endless loop in a?.json, seed 17");
}

TEST_CASE("run guard: a crash is reported with its seed" * doctest::skip(quorate::kInstrumented)) {
  CHECK(fate_of([](RunGuard&) { std::raise(SIGSEGV); }) ==
        "3\nquorate: a bug in quorate itself: a crash in a?.json, seed 17");
}

TEST_CASE("run guard: a long run and a long verdict are left alone") {
  CHECK(fate_of([](RunGuard& guard) { guard.step(); }) == "0");
  CHECK(fate_of([](RunGuard& guard) { guard.relax(); }) == "0");
}

}  // namespace run_guard_test
