// Loggers that end their process, and servers that report a failure in a form of their own.
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

// "F0131 23:59:59.000 file.go:12] no header", also from its ports.
LogLevel glog_level(std::string_view line) {
  constexpr std::size_t kShortestDate = 4;  // digits
  const std::size_t blank = line.find_first_not_of("0123456789", 1);
  if (blank == line.npos || blank <= kShortestDate || line[blank] != ' ' ||
      line.find(':') != blank + 3)
    return LogLevel::none;
  switch (line.front()) {
    case 'I': return LogLevel::routine;
    case 'W': return LogLevel::warning;
    case 'E':
    case 'F': return LogLevel::error;
    default: return LogLevel::none;
  }
}

void read_glog(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at)
    if (output[at].starts_with('F') && glog_level(output[at]) != LogLevel::none)
      found.push_back({.certainty = Certainty::certain,
                       .headline = reports::log_label(output[at]),
                       .exit_code = kAnyExitCode,
                       .may_abort = true,
                       .line = at,
                       .end = at + 1});
}

// Redis and its forks: "7:M 31 Jan 2026 23:59:59.000 * Ready". A "#" may be a warning or an error.
LogLevel redis_level(std::string_view line) {
  const std::string rest = between(line, ".");
  const bool has_role = starts_with_any(between(line, ":"), {"M ", "S ", "C ", "X "});
  return has_role && rest.find(' ') == 3 && starts_with_any(rest.substr(4), {"* ", "- ", ". "})
             ? LogLevel::routine
             : LogLevel::none;
}

void read_redis(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at)
    for (const std::string_view mark : {"# ==> ", "# Guru Meditation: "})
      if (const std::size_t begin = output[at].find(mark); begin != std::string_view::npos)
        found.push_back({.kind = Cause::Kind::assertion,
                         .certainty = Certainty::certain,
                         .headline = std::string(output[at].substr(begin + 2)),
                         .exit_code = kAnyExitCode,
                         .may_abort = true,
                         .line = at,
                         .end = at + 1});
}

// MySQL and MariaDB. They end each chain of errors with "Aborting", and the first is its cause.
void read_mysql(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view line = output[at];
    if (contains_any(line, {"InnoDB"}) &&
        contains_any(line, {"[FATAL]", "Assertion failure", "Failing assertion"})) {
      found.push_back({.certainty = Certainty::certain,
                       .headline = std::string(line.substr(line.find("InnoDB"))),
                       .may_abort = true,
                       .line = at,
                       .end = at + 1});
    } else if (contains_any(line, {"[ERROR]"}) && line.ends_with("Aborting")) {
      const std::size_t first = output.find(0, {"[ERROR]"}).value_or(at);
      found.push_back({.headline = without_timestamp(output.text(first)),
                       .exit_code = 1,
                       .line = first,
                       .end = at + 1});
    }
  }
}

// Many programs print their options after any error.
void read_usage(const Output& output, Causes& found) {
  constexpr std::size_t kLongestHeading = 8;  // lines between two indented options
  for (std::size_t at = 1; at < output.size(); ++at) {
    if (output[at] != "Usage:" || !tells_of_error(output[at - 1])) continue;
    std::size_t end = at + 1;
    for (std::size_t more = end; more < end + kLongestHeading; ++more)
      if (output.is_indented(more)) end = more + 1;
    found.push_back({.headline = reports::log_label(output[at - 1]), .line = at - 1, .end = end});
  }
}

}  // namespace quorate::sim::endings
