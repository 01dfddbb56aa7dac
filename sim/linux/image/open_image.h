// Finds the image that a system file names.
#pragma once

#include <filesystem>
#include <map>
#include <memory>

#include "sim/linux/image/container_image.h"

namespace quorate::sim::program {

// `name` is an archive of `docker save` or an OCI layout, perhaps followed by :TAG; a root folder;
// or else an image that a local docker or podman has. A path is relative to `folder`. A process
// opens each image once. Throws BadInput or ScenarioError, whose messages do not repeat the name.
std::shared_ptr<const ContainerImage> open_image(const std::string& name,
                                                 const std::filesystem::path& folder);

// Returns the cache of open_image(), whose keys are `folder` / `name`. Some values may be null.
std::map<std::string, std::shared_ptr<const ContainerImage>>& opened_images();

}  // namespace quorate::sim::program
