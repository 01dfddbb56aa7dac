// `go test` and `cargo test` as the command of `quorate test`.
//
// The tool runs outside of the simulator, with `quorate test --note-in` as its runner. So it builds
// as it always does, and each test program gets its usual arguments, folder and variables.
#pragma once

#include "sim/suite/invocation.h"

namespace quorate::sim::program {

struct BuiltProgram {
  std::string prefix;  // begins the name of each of its tests: "store/wal." or "shop/orders::"
  Invocation invocation;
};

struct Built {
  std::vector<BuiltProgram> programs;
  std::string not_swept;  // the tests that are left out, as in "2 disabled tests"; may be empty
};

bool is_build_tool(const Arguments& words);

// Requires is_build_tool(). The programs are sorted by their unique prefixes. Throws BadInput.
Built build_tests(const Invocation& tool);

// Acts as the tool's runner: records the program's invocation in the folder `notes`. A doctest that
// rustdoc builds separately is run with run_natively() instead.
void note_program(const std::string& notes, const Arguments& words);

// Replaces this process with the command `words`. Throws BadInput if it can't.
[[noreturn]] void run_natively(const Arguments& words);

}  // namespace quorate::sim::program
