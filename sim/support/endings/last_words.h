// What the output of a process says about its end, and how far that can be trusted.
//
// A signal outranks any text. Text may name a failure only if the end of the process bears it out;
// any other text may be quoted. No text excuses an end.
#pragma once

#include <optional>
#include <string>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/final_lines.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

// Both are 0 for a process that has not ended.
struct Termination {
  int signal = 0;     // the first that has struck it, even if a handler has then made it an exit
  int exit_code = 0;  // 0 if a signal has ended it
};

// Whether the signal ends a process that has not chosen to end.
bool is_wild(int signal);
// Whether it is one by which a process ends itself, as abort() does.
bool is_abort(int signal);
// Whether the runtime that has printed the cause would then end its process in that way.
bool fits(const Cause& cause, Termination end);

struct LastWords {
  // The report that may have ended the process. It names the failure only if `is_certain`.
  std::optional<Cause> cause = {};
  bool is_certain = false;
  // It is not certain, but can't be ruled out. So it is a part of the group, beside the message.
  bool shares_group = false;
  // Without a certain cause: the message with which the process has given up. Empty if no line can
  // be trusted to be that.
  std::string message = {};
  // For a person: the cause or the message, or else the line that seems to say most. Empty without
  // output.
  std::string quote = {};
  // Each once, in the order of the output.
  Causes failed_checks = {};
  // The process has exited because of those checks, so its end is no further failure.
  bool are_checks_all = false;
  // With that: an error that follows the framework's report, as in a script that checks more.
  std::string later_error = {};
  // Of a test: its other lines that begin with "FAIL".
  std::vector<std::string> earlier_errors = {};
};

// Only LastWords::failed_checks, which is much cheaper.
Causes failed_checks_in(const Output& output);

LastWords last_words(const Output& output, Termination end, Speaker speaker);

}  // namespace quorate::sim::endings
