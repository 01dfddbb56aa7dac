// The Framework for each KnownFramework, from which framework_of() chooses.
#pragma once

#include "sim/suite/frameworks/framework.h"

namespace quorate::sim::program {

const Framework* go_tests(std::string_view contents);  // the bytes of the program
const Framework* rust_tests();
const Framework* googletest_tests();
const Framework* doctest_tests();
const Framework* catch2_tests(bool is_version_3);
// Returns null if the options of the interpreter would keep pytest from finding the adapter.
const Framework* pytest_for(const Arguments& words);
const Framework* unittest_tests();
const Framework* node_tests();
const Framework* junit_tests();

// The beginning of a script that a word of the command names. Empty if there is none.
std::string text_of_script(const Launch& launch, const std::string& word);

}  // namespace quorate::sim::program
