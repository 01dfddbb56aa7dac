// Turns a stack into frames: their functions and lines, and whose code each one is.
//
// The lines and inlined calls of native code come from addr2line, which takes between milliseconds
// and seconds for a file. So it is asked only once for each stack.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/support/endings/code_address.h"
#include "sim/support/endings/finding.h"

namespace quorate::sim::endings {

// A cache: returns the string stored for `file` and `key`, or else calls `make` and stores that.
using FileMemo = std::string (*)(const std::string& file, const std::string& key,
                                 const std::function<std::string()>& make);

// Without `memo`, only this process remembers the answers of addr2line.
Frames symbolize(std::span<const CodeAddress> innermost_first, FileMemo memo = nullptr);

// Returns the user's frames that have names. If some have a line, it returns only those.
Frames users_frames(Frames frames);

// Returns false for a frame of a stripped file, which has only an address.
bool has_name(const Frame& frame);

// Returns "log.cc:12", or an empty string for a frame without a line.
std::string place_of(const Frame& frame);

// Demangles a symbol of C, C++ or Rust. A C++ name includes its parameters.
std::string demangled(const std::string& symbol);

// Returns "Log::at" for "int (anonymous namespace)::Log::at<int>(long) const". A lambda gets the
// name of its enclosing function.
std::string bare_function(std::string name);

}  // namespace quorate::sim::endings
