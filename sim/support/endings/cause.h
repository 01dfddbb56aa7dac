// A failure that a program has reported in its output: a panic, an exception, a failed check.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/support/endings/code_address.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

// How sure it is, from the text alone, that a report explains the failure. last_words() also
// considers the exit code and the signal.
enum class Certainty : std::uint8_t {
  possible,  // a line of a log may look the same
  likely,    // a real report, but the process may have survived the failure
  certain,   // no process survives such a failure; or a failed check has failed its test
};

inline constexpr int kAnyExitCode = -1;

struct Cause {
  enum class Kind : std::uint8_t {
    error,         // such as an exception
    assertion,     // or a panic
    memory_fault,  // an involuntary crash, such as a segmentation fault
    failed_check,  // does not end the process by itself
  };

  Kind kind = Kind::error;
  Certainty certainty = Certainty::likely;
  std::string headline = {};
  // "KeyError", or "panic"; empty if only the headline tells what has failed.
  std::string type = {};
  std::vector<CodeAddress> frames = {};  // the printed stack, innermost frame first
  std::string origin = {};  // for chained exceptions: the type of the first, if it differs
  bool is_hang = false;     // the runtime has ended a deadlock, or a test that takes too long
  // The number of innermost `frames` that were called while a panic of Go unwound the others.
  std::size_t handler_frames = 0;

  // These four are set for failed checks and assertions.
  std::string source = {};   // "src/log.cc:12"; a failed check's headline begins with it
  std::string message = {};  // without the source, and without lines that a log may have added
  std::string test = {};     // "TestParts/b"
  bool quotes_code = false;  // the message is the condition, without any value of this run

  bool is_precondition = false;  // of a contract: the source is not where the mistake is

  // These three say how a process would end after this report.
  std::optional<int> exit_code = {};  // nothing: the report does not lead to an exit by itself
  bool may_abort = false;
  bool is_of_thread = false;  // the failure has ended a thread, and the process may continue

  // These three are line numbers in the output, from 0.
  std::size_t line = 0;
  std::size_t end = 0;                      // the first line after the report
  std::optional<std::size_t> summary = {};  // where a failed check's framework sums up its tests

  // Returns whether the report has a stack, but looks like the log of a program that still runs.
  bool is_logged() const { return certainty == Certainty::possible && !frames.empty(); }
  // The source without its folder: "log.cc:12".
  std::string place() const { return without_folder(source); }
};

using Causes = std::vector<Cause>;

}  // namespace quorate::sim::endings
