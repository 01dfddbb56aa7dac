// Turns one member of a struct into a JSON value: the inverse of read_value.
#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "sim/json/json_value.h"

namespace quorate::sim::reading {

JsonValue write_value(std::int64_t value);
JsonValue write_value(std::uint64_t value);
JsonValue write_value(bool value);
JsonValue write_value(const std::string& value);

template <class Enum>
requires std::is_enum_v<Enum> JsonValue write_value(Enum value) {
  return {std::string(to_text(value))};
}

template <class Value>
JsonValue write_value(const std::optional<Value>& value) {
  return value ? write_value(*value) : JsonValue();
}

template <class Item>
JsonValue write_value(const std::vector<Item>& items) {
  JsonList list;
  for (const Item& item : items) list.push_back(write_value(item));
  return {std::move(list)};
}

}  // namespace quorate::sim::reading
