// The test frameworks whose programs can list their tests, and run a single one.
#pragma once

#include <deque>
#include <functional>

#include "sim/program/system/system_command.h"

namespace quorate::sim::program {

using Arguments = std::vector<std::string>;  // the first one is the program
using Lines = std::deque<std::string>;
// Runs the program with these further arguments, and returns its output.
using Lister = std::function<Lines(const Arguments&)>;

struct Framework {
  std::vector<std::string_view> marks;  // its programs contain one; pytest has none
  // The tests that the user's arguments select.
  std::vector<std::string> (*list)(const Arguments& given, const Lister& run);
  // Narrows the user's arguments to one of those.
  void (*select)(Arguments& given, const std::string& test);
  std::string_view ran_nothing;  // in the output, if that test is skipped
  bool may_be_empty = false;     // its build tool also starts programs that have no tests
};

// `contents`: of the program. Null: none is recognised.
const Framework* framework_of(const Arguments& words, std::string_view contents);

// Removes each `NAME=VALUE` and `NAME VALUE`, and returns the last value.
std::string take_option(Arguments& words, const std::string& name);

}  // namespace quorate::sim::program
