// Builds the commands, and maps what goes wrong to exit codes.
#include "sim/cli/run.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <exception>
#include <iostream>
#include <memory>
#include <new>
#include <optional>
#include <sstream>
#include <utility>

#include "sim/cli/commands.h"
#include "sim/cli/help_text.h"
#include "sim/commands/as_typed.h"
#include "sim/commands/cli.h"
#include "sim/json/scenario_error.h"
#include "sim/json/wording.h"

namespace quorate::cli {

namespace {

// Started with standard input, output or error closed, a process would give that number to the
// first file that it opens, and write its messages into a log. So the numbers are taken; the wrong
// way round, as whoever asked for a closed one shall not hear that all was read or written.
void hold_standard_descriptors() {
  for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; ++fd)
    if (::fcntl(fd, F_GETFD) < 0 &&
        ::open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY) != fd)
      ::_exit(kBadInput);
}

// The first option that was typed and that there is not, with what was perhaps meant; or nothing.
std::string unknown_option(const CLI::App& app) {
  std::vector<std::string> options;
  for (const CLI::Option* option : app.get_options())
    for (const std::string& name : option->get_lnames()) options.push_back("--" + name);
  const std::vector<std::string_view> known(options.begin(), options.end());
  for (const std::string& typed : app.remaining()) {
    if (!typed.starts_with('-')) continue;
    const std::string name = typed.substr(0, typed.find('='));
    return "there is no option " + sim::reading::in_quotes(name) +
           sim::reading::did_you_mean(name, known);
  }
  return {};
}

// What is missing may be so because an option was misspelt, which therefore is said first.
int complain(const CLI::App& app, const CLI::App* command, const CLI::ParseError& error) {
  const std::string unknown = unknown_option(command == nullptr ? app : *command);
  const std::string name = command == nullptr ? "" : command->get_name();
  const std::string command_line = name.empty() ? "quorate" : "quorate " + name;
  std::cerr << "quorate: " << name << (name.empty() ? "" : ": ")
            << (unknown.empty() ? error.what() : unknown)
            << as_typed("\nSee '" + command_line + " --help'.\n");
  return kBadInput;
}

int run_command(int argc, char** argv) {
  CLI::App app{
      "A replicated key-value store, and a simulator that tests it: thousands of runs\n"
      "per second, each with other delays, crashes and damage, and all repeatable."};
  app.name("quorate");
  app.require_subcommand(1);
  app.set_version_flag("--version", QUORATE_VERSION);
  app.formatter(std::make_shared<HelpText>());
  const std::pair<const char*, Command> commands[] = {
      {"replay", add_replay(app)},     {"sweep", add_sweep(app)}, {"shrink", add_shrink(app)},
      {"explore", add_explore(app)},   {"check", add_check(app)}, {"demo", add_demo(app)},
      {"mistakes", add_mistakes(app)}, {"bench", add_bench(app)}, {"node", add_node(app)},
      {"stress", add_stress(app)},     {"manual", add_manual(app)},
      {"scenarios", add_scenarios(app)}, {"merge", add_merge(app)}, {"checks", add_checks(app)}};
  // Only now, or each command would have it, too.
  app.footer(
      "To begin:\n"
      "  quorate scenarios                     what can be played\n"
      "  quorate replay five_records --trace   one run, event by event\n"
      "  quorate sweep general_swarm           a thousand runs with random faults");
  // CLI11 would say that a command is missing, and not which one it doesn't know.
  if (argc > 1 && argv[1][0] != '-') {
    std::vector<std::string_view> names;
    for (const auto& command : commands) names.emplace_back(command.first);
    if (std::find(names.begin(), names.end(), argv[1]) == names.end())
      throw BadInput("there is no command " + sim::reading::in_quotes(argv[1]) +
                     sim::reading::did_you_mean(argv[1], names) +
                     " (commands: " + sim::reading::joined(names) + ")");
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) {  // --help, --version
      std::ostringstream out;
      app.exit(error, out, std::cerr);
      return exit_code(kFine, print(as_typed(out.str())));
    }
    const bool has_command = argc > 1 && argv[1][0] != '-';
    return complain(app, has_command ? app.get_subcommand(argv[1]) : nullptr, error);
  }
  for (const auto& [name, command] : commands) {
    if (!app.got_subcommand(name)) continue;
    refuse_empty_words(*app.get_subcommand(name));
    return command();
  }
  return kBadInput;
}

}  // namespace

namespace {

int run_and_complain(int argc, char** argv) {
  try {
    return run_command(argc, argv);
  } catch (const sim::ScenarioError& error) {
    std::cerr << "quorate: " << as_typed(error.what()) << '\n';
    return kBadInput;
  } catch (const BadInput& error) {
    std::cerr << "quorate: " << as_typed(error.what()) << '\n';
    return kBadInput;
  } catch (const std::bad_alloc&) {
    std::cerr << "quorate: there is not enough memory for this\n";
    return kBadInput;
  } catch (const std::exception& error) {
    std::cerr << "quorate: a bug in quorate itself: " << error.what() << '\n';
    return kOurBug;
  }
}

}  // namespace

int run(int argc, char** argv) {
  hold_standard_descriptors();
  if (argc > 0) set_program(argv[0]);
  std::signal(SIGPIPE, SIG_IGN);  // a command has more to do at its end than to die
  const int code = run_and_complain(argc, argv);
  if (code != kNotWritten || !is_output_closed()) return code;
  std::signal(SIGPIPE, SIG_DFL);
  std::raise(SIGPIPE);
  return 128 + SIGPIPE;  // whoever started us has it blocked
}

}  // namespace quorate::cli
