// The small files beside a simulated node's log: `member` and `durable`.
//
// They are written and synced at the same points as in core/posix. The kernel never writes a mark
// back by itself here, so a power loss leaves the oldest mark that a real disk could have.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/env/start.h"

namespace quorate::sim {

class SimFolder {
 public:
  const SyncMark& mark() const { return mark_; }
  std::uint64_t cluster() const { return cluster_.value_or(0); }

  // Returns how a new process starts here, and stores what a real one would.
  Start open(const NodeConfig& config, ByteCount log_bytes, std::uint64_t random) {
    const Start start = plan_start(
        config, {log_bytes, mark_, cluster_, cluster_.has_value(), std::exchange(rejoins_, false)},
        random);
    sync_mark(start.mark);
    cluster_ = start.config.cluster;
    return start;
  }
  // Call it after each turn. `synced` is the offset up to which the log has been synced.
  void update(std::uint64_t cluster, TailLoss loss, ByteCount synced) {
    cluster_ = cluster;
    if (loss != mark_.loss || synced < mark_.offset)
      sync_mark({std::min(synced, mark_.offset), loss});
    mark_.offset = synced;
  }
  void sync_mark(const SyncMark& mark) { durable_mark_ = mark_ = mark; }
  void lose_power() { mark_ = durable_mark_; }
  // Removes both files. `rejoins`: the next start has --rejoin.
  void wipe(bool rejoins) {
    *this = {};
    rejoins_ = rejoins;
  }

 private:
  std::optional<std::uint64_t> cluster_;
  SyncMark mark_;
  SyncMark durable_mark_;
  bool rejoins_ = false;
};

}  // namespace quorate::sim
