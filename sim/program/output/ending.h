// The ways in which a process can end by itself.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/linux/interface/exit.h"
#include "sim/support/endings/last_words.h"

namespace quorate::sim::program {

enum class Ending : std::uint8_t {
  success,           // an exit with 0
  code_one,          // an exit with 1
  other_code,        // an exit with any other code
  killed,            // by a signal that is not a crash, such as SIGTERM
  broken_pipe,       // killed by its own SIGPIPE, not a child's
  failed_assertion,  // also abort(), and a panic of its own
  memory_fault,  // a segfault or the like, even if a handler or a runtime turned it into an exit
};

enum class Owner : std::uint8_t {
  node,   // the main process of one of a node's commands
  child,  // any other process of those commands
  // The next three stand for any process of their commands. The code that has started the command
  // reads its exit code.
  client,
  action,
  check,  // `ready`, `agree` and the steps of the first start; also a child of a test
  test,   // the main process of `test`, of `finally`, or of a run of `quorate test`
};

// All that judge_end() may know about a process that has ended.
struct ProcessEnd {
  Owner owner = Owner::node;
  Ending ending = Ending::success;
  std::optional<endings::Cause> cause = {};  // as in LastWords
};

Owner owner_of(const Exit& exit);

// Shells and the JVM pass a signal on as 128 + its number, and such an exit code counts as that
// signal. But any program may exit with such a code, so it counts as a crash only if one was seen.
endings::Termination termination_of(const Exit& exit);

// `cause` counts only if it fits the exit, and can only make the ending more severe.
Ending ending_of(const Exit& exit, const std::optional<endings::Cause>& cause);

}  // namespace quorate::sim::program
