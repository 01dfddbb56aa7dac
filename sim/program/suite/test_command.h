// The command of `quorate test`, with what it gets from its caller: the variables, and a private
// copy of the project.
#pragma once

#include "sim/program/kernel/file_system.h"
#include "sim/program/suite/frameworks.h"

namespace quorate::sim::program {

struct TestCommand {
  // In the current folder. Throws ScenarioError and BadInput.
  TestCommand(Arguments words, bool is_whole);

  FileSystem disk() const;
  // Tells whether the caller's variables are the same, and nothing about their values.
  std::string fingerprint() const;
  // Writes $NAME for each value that is long enough to be recognised.
  std::string without_values(std::string text) const;

  std::string folder;
  bool has_moved = false;  // a build tool has started it, in another folder than its own caller's
  Arguments shown;         // in the commands that reports print
  TextsByName variables;
  SystemCommand command;
  const Framework* framework = nullptr;  // null: the command is one test
  bool counts_coverage = false;          // it was built by `go test -cover` ...
  std::string cover_profile;             // ... which may expect this file
};

}  // namespace quorate::sim::program
