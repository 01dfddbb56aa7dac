#include "sim/cli/init_nodes.h"

#include "core/base/bad_input.h"
#include "sim/cli/subject.h"
#include "sim/linux/interface/system_command.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;

std::vector<std::string> pasted_words(std::string line, const std::string& place) {
  for (std::size_t at = 0; (at = line.find("\\\n", at)) != line.npos;) line.erase(at, 2);
  std::string_view command = sim::trimmed(line);
  if (command.starts_with("$ ")) command.remove_prefix(2);
  if (command.ends_with(" &")) command.remove_suffix(2);
  return sim::program::split_command(std::string(command), sim::reading::Place(place));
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
// Folders stay as they are, except in Java's class path: most are for the node's data.
std::string run_line(std::vector<std::string> words, const fs::path& folder, const fs::path& from) {
  std::error_code none;
  bool is_argument = false;
  for (std::size_t n = 0; n < words.size(); ++n) {
    std::string& word = words[n];
    const std::size_t start = word.find('=') + 1;
    const fs::path file = word.substr(start);
    const std::string path =
        fs::absolute(from / file, none).lexically_normal().lexically_relative(folder);
    const bool is_classes = n > 0 && (words[n - 1] == "-cp" || words[n - 1] == "-classpath");
    const bool may_be_file = is_argument || start > 0 || file.has_parent_path();
    is_argument = is_argument || start == 0;
    if (!may_be_file || file.is_absolute()) continue;
    if (fs::is_regular_file(from / file, none) || (is_classes && fs::exists(from / file, none)))
      word = word.substr(0, start) + (start > 0 || is_classes ? "{here}/" : "./") + path;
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
