// A frame of a stack: a place in the code of a program or library.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim {

struct CodeAddress {
  std::string file;           // empty: it is in none, or a program has printed the frame
  std::uint64_t address = 0;  // as it was linked, not as it is loaded; addr2line takes it
  std::string function = {};  // empty: not known
  std::string place = {};     // "log.go:12"; if it is known, addr2line is not asked
};

// Whether it is in the libraries of C and C++, or in the runtime of Go.
bool is_in_runtime(const CodeAddress& code);

}  // namespace quorate::sim
