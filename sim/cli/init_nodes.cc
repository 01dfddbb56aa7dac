#include "sim/cli/init_nodes.h"

#include <algorithm>
#include <sstream>

#include "core/base/bad_input.h"
#include "sim/cli/subject.h"
#include "sim/linux/interface/system_command.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;

// Drops what only serves a terminal: the prompt, and the means to run in the background. Output is
// not redirected, since reports quote it.
std::vector<std::string> pasted_words(std::string line, const std::string& place) {
  for (std::size_t at = 0; (at = line.find("\\\n", at)) != line.npos;) line.erase(at, 2);
  static const sim::LinePattern start(R"(^\s*(\$ +)?(nohup +)?)", sim::LinePattern::kWithMatch);
  static const sim::LinePattern end(R"((\s+[12&]?>>?(&[12]| *[^ '"&]+))*(\s+&)?\s*$)",
                                    sim::LinePattern::kWithMatch);
  line.erase(0, start.match_in(line).size());
  line.resize(line.size() - end.match_in(line).size());
  return sim::program::split_command(line, sim::reading::Place(place));
}

bool is_class_path_option(const std::string& word) {
  return word == "-cp" || word == "-classpath" || word == "--class-path";
}

// Python's -m and Java look for code in the working directory, which is /data on a node. Returns
// the variable that makes the command look in `from`, or an empty string if it needs none.
std::string search_variable_for(const std::vector<std::string>& words, const fs::path& from) {
  sim::program::TextsByName variables;
  const std::vector<std::string> command = sim::program::without_assignments(words, variables);
  const std::string program = sim::without_folder(command.front());
  std::error_code none;
  for (std::size_t n = 1; n < command.size(); ++n) {
    std::string code = command[n];
    std::ranges::replace(code, '.', '/');
    if (program == "java" && !variables.contains("CLASSPATH")) {
      if (is_class_path_option(code)) break;
      if (fs::exists(from / (code + ".class"), none)) return "CLASSPATH";
    }
    if (program.starts_with("python") && !variables.contains("PYTHONPATH") &&
        command[n - 1] == "-m" &&
        (fs::exists(from / (code + ".py"), none) || fs::is_directory(from / code, none)))
      return "PYTHONPATH";
  }
  return {};
}

// Returns `path`, which is relative to `from`, relative to `folder`.
std::string rebased(const fs::path& path, const fs::path& folder, const fs::path& from) {
  std::error_code none;
  return fs::absolute(from / path, none).lexically_normal().lexically_relative(folder);
}

// Returns a list such as ".:lib/*" with {here} before each relative entry.
std::string rebased_search_path(const std::string& list, const fs::path& folder,
                                const fs::path& from) {
  std::vector<std::string> entries;
  std::istringstream in(list);
  for (std::string entry; std::getline(in, entry, ':'); entries.push_back(entry)) {
    if (sim::starts_with_any(entry, {"/", "{", "$"})) continue;
    const std::string path = rebased(entry, folder, from);
    entry = path == "." ? "{here}" : "{here}/" + path;
  }
  return sim::join(entries, ":");
}

// Gives $PORT the value that foreman gives it.
std::string with_port(std::string command, std::size_t earlier_processes) {
  constexpr std::size_t kFirstPort = 5000, kPortsApart = 100;
  static const sim::LinePattern variable(R"(\$(PORT\b|[{]PORT[}]))", sim::LinePattern::kWithMatch);
  for (auto found = variable.groups_in(command); !found.empty();
       found = variable.groups_in(command))
    command.replace(static_cast<std::size_t>(found[0]->data() - command.data()), found[0]->size(),
                    std::to_string(kFirstPort + kPortsApart * earlier_processes));
  return command;
}

}  // namespace

// Commands start in /data, so the files of the current folder are named from the system file's.
// Folders stay as they are, except in search paths for code: most are for the node's data.
std::string run_line(std::vector<std::string> words, const fs::path& folder, const fs::path& from) {
  if (const std::string variable = search_variable_for(words, from); !variable.empty())
    words.insert(words.begin(), variable + "=.");
  const bool is_java = std::ranges::count(words, "java", sim::without_folder) > 0;
  std::error_code none;
  bool is_argument = false;
  for (std::size_t n = 0; n < words.size(); ++n) {
    std::string& word = words[n];
    const std::string name = word.substr(0, word.find('=') + 1);
    const fs::path file = word.substr(name.size());
    const bool may_be_file = is_argument || !name.empty() || file.has_parent_path();
    is_argument = is_argument || name.empty();
    if (name == "CLASSPATH=" || name == "PYTHONPATH=" ||
        (n > 0 && is_class_path_option(words[n - 1]) && (is_java || fs::exists(from / file, none))))
      word = name + rebased_search_path(file, folder, from);
    else if (may_be_file && file.is_relative() && fs::is_regular_file(from / file, none))
      word = name + (name.empty() ? "./" : "{here}/") + rebased(file, folder, from);
  }
  return command_line_of(words);
}

std::vector<std::string> pasted_run_lines(const std::vector<std::string>& commands,
                                          const fs::path& folder) {
  std::vector<std::string> lines;
  for (const std::string& command : commands)
    lines.push_back(run_line(pasted_words(command, "--node"), folder));
  return lines;
}

bool is_procfile(const fs::path& file) { return file.stem() == "Procfile"; }

std::vector<std::string> procfile_run_lines(const std::string& file, const fs::path& folder) {
  static const sim::LinePattern process("^[A-Za-z0-9_.-]+:");
  std::vector<std::string> lines;
  int number = 0;
  for (const std::string& whole : sim::split_lines(sim::reading::bytes_of_json_file(file))) {
    const std::string line(sim::trimmed(whole)),
        place = file + ", line " + std::to_string(++number);
    if (line.empty() || line.starts_with('#')) continue;
    if (!process.is_in(line)) throw BadInput(place + ": write NAME: COMMAND");
    const std::string command = with_port(line.substr(line.find(':') + 1), lines.size());
    lines.push_back(
        run_line(pasted_words(command, place), folder, fs::absolute(file).parent_path()));
  }
  if (lines.empty()) throw BadInput(file + ": it has no process");
  return lines;
}

}  // namespace quorate::cli
