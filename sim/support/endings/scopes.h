// Finds the qualified names of inlined functions in the debug information of a binary.
//
// gcc gives no symbol to a lambda, or to a function of an unnamed namespace. So addr2line calls
// every inlined lambda "operator()". The scopes are read with libdw, which is loaded at its first
// use: users' test programs then need not link it.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim::endings {

// Returns a line for each call at `address` in `file`, innermost first. A line consists of the
// function's plain name, a tab, and its qualified name: "store\tkv::Log::store". For a lambda, the
// latter is the name of the enclosing function. Returns an empty string without libdw or debug
// information.
std::string scopes_at(const std::string& file, std::uint64_t address);

}  // namespace quorate::sim::endings
