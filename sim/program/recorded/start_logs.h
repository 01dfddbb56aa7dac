// What a machine's programs have printed in each of their starts, and the part that tells of
// damage.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

using LogLines = std::vector<std::string>;
using StartLogs = std::vector<LogLines>;

// Keeps only the last lines, and only the beginning of each.
void add_line(LogLines& log, std::string_view line);

// Whether a start has printed one of those lines, but for its numbers.
bool has_alarm(const StartLogs& logs, const LogLines& alarms);

// The lines around the first of those; or else the end of the last start's log.
LogLines telling_lines(const StartLogs& logs, const LogLines& alarms);

// The longest part of `text` that has no number, and that one of those lines has. Empty: there is
// none that is long enough to tell the line from others.
std::string steady_part(std::string_view text, const LogLines& lines);

}  // namespace quorate::sim::program
