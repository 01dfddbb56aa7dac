// Keys and words that users' stored files may have, and that no longer mean anything. The reader of
// each kind of file drops them first, so no other code, schema or page knows them.
//
// To retire a key, or a word such as the name of a warning, add a row to the table in retired.cc.
#pragma once

#include <cstdint>

#include "sim/support/json/json_value.h"

namespace quorate::sim::reading {

enum class UsersFile : std::uint8_t { scenario, system, cluster, saved_failure };

// Returns `whole` without what is retired in that kind of file. `whole` may have any structure.
JsonValue without_retired(UsersFile kind, JsonValue whole);

}  // namespace quorate::sim::reading
