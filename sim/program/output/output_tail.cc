#include "sim/program/output/output_tail.h"

#include <algorithm>

#include "sim/support/endings/formats.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

void OutputTail::hear(std::string_view process, std::string_view line) {
  constexpr std::size_t kKeptLines = 400, kLongestKept = 1000;  // room for a deep stack
  lines_.emplace_back(line.substr(0, kLongestKept));
  processes_.emplace_back(process);
  if (lines_.size() <= kKeptLines) return;
  lines_.pop_front();
  processes_.pop_front();
}

std::string OutputTail::text() const {
  constexpr std::size_t kShownLines = 12, kLongest = 200;
  const auto row = [this](std::size_t nth, const std::string& line) {
    return "\n  " + reading::shown(processes_[nth] + "| " + line, kLongest);
  };
  const std::size_t first = lines_.size() - std::min(lines_.size(), kShownLines);
  std::string text;
  for (const endings::Cause& cause : endings::causes_in(endings::Output(lines_)))
    if (cause.line < first && cause.end > first) text = row(cause.line, cause.headline) + "\n  ...";
  for (std::size_t nth = first; nth < lines_.size(); ++nth) text += row(nth, lines_[nth]);
  return text;
}

}  // namespace quorate::sim::program
