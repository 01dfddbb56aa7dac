// The instructions of an ELF file before which a thread can be preempted: each atomic instruction
// and its successor, calls, the entries of functions, and accesses to memory other than the stack.
//
// Each function throws CallFails.
#pragma once

#include "sim/linux/kernel/installed_files.h"

namespace quorate::sim::program {

struct [[gnu::packed]] CodeSite {
  std::uint32_t offset = 0;  // in the file
  char first_byte = 0;
};

// Returns the file's sites, sorted by offset. Go's standard library has none.
std::span<const CodeSite> code_sites_in(const InstalledFile& file, bool only_atomic);

// Returns a name such as "libraft.so+0x1a2b".
std::string name_of_site(const std::string& path, std::uint64_t offset);
// Returns the site called `name`, or nullopt if it is not in this file. `name` is a result of
// name_of_site(), or a function's name, which means its first site. If kAnyInstruction follows the
// function's name, the random number `noise` chooses among its sites.
std::optional<CodeSite> site_named(const InstalledFile& file, const std::string& name,
                                   std::uint64_t noise);

}  // namespace quorate::sim::program
