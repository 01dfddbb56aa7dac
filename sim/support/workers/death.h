// The death of a worker process in the middle of a run, and its description for reports.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/finding.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim {

struct Death {
  enum class Cause : std::uint8_t {
    signal,   // abort(), assert(), a crash
    exit,     // exit(), or a sanitizer that has reported
    endless,  // the run used up its CPU time at one virtual instant
    slow,     // the run advanced, but used up the CPU time for a whole run
    asleep,   // the run waited for something in the real world
    refused,  // a replica made a forbidden call: see place.refused
  };

  Cause cause = Cause::signal;
  int code = 0;               // the signal or the exit code
  std::int64_t after_ms = 0;  // for endless, slow and asleep: the limit that was exceeded
  CallSite place;
  std::string last_words;          // see last_words()
  std::vector<CodeAddress> stack;  // at a fatal signal; needs WorkerSettings::records_stacks

  bool is_timeout() const {
    return cause == Cause::endless || cause == Cause::slow || cause == Cause::asleep;
  }
};

// In one line: "node-1 in on_timer() at 5.000 ms: log.cc:12: ... Assertion `n > 0' failed."
std::string words(const Death& death);
// The same without the place.
std::string cause_words(const Death& death);

// Returns what the worker's output says about its death: an assertion, a sanitizer's summary, or a
// final error message. Sweeps group failures by the result, so in doubt it is empty.
std::string last_words(const Death& death, std::string_view output);

// Returns the Finding for a death by a signal, an exit or a real wait. Its frames are the user's:
// from a stack in the worker's `output`, such as a sanitizer's, or else from Death::stack.
endings::Finding finding_of(const Death& death, std::string_view output);

// Returns the errors that a worker printed and may have survived: undefined behaviour, or a failed
// EXPECT or CHECK of a test framework. Omits those without a source location.
endings::Causes complaints(std::string_view output);

}  // namespace quorate::sim
