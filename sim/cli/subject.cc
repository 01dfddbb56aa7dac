#include "sim/cli/subject.h"

#include <algorithm>
#include <filesystem>

#include "core/base/config/config.h"
#include "sim/cli/file_type.h"
#include "sim/cli/packing.h"
#include "sim/cli/system_subject.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/store/store_kind.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/cli/test_subject.h"
#endif

namespace quorate::cli {

namespace {

using CommandWords = std::vector<std::string>;

// Joins `words` into a command line in the syntax of system files.
std::string command_line_of(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words)
    line += (line.empty() ? "" : " ") +
            (word.empty() || word.find_first_of(" \t\n'\"\\<>|&;") != word.npos
                 ? reports::shell_word(word)
                 : word);
  return line;
}

// Sorts the words of a command line into those of a system, and the command's own arguments.
struct SortedWords {
  SortedWords(const SubjectOptions& options, CommandWords given)
      : system(options.system), arguments(std::move(given)), after_dashes(options.after_dashes) {
    if (!options.further_argument.empty()) arguments.push_back(options.further_argument);
    if (!system.client.empty() && system.run.empty())
      system.run = command_line_of(std::exchange(after_dashes, {}));
    if (!names_system()) take_system_file();
  }

  bool names_system() const { return !(system.file + system.client + system.run).empty(); }

  void take_system_file() {
    std::vector<FileType> types;
    std::ranges::transform(arguments, std::back_inserter(types), type_of_file);
    for (const FileType type : {FileType::system, FileType::pack, FileType::faulty_system}) {
      const auto word = arguments.begin() + (std::ranges::find(types, type) - types.begin());
      if (word == arguments.end()) continue;
      system.file = *word;
      // A pack that stands alone also names the run.
      if (type != FileType::pack || arguments.size() > 1) arguments.erase(word);
      return;
    }
  }

  // Where no command is expected, -- only ends the options.
  void take_rest_as_arguments() {
    if (!after_dashes.empty() && is_program(after_dashes.front()))
      throw BadInput(
          "a command after -- needs --client if it is a server, and the name of a test for one "
          "run of it. To sweep a test program:\n  " +
          shown_command(reports::ShellCommand{{"quorate", "test"}, after_dashes}));
    arguments.insert(arguments.end(), after_dashes.begin(), after_dashes.end());
  }

  static bool is_program(const std::string& word) {
    return sim::starts_with_any(word, {"pytest", "python"}) || word == "go" || word == "cargo" ||
           type_of_file(word) == FileType::executable;
  }

  SystemArguments system;
  CommandWords arguments, after_dashes;
};

// A system file is recognised by its contents. Without this check, an unreadable one would be
// treated as an ordinary argument.
void require_readable(const std::string& word) {
  std::error_code none;
  if (!std::filesystem::is_regular_file(word, none) || type_of_file(word) != FileType::other)
    return;
  const std::string text = sim::reading::read_text_file(word);
  if (word.ends_with(".json")) sim::reading::parse_json(text, word);
}

void check_at_most(std::size_t count, const CommandWords& arguments) {
  if (arguments.size() <= count) return;
  std::ranges::for_each(arguments, require_readable);
  throw UsageError("the argument " + sim::reading::in_quotes(arguments[count]) +
                   " is not expected, and is not a system file" +
                   (count == 0 ? "" : std::string(". ") + kUseSweep));
}

Subject subject_without_tests(const SubjectOptions& options, const SortedWords& words) {
  if (options.test != TestArguments())
    throw UsageError("the options for tests need the test's command after --");
  if (sim::is_pack(words.system.file)) return Pack{words.system, options.programs};
  if (!words.names_system() && options.programs.without.empty()) return Store();
  if (words.system.file.empty() && (words.system.client.empty() || words.system.run.empty()))
    throw BadInput("programs need --system FILE, or both --client and a command after --");
  return SystemFile{words.system, options.programs};
}

}  // namespace

Subject identify_subject(const SubjectOptions& options, std::string& file) {
  SortedWords words(options, file.empty() ? CommandWords() : CommandWords{file});
  const bool is_test = !words.names_system() && !file.empty() && !words.after_dashes.empty();
  if (!is_test) words.take_rest_as_arguments();
  if (words.arguments.empty())
    throw UsageError(words.names_system() ? "name a scenario to run on that system, such as calm"
                                          : "FILE is required");
  check_at_most(1, words.arguments);
  file = words.arguments.front();
  if (is_test && words.system.has_mechanism_options())
    throw UsageError("--calls, --no-patch and --isolate are for systems, not for tests");
  if (is_test && !options.programs.files.empty())
    throw UsageError("for the files of a test, give --files to `run --test`");
  Subject subject = is_test ? TestCommand{words.after_dashes, options.test, options.programs, file}
                            : subject_without_tests(options, words);
  check_is_for(subject, file);
  return subject;
}

Subject identify_subject(const SubjectOptions& options, std::vector<std::string>& arguments) {
  SortedWords words(options, arguments);
  words.take_rest_as_arguments();
  arguments = words.arguments;
  Subject subject = subject_without_tests(options, words);
  if (std::holds_alternative<Pack>(subject))
    throw BadInput(reports::printable(words.system.file) +
                   " is a pack, which only replay, why and shrink take");
  return subject;
}

Subject identify_subject(const SubjectOptions& options) {
  CommandWords arguments;
  Subject subject = identify_subject(options, arguments);
  check_at_most(0, arguments);
  return subject;
}

void check_is_for(const Subject& subject, const std::string& file) {
  if (std::holds_alternative<Pack>(subject)) return;
  const auto refuse = [&file](const std::string& what, const reports::ShellCommand& command) {
    throw BadInput(reports::printable(file) + " is " + what + ":\n  " + shown_command(command));
  };
  const FileType type = type_of_file(file);
  if (type == FileType::failure_of_test && !std::holds_alternative<TestCommand>(subject))
    refuse("the failure of a test, so it needs the test's command",
           {{"quorate", "replay", file}, {"COMMAND"}});
  if (type == FileType::failure_of_system && !std::holds_alternative<SystemFile>(subject))
    refuse("a failure in your own programs, so it needs their system file",
           {{"quorate", "replay", file, "--system", "FILE"}});
  if (type == FileType::executable && std::holds_alternative<Store>(subject))
    refuse("a program, not a scenario. A server needs `init` first. To sweep a test program",
           {{"quorate", "test"}, {file.find('/') == file.npos ? "./" + file : file}});
}

std::unique_ptr<sim::NodeKind> load_subject(const Subject& subject) {
  if (std::holds_alternative<Store>(subject)) return std::make_unique<sim::StoreKind>();
#if QUORATE_RUNS_PROGRAMS
  if (const auto* const system = std::get_if<SystemFile>(&subject)) return load_system(*system);
  if (const auto* const tests = std::get_if<TestCommand>(&subject)) return load_chosen_test(*tests);
  const Pack& pack = std::get<Pack>(subject);
  if (is_pack_of_test(pack.system.file)) return load_packed_test(pack);
  return load_system({pack.system, pack.programs});
#else
  refuse_programs();
#endif
}

int refuse_programs() { throw sim::CannotRun("programs can be run only on Linux for x86-64"); }

}  // namespace quorate::cli
