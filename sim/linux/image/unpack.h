// Unpacks images into the cache, where each has an entry that is named after its digest.
//
// Both functions throw BadInput or filesystem_error.
#pragma once

#include <filesystem>
#include <functional>

#include "sim/linux/image/container_image.h"

namespace quorate::sim::program {

// `packed` is an archive, or a folder with the contents of one. `tag` may be empty if `packed`
// contains only one image. `what` names the image in the message "unpacking ...".
ContainerImage unpack(const std::filesystem::path& packed, const std::string& tag,
                      const std::string& what = "an image");

// Unpacks the image that docker or podman knows as `id`. Unless the cache has the image, calls
// `save` to write its archive.
ContainerImage unpack_saved(const std::string& id,
                            const std::function<void(const std::filesystem::path&)>& save);

}  // namespace quorate::sim::program
