// Reads the keys that make a machine a container: `image`, `user`, `workdir`, `mounts`, `volumes`.
#pragma once

#include <functional>

#include "sim/program/system/role_reader.h"

namespace quorate::sim::program {

// `key` gives the machine's value of each. `folder` is that of the system file. Nothing: the
// machine has no image. Throws ScenarioError.
std::optional<Container> read_container(const std::function<Given(const char*)>& key,
                                        const std::filesystem::path& folder,
                                        std::set<std::string>& warnings);

}  // namespace quorate::sim::program
