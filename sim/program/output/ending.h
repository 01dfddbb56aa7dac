// The ways in which a process can end by itself.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/program/output/exit.h"
#include "sim/program/output/last_words.h"

namespace quorate::sim::program {

enum class Ending : std::uint8_t {
  success,           // an exit with 0
  code_one,          // with 1
  other_code,        // with any other
  killed,            // by a signal that is no crash, such as SIGTERM
  broken_pipe,       // by SIGPIPE
  failed_assertion,  // also abort(), and a panic of its own
  accident,          // a segfault or the like, even if a handler or a runtime has made it an exit
};

// `cause`: with which its output ends. It counts only if it fits the exit.
Ending ending_of(const Exit& exit, const std::optional<Cause>& cause);

// Whether the signal ends a process that has not chosen to end.
bool is_wild(int signal);

}  // namespace quorate::sim::program
