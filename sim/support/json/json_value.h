// A JSON value: a tree whose objects keep their keys in the order in which they were written.
//
// Numbers keep their digits until a field says which type it wants, so nothing is rounded, wrapped
// or clipped on the way. A parsed object never has a key twice.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace quorate::sim::reading {

struct JsonNumber {
  std::string digits;  // as JSON writes them: -12, 1.5, 1e300

  bool is_whole() const { return digits.find_first_of(".eE") == std::string::npos; }
  // These return nothing if the number is not whole or does not fit.
  std::optional<std::int64_t> as_int64() const;
  std::optional<std::uint64_t> as_uint64() const;
};

struct JsonValue;
struct JsonMember;
using JsonList = std::vector<JsonValue>;
using JsonObject = std::vector<JsonMember>;

// The constructors are implicit, so that a writer can say JsonObject{{"seed", 7}, {"file", name}}.
struct JsonValue {
  JsonValue();  // null
  JsonValue(bool flag);
  JsonValue(JsonNumber number);
  JsonValue(double number);  // null if it is not finite
  template <std::integral Whole>
  JsonValue(Whole number) : JsonValue(JsonNumber{std::to_string(number)}) {}
  JsonValue(std::string text);
  JsonValue(std::string_view text);
  JsonValue(const char* text);
  JsonValue(JsonList list);
  JsonValue(JsonObject object);
  template <class Item>
  JsonValue(const std::vector<Item>& items) : JsonValue(JsonList(items.begin(), items.end())) {}
  template <class Value>
  JsonValue(const std::optional<Value>& value)
      : JsonValue(value ? JsonValue(*value) : JsonValue()) {}

  // Not inline: copying a variant is a lot of code, and every table of keys would compile it.
  JsonValue(const JsonValue& other);
  JsonValue(JsonValue&& other) noexcept;
  JsonValue& operator=(const JsonValue& other);
  JsonValue& operator=(JsonValue&& other) noexcept;
  ~JsonValue();

  bool is_null() const { return held.index() == 0; }
  // Each is null if the value is of another type.
  const bool* flag() const { return std::get_if<bool>(&held); }
  const JsonNumber* number() const { return std::get_if<JsonNumber>(&held); }
  const std::string* text() const { return std::get_if<std::string>(&held); }
  const JsonList* list() const { return std::get_if<JsonList>(&held); }
  const JsonObject* object() const { return std::get_if<JsonObject>(&held); }

  std::variant<std::monostate, bool, JsonNumber, std::string, JsonList, JsonObject> held;
};

struct JsonMember {
  std::string key;
  JsonValue value;
};

// The value of that key, or nullptr.
const JsonValue* find(const JsonObject& object, std::string_view key);
// Replaces any member with that key by one at the end.
void set_member(JsonObject& object, const std::string& key, JsonValue value);

// Lenient access, for the JSON that other tools write. Each function returns null or an empty
// result if its argument is null or of another type, or lacks the key.
const JsonObject& members_of(const JsonValue* object);
const JsonList& elements_of(const JsonValue* list);
const JsonValue* member_of(const JsonValue* object, std::string_view key);
std::string text_member(const JsonValue* object, std::string_view key);
std::vector<std::string> texts_in(const JsonValue* list);

// For messages: `the number 1.5`, `the text "abc"`, `true`, `null`, `a list`, `an object`.
std::string what_it_is(const JsonValue& value);

}  // namespace quorate::sim::reading
