// `ctest` and `meson test` as the command of `quorate test`.
//
// The tool runs outside of the simulator, and only tells which tests its arguments select. Each is
// then a program of its own, with the arguments, folder and variables that the tool would give it.
// A test with a property that is not known here is run by the tool itself, within the simulator.
#pragma once

#include "sim/suite/build_tool.h"

namespace quorate::sim::program {

// Returns whether `words` run `ctest` or `meson test`. Returns false for a mode in which the tool
// can't list its tests, such as a CTest script.
bool declares_tests(const Arguments& words);

// Requires declares_tests(). The programs are sorted by their declared names, which are unique.
// Meson builds them first. Throws BadInput and ScenarioError.
Built list_declared_tests(const Invocation& tool);

// Requires declares_tests(). Returns the command that runs the same tests, but builds nothing.
Invocation without_building(Invocation tool);

}  // namespace quorate::sim::program
