#include "sim/harness/commands/help_text.h"

#include <algorithm>
#include <cctype>
#include <sstream>

#include "sim/harness/commands/cli.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

constexpr std::size_t kTyped = 26;  // columns for what is typed; its sentence follows

// Puts the note into the parentheses that end the sentence, if there are any.
void add_note(std::string& sentence, const std::string& note) {
  if (note.empty()) return;
  if (sentence.ends_with(')'))
    sentence.insert(sentence.size() - 1, "; " + note);
  else
    sentence += " (" + note + ")";
}

// An upper limit that only guards against overflow tells the reader nothing.
std::string range_text(const Option::Range& range) {
  constexpr double kAsGoodAsNoLimit = 1e6;
  std::ostringstream text;
  if (range.most < kAsGoodAsNoLimit)
    text << range.least << " to " << range.most;
  else if (range.least > 1)
    text << "at least " << range.least;
  return text.str();
}

std::string default_value_name(const Option& option) {
  if (!std::holds_alternative<std::string*>(option.target) &&
      !std::holds_alternative<std::vector<std::string>*>(option.target))
    return "N";
  std::string name = option.name.substr(option.name.find_first_not_of('-'));
  for (char& letter : name) letter = static_cast<char>(std::toupper(letter));
  return name;
}

Option as_shown(Option option) {
  if (option.range) add_note(option.help, range_text(*option.range));
  for (const std::string& other : option.needed) add_note(option.help, "needs " + other);
  if (option.value_name.empty() && !option.is_flag() && !option.is_positional())
    option.value_name = default_value_name(option);
  return option;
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
  std::istringstream words(about);
  for (std::string word; words >> word;) {
    if (line.size() > kTyped && line.size() + 1 + word.size() > columns) {
      text += line + "\n";
      line.assign(kTyped, ' ');
    }
    line += (line.size() > kTyped ? " " : "") + word;
  }
  return text + line + "\n";
}

// Rows under headings, which stand in the order of their first use.
class HelpGroups {
 public:
  void add(const std::string& heading, const std::string& rows) {
    auto group = std::ranges::find(groups_, heading, &Group::heading);
    if (group == groups_.end()) group = groups_.insert(group, {heading, {}});
    group->rows += rows;
  }

  std::string text() const {
    std::string all;
    for (const auto& [heading, rows] : groups_) all += '\n' + heading + ":\n" + rows;
    return all;
  }

 private:
  struct Group {
    std::string heading, rows;
  };
  std::vector<Group> groups_;
};

std::string typed_name(const Program& program) {
  return shown_command(reports::ShellCommand{{program.name}});
}

std::string paragraph(const std::string& text) { return text.empty() ? "" : "\n" + text + "\n"; }

std::string help_with(const Program& program, const Command& command,
                      const std::vector<Option>& options) {
  std::string positional;
  HelpGroups groups;
  for (const Option& option : options) {
    const std::string typed = option.name + (option.value_name.empty() ? "" : " ") +
                              option.value_name + (option.repeats() ? "..." : "");
    if (option.is_positional())
      positional += row(typed, option.help);
    else
      groups.add(option.group, row(typed, option.help + (option.is_required ? " (required)" : "")));
  }
  for (const std::string& example : command.short_help.examples)
    groups.add("Examples", "  " + typed_name(program) + ' ' + command.name + ' ' + example + '\n');
  return reports::wrapped(command.help, 0, text_columns(STDOUT_FILENO)) +
         "\nUsage: " + typed_name(program) + ' ' + usage_of(command) + '\n' +
         (positional.empty() ? "" : "\n") + positional + groups.text() + paragraph(command.footer);
}

}  // namespace

std::vector<Option> shown_options(const Command& command) {
  std::vector<Option> shown;
  for (const Option& option : command.options)
    if (!option.is_hidden) shown.push_back(as_shown(option));
  return shown;
}

std::string usage_of(const Command& command) {
  std::string usage = command.name + " [OPTIONS]";
  for (const Option& option : command.options) {
    if (!option.is_positional() || option.is_hidden) continue;
    const std::string word = option.name + (option.repeats() ? "..." : "");
    usage += option.is_required ? " " + word : " [" + word + "]";
  }
  return usage;
}

std::string help_of(const Program& program) {
  HelpGroups groups;
  for (const Command& command : program.commands) {
    const bool is_default = command.name == program.default_command;
    groups.add(command.group_name,
               row(command.name, command.help + (is_default ? " (the default command)" : "")));
  }
  groups.add("Options", row("-h, --help", kHelpOptionHelp) + row("--help-all", kHelpAllOptionHelp) +
                            row("--version", "print the version"));
  for (const std::string& example : program.examples)
    groups.add("To begin", "  " + typed_name(program) + ' ' + example + '\n');
  return program.help + "\n\nUsage: " + program.name + " [OPTIONS] " +
         (program.default_command.empty() ? "COMMAND" : "[COMMAND]") + '\n' + groups.text();
}

std::string help_of(const Program& program, const Command& command) {
  const std::vector<std::string>& everyday = command.short_help.options;
  std::vector<Option> options = shown_options(command);
  const std::size_t omitted = std::erase_if(options, [&](const Option& option) {
    return !everyday.empty() && !option.is_positional() &&
           !std::ranges::contains(everyday, option.name);
  });
  if (omitted > 0) {
    options.push_back({"--help-all", {}, "show " + reports::counted(omitted, "more option")});
    for (Option& option : options) option.group = "Options";
  }
  return help_with(program, command, options);
}

std::string full_help_of(const Program& program) {
  std::string text = help_of(program);
  for (const Command& command : program.commands) text += "\n\n" + full_help_of(program, command);
  return text;
}

std::string full_help_of(const Program& program, const Command& command) {
  return help_with(program, command, shown_options(command));
}

}  // namespace quorate::cli
