// Shell completion for quorate's commands, options, option values and scenario names.
#pragma once

#include <string>

#include "sim/harness/commands/command_line.h"

namespace quorate::cli {

// Returns a script for bash, to be sourced or installed as bash-completion/completions/quorate.
std::string bash_completion(const Program& program);

// Returns a function for zsh, to be installed as the file _quorate in a folder of its fpath.
std::string zsh_completion(const Program& program);

}  // namespace quorate::cli
