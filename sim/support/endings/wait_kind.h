// What a thread of a hung program waits for.
#pragma once

#include <cstdint>

namespace quorate::sim::endings {

// Ordered by how much they reveal about a hang, the most revealing first.
enum class WaitKind : std::uint8_t {
  lock,
  hopeless,  // it waits on a dead connection, is stopped, or has died
  handover,  // it is blocked sending, because nothing receives
  other,     // a condition, a channel or a peer; or it is running
  remark,    // not a wait, but other information, such as a fact about the node
  idle,      // it accepts, polls, selects or sleeps, as in a healthy server
};

}  // namespace quorate::sim::endings
