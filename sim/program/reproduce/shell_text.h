// Quotes the strings of a simulated machine for a bash script, so that they are never run as code.
#pragma once

#include <string>
#include <string_view>

#include "sim/program/system/system.h"

namespace quorate::sim::program {

// The folder that a script uses in place of /data.
inline constexpr std::string_view kDataOfScript = "/run/data";

class ShellText {
 public:
  explicit ShellText(const System& system);

  // Quotes `text` as one word, without other changes.
  static std::string literal(const std::string& text);
  // Quotes `text` as one word. Paths are changed to the script's own folders, and a long run of
  // padding dots becomes "$(dots N)".
  std::string word(std::string_view text) const;
  // Quotes `text` as a pattern for [[ == ]] that matches only `text`.
  std::string pattern(std::string_view text) const;
  // Returns the command line, preceded by the command's variables that are not in variables().
  std::string command(const SystemCommand& command) const;
  // Returns the variables of the node's first command, except those that only the simulator needs.
  std::string variables() const;

  const std::string here;  // the system file's folder, which the script calls $here

 private:
  std::vector<std::string> variables_;
  std::string project_folder_;  // empty without a project
};

}  // namespace quorate::sim::program
