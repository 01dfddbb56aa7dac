#include "sim/support/json/json_value.h"

#include "core/base/parse_number.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::reading {

namespace {

constexpr std::size_t kLongestNumberShown = 30;

}  // namespace

std::optional<std::int64_t> JsonNumber::as_int64() const {
  return parse_number<std::int64_t>(digits);
}

std::optional<std::uint64_t> JsonNumber::as_uint64() const {
  return parse_number<std::uint64_t>(digits);
}

JsonValue::JsonValue() = default;
JsonValue::JsonValue(bool flag) : held(flag) {}
JsonValue::JsonValue(JsonNumber number) : held(std::move(number)) {}
JsonValue::JsonValue(std::string text) : held(std::move(text)) {}
JsonValue::JsonValue(std::string_view text) : held(std::string(text)) {}
JsonValue::JsonValue(const char* text) : held(std::string(text)) {}
JsonValue::JsonValue(JsonList list) : held(std::move(list)) {}
JsonValue::JsonValue(JsonObject object) : held(std::move(object)) {}
JsonValue::JsonValue(const JsonValue&) = default;
JsonValue::JsonValue(JsonValue&&) noexcept = default;
JsonValue& JsonValue::operator=(const JsonValue&) = default;
JsonValue& JsonValue::operator=(JsonValue&&) noexcept = default;
JsonValue::~JsonValue() = default;

const JsonValue* find(const JsonObject& object, std::string_view key) {
  for (const JsonMember& member : object)
    if (member.key == key) return &member.value;
  return nullptr;
}

void set_member(JsonObject& object, const std::string& key, JsonValue value) {
  std::erase_if(object, [&](const JsonMember& member) { return member.key == key; });
  object.push_back({key, std::move(value)});
}

const JsonObject& members_of(const JsonValue* object) {
  static const JsonObject kNone;
  return object == nullptr || object->object() == nullptr ? kNone : *object->object();
}

const JsonList& elements_of(const JsonValue* list) {
  static const JsonList kNone;
  return list == nullptr || list->list() == nullptr ? kNone : *list->list();
}

const JsonValue* member_of(const JsonValue* object, std::string_view key) {
  return find(members_of(object), key);
}

std::string text_member(const JsonValue* object, std::string_view key) {
  const JsonValue* const value = member_of(object, key);
  return value == nullptr || value->text() == nullptr ? "" : *value->text();
}

std::vector<std::string> texts_in(const JsonValue* list) {
  std::vector<std::string> all;
  for (const JsonValue& one : elements_of(list))
    if (one.text() != nullptr) all.push_back(*one.text());
  return all;
}

std::string what_it_is(const JsonValue& value) {
  if (const bool* flag = value.flag()) return *flag ? "true" : "false";
  if (const JsonNumber* number = value.number())
    return "the number " + shown(number->digits, kLongestNumberShown);
  if (const std::string* text = value.text()) return "the text " + in_quotes(*text);
  if (value.list() != nullptr) return "a list";
  if (value.object() != nullptr) return "an object";
  return "null";
}

}  // namespace quorate::sim::reading
