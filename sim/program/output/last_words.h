// The last lines that a command has printed, and what they say about its end.
//
// It knows how C, C++, the sanitizers, Go, Rust, Java, Python and Node report a crash.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/code_address.h"
#include "sim/json/wording.h"

namespace quorate::sim::program {

bool has_any(std::string_view line, const reading::Words& parts);

// A panic, an exception or a failed assertion.
struct Cause {
  std::string headline;
  std::vector<CodeAddress> frames = {};  // as printed with it; the innermost first
  bool is_accident = false;              // a wild access: the program has not chosen to end
  bool is_of_thread = false;             // which has ended by it, while its process may go on
  bool is_assertion = false;             // or a panic
  std::optional<int> exit_code = {};     // with which its runtime exits, if that is fixed
};

class LastWords {
 public:
  void hear(std::string_view process, std::string_view line);

  const std::deque<std::string>& lines() const { return lines_; }
  // The name of the process that has printed the last one.
  const std::string& speaker() const { return speaker_; }
  // With which the lines end.
  std::optional<Cause> cause() const;
  std::vector<Cause> causes_of_threads() const;
  // The headline of the cause; or else one of the last few lines that tells of an error; or else
  // the last line. Requires a line.
  std::string text() const;

 private:
  std::deque<std::string> lines_;
  std::string speaker_;
};

// Those that a Go program has dumped. The headline of each is its state: "chan receive".
std::vector<Cause> goroutines_in(const std::deque<std::string>& lines);

// The last few lines of all processes of a machine, for a complaint where there is no trace.
class OutputTail {
 public:
  void hear(std::string_view process, std::string_view line);
  // Each line is indented, and follows a line break.
  std::string text() const;

 private:
  std::deque<std::string> lines_;
};

// The beginning of the text, with a * for each word that has a digit.
std::string without_numbers(std::string_view text);

// What is alike in all crashes of one bug: the text without its numbers, or the signal, and the
// program's own innermost functions. Empty for C's assert(), whose line of code says all.
std::string crash_group(std::string_view text, const std::vector<CodeAddress>& frames,
                        std::size_t functions);

}  // namespace quorate::sim::program
