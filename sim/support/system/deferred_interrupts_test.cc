#include "sim/support/system/deferred_interrupts.h"

#include <doctest/doctest.h>

#include "sim/support/system/tool.h"

namespace quorate::sim::deferred_interrupts_test {

volatile std::sig_atomic_t handled = 0;

// Counts SIGHUP in `handled`.
struct Counting {
  Counting() { handled = 0; }
  ~Counting() { std::signal(SIGHUP, earlier); }
  Counting(const Counting&) = delete;
  Counting& operator=(const Counting&) = delete;

  void (*earlier)(int) = std::signal(SIGHUP, [](int) { handled = handled + 1; });
};

TEST_CASE_FIXTURE(Counting, "deferred interrupts: a signal acts once, after the outermost scope") {
  {
    const DeferredInterrupts outer;
    {
      const DeferredInterrupts inner;
      CHECK(DeferredInterrupts::arrived() == 0);
      std::raise(SIGHUP);
    }
    CHECK((DeferredInterrupts::arrived() == SIGHUP && handled == 0));
  }
  CHECK((DeferredInterrupts::arrived() == 0 && handled == 1));
}

TEST_CASE_FIXTURE(Counting, "deferred interrupts: an ignored signal stays ignored") {
  std::signal(SIGHUP, SIG_IGN);
  const DeferredInterrupts deferred;
  std::raise(SIGHUP);
  CHECK(DeferredInterrupts::arrived() == 0);
}

TEST_CASE_FIXTURE(Counting,
                  "deferred interrupts: a tool that is being waited for gets the signal") {
  const DeferredInterrupts deferred;
  const ToolResult tool =
      run_tool({"sh", "-c",
                "trap 'echo hung up; exit' HUP; for i in $(seq 99); do kill -HUP $PPID; sleep 0.1; "
                "done"});
  CHECK(tool.output == "hung up\n");
}

}  // namespace quorate::sim::deferred_interrupts_test
