#include "sim/support/system/deferred_interrupts.h"

#include <atomic>

namespace quorate::sim {

namespace {

std::atomic<int> deferred_signal{0};

}  // namespace

DeferredInterrupts::DeferredInterrupts() {
  struct sigaction noting = {};  // without SA_RESTART, so that waits wake up
  noting.sa_handler = [](int signal) { deferred_signal = signal; };
  for (std::size_t nth = 0; nth < kSignals.size(); ++nth) {
    ::sigaction(kSignals[nth], nullptr, &earlier_[nth]);
    if (earlier_[nth].sa_handler != SIG_IGN) ::sigaction(kSignals[nth], &noting, nullptr);
  }
}

DeferredInterrupts::~DeferredInterrupts() {
  for (std::size_t nth = 0; nth < kSignals.size(); ++nth)
    ::sigaction(kSignals[nth], &earlier_[nth], nullptr);
  if (const int signal = deferred_signal.exchange(0); signal != 0) std::raise(signal);
}

int DeferredInterrupts::arrived() { return deferred_signal; }

}  // namespace quorate::sim
