#include "sim/run/watch.h"

#include <poll.h>

#include <algorithm>

namespace quorate::sim {

Watch::Watch(const WorkerSettings& settings)
    : interrupted_(settings.interrupted),
      every_ms_(
          std::clamp<std::int64_t>(std::min(settings.cpu_ms, settings.asleep_ms) / 8, 5, 100)),
      looked_at_(std::chrono::steady_clock::now()) {}

void Watch::wait(std::span<Worker* const> workers, std::vector<Played>& outcomes) {
  std::vector<pollfd> polled;
  for (const Worker* worker : workers) polled.push_back({worker->answers(), POLLIN, 0});
  const int count = ::poll(polled.data(), polled.size(), static_cast<int>(every_ms_));
  for (std::size_t i = 0; i < workers.size(); ++i)
    if (count > 0 && polled[i].revents != 0) workers[i]->read(outcomes);
  const auto at = std::chrono::steady_clock::now();
  const std::int64_t since_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(at - looked_at_).count();
  if (since_ms < every_ms_) return;
  looked_at_ = at;
  // Where this process was stopped for a while, nobody knows what the others did meanwhile.
  for (Worker* worker : workers) worker->look(std::min(since_ms, 2 * every_ms_));
}

}  // namespace quorate::sim
