// Where the functions of an ELF file are, and their names, as far as the file says so.
#pragma once

#include <string>
#include <vector>

#include "sim/linux/kernel/installed_files.h"

namespace quorate::sim::program {

struct FunctionRange {
  std::uint64_t at = 0, size = 0;  // `at` is a link-time address
};

// Returns the functions that unwind tables, symbols and Go's table list, unsorted and perhaps with
// duplicates. In a damaged file the ranges may be anywhere. Throws CallFails.
std::vector<FunctionRange> functions_of(const InstalledFile& file);
// Like functions_of(), but for a Go program returns only Go functions outside the standard library.
std::vector<FunctionRange> own_functions_of(const InstalledFile& file);
// Returns the functions that a stack trace would show as `name`. Throws CallFails.
std::vector<FunctionRange> functions_named(const InstalledFile& file, std::string_view name);

// Returns the name of the function at a link-time address, without its parameters. Empty if there
// is no symbol. Throws CallFails.
std::string symbol_at(const InstalledFile& file, std::uint64_t address);

}  // namespace quorate::sim::program
