// Expands variables as Docker Compose does, in a compose file and in a file .env.
//
// $NAME and ${NAME} give a variable's value, and $$ gives $. ${NAME-WORD} gives WORD if the
// variable is unset, ${NAME+WORD} gives WORD if it is set, and ${NAME?WORD} requires it. After a
// colon, as in
// ${NAME:-WORD}, an empty variable counts as unset. WORD is expanded in turn.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

// Returns the value of a variable, or nothing if it is unset.
using VariableLookup = std::function<std::optional<std::string>(const std::string& name)>;

// A part of a string: one variable with its operator, or the plain text between two.
struct InterpolationPart {
  std::string written;
  std::string name = {};  // empty for plain text, and for an invalid ${...}
};

std::vector<InterpolationPart> parts_of_interpolation(std::string_view text);

struct Interpolated {
  std::string value;
  std::string unset = {};   // a variable that is unset and has no default
  bool is_refused = false;  // Compose refuses it: it is invalid, or requires that variable
};

Interpolated interpolated(std::string_view text, const VariableLookup& lookup);

// Returns a string for which interpolated() gives `text`.
std::string with_double_dollars(std::string text);

bool is_in_variable_name(char one);

}  // namespace quorate::sim::program
