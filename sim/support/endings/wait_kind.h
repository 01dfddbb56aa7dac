// What a thread of a hung program waits for.
#pragma once

#include <cstdint>

namespace quorate::sim::endings {

// The earlier kinds say more about a hang.
enum class WaitKind : std::uint8_t {
  lock,
  hopeless,  // it waits on a dead connection, is stopped, or has died
  handover,  // nobody takes what it sends
  other,     // a condition, a channel or a peer; or it is running
  remark,    // not a thread, but a fact about its node
  idle,      // it accepts, polls, selects or sleeps, as in a healthy server
};

}  // namespace quorate::sim::endings
