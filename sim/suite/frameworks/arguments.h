// Changes to the arguments of a user's command.
#pragma once

#include <string>
#include <vector>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

using Arguments = std::vector<std::string>;  // the first one is the program

// Removes each `NAME=VALUE` and `NAME VALUE`, and returns the last value. "-name" also stands for
// "--name".
std::string take_option(Arguments& words, const std::string& name);

// Removes the words that are no options. `valued`: the options that take the next word.
void remove_positionals(Arguments& words, StringList valued);

// The first word that is no option, or else words.size(). `valued`: as above.
std::size_t first_positional(const Arguments& words, StringList valued);

}  // namespace quorate::sim::program
