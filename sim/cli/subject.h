// The subject of a command: what it tests.
//
//   options -> identify_subject() -> Subject -> load_subject() -> NodeKind -> the command
#pragma once

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "sim/cli/subject_options.h"
#include "sim/harness/run/node_kind.h"

namespace quorate::cli {

// The built-in key-value store.
struct Store {};

// Ordinary programs, as a system file or the command line describes them.
struct SystemFile {
  SystemArguments system;
  ProgramArguments programs;
};

// The user's own tests.
struct TestCommand {
  std::vector<std::string> words;
  TestArguments test;
  ProgramArguments programs;
  std::string chosen;  // for one run: the name of a test, or the file of its failure
};

// A failure with the files of its programs (sim/docs/reference/real.md). `system.file` is the
// archive.
struct Pack {
  SystemArguments system;
  ProgramArguments programs;
};

using Subject = std::variant<Store, SystemFile, TestCommand, Pack>;

// These take the subject out of the command's positional arguments, if it is among them. They throw
// BadInput, which says what is missing, or which command a file is meant for.

// For a command that works on a single run, named by `file`. Only such commands accept tests and
// packs.
Subject identify_subject(const SubjectOptions& options, std::string& file);
// For a command with any number of arguments, or with none.
Subject identify_subject(const SubjectOptions& options, std::vector<std::string>& arguments);
Subject identify_subject(const SubjectOptions& options);

// Throws BadInput if `file` belongs to another kind of subject. The message suggests the right
// command.
void check_is_for(const Subject& subject, const std::string& file);

// Throws BadInput, ScenarioError and CannotRun.
std::unique_ptr<sim::NodeKind> load_subject(const Subject& subject);

// For builds that can't run programs: throws a CannotRun that says so.
[[noreturn]] int refuse_programs();

}  // namespace quorate::cli
