// The keys of a system file, as tables. The reader, the schema and the manual are made from them.
#pragma once

#include "sim/program/system/system.h"
#include "sim/support/json/fields.h"

namespace quorate::sim::program {

// The bits of a key's KeyUse::scope.
inline constexpr reading::Scope kOfNode = 1;      // the key is also allowed within "node-1"
inline constexpr reading::Scope kWithClient = 2;  // the key is refused without "client"
inline constexpr reading::Scope kOfRole = 4;      // allowed within a role, as all kOfNode keys are

// The keys at the top; "node-1" stands for the keys of all nodes. The table itself reads numbers,
// flags and plain texts into a System, and leaves all that has placeholders to read_system().
const reading::Fields<System>& system_keys();

// The keys of "client", if that is an object.
const reading::Fields<HttpMeanings>& http_client_keys();

// One role.
const reading::Shape& role_shape();

// A whole file, with the keys from "node-1" to "node-16".
const reading::Shape& system_shape();

}  // namespace quorate::sim::program
