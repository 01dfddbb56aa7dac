// Converts file names to paths relative to the repository root, as a code host expects them.
#pragma once

#include <optional>
#include <string>

#include "sim/harness/run/node_kind.h"
#include "sim/support/endings/source_line.h"

namespace quorate::sim {

// Returns the path of `file` relative to the repository root, or nothing if the repository has no
// such file. `file` may be absolute, or relative to the working directory, the build folder or an
// ancestor of either. A bare file name also matches if git tracks exactly one file of that name.
// The repository is the one that contains the working directory, else the one that contains the
// file, else the working directory itself.
std::optional<std::string> repository_path(const std::string& file);

// Returns `path` as a code host shows it: without "." and "..", and relative if it is below the
// working directory.
std::string project_path(const std::string& path);
// Like project_path(), but also simplifies a path that leaves the working directory and re-enters
// it, such as "../project/a.json".
std::string plain_path(const std::string& path);

// Returns NodeKind::source(), with its repository_path() if it has one.
std::optional<reports::SourceLine> source_in_repository(const NodeKind& kind);

}  // namespace quorate::sim
