// Parses a file .env. A line is NAME=VALUE or NAME: VALUE, perhaps after `export`. A bare NAME
// takes its value from outside the file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/linux/interface/system_command.h"
#include "sim/program/system/interpolation.h"

namespace quorate::sim::program {

enum class DotenvDialect : std::uint8_t {
  foreman,  // expands nothing; but here a quoted value may have several lines
  compose,  // expands variables: those from outside, or else those of earlier lines
};

struct DotenvVariable {
  std::string name;
  std::string value;
  std::size_t line = 0;         // from 1
  char quote = 0;               // 0: none
  bool lacks_variable = false;  // it has an unset variable without a default, which counts as empty
};

struct Dotenv {
  // Of several lines with one name, the last counts. Returns null if there is none.
  const DotenvVariable* find(std::string_view name) const;
  // Returns the values of those variables whose names have only letters, digits and `_`.
  TextsByName environment() const;

  std::vector<DotenvVariable> variables;  // foreman also takes a line whose quote is not closed
  std::map<std::size_t, std::string> unreadable;  // these lines, by their numbers
};

// REQUIRES: `text` has plain lines, as text_file.h returns them.
Dotenv parse_dotenv(std::string_view text, DotenvDialect dialect, const VariableLookup& outside);

// Returns the lookup of Compose: a variable from `outside`, or else from `file`.
VariableLookup lookup_with(VariableLookup outside, Dotenv file);

}  // namespace quorate::sim::program
