#include "sim/harness/saved/failure_match.h"

#include <algorithm>
#include <utility>

#include "sim/harness/explain/stack_lines.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/support/endings/symbolizer.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

// Whether a value is hidden changes with the value and with the machine.
std::string with_values(std::string pattern, const Secrets& values) {
  for (std::size_t at = 0; (at = pattern.find("\\{secret:", at)) != pattern.npos;) {
    const std::size_t close = pattern.find('}', at);
    if (close == pattern.npos) break;
    const std::string written = pattern.substr(at, close + 1 - at);
    std::string placeholder = written;
    std::erase(placeholder, '\\');
    const std::string value = values.value_of(placeholder);
    const std::string either =
        value.empty() ? "(?:[^ ]+)" : "(?:" + written + '|' + LinePattern::literal(value) + ')';
    pattern.replace(at, written.size(), either);
    at += either.size();
  }
  return pattern;
}

}  // namespace

FailureMatch::FailureMatch(const std::string& pattern, std::string role, Secrets values)
    : pattern_(with_values(pattern, values)), role_(std::move(role)), values_(std::move(values)) {}

bool FailureMatch::fits(const Violated& failure, const Scenario& scenario) const {
  constexpr std::size_t kMostFrames = 100;  // an endless recursion has thousands
  const endings::Finding& finding = failure.finding;
  if (!role_.empty() && reports::printable(finding.signature.role) != reports::printable(role_))
    return false;
  const std::string& message = !finding.secret_message.empty() ? finding.secret_message
                               : !finding.message.empty()      ? finding.message
                                                               : failure.sentence;
  const auto fits_text = [this](const std::string& text) {
    return pattern_.is_in(text) || pattern_.is_in(values_.revealed_in(text));
  };
  const auto fits_stack = [&](const endings::Frames& frames) {
    std::string whole = message;
    for (const std::string& line : stack_lines(frames, kMostFrames)) {
      if (pattern_.is_in(line)) return true;
      whole += '\n' + line;
    }
    return fits_text(whole);
  };
  return fits_text(message) || fits_text(failure.sentence) ||
         fits_text(place_text(signature_of(failure, scenario))) || fits_stack(finding.frames) ||
         std::ranges::any_of(failure.waiting_stacks, [&](const std::vector<CodeAddress>& stack) {
           return fits_stack(endings::symbolize(stack));
         });
}

}  // namespace quorate::sim
