// Finds secret values in the words that the user has typed.
#pragma once

#include <string>
#include <vector>

#include "sim/support/text/secrets.h"
#include "sim/support/text/shell_command.h"

namespace quorate::sim::program {

struct ArgumentPart {
  std::string text;
  std::string name = {};  // set if `text` is the value of this secret
};

// Cuts an argument, or a command line, at the values of `secrets`. The name of a program or a
// module, and the path of an existing file are not cut.
std::vector<ArgumentPart> parts_of_argument(const std::string& argument, const Secrets& secrets);

// Adds the password of each URL in `arguments` that `to` does not know yet, as URL_PASSWORD.
void add_typed_passwords(const std::vector<std::string>& arguments, Secrets& to);

// Returns how to print those `arguments` that have a secret: with "$NAME" in its place.
reports::ShellVariables variables_in(const std::vector<std::string>& arguments,
                                     const Secrets& secrets);

// Returns a sentence that names these variables.
std::string notice_of(const reports::ShellVariables& variables);

}  // namespace quorate::sim::program
