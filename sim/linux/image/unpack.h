// Unpacks images into the cache, where each has an entry that is named after its digest.
//
// Both functions throw BadInput or filesystem_error.
#pragma once

#include <filesystem>
#include <functional>

#include "sim/linux/image/container_image.h"

namespace quorate::sim::program {

// `packed` is an archive, or a folder with what such an archive has. `tag` may be empty if it has
// only one image. `what` names it in the line that says that it is being unpacked.
ContainerImage unpack(const std::filesystem::path& packed, const std::string& tag,
                      const std::string& what = "an image");

// For an image that an engine knows by that id. Unless the cache has it, `save` writes its archive.
ContainerImage unpack_saved(const std::string& id,
                            const std::function<void(const std::filesystem::path&)>& save);

}  // namespace quorate::sim::program
