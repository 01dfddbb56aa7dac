// The commands of a system with the key `project`, which are lines for a shell.
//
// bash reads each line. But as in make, a line of plain words starts its program directly. That has
// the same effect, and lets the program start from a snapshot (sim/linux/scheduler/launcher.h).
#pragma once

#include <functional>
#include <string>

#include "sim/linux/interface/system_command.h"

namespace quorate::sim::program {

// What a line can refer to.
struct Terminal {
  std::string folder;              // the working folder
  TextsByName variables;           // HOME and PATH default to the caller's
  bool may_make_programs = false;  // the machine has `files` or a `setup`
  // Fills in {here} and secrets: see Placeholders::completed().
  std::function<std::string(std::string)> completed;
};

// `line` is a result of Placeholders::filled(). Throws ScenarioError if the line is empty, or
// plainly names a program that does not exist.
SystemCommand command_in(const Terminal& terminal, const std::string& line,
                         const reading::Place& at);

}  // namespace quorate::sim::program
