#include "sim/json/json_cursor.h"

#include <charconv>

namespace quorate::sim {

namespace {

template <class Number, class... Base>
bool converts(const std::string& digits, Number& number, Base... base) {
  const char* const end = digits.data() + digits.size();
  const std::from_chars_result result = std::from_chars(digits.data(), end, number, base...);
  return result.ec == std::errc() && result.ptr == end;
}

template <class Number>
bool holds_number(const reading::JsonValue& value, Number& number) {
  return value.number() != nullptr && converts(value.number()->digits, number);
}

}  // namespace

bool JsonCursor::has(std::string_view key) const {
  if (value_.object() == nullptr) return false;
  const reading::JsonValue* member = reading::find(*value_.object(), key);
  return member != nullptr && !member->is_null();
}

JsonCursor JsonCursor::operator[](std::string_view key) const {
  if (value_.object() == nullptr) expected("an object");
  const reading::JsonValue* member = reading::find(*value_.object(), key);
  if (member == nullptr) complain("the key \"" + std::string(key) + "\" is missing");
  return {*member, place_.key(key)};
}

bool JsonCursor::flag() const {
  if (value_.flag() == nullptr) expected("true or false");
  return *value_.flag();
}

std::uint64_t JsonCursor::count(std::uint64_t least, std::uint64_t most) const {
  std::uint64_t number = 0;
  if (!holds_number(value_, number) || number < least || number > most)
    expected("a whole number from " + std::to_string(least) + " to " + std::to_string(most));
  return number;
}

std::int64_t JsonCursor::integer() const {
  std::int64_t number = 0;
  if (!holds_number(value_, number)) expected("a whole number");
  return number;
}

double JsonCursor::seconds() const {
  double number = 0;
  if (!holds_number(value_, number) || number < 0) expected("a number of seconds");
  return number;
}

std::uint64_t JsonCursor::digest() const {
  std::uint64_t number = 0;
  if (!converts(text(), number, 16)) expected("16 hexadecimal digits");
  return number;
}

std::string JsonCursor::text() const {
  if (value_.is_null()) return {};
  if (value_.text() == nullptr) expected("a text");
  return *value_.text();
}

std::vector<std::string> JsonCursor::texts() const {
  return list([](const JsonCursor& item) { return item.text(); });
}

void JsonCursor::expected(const std::string& what) const {
  complain("expected " + what + ", found " + reading::what_it_is(value_));
}

}  // namespace quorate::sim
