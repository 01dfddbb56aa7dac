#include "sim/support/endings/final_lines.h"

#include <algorithm>

#include "sim/support/endings/groups.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

std::string plain_line(std::string_view line) {
  return without_timestamp(reports::log_label(trimmed(line)));
}

bool is_blank_line(std::string_view line) {
  return line.find_first_not_of("=- \t\r") == std::string_view::npos;
}

FinalLines::FinalLines(const Output& output, std::size_t begin, Speaker speaker)
    : output_(output), speaker_(speaker) {
  constexpr std::size_t kFewLines = 5;  // other threads may still log after the reason
  const std::set<std::string> chatter = recurring_lines();
  for (std::size_t at = output.size(), seen = 0; at-- > begin && seen < kFewLines;) {
    // Ruby prints a stack of any depth after its message.
    const bool is_frame_of_ruby = output[at].starts_with("\tfrom ");
    if (is_blank_line(output[at]) || is_farewell(output[at]) || is_frame_of_ruby) continue;
    ++seen;
    if (!is_routine(output[at]) && !chatter.contains(shape_of(at))) lines_.push_back(at);
  }
}

std::string FinalLines::message(std::size_t from) const {
  if (lines_.empty() || lines_.front() < from) return {};
  const auto is_error = [&](std::size_t at) { return at >= from && tells_of_error(output_[at]); };
  // An exit flushes old lines from the program's buffers, and these may follow its reason.
  auto error = std::ranges::find_if(
      lines_, [&](std::size_t at) { return is_error(at) && !is_vague(output_[at]); });
  if (error == lines_.end()) error = std::ranges::find_if(lines_, is_error);
  const std::string last = plain_line(output_[lines_.front()]);
  if (error == lines_.end()) return speaker_ == Speaker::test ? last : "";
  return plain_line(output_[*error]) + (error == lines_.begin() ? "" : "; " + last);
}

std::string FinalLines::last_line() const {
  for (std::size_t at = output_.size(); at-- > 0;)
    if (!is_blank_line(output_[at])) return plain_line(output_[at]);
  return {};
}

std::string FinalLines::shape_of(std::size_t at) const {
  return without_numbers(reports::log_label(output_[at]));
}

std::set<std::string> FinalLines::recurring_lines() const {
  constexpr std::size_t kRemembered = 200;  // lines
  std::set<std::string> seen, recurring;
  std::string previous;
  for (std::size_t at = output_.size() - std::min(output_.size(), kRemembered); at < output_.size();
       ++at) {
    if (is_blank_line(output_[at])) continue;
    std::string shape = shape_of(at);
    if (shape != previous && !seen.insert(shape).second) recurring.insert(shape);
    previous = std::move(shape);
  }
  return recurring;
}

}  // namespace quorate::sim::endings
