// Changes to the arguments of a user's command.
#pragma once

#include <string>
#include <vector>

#include "sim/program/system/known_frameworks.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

// Returns the position of "--", or else the end. The words from there on are not options, and the
// next three functions leave them alone.
Arguments::iterator end_of_options(Arguments& words);

// Adds `options` after the user's own, which they may override.
void add_options(Arguments& words, const Arguments& options);

// Removes each `NAME=VALUE` and `NAME VALUE`, and returns the last value. The name "-x" also
// matches "--x".
std::string take_option(Arguments& words, const std::string& name);

// Removes the arguments that are not options. `valued`: the options that take the next word.
void remove_positionals(Arguments& words, StringList valued);

}  // namespace quorate::sim::program
