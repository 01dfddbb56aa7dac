#include "sim/program/recorded/start_logs.h"

#include <algorithm>
#include <functional>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Times and names of days and months differ from run to run, but they come first.
bool is_like(const std::string& line, const std::string& alarm) {
  const std::string part = steady_part(alarm, {alarm});
  return part.empty() ? without_digits(line) == without_digits(alarm) : line.contains(part);
}

LogLines::const_iterator first_alarm(const LogLines& log, const LogLines& alarms) {
  return std::ranges::find_first_of(log, alarms, is_like);
}

}  // namespace

void add_line(LogLines& log, std::string_view line) {
  constexpr std::size_t kMostLines = 400, kMostColumns = 300;
  if (log.size() == kMostLines) log.erase(log.begin());
  log.emplace_back(line.substr(0, kMostColumns));
  if (line.size() > kMostColumns) log.back() += "...";  // or a secret's beginning would show
}

bool has_alarm(const StartLogs& logs, const LogLines& alarms) {
  return std::ranges::any_of(
      logs, [&](const LogLines& log) { return first_alarm(log, alarms) != log.end(); });
}

LogLines telling_lines(const StartLogs& logs, const LogLines& alarms) {
  constexpr std::ptrdiff_t kShown = 20, kAfterAlarm = 8;
  const auto up_to = [](const LogLines& log, LogLines::const_iterator end) {
    return LogLines(end - std::min(+kShown, end - log.begin()), end);
  };
  for (const LogLines& log : logs)
    if (const auto alarm = first_alarm(log, alarms); alarm != log.end())
      return up_to(log, alarm + std::min(kAfterAlarm, log.end() - alarm));
  const auto last = std::find_if_not(logs.rbegin(), logs.rend(), std::mem_fn(&LogLines::empty));
  return last == logs.rend() ? LogLines() : up_to(*last, last->end());
}

// A word with a digit may be an address or a random name, so all of it is left out. So is one that
// was cut.
std::string steady_part(std::string_view text, const LogLines& lines) {
  constexpr std::size_t kShortest = 4;
  std::string best;
  const auto offer = [&](std::string_view part) {
    part = trimmed(part);
    if (part.size() >= std::max(kShortest, best.size() + 1) &&
        std::ranges::any_of(lines, [part](auto& line) { return line.contains(part); }))
      best = part;
  };
  for (std::size_t begin = 0, at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    const std::string_view word = text.substr(at, end - at);
    const bool varies = word.find_first_of("0123456789") != word.npos || word.ends_with("...");
    if (!varies) offer(text.substr(begin, end - begin - (word.ends_with(';') ? 1 : 0)));
    at = end + 1;
    if (varies || word.ends_with(';')) begin = at;
  }
  return best;
}

}  // namespace quorate::sim::program
