// The mappings of an address space.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

// HLT. In a virtual machine its signal costs a third less than that of UD2, and unlike INT3 it is
// left alone by gdb.
inline constexpr std::string_view kTrap = "\xf4\xf4";

// The opcodes in a file whose first two bytes kTrap replaces, by their offset.
using Opcodes = std::map<std::uint64_t, std::string_view>;

struct Region {
  Address end = 0;
  int protection = 0;
  std::string path = {};           // the real file that is mapped; empty: anonymous
  std::uint64_t offset = 0;        // in the file or the shared object
  std::uint64_t shared = 0;        // identifies the object behind a shared mapping; 0: private
  const Opcodes* traps = nullptr;  // the opcodes of that file that are replaced by kTrap
  bool stays_read_only = false;    // shared, and its file was opened only for reading

  // Space maintains the fields below.

  // Changes whenever the region does, except for writes by the program. Two pristine regions that
  // are interchangeable have the same version.
  std::uint64_t version = 0;
  bool is_pristine = false;        // maps a file, and was never writable for the program
  bool is_borrowed = false;        // anonymous to the program, but really maps SavedPages privately
  bool has_switch_points = false;  // if so, the region is not interchangeable with any other
};
using Regions = std::map<Address, Region>;

}  // namespace quorate::sim::program
