// The key `from` of a role, which takes its keys from a file, or from one that quorate ships.
#pragma once

#include <filesystem>

#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"

namespace quorate::sim::program {

// Returns the system file `whole` with each `from` replaced by the keys that it refers to. `whole`
// need not have been validated. `folder` contains the system file. Throws ScenarioError.
reading::JsonValue with_role_files(reading::JsonValue whole, const reading::Place& at,
                                   const std::filesystem::path& folder);

}  // namespace quorate::sim::program
