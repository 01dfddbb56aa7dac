// `go test` and `cargo test` as the command of `quorate test`.
//
// The tool runs outside of the simulator, with `quorate test --note-in` as its runner. So it builds
// as it always does, and each test program gets the arguments, folder and variables that it would.
#pragma once

#include "sim/suite/invocation.h"

namespace quorate::sim::program {

struct BuiltProgram {
  std::string prefix;  // of the names of its tests: "store/wal." or "shop/orders::"
  Invocation invocation;
};

struct Built {
  std::vector<BuiltProgram> programs;
  std::string not_swept;  // "2 disabled tests"; empty if there are none
};

bool is_build_tool(const Arguments& words);

// Requires that. The programs are sorted by their prefixes, which differ. Throws BadInput.
Built build_tests(const Invocation& tool);

// As the tool's runner: leaves a note of the program in that folder, and returns.
void note_program(const std::string& notes, const Arguments& words);

// Replaces this process. Throws BadInput if it can't.
[[noreturn]] void run_natively(const Arguments& words);

}  // namespace quorate::sim::program
