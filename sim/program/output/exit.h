// How a process has ended by itself.
#pragma once

#include <string>

#include "sim/program/output/stack.h"

namespace quorate::sim::program {

struct Exit {
  static constexpr int kAction = 1000;  // and above
  static constexpr int kTest = -2;      // or `finally`
  static constexpr int kAgree = -3;     // and below

  // On a node's machine: whether it is one of the commands that make up the node.
  static bool is_of_node(int command) { return command >= 0 && command < kAction; }

  int command = 0;   // its place among the machine's commands, or one of those
  int status = 0;    // as wait() gives it
  std::string name;  // of its process
  Stack crash;       // its own, or that of a child whose signal it has passed on, as a shell does
  bool is_child = false;  // otherwise the command has ended with it
};

}  // namespace quorate::sim::program
