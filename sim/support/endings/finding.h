// The fields of a failure of the user's code: who has failed, with which message, and where.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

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

// A field that does not apply is empty, as all are for a wrong answer.
struct Finding {
  std::string role = {};     // "db", "finally" or "ready on db"; under `quorate test`, the test
  std::string message = {};  // the cause, without node and time
  std::optional<reports::SourceLine> source = {};
  Frames frames = {};
  std::vector<std::string> functions = {};  // own_functions() of the frames, if they name its group
  bool is_native_crash = false;             // the frames are those at a signal, and not printed

  // No report may show these three, since they may have secrets. Only kept files are compared with
  // them. Each may be empty if it equals the text that reports show.
  std::string secret_message = {};  // the message before values were hidden in it
  std::string former_group = {};    // the failure's group and sentence as release 0.6.0 kept them
  std::string former_sentence = {};
};

}  // namespace quorate::sim::endings
