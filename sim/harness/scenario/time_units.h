// Durations in either unit. The tables have one key for each duration, such as `by_us`; a file may
// also give it in the other unit, as `by_ms`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/support/json/shape.h"

namespace quorate::sim::reading {

// Returns "_ms", "_us", or nothing.
std::string_view time_unit_of(std::string_view key);

// Returns the alternative names of `key` in `object`. Only durations have any.
std::vector<std::string> other_spellings(const KeyShape& key, const Shape& object);

// Returns the key's shape, with its limits in the unit of that spelling.
Shape shape_as_spelt(const KeyShape& key, std::string_view spelling);

// Converts `value` from the unit of `spelling` to the key's own. Reports an error if the value is
// invalid, or would have to be rounded.
JsonValue in_own_unit(const JsonValue& value, const Place& at, const KeyShape& key,
                      std::string_view spelling);

}  // namespace quorate::sim::reading
