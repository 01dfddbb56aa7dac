// The exit or crash of a process, as a backend reports it.
#pragma once

#include <string>

#include "sim/linux/interface/command_id.h"
#include "sim/linux/interface/stack.h"

namespace quorate::sim::program {

struct Exit {
  // A descendant whose failure the command's exit code 0 would hide: a daemon that ended before the
  // command that started it, or a server in a pipeline or a script.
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
  // The stack at the crash of the process, or of a child whose signal the process passed on, as a
  // shell does. For an exit with an error, the stack at that exit, if the backend knows it.
  Stack crash;
  bool is_child = false;  // false: the whole command has ended with this process
  Hidden hidden = {};
  // Whether the backend reports a child's crash in `crash`. If not, only the exit code hints at it.
  bool sees_crashes = true;
  // For a process of a node: the end of this process's own output, including a standard error that
  // is redirected to a file or a pipe. For the command's main process, it begins only at the first
  // write to such a redirected stream.
  std::string own_words = {};
};

}  // namespace quorate::sim::program
