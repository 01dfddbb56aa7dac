// quorate init COMPOSE-FILE
#pragma once

#include <string>

namespace quorate::cli {

// Whether that word of `init` names a compose file, and no program.
bool is_compose_file(const std::string& word);

// Writes the system file `out`, which must be new, and returns the exit code. Only where programs
// can be run.
int init_from_compose(const std::string& compose_file, const std::string& out);

}  // namespace quorate::cli
