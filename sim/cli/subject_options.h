// The options that say what a command tests, and those that only some subjects have.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/commands/command_line.h"

namespace quorate::cli {

struct SystemArguments {
  std::string file;  // a system file or a pack; if empty, the next three describe the system
  std::string client, run;
  std::int64_t nodes = 0;
  bool calls = false, no_patch = false, isolate = false;

  bool has_mechanism_options() const { return calls || no_patch || isolate; }
};

struct TestArguments {
  bool is_whole = false, any_speed = false;
  std::string time_limit, hold, date;
  std::uint64_t memory_mib = 0;  // 0 means the default
  std::string variables;         // the hash of the environment that the sweep printed
  std::string folder;

  friend bool operator==(const TestArguments&, const TestArguments&) = default;
};

// The options that systems and tests have in common.
struct ProgramArguments {
  std::vector<std::string> without, known_assertions;
  std::string files;  // a folder for what the programs have written
  bool is_debugged = false;

  // Throws BadInput if the folder `files` is not empty.
  void check_files() const;
};

// The options that describe a command's subject. Its positional arguments may also name one.
struct SubjectOptions {
  SystemArguments system;
  TestArguments test;
  ProgramArguments programs;
  // The positional argument of add_system_argument().
  std::string further_argument;
  std::vector<std::string> after_dashes;
};

struct PackArguments {
  std::string file;
  std::vector<std::string> also;  // further variables, and files of the home folder, to pack
};

struct RealArguments {
  bool is_on = false;
  int tries = 0;
  std::string report;
  bool reports_secrets = false;

  bool is_wanted() const { return is_on || !report.empty(); }
};

// Adds --system, and the options that describe a system without a file.
void add_system_options(Command& command, SubjectOptions& to);
// Adds a hidden positional argument for a system file, to a command that otherwise takes a fixed
// number of them.
void add_system_argument(Command& command, SubjectOptions& to);
// Adds --no-patch and --isolate.
void add_mechanism_options(Command& command, SystemArguments& to);

// Adds the options that change the runs of a test.
void add_test_options(Command& command, TestArguments& to);
void add_memory_option(Command& command, TestArguments& to);
// Adds --without and --files, for a command that takes only tests.
void add_test_program_options(Command& command, ProgramArguments& to);
// Adds --variables and --in, which let a replay match the environment and folder of its sweep.
void add_surroundings_options(Command& command, TestArguments& to);

// Adds --pack and its related options, and returns --pack. `which` names the failure in the help,
// as in "the first".
Option& add_pack_options(Command& command, PackArguments& to, const std::string& which);
// Adds --tries, and returns it.
Option& add_tries_option(Command& command, RealArguments& to);

}  // namespace quorate::cli
