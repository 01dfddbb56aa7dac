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
  // Of the last descendant that has failed without a parent to wait for it, as a daemon does that
  // ends before the command which has started it. 0: there is none.
  int status_of_orphan = 0;
  // Whether `crash` would show a child's signal. If not, only the exit code hints at one.
  bool sees_crashes = true;
};

}  // namespace quorate::sim::program
