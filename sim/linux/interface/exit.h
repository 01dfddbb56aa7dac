// How a process has ended by itself, as a backend reports it.
#pragma once

#include <string>

#include "sim/linux/interface/command_id.h"
#include "sim/linux/interface/stack.h"

namespace quorate::sim::program {

struct Exit {
  // A descendant whose failure an exit with 0 would hide: a daemon that has ended before the
  // command which has started it, or a server in a pipe or a script.
  struct Hidden {
    int status = 0;  // 0: there is none
    std::string name;
  };

  // If `status` is 0, replaces `status` and `name` by those of the hidden failure, if there is one.
  void uncover() {
    if (status != 0 || hidden.status == 0) return;
    status = hidden.status;
    name = hidden.name;
  }

  CommandId command;  // the command that the process descends from
  int status = 0;     // as wait() gives it
  std::string name;   // the name of the process
  // The stack of the process at its crash, or that of a child whose signal it has passed on, as a
  // shell does. Without a signal, the stack at its exit with an error, if the backend knows it.
  Stack crash;
  bool is_child = false;  // false: the whole command has ended with this process
  Hidden hidden = {};
  // Whether `crash` would show a child's signal. If not, only the exit code hints at one.
  bool sees_crashes = true;
  // For a process of a node: the end of this process's own output, including a standard error that
  // is redirected to a file or a pipe. For the command's main process, it begins only at the first
  // write to such a redirected stream.
  std::string own_words = {};
};

}  // namespace quorate::sim::program
