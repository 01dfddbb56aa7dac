// The man page of quorate, generated from the texts of --help.
#pragma once

#include <string>

#include "sim/harness/commands/command_line.h"

namespace quorate::cli {

// Returns the page in the markup of man(7).
std::string man_page(const Program& program);

}  // namespace quorate::cli
