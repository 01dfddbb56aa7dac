// The table of the formats in which runtimes, loggers and test frameworks report a failure.
//
// Whatever quorate knows about the output of one language or one system is in a row of it. The
// samples of a row are samples/NAME.txt, and formats_test.cc runs each through the whole table.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

struct Format {
  std::string_view name;
  void (*read)(const Output& output, Causes& found);
  // The beginnings of the lines that follow any failure, and so say nothing about it.
  std::vector<std::string_view> farewells = {};
  // The beginnings of the lines with which a framework may end its report. A whole one has its
  // "\n".
  std::vector<std::string_view> summaries = {};
  // The level of a line, if its logger has no word for that.
  LogLevel (*level_of)(std::string_view line) = nullptr;
};

std::span<const Format> formats();

// What all formats find, in the order of the lines.
Causes causes_in(const Output& output);

// How the write begins with which a sanitizer ends its report. `log_path` sends that to any file.
inline constexpr std::string_view kSummaryOfSanitizer = "SUMMARY: ";

// Those that a Go program has dumped. The headline of each is its state: "chan receive".
Causes goroutines_in(const Output& output);

}  // namespace quorate::sim::endings
