// Reads the keys that make a machine a container: `image`, `user`, `workdir`, `mounts`, `volumes`.
#pragma once

#include <functional>

#include "sim/program/system/role_reader.h"

namespace quorate::sim::program {

// `key` looks up the machine's value of a key. `folder` contains the system file. Returns nullopt
// if the machine has no image. Throws ScenarioError.
std::optional<Container> read_container(const std::function<Given(const char*)>& key,
                                        const std::filesystem::path& folder,
                                        std::set<std::string>& warnings);

}  // namespace quorate::sim::program
