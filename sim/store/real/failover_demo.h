// `quorate demo --failover`: three nodes elect a leader, which is killed while an entry is on its
// disk alone. The others elect the next leader, and the old one truncates the entry on its return.
//
// The leader is random, but the outcome is not: relays hold back what the leader sends before the
// kill. If the machine is so slow that the leader changes by itself, the demo says so and
// continues.
#pragma once

#include <atomic>

#include "reports/model/result.h"
#include "sim/store/real/story.h"

namespace quorate::cli {

// Returns and throws like Demo::play(), and leaves nothing behind.
reports::DemoResult play_failover(const std::atomic<bool>* interrupted, const LineSink& sink);

}  // namespace quorate::cli
