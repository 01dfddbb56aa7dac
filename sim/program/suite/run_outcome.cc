#include "sim/program/suite/run_outcome.h"

#include <sys/wait.h>

#include <algorithm>

#include "reports/words.h"
#include "sim/json/wording.h"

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

std::vector<std::string> names_in(const TestResults& results, TestState state) {
  std::vector<std::string> names;
  for (const TestResult& one : results.tests)
    if (one.state == state && !one.name.empty()) names.push_back(one.name);
  return names;
}

// The output may have "Sums.test_one" for "sums.py::Sums::test_one", "Sums#one(int)/[2]" for a
// method with other spellings of its parameters, and "suite/one" for "sums.js::one".
bool is_short_for(const std::string& printed, std::string name) {
  if (const std::size_t method = name.find('#'); method != name.npos)
    if (name.substr(0, name.find('(', method)) == printed.substr(0, printed.find_first_of("(/")))
      return true;
  if (const std::size_t file = name.find("::"); file != name.npos)
    if (('/' + printed + '/').find('/' + name.substr(file + 2) + '/') != std::string::npos)
      return true;
  for (std::size_t at = 0; (at = name.find("::", at)) != name.npos;) name.replace(at, 2, ".");
  return name.ends_with('.' + printed) || printed.ends_with('/' + name) ||
         printed.starts_with("__main__." + name);
}

// The one of those tests that the output means. Empty if that is not certain.
std::string test_meant_by(const std::string& printed, const std::vector<std::string>& names) {
  std::vector<std::string> meant;
  for (const std::string& name : names) {
    if (name == printed) return name;
    if (printed.starts_with(name + '/') || is_short_for(printed, name)) meant.push_back(name);
  }
  return meant.size() == 1 ? meant.front() : "";
}

// The framework's name of the test of each failure in a run of several. Empty if it is not known.
std::vector<std::string> culprits_of(const TestProgram& program, const TestResults& results,
                                     const std::vector<SeenFailure>& seen) {
  std::vector<std::string> failed = names_in(results, TestState::failed), all, culprits;
  const std::vector<std::string> running = names_in(results, TestState::running);
  for (const Test& test : program.tests())
    if (test.is_listed()) all.push_back(test.listed.name);
  for (const SeenFailure& one : seen) {
    std::string culprit = one.test.empty() ? "" : test_meant_by(one.test, failed);
    if (culprit.empty() && !one.test.empty()) culprit = test_meant_by(one.test, all);
    if (culprit.empty() && one.is_check && failed.size() == 1 && running.empty())
      culprit = failed.front();
    culprits.push_back(culprit);
  }
  // The end of the process is of the one test that has failed for no other reason, or still runs.
  std::erase_if(failed, [&](auto& name) { return std::ranges::count(culprits, name) > 0; });
  const std::vector<std::string>& suspects = failed.empty() ? running : failed;
  for (std::size_t nth = 0; nth < seen.size(); ++nth)
    if (!seen[nth].is_check && culprits[nth].empty() && suspects.size() == 1)
      culprits[nth] = suspects.front();
  return culprits;
}

std::string some_of(const std::vector<std::string>& names) {
  return reading::shown(names.front(), kLongestQuote) +
         (names.size() == 1 ? "" : " and " + reports::counted(names.size() - 1, "other"));
}

}  // namespace

RunOutcome outcome_of(const Test& test, const Outputs& outputs, const TestResults& results,
                      bool has_failed) {
  using enum RunOutcome::Kind;
  if (test.program->framework() == nullptr) {
    const auto is_cached = [](const std::string& line) {
      return line.starts_with("ok  \t") && endings::has_any(line, {"\t(cached)"});
    };
    if (has_failed || std::ranges::none_of(outputs.lines, is_cached))
      return {has_failed ? failed : passed};
    return {undecided, "`go test` has only shown cached results; give it to quorate directly"};
  }
  const FrameworkTraits& traits = test.program->framework()->traits;
  const TestResult* const result = gravest_result(test, results);
  const int code = WIFEXITED(outputs.status) ? WEXITSTATUS(outputs.status) : -1;
  const bool has_run_nothing = std::ranges::all_of(
      results.tests, [](const TestResult& one) { return one.state == TestState::skipped; });
  if (has_failed &&
      !(code == traits.nothing_ran_exit_code && results.is_complete && has_run_nothing)) {
    const bool is_refused = test.scope == Test::Scope::selected && results.tests.empty() &&
                            std::ranges::count(traits.usage_exit_codes, code) > 0;
    if (test.scope == Test::Scope::selected && traits.selects_by_pattern &&
        results.tests.size() > 1)
      return {skipped,
              "its name selects other tests, too, so it runs only together with the others"};
    if (!is_refused) return {failed};
    return {undecided, "its framework refuses to run it alone" + last_line_of(outputs)};
  }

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

std::vector<FurtherFailure> blame(const Test& test, const TestResults& results,
                                  const std::vector<SeenFailure>& seen) {
  const TestProgram& program = *test.program;
  const bool is_of_several = !test.is_listed() && program.framework() != nullptr;
  const std::vector<std::string> culprits =
      is_of_several
          ? culprits_of(program, results, seen)
          : std::vector(seen.size(), test.listed.name.substr(0, test.listed.name.find('/')));
  const std::vector<std::string> passed = names_in(results, TestState::passed),
                                 failed = names_in(results, TestState::failed);
  std::vector<FurtherFailure> failures;
  const auto add = [&failures](FurtherFailure one) {
    one.anomaly.insert(0, one.test + ": ");
    if (std::ranges::count(failures, one.anomaly, &FurtherFailure::anomaly) == 0)
      failures.push_back(std::move(one));
  };
  for (std::size_t nth = 0; nth < seen.size(); ++nth) {
    const SeenFailure& one = seen[nth];
    const std::string& culprit = culprits[nth];
    const std::string name =
        is_of_several && !culprit.empty() ? program.name_of(culprit) : test.name;
    if (is_of_several && one.is_check && !failed.empty() && std::ranges::count(passed, culprit) > 0)
      continue;  // it should fail
    // A subtest, or a test that has no scenario, is a part of the name.
    const bool names_part =
        one.is_check && !one.test.empty() &&
        (culprit.empty() ? !test.is_listed()
                         : one.test.starts_with(culprit + '/') && !name.ends_with(one.test));
    add({(names_part ? one.test + ": " : "") + one.anomaly,
         one.sentence + (names_part ? " (in " + reading::shown(one.test, kLongestQuote) + ')' : ""),
         name});
  }
  if (is_of_several && std::ranges::count(culprits, "") == 0)
    for (const std::string& name : failed)
      if (std::ranges::count(culprits, name) == 0)
        add({"no message", "it fails without a message", program.name_of(name)});
  return failures;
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
