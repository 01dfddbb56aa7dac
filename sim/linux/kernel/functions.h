// Where the functions of an ELF file are, and their names, as far as the file says so.
#pragma once

#include <string>
#include <vector>

#include "sim/linux/kernel/installed_files.h"

namespace quorate::sim::program {

struct FunctionRange {
  std::uint64_t at = 0, size = 0;  // as it is linked
};

// From unwind tables, symbols and Go's table, in no order, and perhaps more than once. Those of a
// damaged file may be anywhere. Throws CallFails.
std::vector<FunctionRange> functions_of(const InstalledFile& file);
// Likewise, but a program in Go has only those in Go that are not of its standard library.
std::vector<FunctionRange> own_functions_of(const InstalledFile& file);
// Likewise, by the name that a stack shows.
std::vector<FunctionRange> functions_named(const InstalledFile& file, std::string_view name);

// Returns the name of the function at an address as it is linked, without its parameters. Empty if
// there is no symbol. Throws CallFails.
std::string symbol_at(const InstalledFile& file, std::uint64_t address);

}  // namespace quorate::sim::program
