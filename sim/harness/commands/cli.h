// What all command lines share: exit codes, interrupts, common arguments, and the terminal.
//
// An unusable folder or port, or a lack of space for the output, counts as bad input, since the
// user chose them. With --json, standard output gets one JSON object and nothing else.
#pragma once

#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/bad_input.h"

namespace quorate::cli {

inline constexpr int kFine = 0;
inline constexpr int kViolated = 1;
inline constexpr int kBadInput = 2;
// The output could not be written; an error was printed.
inline constexpr int kNotWritten = kBadInput;
inline constexpr int kOurBug = 3;
inline constexpr int kUndecided = 4;      // no violation, but no verdict either
inline constexpr int kProbesMissed = 5;   // --need-probes
inline constexpr int kInterrupted = 130;  // a shell's exit code for SIGINT

// After catch_interrupts(), Ctrl-C, SIGTERM and SIGHUP set interrupted() instead of ending the
// process. `second` says whether a further signal, more than two seconds later, ends the process at
// once or is ignored. A signal that was ignored when the process began stays ignored.
const std::atomic<bool>& interrupted();
enum class SecondInterrupt { ends_at_once, is_nothing };
void catch_interrupts(SecondInterrupt second = SecondInterrupt::ends_at_once);

// An inclusive range of seeds.
struct SeedRange {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};
// parse_seed() reads "42", the value of `option`. parse_seeds() reads a range such as "0..99", or a
// number of seeds from 0. Both throw BadInput.
std::uint64_t parse_seed(const std::string& option, const std::string& text);
SeedRange parse_seeds(const std::string& text, const std::string& option = "--seeds");
// Converts "30s", "500ms", "10m" or "2h" to microseconds. Throws BadInput, which names `option`.
std::int64_t parse_duration_us(const std::string& text, const std::string& option = "--for");

// Writes "PROGRAM: message" and a newline to standard error. run_program() sets the name.
void complain(const std::string& message);
void set_name_in_messages(const std::string& name);

int default_jobs();
bool is_terminal(int descriptor);
// Returns whether `descriptor` is a terminal, and neither NO_COLOR nor TERM=dumb is set.
bool has_colours(int descriptor);
// Returns the width to which sentences are wrapped: 80 columns, or that of a narrower terminal.
std::size_t text_columns(int descriptor);
// Overwrites the progress line on standard error, cut to the terminal's width. Does nothing unless
// standard error is a terminal that supports this.
void show_progress(const std::string& line);
void end_progress();
bool shows_progress();
int terminal_columns(int descriptor = STDERR_FILENO);
// Returns the exit code for a verdict. An interrupted command is incomplete, so scripts must not
// see it as a success.
inline int verdict_of(bool is_violated, bool is_interrupted) {
  if (is_violated) return kViolated;
  return is_interrupted ? kInterrupted : kFine;
}
// Returns `verdict`, or kNotWritten if the verdict is kFine but the report could not be written.
inline int exit_code(int verdict, bool is_written) {
  return verdict == kFine && !is_written ? kNotWritten : verdict;
}
// Writes `text` to standard output. Returns false on failure, such as a closed pipe or a full disk,
// and prints the reason to standard error unless it is a closed pipe.
bool print(const std::string& text);
// Returns whether print() has met a closed pipe. If so, the process ends by SIGPIPE after it has
// cleaned up.
bool is_output_closed();

}  // namespace quorate::cli
