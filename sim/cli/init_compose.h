// `quorate init COMPOSE-FILE`: writes a system file for the services of a compose file.
#pragma once

#include <set>
#include <string>

namespace quorate::cli {

// Returns whether this argument of `init` names a compose file rather than a program. Only the
// suffix decides.
bool is_compose_file(const std::string& word);

// Writes the system file `out`, which must not exist yet, and returns the exit code. Values from
// outside the compose file count as secrets; those that `not_secret` names are written into `out`
// all the same. Defined only in builds that can run programs.
int init_from_compose(const std::string& compose_file, const std::string& out,
                      const std::set<std::string>& not_secret);

}  // namespace quorate::cli
