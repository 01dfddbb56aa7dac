// Marks the files and folders that hold quorate's results, with an extended attribute.
//
// Simulated programs do not see them when they list a folder. Otherwise the report of a failure
// could change the run that it describes. On a file system without such attributes, nothing is
// marked.
#pragma once

#include <string>
#include <system_error>

namespace quorate::sim {

// These two follow symbolic links, and ignore errors.
void mark_as_result(const std::string& path);
void unmark_as_result(const std::string& path);

// Marks a folder with all that is in it.
void mark_tree_as_result(const std::string& folder);
// Like create_directories(), and marks each new folder.
bool create_result_folder(const std::string& path, std::error_code& error);

bool is_marked_as_result(const std::string& path);
// Returns whether the path is marked and, if it is a folder, has none of the user's files in it.
bool has_only_results(const std::string& path);

}  // namespace quorate::sim
