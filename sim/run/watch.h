// Waits for what workers have played, and sees to those that play for ever.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/run/worker.h"

namespace quorate::sim {

class Watch {
 public:
  explicit Watch(const WorkerSettings& settings);

  // Returns when outcomes have come, or after a while without any. Requires workers whose processes
  // are there.
  void wait(std::span<Worker* const> workers, std::vector<Played>& outcomes);
  // Has somebody asked to give up?
  bool is_interrupted() const { return interrupted_ != nullptr && *interrupted_; }

 private:
  const std::atomic<bool>* const interrupted_;
  const std::int64_t every_ms_;
  std::chrono::steady_clock::time_point looked_at_;
};

}  // namespace quorate::sim
