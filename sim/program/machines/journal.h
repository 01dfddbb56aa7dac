// What the test tells a backend about its own progress: for the trace, and so that a real run can
// follow a simulated one.
#pragma once

#include <string>

#include "sim/harness/workload/request.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

// How a client's try of a request has ended. An `abandoned` try has had no answer.
enum class TryEnd : std::uint8_t { succeeded, failed, abandoned };

// The default functions record nothing.
class Journal {
 public:
  virtual ~Journal() = default;

  // Adds a line to the trace, if the run is traced.
  virtual void note(Party /*machine*/, const std::string& /*text*/) {}
  // Adds a line that the short report of a failure may show, too: a process has ended, or a request
  // or action has failed.
  virtual void note_outcome(Party /*machine*/, const std::string& /*text*/) {}
  // Adds a line that counts as a fault: the operator stops a node, or repeats an action.
  virtual void note_intervention(NodeId /*node*/, const std::string& /*text*/) {}
  // Adds a line about the end of a command: with note_outcome() if it failed, else with note().
  void note_result(Party machine, const std::string& text, bool has_succeeded) {
    has_succeeded ? note(machine, text) : note_outcome(machine, text);
  }
  // A client is about to try a request, or that try has ended.
  virtual void note_try(Party /*client*/, const Request& /*request*/) {}
  virtual void note_end(Party /*client*/, TryEnd /*end*/) {}
  // Precedes note_end() if the try was answered. The strings are the fields of its Reply.
  virtual void note_answer(Party /*client*/, const std::string& /*literal*/,
                           const std::string& /*text*/) {}
  // The quiet period at the end of the run begins.
  virtual void note_idling() {}
};

}  // namespace quorate::sim::program
