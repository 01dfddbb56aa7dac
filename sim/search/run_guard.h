// Names the run in which quorate's own nodes crash or loop for ever, and ends the process with exit
// code 3. They are played in threads, for speed, so the sweep can't continue as it does for users'
// replicas.
#pragma once

#include <chrono>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string_view>

#include "core/base/instrumented.h"

namespace quorate::sim {

// Guards the thread that makes it; one at a time. Under a sanitizer, crashes are left to that.
class RunGuard {
 public:
  // A step is endless after `patience` of processor time, or at most twice that.
  explicit RunGuard(std::chrono::milliseconds patience = std::chrono::seconds(kInstrumented ? 200
                                                                                            : 10));
  ~RunGuard();
  RunGuard(const RunGuard&) = delete;
  RunGuard& operator=(const RunGuard&) = delete;

  // The name must stay until the next call.
  void begin(std::string_view scenario, std::uint64_t seed) {
    scenario_ = scenario;
    seed_ = seed;
    step();
  }
  void step() { state_ = kHasStepped; }
  // What follows may take any time.
  void relax() { state_ = kRelaxed; }

 private:
  enum State : std::uint8_t { kRelaxed, kHasStepped, kStandsStill };

  static void on_tick(int signal);
  static void on_crash(int signal);
  [[noreturn]] void give_up(std::string_view what) const;

  std::string_view scenario_;
  std::uint64_t seed_ = 0;
  volatile std::sig_atomic_t state_ = kRelaxed;
  std::optional<timer_t> timer_;
};

}  // namespace quorate::sim
