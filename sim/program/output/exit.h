// How a process has ended by itself, as a backend reports it.
#pragma once

#include <string>

#include "sim/program/output/command_id.h"
#include "sim/program/output/stack.h"

namespace quorate::sim::program {

struct Exit {
  CommandId command;  // that it descends from
  int status = 0;     // as wait() gives it
  std::string name;   // of its process
  // Its own, or that of a child whose signal it has passed on, as a shell does. Without a signal:
  // where it has exited with an error, if the backend knows that.
  Stack crash;
  bool is_child = false;  // otherwise the command has ended with it
  // Of a descendant whose failure an exit with 0 would hide: a daemon that has ended before the
  // command which has started it, or a server in a pipe or a script. 0: there is none.
  int hidden_status = 0;
  // Whether `crash` would show a child's signal. If not, only the exit code hints at one.
  bool sees_crashes = true;
  // Of a child of a node: the end of what this very process has printed, also to a standard error
  // that is a file or a pipe.
  std::string own_words = {};
};

}  // namespace quorate::sim::program
