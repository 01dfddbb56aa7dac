// The keys of a system file, as tables. The reader, the schema and the manual are made from them.
#pragma once

#include "sim/program/system/system.h"
#include "sim/support/json/fields.h"

namespace quorate::sim::program {

// The bits of a key's KeyUse::scope.
inline constexpr reading::Scope kOfNode = 1;      // the key is also allowed within "node-1"
inline constexpr reading::Scope kWithClient = 2;  // the key is refused without "client"
inline constexpr reading::Scope kOfRole = 4;      // allowed within a role, as all kOfNode keys are

// Returns the top-level keys; "node-1" stands for the keys of all nodes. The table itself reads
// numbers, flags and plain strings into a System, and leaves values with placeholders to
// read_system().
const reading::Fields<System>& system_keys();

// The keys of "client", if that is an object.
const reading::Fields<HttpMeanings>& http_client_keys();

// Returns the schema of one role.
const reading::Shape& role_shape();

// Returns the schema of a whole file, including the keys "node-1" to "node-16".
const reading::Shape& system_shape();

}  // namespace quorate::sim::program
