// What the output of a process says about why it ended, and how far that can be trusted.
//
// A signal outranks any text. Text identifies a failure only if it is consistent with how the
// process ended; any other text is at most quoted. No text turns a failure into a success.
//
// A printed panic, exception or failed assertion is ignored if the program clearly kept running
// afterwards. If a signal has ended the program, the headline is that signal, unless a message
// explains it, as a failed assert() explains an abort.
#pragma once

#include <optional>
#include <string>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/final_lines.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

// Both are 0 for a process that has not ended.
struct Termination {
  int signal = 0;     // the first signal, even if a handler then turned it into an exit
  int exit_code = 0;  // 0 if a signal has ended the process
};

// Returns whether `signal` means an involuntary crash: SIGSEGV, SIGBUS, SIGFPE or SIGPIPE.
bool is_wild(int signal);
// Whether `signal` is one by which a process ends itself, as abort() does.
bool is_abort(int signal);
// Whether `end` is how the runtime that printed `cause` would then end its process.
bool fits(const Cause& cause, Termination end);

struct LastWords {
  // The report that may have ended the process. It names the failure only if `is_certain`.
  std::optional<Cause> cause = {};
  bool is_certain = false;
  // `cause` is not certain, but can't be ruled out. So the signature uses both it and `message`.
  bool shares_group = false;
  // If no cause is certain: the error message with which the process exited or aborted. Empty if no
  // line can be trusted to be that message.
  std::string message = {};
  // The text to show the user: the cause or the message, or else the most informative line. Empty
  // if there is no output.
  std::string quote = {};
  // The failed checks without duplicates, in the order of the output.
  Causes failed_checks = {};
  // The process has exited because of `failed_checks`, so its end is not a further failure.
  bool are_checks_all = false;
  // With `are_checks_all`: an error after the framework's report, as from a script that checks
  // more.
  std::string later_error = {};
  // For a test: its other lines that begin with "FAIL".
  std::vector<std::string> earlier_errors = {};
};

// Returns only LastWords::failed_checks. This is much cheaper than last_words().
Causes failed_checks_in(const Output& output);

LastWords last_words(const Output& output, Termination end, Speaker speaker);

}  // namespace quorate::sim::endings
