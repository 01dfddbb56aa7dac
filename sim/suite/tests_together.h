// What a run of all tests of a program together has shown about each of them.
#pragma once

#include <set>
#include <span>

#include "reports/model/run_together.h"
#include "sim/suite/frameworks/framework.h"

namespace quorate::sim::program {

// Returns the framework's names of the tests that have used a thread, a process, a timer or a
// socket. `marks` are the ascending offsets in `progress` at which the program did that. Tests that
// run in parallel may be taken for each other.
std::set<std::string> concurrent_tests(const Framework& framework, std::string_view progress,
                                       std::span<const std::size_t> marks);

// Returns an entry for each of the `listed` tests, in their order. `failed` has the names of
// those to which the run's failures belong.
std::vector<reports::RunTogether> tests_together(std::span<const ListedTest> listed,
                                                 const TestResults& results,
                                                 const std::set<std::string>& failed,
                                                 const std::set<std::string>& concurrent);

}  // namespace quorate::sim::program
