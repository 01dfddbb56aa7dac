// Parses a file .env. It refuses nothing: a line that sets no variable is skipped.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "sim/linux/interface/system_command.h"

namespace quorate::sim::program {

struct DotenvVariable {
  // As foreman reads it, with each ${NAME} as it stands. But a quoted value may have several lines.
  std::string value;
  // As Compose and python-dotenv read it: each ${NAME} of an earlier line has that line's value.
  std::string expanded;
  std::size_t line = 0;  // from 1
  char quote = 0;        // 0: none
};

// By name; of several lines with one name, the last counts. A name may also have `.` and `-`.
using Dotenv = std::map<std::string, DotenvVariable, std::less<>>;

// REQUIRES: `text` has plain lines, as text_file.h returns them.
Dotenv parse_dotenv(std::string_view text);

// Returns the values of those variables whose names have only letters, digits and `_`.
TextsByName environment_from(const Dotenv& dotenv);

// Returns the first ${NAME} or ${NAME:-DEFAULT} in `text` as "${NAME}", or else an empty string.
std::string first_reference_in(std::string_view text);

}  // namespace quorate::sim::program
