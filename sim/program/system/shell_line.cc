#include "sim/program/system/shell_line.h"

#include <algorithm>
#include <optional>

#include "sim/linux/host/host_files.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

struct ScannedLine {
  // It has only words and quotes, which split_command() reads as a shell does.
  bool is_plain = true;
  // The line with a positional parameter for each late placeholder, whose value must not be read as
  // code.
  std::string script;
  std::vector<std::string> parameters;
};

ScannedLine scan_shell_line(const std::string& line) {
  ScannedLine scanned;
  char quote = 0;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char one = line[at];
    if (one == kLateMark) {
      const std::size_t end = std::min(line.find('}', at), line.size());
      scanned.parameters.push_back(line.substr(at, end + 1 - at));
      const std::string name = "${" + std::to_string(scanned.parameters.size()) + '}';
      scanned.script += quote == '"' ? name : quote == 0 ? '"' + name + '"' : "'\"" + name + "\"'";
      at = end;
      continue;
    }
    scanned.script += one;
    const std::string_view special = quote == 0     ? "\n!#$&()*;<>?[\\`{|~"
                                     : quote == '"' ? "$\\`"
                                                    : "";
    if (special.contains(one)) scanned.is_plain = false;
    if (one == '\\' && quote != '\'' && at + 1 < line.size())
      scanned.script += line[++at];
    else if (quote == 0 ? one == '"' || one == '\'' : one == quote)
      quote = quote == 0 ? one : '\0';
  }
  return scanned;
}

bool is_shell_builtin(const std::string& word) {
  static const reading::Words kBuiltins{
      ".",    ":",    "builtin", "cd",     "command", "eval", "exec",   "exit",  "export", "hash",
      "kill", "read", "set",     "source", "time",    "type", "ulimit", "umask", "wait"};
  return std::ranges::contains(kBuiltins, word);
}

// Returns nothing if only a shell can start the program.
std::optional<SystemCommand> direct_command(const Terminal& terminal,
                                            std::vector<std::string> words, TextsByName variables,
                                            const reading::Place& at) {
  words = without_assignments(std::move(words), variables);
  const std::string name = words.front();
  if (is_shell_builtin(name)) return {};
  const bool is_bare = !name.contains('/');
  const std::string path = is_bare ? program_on(variables.at("PATH"), name)
                                   : (std::filesystem::path(terminal.folder) / name).string();
  const bool is_there = host::is_executable(path);
  const std::string& folders = variables.at("PATH");
  const bool has_relative_folder = !folders.starts_with('/') || contains_any(folders, {":.", "::"});
  if ((is_bare && has_relative_folder) || (!is_there && terminal.may_make_programs)) return {};
  if (is_there) words.front() = path;
  SystemCommand command = find_command(words, variables, {}, terminal.folder, at);
  if (!starts_with_any(host::contents_of(command.path, 4), {"\177ELF", "#!"})) return {};
  // Python looks for a bare name on the PATH, so each further folder there would change its run.
  if (!is_bare) command.words.front() = name;
  return command;
}

}  // namespace

SystemCommand command_in(const Terminal& terminal, const std::string& line,
                         const reading::Place& at) {
  TextsByName variables = terminal.variables;
  variables.insert({{"PWD", terminal.folder}, {"PATH", path_of_terminal()}});
  if (host::is_folder(host::home_folder())) variables.emplace("HOME", host::home_folder());
  const ScannedLine scanned = scan_shell_line(line);
  if (scanned.is_plain) {
    std::vector<std::string> words = split_command(line, at);
    std::ranges::transform(words, words.begin(), terminal.completed);
    if (auto command = direct_command(terminal, words, variables, at)) return *command;
  }
  const std::string shell = host::is_executable("/bin/bash") ? "bash" : "sh";
  std::vector<std::string> words{"/bin/" + shell, "-c", scanned.script};
  if (!scanned.parameters.empty()) words.push_back(shell);  // $0
  std::ranges::transform(scanned.parameters, std::back_inserter(words), terminal.completed);
  return find_command(words, variables, {}, terminal.folder, at);
}

}  // namespace quorate::sim::program
