// What a run of a test has shown, by its exit status and by the results of its framework.
#pragma once

#include "sim/program/suite/test_program.h"

namespace quorate::sim::program {

struct RunOutcome {
  enum class Kind : std::uint8_t { passed, failed, skipped, undecided };

  Kind kind = Kind::passed;
  std::string reason = {};  // of the last two
};

// Of a command that has ended. Whatever the results say, a command that has failed never passes.
RunOutcome outcome_of(const Test& test, const Outputs& outputs, const TestResults& results,
                      bool has_failed);

// Of a run of all tests together: a sentence on each way in which it differs from their list.
std::vector<std::string> differences_from_list(const TestProgram& program,
                                               const TestResults& results);

}  // namespace quorate::sim::program
