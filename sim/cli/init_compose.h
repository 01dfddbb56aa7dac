// quorate init COMPOSE-FILE
#pragma once

#include <string>
#include <vector>

namespace quorate::cli {

// Whether that word of `init` names a compose file, and no program.
bool is_compose_file(const std::string& word);

// Writes the system file `out`, which must be new, and returns the exit code. Only where programs
// can be run. `not_secret` names the outside values that go into that file.
int init_from_compose(const std::string& compose_file, const std::string& out,
                      const std::vector<std::string>& not_secret);

}  // namespace quorate::cli
