#include "sim/suite/blame.h"

#include <algorithm>
#include <map>

#include "reports/model/sweep_result.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kLongestPartName = 200;

std::vector<std::string> names_in(const TestResults& results, TestResult::State state) {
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
    if (('/' + printed + '/').contains('/' + name.substr(file + 2) + '/')) return true;
  for (std::size_t at = 0; (at = name.find("::", at)) != name.npos;) name.replace(at, 2, ".");
  const std::size_t subtest = std::min(printed.find("/("), printed.find("/["));
  return name.ends_with('.' + printed.substr(0, subtest)) || printed.ends_with('/' + name) ||
         printed.starts_with("__main__." + name);
}

// The one of those tests that the output means. Empty if that is not certain.
std::string test_meant_by(const std::string& printed, const std::vector<std::string>& names) {
  if (std::ranges::find(names, printed) != names.end()) return printed;
  std::vector<std::string> meant;
  for (const std::string& name : names)
    if (printed.starts_with(name + '/') || is_short_for(printed, name)) meant.push_back(name);
  return meant.size() == 1 ? meant.front() : "";
}

// The framework's name of the test of each failure in a run of several. Empty if it is not known.
std::vector<std::string> culprits_of(const TestProgram& program, const TestResults& results,
                                     const std::vector<SeenFailure>& seen) {
  std::vector<std::string> failed = names_in(results, TestResult::State::failed), all, culprits;
  const std::vector<std::string> running = names_in(results, TestResult::State::running);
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
  std::erase_if(failed, [&](auto& name) { return std::ranges::contains(culprits, name); });
  const std::vector<std::string>& suspects = failed.empty() ? running : failed;
  for (std::size_t nth = 0; nth < seen.size(); ++nth)
    if (!seen[nth].is_check && culprits[nth].empty() && suspects.size() == 1)
      culprits[nth] = suspects.front();
  return culprits;
}

}  // namespace

std::vector<FurtherFailure> blame(const Test& test, const TestResults& results,
                                  const std::vector<SeenFailure>& seen) {
  const TestProgram& program = *test.program;
  const bool is_of_several = !test.is_listed() && program.framework() != nullptr;
  const std::vector<std::string> culprits =
      is_of_several
          ? culprits_of(program, results, seen)
          : std::vector(seen.size(), test.listed.name.substr(0, test.listed.name.find('/')));
  const std::vector<std::string> passed = names_in(results, TestResult::State::passed),
                                 failed = names_in(results, TestResult::State::failed);
  std::vector<FurtherFailure> failures;
  std::map<std::string, std::vector<endings::Signature>> signatures;  // by test
  const auto add = [&](FurtherFailure one) {
    one.finding.signature.role = one.test;
    std::vector<endings::Signature>& earlier = signatures[one.test];
    const auto is_same = [&one](const endings::Signature& other) {
      return is_same_group(compare(other, one.finding.signature));
    };
    if (std::ranges::any_of(earlier, is_same)) return;
    earlier.push_back(one.finding.signature);
    failures.push_back(std::move(one));
  };
  for (std::size_t nth = 0; nth < seen.size(); ++nth) {
    const SeenFailure& one = seen[nth];
    const std::string& culprit = culprits[nth];
    const std::string name =
        is_of_several && !culprit.empty() ? program.name_of(culprit) : test.name;
    if (is_of_several && one.is_check && !failed.empty() && std::ranges::contains(passed, culprit))
      continue;  // its test is one that should fail
    // A subtest, or a test that has no scenario, is a part of the name.
    const bool names_part =
        one.is_check && !one.test.empty() &&
        (culprit.empty() ? !test.is_listed()
                         : one.test.starts_with(culprit + '/') && !name.ends_with(one.test));
    const bool is_beside_test = test.is_listed() && std::ranges::contains(passed, test.listed.name);
    const std::string part = program.invocation().without_values(one.test);
    endings::Finding finding = one.finding;
    if (names_part) finding.signature.subtest = part;
    add({(is_beside_test ? "the test passes, but its program fails: " : "") + one.sentence +
             (names_part ? " (in " + reading::shown(part, kLongestPartName) + ')' : ""),
         name, std::move(finding)});
  }
  if (is_of_several && !std::ranges::contains(culprits, ""))
    for (const std::string& name : failed)
      if (!std::ranges::contains(culprits, name))
        add({"it fails without a message",
             program.name_of(name),
             {.signature = {.kind = "no message"}}});
  return failures;
}

}  // namespace quorate::sim::program
