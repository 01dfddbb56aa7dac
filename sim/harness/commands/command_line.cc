#include "sim/harness/commands/command_line.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <exception>
#include <new>

#include "core/base/config/config.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/command_parser.h"
#include "sim/harness/commands/help_text.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

using sim::reading::did_you_mean;
using sim::reading::in_quotes;

// A process that starts with standard input, output or error closed would give that number to the
// first file that it opens, and write its messages into a log. So the numbers are occupied, in the
// wrong direction: reading or writing them still fails, as the caller intended.
void hold_standard_descriptors() {
  for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; ++fd)
    if (::fcntl(fd, F_GETFD) < 0 &&
        ::open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY) != fd)
      ::_exit(kBadInput);
}

// CLI11 would say that a command is missing, and not which word it does not know.
void check_is_command(const Program& program, const std::string& word) {
  sim::reading::Words names;
  for (const Command& command : program.commands) names.push_back(command.name);
  if (!std::ranges::contains(names, word))
    throw BadInput("there is no command " + in_quotes(word) + did_you_mean(word, names) +
                   " (commands: " + sim::reading::joined(names) + ")");
}

// An argument may be missing because an option was misspelt, so an unknown option is named first.
std::string why_refused(const Parsed& parsed, const Command* command) {
  sim::reading::Words known{"--help", "--help-all"};
  if (command == nullptr)
    known.emplace_back("--version");
  else
    for (const Option& option : command->options)
      if (!option.is_positional() && !option.is_hidden) known.push_back(option.name);
  for (const std::string& word : parsed.left_over) {
    if (!word.starts_with('-')) continue;
    const std::string name = word.substr(0, word.find('='));
    return "there is no option " + in_quotes(name) + did_you_mean(name, known);
  }
  if (command == nullptr || parsed.left_over.empty()) return parsed.error;
  // A wildcard may have given hundreds of them.
  return "the argument " + in_quotes(parsed.left_over.front()) + " is not expected" +
         (command->on_extra_argument.empty() ? "" : ". " + command->on_extra_argument);
}

bool is_for_default_command(const std::vector<std::string>& words) {
  if (words.empty()) return true;
  const std::string& first = words.front();
  return first.starts_with('-') && first != "-h" && first != "--help" && first != "--help-all" &&
         first != "--version";
}

int refuse_usage(const Program& program, const Command* command, const std::string& why) {
  reports::ShellCommand help{{program.name}};
  if (command != nullptr) help.words.push_back(command->name);
  complain((command ? command->name + ": " : "") + why + "\nSee '" +
           shown_command(help.with({"--help"})) + "'.");
  return kBadInput;
}

int run_action(const Program& program, const Command& command) try {
  return command.action();
} catch (const UsageError& error) {
  return refuse_usage(program, &command, error.what());
}

int parse_and_run(const Program& program, std::vector<std::string> words) {
  if (!words.empty() && words.front() == "help") {
    std::erase(words, "help");
    words.emplace_back("--help");
  }
  if (!program.default_command.empty() && is_for_default_command(words))
    words.insert(words.begin(), program.default_command);
  if (words.empty()) {
    print(help_of(program));
    return kBadInput;  // a script whose command is an unset variable must not pass
  }
  const bool names_command = !words.front().starts_with('-');
  if (names_command) check_is_command(program, words.front());
  const Parsed parsed = parse_command_line(program, words);
  switch (parsed.outcome) {
    case Parsed::Outcome::run: return run_action(program, *parsed.command);
    case Parsed::Outcome::version: return exit_code(kFine, print(QUORATE_VERSION "\n"));
    case Parsed::Outcome::help:
      return exit_code(
          kFine, print(parsed.command ? help_of(program, *parsed.command) : help_of(program)));
    case Parsed::Outcome::help_all:
      return exit_code(kFine, print(parsed.command ? full_help_of(program, *parsed.command)
                                                   : full_help_of(program)));
    case Parsed::Outcome::refused: break;
  }
  const Command* const command = names_command ? parsed.command : nullptr;
  return refuse_usage(program, command, why_refused(parsed, command));
}

int run_and_complain(const Program& program, int argc, char** argv) {
  try {
    return parse_and_run(program, {argv + std::min(argc, 1), argv + argc});
  } catch (const sim::ScenarioError& error) {
    complain(error.what());
  } catch (const BadInput& error) {
    complain(error.what());
  } catch (const sim::FaultySystem& error) {
    complain(error.what());
  } catch (const sim::CannotRun& error) {
    complain(std::string("no verdict: ") + error.what());
    return kUndecided;
  } catch (const std::bad_alloc&) {
    complain("there is not enough memory for this");
  } catch (const std::exception& error) {
    complain(std::string("a bug in quorate itself: ") + error.what());
    return kOurBug;
  }
  return kBadInput;
}

}  // namespace

Option& Command::add(const std::string& option, Option::Target target,
                     const std::string& option_help) {
  const std::size_t space = option.find(' ');
  return options.emplace_back(Option{option.substr(0, space), target, option_help,
                                     space == option.npos ? "" : option.substr(space + 1),
                                     open_group});
}

Command& Program::add(const std::string& command, const std::string& command_help) {
  return commands.emplace_back(Command{command, command_help, open_group});
}

int run_program(const Program& program, int argc, char** argv) {
  hold_standard_descriptors();
  set_name_in_messages(program.name);
  std::signal(SIGPIPE, SIG_IGN);  // a command must be able to clean up
  const int code = run_and_complain(program, argc, argv);
  if (code != kNotWritten || !is_output_closed()) return code;
  std::signal(SIGPIPE, SIG_DFL);
  std::raise(SIGPIPE);
  return 128 + SIGPIPE;  // the parent process has blocked the signal
}

}  // namespace quorate::cli
