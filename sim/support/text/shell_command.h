// A command that a report or a message offers to its reader, as words.
#pragma once

#include <string>
#include <vector>

namespace quorate::reports {

struct ShellCommand {
  std::vector<std::string> words = {};
  std::vector<std::string> after_dashes = {};  // a user's own command, which follows --

  // Returns this command with further options, or with all the words of `more`.
  ShellCommand with(const std::vector<std::string>& options) const;
  ShellCommand followed_by(const ShellCommand& more) const;

  // Returns all words, as a process gets them.
  std::vector<std::string> argv() const;
  // Returns one printable line, from which a shell makes the same words again.
  std::string line() const;
};

// Returns the word as a shell needs it. One with a line break or another unprintable character is
// written as $'...', which bash, zsh and POSIX.1-2024 read.
std::string printable_shell_word(const std::string& word);

// Somebody who has started build/sim/cli/quorate may have no `quorate` on the PATH, so text for
// people names the program as it was typed. JSON and XML are for other machines and keep the name.
void set_typed_program(const std::string& first_word);
// Returns the command's line for people.
std::string shown_command(const ShellCommand& command);
std::string shown_command(const std::string& line);

}  // namespace quorate::reports
