// The small files beside a simulated node's log: `member` and `durable`.
//
// They are written and synced at the same points as in core/posix. The two steps of a sync take the
// time of one, and the mark changes at its end. So a crash falls between the steps if it keeps all
// bytes of the sync that is under way.
#pragma once

#include <cstdint>
#include <optional>

#include "core/env/start.h"

namespace quorate::sim {

class SimFolder {
 public:
  // While the file is missing, this is what the next start will assume.
  const SyncMark& mark() const { return mark_; }
  std::uint64_t cluster() const { return cluster_.value_or(0); }

  // Returns how a new process starts here, and stores what a real one would.
  Start open(const NodeConfig& config, ByteCount log_bytes, std::uint64_t random) {
    FoundFolder found{.log_bytes = log_bytes, .cluster = cluster_, .rejoins = rejoins_};
    if (has_mark_) found.mark = mark_;
    const Start start = plan_start(config, found, random);
    rejoins_ = false;
    store_mark(start.mark);
    cluster_ = start.config.cluster;
    return start;
  }
  void store_cluster(std::uint64_t cluster) { cluster_ = cluster; }
  void store_mark(const SyncMark& mark) {
    mark_ = mark;
    has_mark_ = true;
  }
  void lose_mark() {
    mark_ = kLostMark;
    has_mark_ = false;
  }
  // Removes both files. `rejoins`: the next start has --rejoin.
  void wipe(bool rejoins) {
    *this = {};
    rejoins_ = rejoins;
  }

 private:
  static constexpr SyncMark kLostMark{.loss = {TailLoss::unknown, true},
                                      .search_below = SyncMark::none().search_below};

  std::optional<std::uint64_t> cluster_;
  SyncMark mark_ = kLostMark;
  bool has_mark_ = false;
  bool rejoins_ = false;
};

}  // namespace quorate::sim
