// Turns `syscall` instructions of this process into jumps to call_entry(), which cost a tenth of
// the signal.
//
// Only the two bytes of the instruction change: they become the opcode and the lowest byte of a
// five-byte jump, whose other three bytes are whatever follows. So no other instruction is touched,
// and a stub has to be placed within the 256 bytes that such a jump can reach. If there is no room,
// the site stays as it is.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sim/program/cpu/layout.h"

namespace quorate::sim::program {

class CallSites {
 public:
  // Requires a `syscall` at `site`, in a slot, and five bytes there that are mapped r-x.
  void patch(Address site);
  // Puts the instructions back into a copy of the code at that address.
  void undo(Address at, std::string& copy) const;
  // These addresses are about to be mapped for the program.
  void forget(Address from, Address to);

 private:
  Address place_stub(Address lowest, Address site);

  std::map<Address, Address> stubs_;  // the site of each
  std::set<Address> pages_;           // that hold stubs
};

}  // namespace quorate::sim::program
