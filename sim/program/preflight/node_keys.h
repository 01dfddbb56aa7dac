// Writes what differs between the nodes into a system file, as briefly as placeholders allow.
#pragma once

#include <string>
#include <vector>

#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// Gives each node its value of `key`: at the file's top level if possible, and otherwise under
// "node-N".
void set_for_nodes(reading::JsonObject& keys, const std::string& key,
                   const std::vector<std::string>& values);

// Returns the keys of the nodes that clients ask: those of their role, or else `file` itself.
reading::JsonObject& keys_of_servers(reading::JsonObject& file);

// Returns the object that is the value of `key`, which is added if it is missing.
reading::JsonObject& object_for(reading::JsonObject& keys, const std::string& key);
// Returns the value of `key`, which is added as null if it is missing.
reading::JsonValue& value_for(reading::JsonObject& keys, const std::string& key);

}  // namespace quorate::sim::program
