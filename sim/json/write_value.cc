#include "sim/json/write_value.h"

namespace quorate::sim::reading {

JsonValue write_value(std::int64_t value) { return {JsonNumber{std::to_string(value)}}; }
JsonValue write_value(std::uint64_t value) { return {JsonNumber{std::to_string(value)}}; }
JsonValue write_value(bool value) { return {value}; }
JsonValue write_value(const std::string& value) { return {value}; }

}  // namespace quorate::sim::reading
