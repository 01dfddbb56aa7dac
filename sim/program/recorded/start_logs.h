// The output of a machine's programs in each of their starts, and the lines that show a failure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

using LogLines = std::vector<std::string>;
using StartLogs = std::vector<LogLines>;

// Appends `line` to `log`, which keeps only its last lines, and only the beginning of each.
void add_line(LogLines& log, std::string_view line);

// Returns whether `logs` contain one of the error lines `alarms`, ignoring numbers.
bool has_alarm(const StartLogs& logs, const LogLines& alarms);

// Returns the lines around the first of `alarms`, or else the end of the last log with any lines.
LogLines telling_lines(const StartLogs& logs, const LogLines& alarms);

// Returns the longest part of `text` that has no number and occurs in one of `lines`. Returns an
// empty string if no such part is long enough to identify a line.
std::string steady_part(std::string_view text, const LogLines& lines);

}  // namespace quorate::sim::program
