// A frame of a stack: a place in the code of a program or library.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim {

struct CodeAddress {
  std::string file;           // empty if the address is in no file, or a program printed the frame
  std::uint64_t address = 0;  // as it was linked, not as it is loaded; addr2line takes it
  std::string function = {};  // empty: not known
  std::string place = {};     // "log.go:12"; if it is known, addr2line is not asked
};

// Returns whether `code` is in the standard libraries of C and C++, or in Go's runtime.
bool is_in_runtime(const CodeAddress& code);

}  // namespace quorate::sim
