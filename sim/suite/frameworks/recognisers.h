// The detectors that framework_of() tries. Each returns its framework if the command uses it, and
// otherwise null.
#pragma once

#include "sim/suite/frameworks/framework.h"

namespace quorate::sim::program {

// These inspect the contents of a compiled program.
const Framework* as_go(std::string_view contents);
const Framework* as_rust(std::string_view contents);
const Framework* as_googletest(std::string_view contents);
const Framework* as_doctest(std::string_view contents);
const Framework* as_catch2(std::string_view contents);

// These inspect the command's arguments, and the script that they name.
const Framework* as_python(const Launch& launch);
const Framework* as_node(const Launch& launch);
const Framework* as_junit(const Launch& launch);

// The beginning of a script that a word of the command names. Empty if there is none.
std::string text_of_script(const Launch& launch, const std::string& word);

}  // namespace quorate::sim::program
