// Lets the simulator record the stack of a failed QUORATE_CHECK, before its exception unwinds it.
#pragma once

namespace quorate {

// Null in a real node.
extern void (*before_invariant_throws)();

}  // namespace quorate
