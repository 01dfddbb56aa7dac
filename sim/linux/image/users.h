// Looks up users in the /etc/passwd and /etc/group of a container image.
#pragma once

#include "sim/linux/image/container_image.h"

namespace quorate::sim::program {

struct ImageUser {
  FileOwner ids;
  std::vector<std::uint32_t> further_groups;
  std::string home = "/";
};

// `wanted` is USER or USER:GROUP, each a name or a number; empty means root. Throws BadInput.
ImageUser user_of(const ContainerImage& image, const std::string& wanted);

}  // namespace quorate::sim::program
