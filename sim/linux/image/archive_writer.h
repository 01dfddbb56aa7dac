// Writes a container image with a single layer, using libarchive.
#pragma once

#include <string>
#include <vector>

namespace quorate::sim::program {

// A regular file in an archive.
struct ArchiveMember {
  std::string name;
  std::string bytes;
  std::string source = {};  // if set, a real file whose contents replace `bytes`
};

// Throws BadInput in a build without libarchive.
void require_image_writer();

// Writes an archive with the member `first`, followed by an image in the format of `docker save`.
// The layer is compressed with zstd. Throws BadInput.
void write_image(const std::string& file, const ArchiveMember& first,
                 const std::vector<ArchiveMember>& layer);

}  // namespace quorate::sim::program
