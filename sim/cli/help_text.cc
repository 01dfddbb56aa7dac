#include "sim/cli/help_text.h"

#include <sstream>

#include "sim/cli/arguments.h"
#include "sim/commands/as_typed.h"
#include "sim/commands/cli.h"

namespace quorate::cli {

namespace {

constexpr std::size_t kTyped = 26;  // columns for what is typed; its sentence follows

// "-h, --help", "--seeds TEXT", "FILE..."
std::string left_side(const Argument& argument) {
  std::string text;
  for (const std::string& name : argument.names) text += (text.empty() ? "" : ", ") + name;
  if (!argument.value.empty()) text += " " + argument.value;
  if (argument.repeats) text += "...";
  return text;
}

std::string right_side(const Argument& argument) {
  return argument.about + (argument.is_required && !argument.is_positional ? " (required)" : "");
}

// What is typed, and beside it what it means.
std::string row(const std::string& typed, const std::string& about) {
  const std::size_t columns = text_columns(STDOUT_FILENO);
  std::string line = "  " + typed;
  std::string text;
  if (line.size() + 2 > kTyped) {
    text = line + "\n";
    line.clear();
  }
  line.resize(kTyped, ' ');
  std::istringstream words(as_typed(about));
  for (std::string word; words >> word;) {
    if (line.size() > kTyped && line.size() + 1 + word.size() > columns) {
      text += line + "\n";
      line.assign(kTyped, ' ');
    }
    line += (line.size() > kTyped ? " " : "") + word;
  }
  return text + line + "\n";
}

}  // namespace

std::string HelpText::make_help(const CLI::App* command, std::string, CLI::AppFormatMode) const {
  std::string files, options, commands;
  for (const Argument& argument : arguments_of(*command))
    (argument.is_positional ? files : options) += row(left_side(argument), right_side(argument));
  for (const CLI::App* below : commands_of(*command))
    commands += row(below->get_name(), below->get_description());
  std::string text = command->get_description() + "\n\nUsage: " + usage_of(*command) + "\n";
  if (!files.empty()) text += "\n" + files;
  if (!commands.empty()) text += "\nCommands:\n" + commands;
  text += "\nOptions:\n" + options;
  const std::string footer = command->get_footer();
  if (!footer.empty()) text += "\n" + footer.substr(footer.find_first_not_of('\n')) + "\n";
  return text;
}

}  // namespace quorate::cli
