// What a run of a test has shown, by its exit status and by the results of its framework.
#pragma once

#include "sim/suite/test_program.h"

namespace quorate::sim::program {

struct RunOutcome {
  enum class Kind : std::uint8_t { passed, failed, skipped, undecided };

  Kind kind = Kind::passed;
  std::string reason = {};  // empty if the run passes, or if its output tells why it fails
};

// Requires that the command has ended. A failed command passes only if it is declared to fail.
RunOutcome outcome_of(const Test& test, const Outputs& outputs, const TestResults& results,
                      bool has_failed);

// Compares the results of running all tests together with the program's list of tests. Returns a
// sentence for each difference.
std::vector<std::string> differences_from_list(const TestProgram& program,
                                               const TestResults& results);

}  // namespace quorate::sim::program
