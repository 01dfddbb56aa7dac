// Finds one image among the files of `docker save`, or of an OCI layout.
//
// All functions throw BadInput or DamagedArchive.
#pragma once

#include <optional>
#include <vector>

#include "sim/linux/image/archive_reader.h"

namespace quorate::sim::program {

// The files of `docker save` or of an OCI layout, in a folder or a tar archive.
class Package {
 public:
  explicit Package(std::filesystem::path path) : path_(std::move(path)) {}

  // Returns the decompressed bytes of `file`.
  Chunks open(const std::string& file) const;
  // Returns the contents of a small file, or nothing if it is missing.
  std::optional<std::string> text_of(const std::string& file) const;

 private:
  // Like open(), but returns an empty function if the file is missing.
  Chunks find(const std::filesystem::path& file, int links = 0) const;

  std::filesystem::path path_;
};

struct Manifest {
  struct Layer {
    std::string file;
    std::string digest;  // SHA-256 of its tar archive, without compression
  };

  std::string configuration;  // JSON
  std::vector<Layer> layers;  // the lowest first
};

// Returns the manifest of the image `tag`, for linux/amd64 if there are several platforms. `tag`
// may be empty if there is only one image.
Manifest manifest_in(const Package& package, const std::string& tag);

}  // namespace quorate::sim::program
