// quorate's own cache: $QUORATE_CACHE, or else quorate in the user's.
#pragma once

#include <filesystem>

namespace quorate::sim::program {

// It may not exist yet.
std::filesystem::path cache_folder();

// That part of it, without links. Makes it for this user alone. Throws BadInput.
std::filesystem::path make_cache(const char* part);

// An empty folder in it, for as long as this object lives. Throws BadInput.
class ScratchFolder {
 public:
  ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;
  ~ScratchFolder();

  const std::filesystem::path path;
};

}  // namespace quorate::sim::program
