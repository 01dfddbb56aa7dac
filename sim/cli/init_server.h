// `quorate init` for servers: it tries them out in the simulator, and writes their system file.
// Each function prints what it has found, and returns the exit code.
#pragma once

#include "sim/cli/init_nodes.h"

namespace quorate::cli {

// Returns whether anything exists at `path`, even a broken link.
bool is_taken(const std::filesystem::path& path);

// Writes `file` at once, and again with what the nodes have shown.
int init_from_nodes(GivenNodes nodes, const std::string& file,
                    const std::set<std::string>& not_secret);
// Updates the measured keys of an existing file, and looks for a client if it has none.
int measure_system(const std::string& file);

}  // namespace quorate::cli
