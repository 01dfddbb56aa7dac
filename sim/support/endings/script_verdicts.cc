#include "sim/support/endings/script_verdicts.h"

#include <algorithm>
#include <set>

#include "sim/support/endings/final_lines.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

bool sums_up_tests(std::string_view line) {
  return std::ranges::any_of(formats(), [&](const Format& format) {
    return std::ranges::any_of(format.summaries, [&](std::string_view summary) {
      return summary.ends_with('\n') ? line == summary.substr(0, summary.size() - 1)
                                     : line.starts_with(summary);
    });
  });
}

}  // namespace

// The tool that has called the framework may add lines about the tests, too.
std::string error_after_tests(const Output& output, const Cause& last_check) {
  Lines rest;
  for (std::size_t at = output.size(); at-- > last_check.end;) {
    const std::string line(output[at]);
    const bool is_of_pytest =
        contains_any(line, {" failed in ", " failed, ", " error in ", " errors in "}) &&
        line.find_first_of("0123456789") == 0;
    if (is_of_pytest || sums_up_tests(line)) break;
    if (!starts_with_any(line, {" ", "\t", "#", "npm "}) &&
        !contains_any(line, {" test", " Test", " CTest"}))
      rest.push_front(line);
  }
  return FinalLines(Output(rest), 0, Speaker::server).message();
}

// Frameworks use most of these words, too; unittest even the first, below a rule.
std::vector<std::string> verdicts_of_script(const Output& output, bool has_framework) {
  constexpr std::size_t kMost = 20;
  std::vector<std::string> verdicts;
  std::set<std::string> seen;
  for (std::size_t at = 0; at < output.size() && verdicts.size() < kMost; ++at) {
    const std::string line = plain_line(output[at]);
    const bool is_verdict =
        has_framework ? line.starts_with("FAIL:") && !contains_any(output[at - 1], {"====="})
                      : starts_with_any(line, {"FAIL:", "FAIL ", "FAILED:", "FAILED ", "[FAIL"});
    if (is_verdict && seen.insert(without_numbers(line)).second) verdicts.push_back(line);
  }
  return verdicts;
}

}  // namespace quorate::sim::endings
