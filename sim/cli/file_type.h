// Tells apart the files that a command line may name, by their contents.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::cli {

enum class FileType : std::uint8_t {
  other,  // such as a scenario, or no file at all; its reader says what is wrong with it
  system,
  faulty_system,  // it has a key of system files, but none that says what to run
  pack,
  failure_of_system,
  failure_of_test,  // saved by a sweep, or written by `shrink`
  executable,
};

FileType type_of_file(const std::string& path);

// Decides by the file's name, or by its first line that is not a comment, such as "services:".
bool looks_like_yaml(const std::string& path, const std::string& bytes);

}  // namespace quorate::cli
