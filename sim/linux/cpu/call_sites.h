// Turns `syscall` instructions into jumps to call_entry(), which cost a tenth as much as trapping
// the call with a signal.
//
// In a library's slot (layout.h), only the two bytes of the instruction change: they become the
// opcode and the lowest byte of a five-byte jump, whose other three bytes are whatever follows. So
// no other instruction is touched, and a stub has to be placed within the 256 bytes that such a
// jump can reach.
//
// In low memory (low_memory.h), those 256 bytes may belong to another program. There the jump
// replaces the instruction before the `syscall`, provided that a stub at kLowStubs can execute that
// instruction instead.
//
// A site for which neither works stays as it is.
#pragma once

#include <map>
#include <set>

#include "sim/linux/cpu/real_memory.h"

namespace quorate::sim::program {

// The patched call sites of one address space.
class CallSites {
 public:
  // Patches the `syscall` at `site`, if possible. Requires that it has just made the call `number`,
  // and that `code` is private, and in a slot or in low memory.
  void patch(const RealMemory& memory, PageRange code, Address site, std::uint64_t number);
  // Forgets the stubs in [from, to), which is about to be mapped for the program.
  void forget(Address from, Address to);

 private:
  Address place_stub(const RealMemory& memory, Address lowest, Address site);

  std::map<Address, Address> stubs_;  // maps each stub to its call site
  std::set<Address> pages_;           // the pages that have stubs
};

}  // namespace quorate::sim::program
