// The table of the formats in which runtimes, loggers and test frameworks report a failure.
//
// Whatever quorate knows about the output of one language or one system is in a row of it. The
// samples of a row are samples/NAME.txt, and formats_test.cc runs each through the whole table.
//
// To add a format of output, such as the crashes of a language or the report of a test framework:
// write its reader, and its row in the table (sim/support/endings/formats.cc). Put real output of
// it into sim/support/endings/samples/NAME.txt, with the causes that all readers together must find
// in it. A reader says how certain (sim/support/endings/cause.h) it is; if a log line could look
// the same, that is `possible`. Which frames are the user's is decided only in
// sim/support/endings/origins.cc. A cause's fields become a Signature
// (sim/support/endings/signature.h), and only compare() decides whether two are one failure. A
// change of those fields needs a migration (sim/harness/saved/migration.h).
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
  // The beginnings of the lines with which a framework may end its report. An entry that ends in
  // "\n" must match the whole line.
  std::vector<std::string_view> summaries = {};
  // Returns the level of a line, for a logger that does not write levels as words.
  LogLevel (*level_of)(std::string_view line) = nullptr;
};

std::span<const Format> formats();

// Returns the causes that any format finds in `output`, in the order of their lines.
Causes causes_in(const Output& output);

// The prefix of the write that ends a sanitizer's report. With `log_path` it can go to any file.
inline constexpr std::string_view kSummaryOfSanitizer = "SUMMARY: ";

// Returns the goroutines that a Go program has dumped. Each headline is a state: "chan receive".
Causes goroutines_in(const Output& output);

}  // namespace quorate::sim::endings
