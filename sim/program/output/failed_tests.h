// Finds the failed tests in the output of go test, unittest, pytest, cargo test, GoogleTest, JUnit
// and TAP.
#pragma once

#include <deque>
#include <map>
#include <string>

namespace quorate::sim::program {

// The message of each, by its name. A message may be empty.
std::map<std::string, std::string> failed_tests_in(const std::deque<std::string>& lines);

}  // namespace quorate::sim::program
