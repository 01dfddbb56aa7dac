// Loads a user's tests: from their command, or from a pack.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "sim/cli/subject.h"
#include "sim/harness/commands/commands.h"
#include "sim/suite/test_kind.h"

namespace quorate::cli {

// These throw BadInput, ScenarioError and CannotRun.

// `stored` names the tests for which earlier sweeps have saved failures. If `subject` has
// chosen a test, it names only that one.
std::unique_ptr<sim::program::TestKind> load_tests(const TestCommand& subject,
                                                   const std::set<std::string>& stored);
// Loads the test of a single run. Changes to the test's folder, and warns if the sweep had
// different environment variables.
std::unique_ptr<sim::program::TestKind> load_chosen_test(const TestCommand& subject);
std::unique_ptr<sim::program::TestKind> load_packed_test(const Pack& subject);

// Writes the pack of `run`, and returns the exit code.
int pack_test(const TestCommand& subject, const RunArguments& run, const PackArguments& pack);

}  // namespace quorate::cli
