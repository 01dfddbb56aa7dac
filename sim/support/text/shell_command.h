// A command line that a report or a message suggests to the user.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace quorate::reports {

// The variables that stand for secrets in a printed command.
struct ShellVariables {
  std::map<std::string, std::string> printed;  // by argument: --token="$API_TOKEN"
  std::set<std::string> names;
};

struct ShellCommand {
  std::vector<std::string> words = {};
  std::vector<std::string> after_dashes = {};  // a user's own command, which follows --
  ShellVariables variables = {};

  // Returns this command with further options, or with all the words of `more`.
  ShellCommand with(const std::vector<std::string>& options) const;
  ShellCommand followed_by(const ShellCommand& more) const;

  // Returns all words, as a process gets them.
  std::vector<std::string> argv() const;
  // Returns one printable line, from which a shell makes the same words again, if it has the
  // `variables`.
  std::string line() const;
};

// Quotes `word` for a shell, if necessary. A word with a line break or another unprintable
// character is written as $'...', which bash, zsh and POSIX.1-2024 read.
std::string printable_shell_word(const std::string& word);

// Records how the user typed the program's name, for shown_command(). A user who ran
// build/sim/cli/quorate may have no `quorate` on the PATH. JSON and XML are read on other machines,
// so they keep the name `quorate`.
void set_typed_program(const std::string& first_word);
// Returns the printable command line, with a leading `quorate` replaced by the name as typed.
std::string shown_command(const ShellCommand& command);
std::string shown_command(const std::string& line);

}  // namespace quorate::reports
