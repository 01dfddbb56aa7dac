#include "sim/suite/tests_together.h"

#include <algorithm>

#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

std::vector<TestResult> results_in(const Framework& framework, std::string_view part) {
  const char* const file = framework.traits.progress_file;
  Outputs outputs;
  if (file != nullptr)
    outputs.files[file] = part;
  else
    outputs.lines = split_lines(reports::without_colours(part));
  return framework.results(outputs).tests;
}

// Some frameworks only count their tests. The counts must then leave no doubt that each of the
// `unnamed` tests has passed.
bool counts_as_passed(const TestResults& results, std::size_t unnamed, std::size_t unnamed_failed) {
  const auto count = [&results](TestResult::State state) {
    return static_cast<std::size_t>(std::ranges::count_if(
        results.tests, [state](auto& one) { return one.name.empty() && one.state == state; }));
  };
  using enum TestResult::State;
  return results.is_complete && count(passed) >= unnamed && count(failed) <= unnamed_failed &&
         count(skipped) == 0;
}

}  // namespace

std::set<std::string> concurrent_tests(const Framework& framework, std::string_view progress,
                                       std::span<const std::size_t> marks) {
  const bool reports_starts = framework.traits.progress == FrameworkTraits::Progress::starts;
  std::set<std::string> names;
  std::size_t begin = 0;
  for (std::size_t nth = 0; nth <= marks.size(); ++nth) {
    std::size_t end = nth == marks.size() ? progress.size() : std::min(marks[nth], progress.size());
    // A test's name may be printed before the test, and its result on the same line afterwards.
    if (!reports_starts) end = progress.substr(0, end).rfind('\n') + 1;
    const std::vector<TestResult> tests =
        results_in(framework, progress.substr(begin, end - begin));
    begin = end;
    if (!reports_starts && nth > 0 && !tests.empty()) names.insert(tests.front().name);
    for (const TestResult& test : tests)
      if (test.state == TestResult::State::running) names.insert(test.name);
  }
  return names;
}

std::vector<reports::RunTogether> tests_together(std::span<const ListedTest> listed,
                                                 const TestResults& results,
                                                 const std::set<std::string>& failed,
                                                 const std::set<std::string>& concurrent) {
  using enum reports::RunTogether::State;
  std::map<std::string, const TestResult*> by_name;
  for (const TestResult& one : results.tests)
    if (!one.name.empty()) by_name[one.name] = &one;
  std::vector<reports::RunTogether> tests(listed.size());
  std::vector<std::size_t> unnamed;
  std::size_t unnamed_failed = 0;
  for (std::size_t nth = 0; nth < listed.size(); ++nth) {
    const std::string& name = listed[nth].name;
    auto found = by_name.find(name);
    if (found == by_name.end()) found = by_name.find(name.substr(0, name.find('/')));
    if (found != by_name.end()) {
      const TestResult& result = *found->second;
      if (result.state == TestResult::State::skipped) tests[nth] = {skipped, result.skip_reason};
      if (result.state == TestResult::State::passed && !failed.contains(name))
        tests[nth] = {passed, {}, result.has_waited || concurrent.contains(result.name)};
    } else if (!listed[nth].skip_reason.empty()) {
      tests[nth] = {skipped, listed[nth].skip_reason};
    } else if (failed.contains(name)) {
      ++unnamed_failed;
    } else {
      unnamed.push_back(nth);
    }
  }
  if (counts_as_passed(results, unnamed.size(), unnamed_failed))
    for (const std::size_t nth : unnamed) tests[nth].state = passed;
  return tests;
}

}  // namespace quorate::sim::program
