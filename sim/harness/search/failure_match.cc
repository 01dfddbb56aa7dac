#include "sim/harness/search/failure_match.h"

#include <algorithm>
#include <utility>

#include "sim/harness/explain/stack_lines.h"
#include "sim/harness/search/released_failure.h"
#include "sim/harness/search/released_signature.h"
#include "sim/support/endings/symbolizer.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

// Whether a value is hidden changes with the value, so its placeholder matches any word.
std::string with_any_secret(std::string pattern) {
  for (std::size_t at = 0; (at = pattern.find("\\{secret:", at)) != pattern.npos;) {
    const std::size_t close = pattern.find('}', at);
    if (close == pattern.npos) break;
    pattern.replace(at, close + 1 - at, "([^ ]+)");
  }
  return pattern;
}

}  // namespace

FailureMatch::FailureMatch(const std::string& pattern, std::string role)
    : pattern_(std::make_shared<LinePattern>(with_any_secret(pattern))), role_(std::move(role)) {}

bool FailureMatch::fits(const Violated& failure, const Scenario& scenario) const {
  constexpr std::size_t kMostFrames = 100;  // an endless recursion has thousands
  const endings::Finding& finding = failure.finding;
  if (!role_.empty() && reports::printable(finding.signature.role) != reports::printable(role_))
    return false;
  const std::string& message = !finding.secret_message.empty() ? finding.secret_message
                               : !finding.message.empty()      ? finding.message
                                                               : failure.sentence;
  const auto fits_text = [&](const std::string& text) {
    return pattern_->is_in(text) || pattern_->is_in(endings::as_saved(text));
  };
  const auto fits_stack = [&](const endings::Frames& frames) {
    std::string whole = message;
    for (const std::string& line : stack_lines(frames, kMostFrames)) {
      if (pattern_->is_in(line)) return true;
      whole += '\n' + line;
    }
    return fits_text(whole);
  };
  return pattern_->is_in(message) || fits_text(failure.sentence) ||
         (!finding.former_sentence.empty() && fits_text(finding.former_sentence)) ||
         pattern_->is_in(place_text(signature_of(failure, scenario))) ||
         pattern_->is_in(as_released(failure).sentence) ||
         pattern_->is_in(place_text(released_signature_of(failure, scenario))) ||
         pattern_->is_in(released_place(failure, scenario)) || fits_stack(finding.frames) ||
         fits_stack(finding.frames_with_handlers) ||
         std::ranges::any_of(failure.waiting_stacks, [&](const std::vector<CodeAddress>& stack) {
           return fits_stack(endings::symbolize(stack));
         });
}

}  // namespace quorate::sim
