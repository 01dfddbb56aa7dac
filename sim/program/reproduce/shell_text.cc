#include "sim/program/reproduce/shell_text.h"

#include <cctype>

#include "sim/linux/interface/machine_paths.h"
#include "sim/support/text/shell_command.h"

namespace quorate::sim::program {

namespace {

bool is_part_of_name(char one) {
  return std::isalnum(static_cast<unsigned char>(one)) != 0 || one == '_' || one == '-' ||
         one == '.';
}

// Whether a path begins there that is, or lies in, that folder.
bool has_folder_at(std::string_view text, std::size_t at, std::string_view folder) {
  const std::size_t end = at + folder.size();
  const bool follows_option = at >= 2 && text[at - 2] == '-' && (at == 2 || text[at - 3] == ' ');
  return folder.size() > 1 && text.substr(at).starts_with(folder) &&
         (at == 0 || !is_part_of_name(text[at - 1]) || follows_option) &&
         (end == text.size() || !is_part_of_name(text[end]));
}

bool serves_simulator(const std::string& variable) {
  return variable == "LD_BIND_NOW=1" || variable == "PYTHONDONTWRITEBYTECODE=1" ||
         variable.starts_with("ANTITHESIS_OUTPUT_DIR=") || variable.ends_with(kAssertionsFile) ||
         variable.starts_with("ASAN_OPTIONS=detect_leaks=0");
}

}  // namespace

ShellText::ShellText(const System& system)
    : here(system.folders.front()), project_folder_(system.project ? system.project->folder : "") {
  std::ranges::remove_copy_if(system.nodes.front().main().environment,
                              std::back_inserter(variables_), serves_simulator);
}

std::string ShellText::literal(const std::string& text) {
  return reports::printable_shell_word(text);
}

std::string ShellText::word(std::string_view text) const {
  constexpr std::size_t kFewestDots = 16;
  std::string word, plain;
  const auto add_expansion = [&](const std::string& expansion) {
    word += (plain.empty() ? "" : literal(std::exchange(plain, {}))) + expansion;
  };
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t dots = std::min(text.find_first_not_of('.', at), text.size()) - at;
    if (dots >= kFewestDots) {
      add_expansion("\"$(dots " + std::to_string(dots) + ")\"");
      at += dots;
    } else if (has_folder_at(text, at, here)) {
      add_expansion("\"$here\"");
      at += here.size();
    } else if (has_folder_at(text, at, kDataFolder)) {
      plain += kDataOfScript;
      at += kDataFolder.size();
    } else {
      plain += text[at++];
    }
  }
  return plain.empty() && !word.empty() ? word : word + literal(plain);
}

std::string ShellText::pattern(std::string_view text) const {
  std::string escaped;
  for (const char one : text)
    escaped +=
        (std::string_view("\\*?[(").find(one) == text.npos ? "" : "\\") + std::string(1, one);
  return word(escaped);
}

// A PATH that differs has only got the folder of its program, which then has its whole path, too.
std::string ShellText::command(const SystemCommand& command) const {
  std::string line = project_folder_.empty() ? "" : "env -C " + word(project_folder_) + ' ';
  for (const std::string& variable : command.environment)
    if (!std::ranges::contains(variables_, variable) && !serves_simulator(variable) &&
        !variable.starts_with("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"))
      line += word(variable) + ' ';
  if (command.words.front().contains('=')) line += "nice -n0 ";  // no variable
  for (const std::string& one : command.words) line += word(one) + ' ';
  line.pop_back();
  return line;
}

std::string ShellText::variables() const {
  std::string line;
  for (const std::string& variable : variables_) line += (line.empty() ? "" : " ") + word(variable);
  return line;
}

}  // namespace quorate::sim::program
