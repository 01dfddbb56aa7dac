// Where the functions of an ELF file are, as far as the file says so.
#pragma once

#include <vector>

#include "sim/program/kernel/installed_files.h"

namespace quorate::sim::program {

struct FunctionRange {
  std::uint64_t at = 0, size = 0;  // as it is linked
};

// From unwind tables, symbols and Go's table, in no order, and perhaps more than once. Those of a
// damaged file may be anywhere. Throws CallFails.
std::vector<FunctionRange> functions_of(const InstalledFile& file);

}  // namespace quorate::sim::program
