// Files as a code host knows them: by their path from the root of the repository.
#pragma once

#include <optional>
#include <string>

#include "sim/harness/run/node_kind.h"
#include "sim/support/endings/source_line.h"

namespace quorate::sim {

// Returns the path of `file` from the root of the repository. `file` is named as a user or a
// compiler would: absolute, or from the working directory, the build folder or a folder above
// these. The repository is the one around the working directory, else the one around the file, else
// the working directory itself. A name without a folder may also be that of the only such file that
// git tracks. Returns nothing if the repository has no such file.
std::optional<std::string> repository_path(const std::string& file);

// Returns `path` as a code host shows it: without "." and "..", and relative if it is below the
// working directory.
std::string project_path(const std::string& path);
// The same for a path that is relative to the working directory, and may lead back into it.
std::string plain_path(const std::string& path);

// Returns NodeKind::source(), with its repository_path() if it has one.
std::optional<reports::SourceLine> source_in_repository(const NodeKind& kind);

}  // namespace quorate::sim
