// Classifies stack frames by their Origin. All rules for that belong here.
//
// The user's own code is everything except standard libraries, test frameworks and installed
// packages: the system's shared libraries, site-packages, node_modules, fetched modules and crates,
// and a few widespread libraries of Java. If that leaves only `main`, the packages count as the
// user's.
#pragma once

#include <string_view>

#include "sim/support/endings/code_address.h"
#include "sim/support/endings/finding.h"

namespace quorate::sim::endings {

// Returns the origin, judging only by the executable or library that contains `code`.
Origin origin_of_binary(const CodeAddress& code);

// `function` has no parameters, but in Go it has the path of its package. `file` is the source
// file, with its folder. Either may be empty.
Origin origin_of(std::string_view function, std::string_view file);

// Judges a source file that a message names, without a function.
bool is_users_file(std::string_view file);

// Combines origin_of_binary() and origin_of(). Uses only `code`, and reads no debug information.
Origin origin_of_frame(const CodeAddress& code);

// Returns whether the code is a part of Python, Node or the JVM.
bool is_in_interpreter(const CodeAddress& code);

}  // namespace quorate::sim::endings
