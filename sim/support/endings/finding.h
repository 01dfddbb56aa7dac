// Describes a failure of the user's code: what failed, with which message, and where.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/support/endings/signature.h"
#include "sim/support/endings/source_line.h"

namespace quorate::sim::endings {

// Whose code a frame is.
enum class Origin : std::uint8_t {
  user,
  package,  // installed or fetched: a shared library of the system, a module, a crate
  library,  // a standard library, a logger or a test framework
  runtime,  // of no interest even in a printed stack, such as libc or the templates of std::
};

// One call of a stack. symbolize() makes these.
struct Frame {
  std::string function;  // "Log::at", without parameters; "libkv.so+0x1f0" if it has no name
  std::optional<reports::SourceLine> source = {};
  Origin origin = Origin::user;
  bool is_inlined = false;
  std::string label = {};  // its line in a printed stack: "Log::at(unsigned long) at log.cc:12"
};

using Frames = std::vector<Frame>;  // the innermost first

// A field that does not apply is empty. If the failure is a wrong answer to a client, all are.
struct Finding {
  // The parts of the signature that follow from the program's output and exit status.
  Signature signature = {};
  std::string message = {};  // the cause, without node and time
  std::optional<reports::SourceLine> source = {};
  Frames frames = {};
  std::set<std::string> waiting_lines = {};  // for a hang: lines_of() for the stuck threads
  std::string termination = {};              // "Aborted" or "exit code 3", if a process has ended
  bool is_native_crash = false;              // `frames` were unwound at a signal, not parsed

  // The message before its secrets were hidden, or "" if it had none. No report may show it. It
  // serves only the `match` of a known failure.
  std::string secret_message = {};
};

}  // namespace quorate::sim::endings
