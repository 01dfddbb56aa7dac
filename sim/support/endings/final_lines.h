// Finds the last lines of a program's output that may explain its exit, and skips routine logging.
//
// These lines are never a failure's message, though the report may quote them:
// - a line whose level is below that of an error, or that says "retrying" or "ignoring";
// - a line that the program has printed before, with other lines in between;
// - a line that only says that the program ends, such as "shutting down".
//
// The message is among the last five lines of output. A node's message must be logged at error
// level, contain a word such as "cannot", "failed" or "invalid", or come from Perl's `die`. If a
// test prints no such line, its last line is the message.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

enum class Speaker : std::uint8_t {
  server,  // logs all the time, so only a line that reports an error can explain its exit
  test,    // its last line is its result
};

// Returns `line` without its timestamp and colours.
std::string plain_line(std::string_view line);
// Returns whether `line` has only blanks, '-' and '='.
bool is_blank_line(std::string_view line);

class FinalLines {
 public:
  // Ignores the lines before `begin`. `output` must outlive this object.
  FinalLines(const Output& output, std::size_t begin, Speaker speaker);

  // Returns the numbers of the lines that were found, the last first.
  const std::vector<std::size_t>& all() const { return lines_; }
  // Returns the reason for the exit, from the found lines at or after `from`: the latest error (a
  // specific one if possible), followed by the last line if that is a different one. Without an
  // error, returns the last line for a test, and "" for a server.
  std::string message(std::size_t from = 0) const;
  // Returns the last line of the whole output that is not blank, even if it is routine.
  std::string last_line() const;

 private:
  std::string shape_of(std::size_t at) const;
  // Returns the lines that recur with other lines in between, as shape_of() gives them (with
  // numbers masked). The program has survived these before, so they do not explain its exit.
  std::set<std::string> recurring_lines() const;

  const Output& output_;
  Speaker speaker_;
  std::vector<std::size_t> lines_;
};

}  // namespace quorate::sim::endings
