// The first errors that each node has printed since its start, for the report of a failed trial.
#pragma once

#include <map>
#include <string>

#include "sim/harness/run/run_event.h"
#include "sim/program/system/system.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::program {

class NodeErrors {
 public:
  void see(const RunEvent& event);
  // Returns a paragraph that ends with an empty line, or an empty string if there is no error.
  // Exceptions and panics come first, each with the user's innermost frame.
  std::string text(const System& system) const;

 private:
  struct Printed {
    endings::Lines lines;
    std::map<std::size_t, std::string> alarms;  // by their index in `lines`
  };

  static std::vector<std::string> errors_in(const Printed& printed);

  std::map<Party, Printed> nodes_;
};

}  // namespace quorate::sim::program
