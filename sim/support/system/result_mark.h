// Marks the files and folders that hold quorate's results, with an extended attribute.
//
// Simulated programs do not see them when they list a folder. Otherwise the report of a failure
// could change the run that it describes. On a file system without such attributes, nothing is
// marked.
#pragma once

#include <string>

namespace quorate::sim {

// These two follow symbolic links, and ignore errors.
void mark_as_result(const std::string& path);
void unmark_as_result(const std::string& path);

bool is_marked_as_result(const std::string& path);

}  // namespace quorate::sim
