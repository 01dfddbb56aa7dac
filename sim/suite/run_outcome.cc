#include "sim/suite/run_outcome.h"

#include <sys/wait.h>

#include <algorithm>

#include "sim/harness/world/cannot_run.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using TestState = TestResult::State;

constexpr std::size_t kLongestQuote = 200;

std::string last_line_of(const Outputs& outputs) {
  const auto last = std::find_if(outputs.lines.rbegin(), outputs.lines.rend(),
                                 [](const std::string& line) { return !line.empty(); });
  return last == outputs.lines.rend() ? "" : ": " + reading::shown(*last, kLongestQuote);
}

// Null if the test has no result. A test may itself print the results of others.
const TestResult* gravest_result(const Test& test, const TestResults& results) {
  const TestResult* gravest = nullptr;
  for (const TestResult& one : results.tests)
    if ((!test.is_listed() || one.name.empty() || test.is_reported_as(one.name)) &&
        (gravest == nullptr || one.state > gravest->state))
      gravest = &one;
  return gravest;
}

int exit_code_in(const Outputs& outputs) {
  return WIFEXITED(outputs.status) ? WEXITSTATUS(outputs.status) : -1;
}

// Some frameworks have an exit code for that.
bool has_only_skipped(const FrameworkTraits& traits, const Outputs& outputs,
                      const TestResults& results) {
  return exit_code_in(outputs) == traits.nothing_ran_exit_code && results.is_complete &&
         std::ranges::all_of(results.tests,
                             [](auto& one) { return one.state == TestState::skipped; });
}

// It is the test's, unless quorate's own arguments may have caused it.
RunOutcome outcome_of_failure(const Test& test, const Outputs& outputs,
                              const TestResults& results) {
  using enum RunOutcome::Kind;
  const FrameworkTraits& traits = test.program->framework()->traits;
  const bool is_selected = test.scope == Test::Scope::selected;
  if (is_selected && traits.selects_by_pattern && results.tests.size() > 1)
    return {skipped, "its name selects other tests, too, so it runs only together with the others"};
  if ((is_selected || test.scope == Test::Scope::whole) && results.tests.empty() &&
      std::ranges::contains(traits.usage_exit_codes, exit_code_in(outputs)))
    return {undecided, "its framework refuses the arguments (--whole adds none to yours)" +
                           last_line_of(outputs)};
  return {failed};
}

// Returns the outcome of a program that has printed the Test Anything Protocol and exited with 0.
RunOutcome outcome_of_tap(const Outputs& outputs) {
  using enum RunOutcome::Kind;
  std::optional<std::uint64_t> planned;
  std::uint64_t results = 0, skips = 0;
  for (const std::string& line : split_lines(outputs.tap)) {
    if (line.starts_with("Bail out!")) return {failed, reading::shown(line, kLongestQuote)};
    if (line.starts_with("1..")) planned = std::strtoull(line.c_str() + 3, nullptr, 10);
    if (!starts_with_any(line + ' ', {"ok ", "not ok "})) continue;
    if (line.starts_with("not") && !contains_ignoring_case(line, "# TODO")) return {failed};
    ++results;
    skips += contains_ignoring_case(line, "# SKIP") ? 1 : 0;
  }
  if (planned.value_or(results) != results)
    return {failed, "it has not run as many tests as its plan says"};
  return {skips == results ? skipped : passed};
}

RunOutcome declared_outcome(const DeclaredTest& test, const Outputs& outputs, bool has_failed) {
  using enum RunOutcome::Kind;
  if (has_failed && exit_code_in(outputs) == test.skip_exit_code)
    return {skipped, "exit code " + std::to_string(test.skip_exit_code) + last_line_of(outputs)};
  for (const std::string& text : test.skip_patterns)
    for (const LinePattern pattern(text); const std::string& line : outputs.lines)
      if (pattern.is_in(line)) return {skipped, std::string(trimmed(line))};
  RunOutcome outcome{has_failed ? failed : passed};
  if (test.speaks_tap && !has_failed) outcome = outcome_of_tap(outputs);
  if (!test.should_fail || outcome.kind == skipped) return outcome;
  if (outcome.kind == failed) return {passed};
  return {failed, "it is declared with `should_fail`, but passes"};
}

std::string some_of(const std::vector<std::string>& names) {
  return reading::shown(names.front(), kLongestQuote) +
         (names.size() == 1 ? "" : " and " + reports::counted(names.size() - 1, "other"));
}

}  // namespace

RunOutcome outcome_of(const Test& test, const Outputs& outputs, const TestResults& results,
                      bool has_failed) {
  using enum RunOutcome::Kind;
  if (const auto& declared = test.program->invocation().declared)
    return declared_outcome(*declared, outputs, has_failed);
  if (test.program->framework() == nullptr) {
    const auto is_cached = [](const std::string& line) {
      return line.starts_with("ok  \t") && contains_any(line, {"\t(cached)"});
    };
    if (has_failed || std::ranges::none_of(outputs.lines, is_cached))
      return {has_failed ? failed : passed};
    return {undecided, "`go test` has only shown cached results; give it to quorate directly"};
  }
  const FrameworkTraits& traits = test.program->framework()->traits;
  const TestResult* const result = gravest_result(test, results);
  if (test.is_assumed && result == nullptr &&
      (has_failed ? std::ranges::contains(traits.usage_exit_codes, exit_code_in(outputs))
                  : results.is_complete))
    throw FaultySystem("the command has no test " + reading::in_quotes(test.name));
  if (has_failed && !has_only_skipped(traits, outputs, results))
    return outcome_of_failure(test, outputs, results);

  const bool has_ended = result == nullptr ? results.is_complete
                                           : result->state != TestState::running &&
                                                 (results.is_complete || test.is_listed());
  if (!has_ended && test.scope == Test::Scope::whole && result == nullptr)
    return {skipped, "the program has run no test" + last_line_of(outputs)};
  if (!has_ended)
    return {undecided,
            "the program exits with 0 before its tests are over" + last_line_of(outputs)};
  if (result == nullptr && !test.listed.skip_reason.empty())
    return {skipped, test.listed.skip_reason};
  if (result == nullptr)
    return {skipped, test.scope == Test::Scope::selected ? "its framework does not run it alone"
                                                         : "the program has run no test"};
  if (result->state == TestState::skipped) return {skipped, result->skip_reason};
  return {result->state == TestState::failed ? failed : passed};
}

std::vector<std::string> differences_from_list(const TestProgram& program,
                                               const TestResults& results) {
  std::vector<std::string> unlisted, not_run, sentences;
  std::set<std::string> reported;
  for (const TestResult& one : results.tests) reported.insert(one.name);
  std::size_t listed = 0;
  std::set<std::string> expected;
  for (const Test& test : program.tests()) {
    if (!test.is_listed() || !test.listed.skip_reason.empty()) continue;
    ++listed;
    const std::string top = test.listed.name.substr(0, test.listed.name.find('/'));
    expected.insert({test.listed.name, top});
    if (!reported.contains(test.listed.name) && !reported.contains(top))
      not_run.push_back(test.name);
  }
  if (reported.contains("")) {
    if (results.tests.size() == listed) return {};
    return {"the whole command runs " + reports::counted(results.tests.size(), "test") +
            ", but its list has " + reports::grouped(listed)};
  }
  for (const std::string& name : reported)
    if (!expected.contains(name)) unlisted.push_back(program.name_of(name));
  if (!unlisted.empty())
    sentences.push_back(
        "missing from the list of tests, and so run only together with the others: " +
        some_of(unlisted));
  if (!not_run.empty() && results.is_complete)
    sentences.push_back("listed, but not run by the whole command: " + some_of(not_run));
  return sentences;
}

}  // namespace quorate::sim::program
