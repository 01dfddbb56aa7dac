// Reads and replaces the small files of a data folder.
#pragma once

#include <cstddef>
#include <string>

namespace quorate {

// Returns up to `most` bytes from the beginning of the file, and none if the file does not exist.
// Throws PosixError for any other error.
std::string head_of(const std::string& path, std::size_t most);

// Replaces the file atomically and durably. Returns false if the file is still as it was.
bool write_whole(const std::string& folder, const std::string& name, const std::string& text);

// Returns false only if the file is known not to exist.
bool is_there(const std::string& path);

}  // namespace quorate
