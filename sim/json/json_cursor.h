// A value in a JSON file that quorate wrote, with its place for messages.
//
// Each getter throws ScenarioError "file: pointer: cause" if the value is of another type. Keys
// that nobody asks for are ignored, so a later release may add some.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/json/json_value.h"
#include "sim/json/place.h"

namespace quorate::sim {

class JsonCursor {
 public:
  // `value` must outlive it.
  JsonCursor(const reading::JsonValue& value, reading::Place place)
      : value_(value), place_(std::move(place)) {}

  // False, too, if this is no object or the key's value is null.
  bool has(std::string_view key) const;
  JsonCursor operator[](std::string_view key) const;

  bool flag() const;
  std::uint64_t count(std::uint64_t least = 0, std::uint64_t most = UINT64_MAX) const;
  std::int64_t integer() const;
  double seconds() const;
  std::uint64_t digest() const;
  std::string text() const;  // empty for null
  std::vector<std::string> texts() const;

  // A list, with each item converted by `read`.
  template <class Read>
  auto list(Read read) const {
    if (value_.list() == nullptr) expected("a list");
    std::vector<std::invoke_result_t<Read, JsonCursor>> items;
    for (const reading::JsonValue& item : *value_.list())
      items.push_back(read(JsonCursor(item, place_.item(items.size()))));
    return items;
  }

  const reading::JsonValue& value() const { return value_; }
  [[noreturn]] void complain(const std::string& cause) const { place_.complain(cause); }

 private:
  [[noreturn]] void expected(const std::string& what) const;

  const reading::JsonValue& value_;
  reading::Place place_;
};

}  // namespace quorate::sim
