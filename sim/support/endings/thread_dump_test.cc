// What the threads of a runtime's dump wait for.
#include "sim/support/endings/thread_dump.h"

#include <doctest/doctest.h>

namespace thread_dump_test {

using namespace quorate::sim::endings;

WaitKind kind_of_goroutine(const std::string& state, const std::string& function) {
  const Lines lines{"goroutine 7 [" + state + "]:", function + "(0xc000012345)",
                    "\t/usr/lib/go/src/any.go:12 +0x1d", "main.serve()", "\t/app/main.go:34 +0x2e"};
  return go_threads_in(Output(lines)).at(0).kind;
}

TEST_CASE("thread dump: a goroutine that is caught in the middle of a call is not stuck") {
  const std::string write = "internal/poll.(*FD).Write", lock = "sync.(*Mutex).Lock";
  CHECK(kind_of_goroutine("IO wait", write) == WaitKind::handover);
  CHECK(kind_of_goroutine("semacquire, 2 minutes", lock) == WaitKind::lock);
  CHECK(kind_of_goroutine("syscall", write) == WaitKind::other);
  CHECK(kind_of_goroutine("running", write) == WaitKind::other);
  CHECK(kind_of_goroutine("runnable", lock) == WaitKind::other);
}

}  // namespace thread_dump_test
