// Delays the effect of Ctrl-C, SIGTERM and SIGHUP until the end of a scope, so that the scope can
// finish or remove the files that it is writing.
//
// After such a signal, waits for workers end, and run_tool() passes the signal on to its tool. Any
// other long step must poll arrived().
#pragma once

#include <array>
#include <csignal>

namespace quorate::sim {

// Scopes may be nested. A signal that is being ignored stays ignored.
class DeferredInterrupts {
 public:
  DeferredInterrupts();
  // Restores the earlier handlers, and raises the signal that has arrived. That may end the
  // process.
  ~DeferredInterrupts();
  DeferredInterrupts(const DeferredInterrupts&) = delete;
  DeferredInterrupts& operator=(const DeferredInterrupts&) = delete;

  // Returns the signal that is being delayed, or 0.
  static int arrived();

 private:
  static constexpr std::array kSignals{SIGINT, SIGTERM, SIGHUP};

  std::array<struct sigaction, kSignals.size()> earlier_{};
};

}  // namespace quorate::sim
