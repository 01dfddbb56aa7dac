// Keeps the simulator itself out of the addresses that layout.h gives to programs.
//
// Linux may load the simulator at those addresses if the limit of the stack is very large, with the
// legacy layout, or now and then if it randomises 32 bits of addresses.
#pragma once

namespace quorate::sim::program {

// Re-executes this process with `argv` if it occupies such addresses. Call it first in main().
void leave_room_for_programs(char** argv);

}  // namespace quorate::sim::program
