#include "sim/support/text/shell_command.h"

#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

constexpr std::string_view kOwnProgram = "quorate";

std::string& typed_program() {
  static std::string typed(kOwnProgram);
  return typed;
}

}  // namespace

ShellCommand ShellCommand::with(const std::vector<std::string>& options) const {
  ShellCommand longer = *this;
  longer.words.insert(longer.words.end(), options.begin(), options.end());
  return longer;
}

ShellCommand ShellCommand::followed_by(const ShellCommand& more) const {
  return {with(more.words).words, more.after_dashes, more.variables};
}

std::vector<std::string> ShellCommand::argv() const {
  return after_dashes.empty() ? words : with({"--"}).with(after_dashes).words;
}

std::string ShellCommand::line() const {
  std::string text;
  for (const std::string& word : argv()) {
    const auto hidden = variables.printed.find(word);
    text += (text.empty() ? "" : " ") +
            (hidden == variables.printed.end() ? printable_shell_word(word) : hidden->second);
  }
  return text;
}

std::string printable_shell_word(const std::string& word) {
  if (printable(word) == word) return shell_word(word);
  std::string quoted = "$'";
  for (const char one : word) {
    if (one == '\n')
      quoted += "\\n";
    else if (one < ' ' || one > '~' || one == '\'' || one == '\\')
      quoted += "\\x" + hex16(static_cast<unsigned char>(one)).substr(14);
    else
      quoted += one;
  }
  return quoted + '\'';
}

void set_typed_program(const std::string& first_word) {
  const bool is_on_path = !first_word.contains('/');
  typed_program() = is_on_path ? kOwnProgram : first_word;
}

std::string shown_command(const ShellCommand& command) { return shown_command(command.line()); }

std::string shown_command(const std::string& line) {
  if (line.substr(0, line.find(' ')) != kOwnProgram) return printable(line);
  return printable_shell_word(typed_program()) + printable(line.substr(kOwnProgram.size()));
}

}  // namespace quorate::reports
