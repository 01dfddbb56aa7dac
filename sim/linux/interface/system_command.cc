#include "sim/linux/interface/system_command.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <sstream>
#include <utility>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

constexpr const char* kUseShell = "no shell is involved; write sh -c '...'";

// `find` ends the command of its -exec with a semicolon.
bool is_shell_operator(const std::string& word, const std::vector<std::string>& line) {
  static const Words kOperators{">",  ">>", "<", "2>",  "2>>",  "&>",         "|",          "||",
                                "&&", "&",  ";", ">&2", "2>&1", ">/dev/null", "2>/dev/null"};
  const auto is_exec = [](const std::string& one) { return one == "-exec" || one == "-execdir"; };
  return std::ranges::contains(kOperators, word) &&
         (word != ";" || std::ranges::none_of(line, is_exec));
}

bool is_assignment(const std::string& word) {
  const std::size_t end =
      word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");
  return end > 0 && end != word.npos && word[end] == '=';
}

struct ProgramOnPath {
  std::string path;               // empty: there is no such program
  std::string skipped_shim = {};  // what a shell would have run instead
};

// The shims of version managers such as pyenv are shell scripts, which are slow to start here.
ProgramOnPath find_on(const std::string& path, const std::string& name) {
  std::istringstream folders(path);
  std::string shim;
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (!folder.starts_with('/') || !host::is_executable(fs::path(folder) / name)) continue;
    if (!folder.ends_with("/shims")) return {fs::path(folder) / name, shim};
    if (shim.empty()) shim = fs::path(folder) / name;
  }
  return {shim};
}

// With the folders of servers, which are seldom on it. Of Debian's PostgreSQL the newest comes
// first.
std::string users_path() {
  const std::string servers = "/usr/lib/postgresql";
  std::map<int, std::string, std::greater<>> versions;
  for (const std::string& version : host::names_in(servers))
    versions[std::atoi(version.c_str())] = fs::path(servers) / version / "bin";
  std::string path = host::search_path() + ":/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin";
  for (const auto& [version, folder] : versions) path += ':' + folder;
  return path;
}

// Programs such as Python look for their first word on the PATH, and load the libraries that lie
// beside what they find. The folder counts, as a venv's program is a link to the system's.
bool finds_itself(const fs::path& program, const std::string& path) {
  const fs::path found = find_on(path, program.filename()).path;
  return !found.empty() &&
         host::resolved(found.parent_path()) == host::resolved(program.parent_path());
}

void add_to_path(const std::string& folder, std::string& path) {
  if (!contains_ignoring_case(folder, ":") &&
      !contains_ignoring_case(':' + path + ':', ':' + folder + ':'))
    path += ':' + folder;
}

bool turns_off_leak_checks(std::string_view options) {
  const std::size_t last = options.rfind("detect_leaks=");
  return last != options.npos && options.substr(last).starts_with("detect_leaks=0");
}

std::string why_not_found(const std::string& name, const fs::path& folder) {
  const std::string problem = "there is no executable file " + in_quotes(name);
  if (name.starts_with('$') || name.starts_with('~') || name == "cd" || name == "exec" ||
      name == "export" || name == "source" || name == "ulimit")
    return problem + ": " + kUseShell + ", or use {here} for the system file's folder";
  if (!name.contains('/')) return problem + " on the PATH; ./NAME is one in " + folder.string();
  if (host::is_file(folder / name))
    return shown(name, 200) + " is not executable; chmod +x makes it so";
  return problem + " in " + folder.string();
}

}  // namespace

std::vector<std::string> split_command(const std::string& line, const Place& at, bool is_request) {
  std::vector<std::string> words;
  const auto is_blank = [&](std::size_t i) {
    return line[i] == ' ' || line[i] == '\t' || line[i] == '\n';
  };
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (is_blank(i)) continue;
    const std::size_t begin = i;
    std::string& word = words.emplace_back();
    char quote = 0;
    for (; i < line.size() && (quote != 0 || !is_blank(i)); ++i) {
      if (quote == 0 && line[i] == '\\' && i + 1 < line.size())
        word += line[++i];
      else if (quote != 0 ? line[i] == quote : line[i] == '"' || line[i] == '\'')
        quote = quote == 0 ? line[i] : '\0';
      else
        word += line[i];
    }
    if (quote != 0) at.complain("a quote is not closed in " + in_quotes(line));
    if (!is_request && word.size() == i - begin && is_shell_operator(word, words))
      at.complain(in_quotes(word) + " would be passed on as a word: " + kUseShell +
                  ", or put it in quotes if the program is to get it");
  }
  if (words.empty()) at.complain("the command is empty");
  return words;
}

SystemCommand find_command(std::vector<std::string> words, TextsByName variables,
                           const TextsByName& files, const fs::path& folder, const Place& at) {
  words = without_assignments(std::move(words), variables);
  const bool has_own_path = variables.contains("PATH");
  variables.insert({{"HOME", "/data"}, {"USER", "quorate"}, {"TZ", "UTC0"}});
  add_usual_variables(variables);
  const std::string name = words.front();
  const bool is_own = files.contains((fs::path("/data") / name).lexically_normal());
  const bool is_bare = !name.contains('/');
  SystemCommand command{is_bare ? find_on(users_path(), name).path : "", std::move(words)};
  if (command.path.empty() && is_own) {
    command.path = name;
  } else {
    if (!is_bare) command.path = (folder / name).lexically_normal();
    if (!host::is_executable(command.path)) at.complain(why_not_found(name, folder));
    check_script(command.path, at);
    if (!is_bare || !finds_itself(command.path, variables.at("PATH")))
      command.words.front() = command.path;
    if (!has_own_path) add_to_path(fs::path(command.path).parent_path(), variables.at("PATH"));
  }
  command.environment = environment_of(variables);
  return command;
}

fs::path program_called(const std::string& name, const Place& at) {
  const std::string found = find_on(users_path(), name).path;
  if (found.empty()) at.complain("there is no executable file " + in_quotes(name) + " on the PATH");
  return host::resolved(found);
}

ProgramHints hints_on_program(std::vector<std::string> words) {
  TextsByName variables;
  words = without_assignments(std::move(words), variables);
  const std::string& name = words.front();
  ProgramHints hints;
  const ProgramOnPath found = find_on(name.contains('/') ? "" : users_path(), name);
  if (!found.skipped_shim.empty())
    hints.on_version = shown(name, 200) + " is " + found.path + " here, since " +
                       found.skipped_shim +
                       " is only a version manager's script. For the version and the packages that "
                       "your shell uses, give that program's whole path.";
  const std::string tool = fs::path(name).filename();
  if (words.size() > 1 && words[1] == "run" &&
      std::ranges::contains(Words{"go", "cargo", "dotnet", "gradle", "gradlew"}, tool))
    hints.on_build = '`' + tool +
                     " run` would build the program inside the simulator. Build it first, and give "
                     "the command that starts the result.";
  return hints;
}

std::string path_of_terminal() {
  std::vector<std::string> folders;
  std::istringstream all(users_path());
  for (std::string folder; std::getline(all, folder, ':');)
    if (folder.starts_with('/') && host::is_folder(folder) &&
        !std::ranges::contains(folders, folder))
      folders.push_back(folder);
  std::ranges::stable_sort(folders, {},
                           [](const std::string& one) { return one.ends_with("/shims"); });
  return join(folders, ":");
}

std::string program_on(const std::string& path, const std::string& name) {
  return find_on(path, name).path;
}

std::vector<std::string> without_assignments(std::vector<std::string> words,
                                             TextsByName& variables) {
  for (; words.size() > 1 && is_assignment(words.front()); words.erase(words.begin())) {
    const std::size_t sign = words.front().find('=');
    variables[words.front().substr(0, sign)] = words.front().substr(sign + 1);
  }
  return words;
}

// LD_BIND_NOW moves the linker's work into the image from which each start begins.
void add_usual_variables(TextsByName& variables) {
  variables.insert({{"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
                    {"LD_BIND_NOW", "1"},
                    {"PYTHONUNBUFFERED", "1"},
                    {"PYTHONDONTWRITEBYTECODE", "1"},
                    {"ANTITHESIS_SDK_LOCAL_OUTPUT", kAssertionsFile},
                    {"ANTITHESIS_OUTPUT_DIR", fs::path(kAssertionsFile).parent_path()},
                    {"ASAN_OPTIONS", "detect_leaks=0"}});
  // LeakSanitizer needs ptrace. It reads both variables, and the last setting counts.
  for (const char* const name : {"ASAN_OPTIONS", "LSAN_OPTIONS"})
    if (const auto options = variables.find(name);
        options != variables.end() && !turns_off_leak_checks(options->second))
      options->second += ":detect_leaks=0";
}

std::vector<std::string> environment_of(const TextsByName& variables) {
  std::vector<std::string> all;
  for (const auto& [name, value] : variables) all.push_back(std::string(name).append("=") += value);
  return all;
}

// Editors on Windows save scripts that Linux can't start. After an option a \r may be harmless.
void check_script(const std::string& path, const Place& at) {
  std::string line = host::contents_of(path, 256);
  line = line.substr(0, line.find('\n'));
  if (line.starts_with("\xEF\xBB\xBF#!"))
    at.complain(shown(path, 200) + " has a byte order mark before its #!; save it without one");
  if (line.starts_with("#!") && line.ends_with('\r') && !line.contains(" -"))
    at.complain(shown(path, 200) + " has the line ends of Windows (CRLF); save it with LF");
}

// A program in `bin` has its libraries beside that, as in a venv or a conda environment.
void add_folders_of(const fs::path& file, std::vector<std::string>& to) {
  for (const fs::path& one : {file, host::resolved(file)}) {
    const fs::path folder = host::resolved(one.parent_path());
    const bool is_in_prefix = (folder.filename() == "bin" || folder.filename() == "sbin") &&
                              std::distance(folder.begin(), folder.end()) > 3;
    to.push_back(is_in_prefix ? folder.parent_path() : folder);
  }
}

void add_with_linked_folders(const fs::path& folder, std::vector<std::string>& to) {
  std::set<std::string> targets;  // sorted, unlike a directory
  for (const std::string& name : host::names_in(folder == "/" ? "" : folder)) {
    if (has_only_results(folder / name)) continue;  // a pack must not get its name
    const std::optional<host::Status> status = host::status_of(folder / name);
    if (!status || !S_ISLNK(status->mode) || !host::is_folder(folder / name)) continue;
    const fs::path target = host::resolved(folder / name);
    // A folder at the top, such as /data, may be the node's own.
    if (std::distance(target.begin(), target.end()) > 2) targets.insert(target);
  }
  to.push_back(folder);
  to.insert(to.end(), targets.begin(), targets.end());
}

}  // namespace quorate::sim::program
