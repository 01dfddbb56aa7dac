// quorate run [--seed N] -- COMMAND
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <iostream>

#include "core/base/config/config.h"
#include "reports/text/differences_text.h"
#include "sim/cli/commands.h"
#include "sim/cli/file_type.h"
#include "sim/cli/test_runs.h"
#include "sim/harness/commands/cli.h"
#include "sim/linux/interface/system_command.h"
#include "sim/suite/lone_command.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/cli/test_subject.h"
#endif

namespace quorate::cli {

namespace {

struct RunRequest {
  TestCommand subject;  // any command, unless a test is chosen
  std::string seed;
  PackArguments pack;
};

#if QUORATE_RUNS_PROGRAMS

// In pieces of one size, so that the run does not depend on how they arrive; or a line as typed.
std::string read_input() {
  std::string piece(std::size_t{1} << 16, '\0');
  std::size_t size = 0;
  while (size < piece.size() && (size == 0 || !is_terminal(STDIN_FILENO))) {
    const ssize_t count = ::read(STDIN_FILENO, &piece[size], piece.size() - size);
    if (count == 0 || (count < 0 && errno != EINTR)) break;
    if (count > 0) size += static_cast<std::size_t>(count);
  }
  return piece.substr(0, size);
}

int run_lone(const RunRequest& given) {
  const std::uint64_t memory_mib = given.subject.test.memory_mib;
  struct stat input {};
  const sim::program::LoneResult result = sim::program::run_alone(
      {.words = given.subject.words,
       .folder = std::filesystem::current_path(),
       .seed = given.seed.empty() ? 1 : parse_seed("--seed", given.seed),
       .memory_mib = memory_mib != 0 ? memory_mib : sim::program::LoneCommand().memory_mib,
       .read = read_input,
       .is_input_at_hand = ::fstat(STDIN_FILENO, &input) == 0 && S_ISREG(input.st_mode),
       .write = [](int descriptor, std::string_view bytes) {
         if (descriptor == STDOUT_FILENO) return print(std::string(bytes));
         return std::fwrite(bytes.data(), 1, bytes.size(), stderr) == bytes.size();
       }});
  std::cerr << reports::differences_text(result.differences, /*needs_faults=*/false);
  const sim::program::ProgramHints hints = sim::program::hints_on_program(given.subject.words);
  for (const std::string& hint : {hints.on_version, hints.on_build})
    if (result.status != 0 && !hint.empty()) complain(reports::printable(hint));
  if (WIFEXITED(result.status)) return WEXITSTATUS(result.status);
  const int signal = WTERMSIG(result.status);
  if (signal != SIGPIPE)
    complain("the command was ended by signal " + std::to_string(signal) + " (" +
             ::strsignal(signal) + ')');
  return 128 + signal;
}

// "Run" is what many would call the replay of a scenario.
void check_is_not_json(const std::string& word) {
  std::error_code none;
  if (!word.ends_with(".json") || !std::filesystem::is_regular_file(word, none)) return;
  const FileType type = type_of_file(word);
  if (type == FileType::executable) return;
  const char* const command = type == FileType::system ? "sweep" : "replay";
  throw BadInput("run: " + reports::printable(word) +
                 " is not a program. To run what it describes:\n  " +
                 shown_command(reports::ShellCommand{{"quorate", command, word}}));
}

int run_lone_or_test(const RunRequest& request) {
  const TestCommand& subject = request.subject;
  if (subject.words.empty()) throw BadInput("run: a command must follow --");
  check_is_not_json(subject.words.front());
  if (subject.chosen.empty()) return run_lone(request);
  RunArguments run;
  run.file = subject.chosen;
  run.seed = request.seed;
  return request.pack.file.empty() ? run_one_test(subject, run)
                                   : pack_test(subject, run, request.pack);
}

#else

int run_lone_or_test(const RunRequest& /*request*/) { return refuse_programs(); }

#endif

}  // namespace

void add_run(Program& program) {
  Command& command = program.add("run", "Run one command on one simulated machine");
  auto& request = command.calls<RunRequest>(run_lone_or_test);
  TestCommand& subject = request.subject;
  command.after_dashes = &subject.words;
  command.add("COMMAND", &subject.words, "the program and its arguments, after --");
  command.group("Run");
  command.add("--seed N", &request.seed,
              "the seed that decides its random numbers and the order of its threads (default: 1)");
  add_memory_option(command, subject.test);
  command.group("Tests");
  command.add(
      "--test", &subject.chosen,
      "repeat a run of `quorate test`; give the name of the test, or the file of its failure");
  const std::size_t first = command.options.size();
  add_test_options(command, subject.test);
  add_test_program_options(command, subject.programs);
  add_surroundings_options(command, subject.test);
  command
      .add("--gdb", &subject.programs.is_debugged,
           "run under gdb, and stop before the failure, or else at the start")
      .excludes("--files");
  add_pack_options(command, request.pack, "this").excludes("--gdb", "--files");
  for (std::size_t nth = first; nth < command.options.size(); ++nth)
    if (command.options[nth].needed.empty()) command.options[nth].needs("--test");
  command.footer =
      "It starts in the current folder, and sees your files. It can write anywhere,\n"
      "but nothing reaches your disk.\n"
      "It gets none of your shell's variables: put NAME=VALUE before it.\n"
      "The exit code is the command's, or 128 + the signal that has ended it.\n"
      "With --test, files, variables and exit codes are as in `quorate test`.";
}

}  // namespace quorate::cli
