// The folder of unpacked images. Several processes may use it at once.
//
// An entry is a folder, which gets its name only when it is complete. A process that uses an entry
// has a shared flock() on that folder, and the folder's modification time is that of its last use.
// All functions throw BadInput or filesystem_error.
#pragma once

#include <filesystem>

#include "core/base/fd.h"

namespace quorate::sim::program {

// The names of the files and folders in an entry.
inline constexpr const char *kRootInCache = "root", *kConfigurationInCache = "configuration.json",
                            *kAttributesInCache = "attributes";

// Returns the cache's folder, and creates it if it is missing.
std::filesystem::path image_cache();

// While a CacheLock exists, no other process makes or removes `entry`, which may also be a link to
// an entry.
class CacheLock {
 public:
  explicit CacheLock(const std::filesystem::path& entry);
  ~CacheLock();

  void sync_disk() const;

  const std::filesystem::path scratch;  // an unused path; the destructor removes what is there

 private:
  Fd lock_;
};

// Protects the entry from eviction until this process ends. Returns false if it is missing.
bool use_cache_entry(const std::filesystem::path& entry);

// Evicts entries that no process uses, the least recently used first, until the cache is within
// its bound.
void trim_image_cache();

}  // namespace quorate::sim::program
