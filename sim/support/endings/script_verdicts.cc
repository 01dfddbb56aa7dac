#include "sim/support/endings/script_verdicts.h"

#include <algorithm>
#include <set>

#include "sim/support/endings/final_lines.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/last_words.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/readers.h"
#include "sim/support/json/line_pattern.h"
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

std::optional<std::size_t> last_failed_verdict(const Output& output, const Format& format) {
  const LinePattern failure{std::string(format.failure)};
  for (std::size_t at = output.size(); at-- > 0;)
    if (failure.is_in(std::string(output[at]))) return at;
  return {};
}

bool passes_after(std::size_t line, const Output& output, const Format& format) {
  const std::optional<std::size_t> verdict = output.find(line, {"% tests passed"});  // CTest's
  const bool has_ctest_failed = verdict && !output.find(*verdict, {"100% tests passed"});
  // CTest may repeat a test of any framework, and shows only the attempts that fail.
  if (verdict && !has_ctest_failed &&
      *verdict < output.find(line, {"Test project "}).value_or(output.size()))
    return true;
  // If CTest has failed, the passes before its verdict were those of its other tests.
  std::string rest = std::string(output[line]) + '\n';
  for (std::size_t at = (has_ctest_failed ? *verdict : line) + 1; at < output.size(); ++at)
    (rest += output[at]) += '\n';
  return LinePattern("(?m)" + std::string(format.pass)).is_in(rest);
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

Causes failures_of_frameworks(const Output& output) {
  const auto sure_checks = [doubtful = doubtful_tap_lines(output)](Causes all) {
    std::erase_if(all, [&](const Cause& one) {
      return one.kind != Cause::Kind::failed_check || doubtful.contains(one.line);
    });
    return all;
  };
  for (const Format& format : formats()) {
    if (format.pass.empty() || output.size() == 0) continue;
    Causes found;
    format.read(output, found);
    found = sure_checks(std::move(found));
    const bool has_checks = !found.empty();
    if (const std::optional<std::size_t> at = last_failed_verdict(output, format))
      found.push_back({.kind = Cause::Kind::failed_check,
                       .headline = output.text(*at),
                       .message = output.text(*at),
                       .line = *at});
    if (found.empty() ||
        passes_after(std::ranges::max(found, {}, &Cause::line).line, output, format))
      continue;
    return has_checks ? sure_checks(failed_checks_in(output)) : found;
  }
  return {};
}

}  // namespace quorate::sim::endings
