// Demangles the symbols of Rust functions.
//
// Failures are grouped by these names, so the names must not depend on the version of a library.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate::sim::endings {

// Demangles `symbol` to a name without hashes, such as "pool::Pool::run::{{closure}}". Reads the
// legacy scheme, "_ZN...17h<hash>E", and v0, "_R...", whose generic arguments it omits. Returns
// nothing if the symbol is not Rust's, or is damaged.
std::optional<std::string> rust_name_of(std::string_view symbol);

// Replaces the escapes of the legacy scheme, such as "$LT$" for "<".
std::string without_rust_escapes(std::string_view text);

}  // namespace quorate::sim::endings
