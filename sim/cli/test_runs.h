// The work of `quorate test` and `quorate run --test`. Both functions return the exit code.
#pragma once

#include "sim/cli/subject.h"
#include "sim/harness/commands/commands.h"

namespace quorate::cli {

int sweep_tests(const TestCommand& subject, const SweepRequest& request, const PackArguments& pack);

// Runs one test once, and forwards all of its output.
int run_one_test(TestCommand subject, const RunArguments& arguments);

}  // namespace quorate::cli
