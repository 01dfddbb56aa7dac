// The fields of a failure of the user's code: who has failed, with which message, and where.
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
  std::string label = {};     // its line in a printed stack: "Log::at(unsigned long) at log.cc:12"
  std::string unscoped = {};  // addr2line's unqualified name, if we have qualified `function`
};

using Frames = std::vector<Frame>;  // the innermost first

// A field that does not apply is empty, as all are for a wrong answer.
struct Finding {
  // The parts of the failure's signature that the program's output or end shows.
  Signature signature = {};
  std::string message = {};  // the cause, without node and time
  std::optional<reports::SourceLine> source = {};
  Frames frames = {};
  std::set<std::string> waiting_lines = {};  // the lines_of() the stuck threads of a hang
  std::string termination = {};              // "Aborted" or "exit code 3", if a process has ended
  bool is_native_crash = false;              // the frames are those at a signal, and not printed

  // No report may show these three, since they may have secrets. Only kept files are compared with
  // them. Each may be empty if it equals what reports show.
  std::string secret_message = {};  // the message before values were hidden in it
  // The signature, apart from its program and role, and the sentence as release 0.6.0 saw them.
  std::optional<Signature> former_signature = {};
  std::string former_sentence = {};
};

}  // namespace quorate::sim::endings
