// The report of CTest or Meson on a test that it has run within the simulator.
//
// The tool's own output and exit code are the same for every failure, so they can't identify one.
#pragma once

#include "sim/suite/frameworks/framework.h"

namespace quorate::sim::program {

// These return the options that make the tool run one test at a time and write its report.
Arguments ctest_report_options();
Arguments meson_report_options();

// The first test that failed, which may be a fixture of the selected test.
struct ToolFailure {
  std::string output;
  // The number of tests that have run after it. Nothing if the tool could not start it.
  std::optional<std::size_t> later_tests;
};

// Returns nothing unless the command has left such a report, with a failure.
std::optional<ToolFailure> failure_in_tool_report(const Outputs& outputs);

}  // namespace quorate::sim::program
