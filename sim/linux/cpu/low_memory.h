// The addresses below kLowEnd of the simulator's process, at which programs take turns.
//
// An executable with fixed addresses needs the same ones on every node. So the low regions of an
// address space are kept in its window (Window::home_of), and are moved into place with mremap()
// before it runs. They stay until another space needs those addresses. Spaces share identical
// regions that were never writable (Region::is_pristine), so a switch between nodes that run the
// same program moves only its data.
#pragma once

#include <map>
#include <set>

#include "sim/linux/cpu/layout.h"
#include "sim/linux/cpu/loops.h"
#include "sim/linux/cpu/region.h"

namespace quorate::sim::program {

// Each function throws CannotRun if the real kernel refuses it.
class LowMemory {
 public:
  void bring(Window window, const Regions& regions) {
    if (window.number != current_) swap_in(window, regions);
  }
  // Moves the window's low regions back into the window. Required before those regions change.
  void send_home(Window window);
  // Returns the real address at which the window's low range [at, at + size) is accessible now.
  Address reach(Window window, Address at, std::uint64_t size);

  // The breakpoints in the pristine code that is in place. They stay while the spaces that share
  // this code take turns, and are cleared before it moves.
  LoopTraps loop_traps;

 private:
  struct Placed {
    Address end = 0;
    Window owner;
    std::uint64_t version = 0;  // Region::version, or 0 if the region is not pristine
  };
  using Places = std::map<Address, Placed>;

  void swap_in(Window window, const Regions& regions);
  Places::iterator first_after(Address at);  // the first region that ends after `at`
  Places::iterator evict(Places::iterator place);

  Places places_;
  unsigned current_ = Window::kCount;  // the window whose regions are all in place
  std::set<Address> guarded_;          // the Window::home_of() addresses that have guard pages
};

}  // namespace quorate::sim::program
