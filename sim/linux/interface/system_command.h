// A command of a system: how its line is split into words, and which program it starts.
//
// No shell is involved. Each function throws ScenarioError for a command that would need one.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "sim/support/json/place.h"

namespace quorate::sim::program {

struct SystemCommand {
  std::string path;
  std::vector<std::string> words;
  std::vector<std::string> environment = {};  // NAME=VALUE
  bool is_unique = false;  // {id} was replaced by a value that is unique to one copy of the test

  bool operator==(const SystemCommand&) const = default;
};

using TextsByName = std::map<std::string, std::string>;

// Splits `line` at blanks; single or double quotes keep a word together. Unquoted shell operators
// such as `>` are an error, unless `is_request`.
std::vector<std::string> split_command(const std::string& line, const reading::Place& at,
                                       bool is_request = false);

// Finds the program that `words` start, and builds its environment from any leading NAME=VALUE
// words, `variables` and add_usual_variables(). A relative path names one of the node's `files`
// (whose keys are absolute paths), or else a file in `folder`.
SystemCommand find_command(std::vector<std::string> words, TextsByName variables,
                           const TextsByName& files, const std::filesystem::path& folder,
                           const reading::Place& at);

// Returns the path of the program `name` on the user's PATH, without links. Throws ScenarioError.
std::filesystem::path program_called(const std::string& name, const reading::Place& at);

// Reasons why a command may fail here, though it works in a shell. Each is empty if it does not
// apply.
struct ProgramHints {
  std::string on_version;  // a shell would run another version of the program
  std::string on_build;    // the command builds the program first
};
ProgramHints hints_on_program(std::vector<std::string> words);

// ---- the parts of find_command()

// Returns the folders in which programs are looked for, as a value for PATH.
std::string path_of_terminal();
// Returns the first program `name` in the folders of `path`, or an empty string.
std::string program_on(const std::string& path, const std::string& name);

// Moves the leading NAME=VALUE to `variables`.
std::vector<std::string> without_assignments(std::vector<std::string> words,
                                             TextsByName& variables);
// Adds the variables that every machine has, unless they are already set.
void add_usual_variables(TextsByName& variables);
std::vector<std::string> environment_of(const TextsByName& variables);
// Throws ScenarioError if that real file is a script that Linux can't start.
void check_script(const std::string& path, const reading::Place& at);

// ---- folders

// Adds the real folders that a node must see in order to use that file.
void add_folders_of(const std::filesystem::path& file, std::vector<std::string>& to);
// Adds `folder` and the folders that its symbolic links point to, such as a virtual environment.
void add_with_linked_folders(const std::filesystem::path& folder, std::vector<std::string>& to);

}  // namespace quorate::sim::program
