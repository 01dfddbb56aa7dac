// Maps a struct to a JSON value and back, for files that quorate both writes and reads. One
// function lists the keys for both directions:
//
//   void map_probe(const JsonMapping& json, Probe& probe) {
//     json["name"].text(probe.name);
//     json["count"].count(probe.count);
//   }
//
// Writing changes nothing in the struct. Reading throws ScenarioError "file: pointer: cause" for a
// missing key or a value of another type. Keys that nobody asks for are ignored, so a later release
// may add some.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"

namespace quorate::sim {

class JsonMapping {
 public:
  // Reads `from`, which must outlive this object.
  JsonMapping(const reading::JsonValue& from, reading::Place place)
      : from_(&from), place_(std::move(place)) {}
  // Writes `into`, which must be null at first.
  explicit JsonMapping(reading::JsonValue& into) : into_(&into) {}

  bool reads() const { return from_ != nullptr; }

  // Returns whether to map an optional key. When reading, that is whether this is an object with a
  // non-null value for `key`. When writing, it is `is_written`.
  bool has(std::string_view key, bool is_written = true) const;
  // Returns the mapping for the value of `key`. When writing, adds the key, and the result is valid
  // until the next key is added.
  JsonMapping operator[](std::string_view key) const;
  // Writes `key` with `value`. Does nothing when reading.
  void derived(std::string_view key, reading::JsonValue value) const;

  void flag(bool& value) const;
  template <class Whole>
  void count(Whole& value, std::uint64_t least = 0,
             std::uint64_t most = std::numeric_limits<Whole>::max()) const {
    if (!reads()) return write(value);
    value = static_cast<Whole>(read_count(least, most));
  }
  void integer(std::int64_t& value) const;
  void seconds(double& value) const;
  void digest(std::uint64_t& value) const;      // 16 hexadecimal digits
  void text(std::string& value) const;          // null is read as empty
  void text_or_null(std::string& value) const;  // like text(), but empty is written as null
  void texts(std::vector<std::string>& values) const;
  // Maps any value to and from its JSON text. Writing throws a ScenarioError that mentions `name`
  // if `text` is not JSON.
  void nested_json(std::string& text, const std::string& name) const;

  // Calls map(mapping, item, context...) for each item.
  template <class Item, class Map, class... Context>
  void list(std::vector<Item>& items, Map map, const Context&... context) const {
    if (reads()) items.clear();
    const std::size_t size = begin_list(items.size());
    for (std::size_t i = 0; i < size; ++i)
      map(item(i), reads() ? items.emplace_back() : items[i], context...);
  }

  // When reading, throws ScenarioError with `cause` unless `holds` is true.
  void require(bool holds, const std::string& cause) const;

 private:
  void write(reading::JsonValue value) const { *into_ = std::move(value); }
  std::uint64_t read_count(std::uint64_t least, std::uint64_t most) const;
  std::size_t begin_list(std::size_t size_to_write) const;
  JsonMapping item(std::size_t index) const;
  [[noreturn]] void expected(const std::string& what) const;

  const reading::JsonValue* from_ = nullptr;
  reading::JsonValue* into_ = nullptr;
  reading::Place place_{""};
};

// Converts `value` to JSON with the mapping function `map`.
template <class Value>
reading::JsonValue mapped_json(const Value& value, void (*map)(const JsonMapping&, Value&)) {
  reading::JsonValue json;
  map(JsonMapping(json), const_cast<Value&>(value));  // writing changes nothing
  return json;
}

}  // namespace quorate::sim
