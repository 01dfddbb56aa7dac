#include "sim/support/json/json_mapping.h"

#include "core/base/parse_number.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/hex.h"

namespace quorate::sim {

namespace {

template <class Number>
std::optional<Number> number_in(const reading::JsonValue& value) {
  return value.number() == nullptr ? std::nullopt : parse_number<Number>(value.number()->digits);
}

}  // namespace

bool JsonMapping::has(std::string_view key, bool is_written) const {
  if (!reads()) return is_written;
  if (from_->object() == nullptr) return false;
  const reading::JsonValue* member = reading::find(*from_->object(), key);
  return member != nullptr && !member->is_null();
}

JsonMapping JsonMapping::operator[](std::string_view key) const {
  if (!reads()) {
    if (into_->is_null()) write(reading::JsonObject());
    auto& object = std::get<reading::JsonObject>(into_->held);
    object.push_back({std::string(key), {}});
    return JsonMapping(object.back().value);
  }
  if (from_->object() == nullptr) expected("an object");
  const reading::JsonValue* member = reading::find(*from_->object(), key);
  if (member == nullptr) place_.complain("the key \"" + std::string(key) + "\" is missing");
  return {*member, place_.key(key)};
}

void JsonMapping::derived(std::string_view key, reading::JsonValue value) const {
  if (!reads()) (*this)[key].write(std::move(value));
}

void JsonMapping::flag(bool& value) const {
  if (!reads()) return write(value);
  if (from_->flag() == nullptr) expected("true or false");
  value = *from_->flag();
}

std::uint64_t JsonMapping::read_count(std::uint64_t least, std::uint64_t most) const {
  const auto number = number_in<std::uint64_t>(*from_);
  if (!number || *number < least || *number > most)
    expected("a whole number from " + std::to_string(least) + " to " + std::to_string(most));
  return *number;
}

void JsonMapping::integer(std::int64_t& value) const {
  if (!reads()) return write(value);
  const auto number = number_in<std::int64_t>(*from_);
  if (!number) expected("a whole number");
  value = *number;
}

void JsonMapping::seconds(double& value) const {
  if (!reads()) return write(value);
  const auto number = number_in<double>(*from_);
  if (!number || *number < 0) expected("a number of seconds");
  value = *number;
}

void JsonMapping::digest(std::uint64_t& value) const {
  if (!reads()) return write(reports::in_hex(value, 16));
  std::string digits;
  text(digits);
  const auto number = parse_number<std::uint64_t>(digits, 16);
  if (!number) expected("16 hexadecimal digits");
  value = *number;
}

void JsonMapping::text(std::string& value) const {
  if (!reads()) return write(value);
  if (from_->text() == nullptr && !from_->is_null()) expected("a text");
  value = from_->is_null() ? "" : *from_->text();
}

void JsonMapping::text_or_null(std::string& value) const {
  if (reads() || !value.empty()) text(value);
}

void JsonMapping::texts(std::vector<std::string>& values) const {
  list(values, [](const JsonMapping& json, std::string& value) { json.text(value); });
}

void JsonMapping::nested_json(std::string& text, const std::string& name) const {
  if (!reads()) return write(reading::parse_json(text, name));
  text = reading::json_text(*from_);
}

void JsonMapping::require(bool holds, const std::string& cause) const {
  if (reads() && !holds) place_.complain(cause);
}

std::size_t JsonMapping::begin_list(std::size_t size_to_write) const {
  if (!reads()) {
    write(reading::JsonList(size_to_write));
    return size_to_write;
  }
  if (from_->list() == nullptr) expected("a list");
  return from_->list()->size();
}

JsonMapping JsonMapping::item(std::size_t index) const {
  if (!reads()) return JsonMapping(std::get<reading::JsonList>(into_->held)[index]);
  return {(*from_->list())[index], place_.item(index)};
}

void JsonMapping::expected(const std::string& what) const {
  place_.complain("expected " + what + ", found " + reading::what_it_is(*from_));
}

}  // namespace quorate::sim
