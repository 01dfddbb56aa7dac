#include "sim/harness/saved/failure_match.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "sim/harness/explain/stack_lines.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/support/endings/symbolizer.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

// Whether a value is hidden changes with the value and with the machine.
std::string with_values(std::string pattern, const Secrets& values, bool guesses) {
  for (std::size_t at = 0; (at = pattern.find("\\{secret:", at)) != pattern.npos;) {
    const std::size_t close = pattern.find('}', at);
    if (close == pattern.npos) break;
    const std::string written = pattern.substr(at, close + 1 - at);
    std::string placeholder = written;
    std::erase(placeholder, '\\');
    const std::string value = values.value_of(placeholder);
    const std::string other = !value.empty() ? LinePattern::literal(value)
                              : guesses      ? R"(\N+)"
                                             : written;
    const std::string either = "(?:" + written + '|' + other + ')';
    pattern.replace(at, written.size(), either);
    at += either.size();
  }
  return pattern;
}

}  // namespace

FailureMatch::FailureMatch(const std::string& pattern, std::string role, Secrets values)
    : pattern_(with_values(pattern, values, /*guesses=*/true)),
      sure_pattern_(with_values(pattern, values, /*guesses=*/false)),
      role_(std::move(role)),
      values_(std::move(values)) {}

bool FailureMatch::fits(const Violated& failure, const Scenario& scenario) const {
  return fits(pattern_, failure, scenario);
}

bool FailureMatch::fits_surely(const Violated& failure, const Scenario& scenario) const {
  return fits(sure_pattern_, failure, scenario);
}

bool FailureMatch::fits(const LinePattern& pattern, const Violated& failure,
                        const Scenario& scenario) const {
  constexpr std::size_t kMostFrames = 100;  // an endless recursion has thousands
  const endings::Finding& finding = failure.finding;
  if (!role_.empty() && reports::printable(finding.signature.role) != reports::printable(role_))
    return false;
  const std::string& message = !finding.secret_message.empty() ? finding.secret_message
                               : !finding.message.empty()      ? finding.message
                                                               : failure.sentence;
  const auto fits_text = [&](const std::string& text) {
    return pattern.is_in(text) || pattern.is_in(values_.revealed_in(text));
  };
  const auto fits_stack = [&](const endings::Frames& frames) {
    std::string whole = message;
    for (const std::string& line : stack_lines(frames, kMostFrames)) {
      if (pattern.is_in(line)) return true;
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

std::string match_for(const endings::Signature& signature) {
  // A * replaces words with a digit. Without them, the rest may fit any other message.
  const auto pattern_of = [](const std::string& field) {
    std::vector<std::string> literals;
    for (const auto part : std::views::split(field, '*'))
      literals.push_back(LinePattern::literal(std::string_view(part)));
    return join(literals, R"(\S*[*\d].*)");
  };
  std::vector<std::string> parts;  // in the order of place_text()
  for (const std::string& field :
       {signature.subtest, signature.ending, signature.kind, signature.message,
        signature.functions.empty() ? "" : signature.functions.front(), signature.origin})
    if (!field.empty()) parts.push_back(pattern_of(field));
  return join(parts, ".*");
}

}  // namespace quorate::sim
