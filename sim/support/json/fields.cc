#include "sim/support/json/fields.h"

#include <algorithm>

namespace quorate::sim::reading {

void AnyField::read(const JsonValue& value, const Place& at, void* into) const {
  access->read(value, at, static_cast<char*>(into) + offset);
}

std::optional<JsonValue> AnyField::write(const void* from, bool always) const {
  return access->write(static_cast<const char*>(from) + offset, always);
}

void AnyField::copy(const JsonValue& given, const void* from, void* into) const {
  access->copy(given, static_cast<const char*>(from) + offset, static_cast<char*>(into) + offset);
}

void AnyFields::read(const JsonValue& value, const Place& at, const Shape& shape,
                     const std::string& whose, void* into) const {
  const JsonObject& object = need_object(value, at, shape);
  check_keys(object, at, shape, whose);
  for (const JsonMember& member : object)
    if (const AnyField* field = find(member.key))
      at.attempt([&] { field->read(member.value, at.key(member.key), into); });
}

JsonObject AnyFields::write(const void* from) const {
  // Of keys that exclude each other, the first is written if all have their defaults.
  const auto stands_for = [&](const AnyField& field, const Words& keys) {
    const auto is_set = [&](auto key) { return find(key)->write(from, false).has_value(); };
    return !keys.empty() && field.key.key == keys.front() && std::ranges::none_of(keys, is_set);
  };
  JsonObject object;
  for (const AnyField& field : fields) {
    const bool always = field.key.use.need == Need::required || stands_for(field, exactly_one_of) ||
                        stands_for(field, at_most_one_of);
    if (auto value = field.write(from, always))
      object.push_back({std::string(field.key.key), std::move(*value)});
  }
  return object;
}

void AnyFields::copy(const JsonValue& given, const void* from, void* into) const {
  for (const JsonMember& member : *given.object())
    if (const AnyField* field = find(member.key)) field->copy(member.value, from, into);
}

const AnyField* AnyFields::find(std::string_view key) const {
  for (const AnyField& field : fields)
    if (field.key.key == key) return &field;
  return nullptr;
}

Shape shape_of(const AnyFields& table) {
  Shape shape = of_kind(ShapeKind::object);
  shape.exactly_one_of = table.exactly_one_of;
  shape.at_most_one_of = table.at_most_one_of;
  shape.alone = table.alone;
  shape.beside = table.beside;
  std::vector<KeyShape> keys;
  for (const AnyField& field : table.fields) keys.push_back(field.key);
  shape.set_keys(std::move(keys));
  return shape;
}

}  // namespace quorate::sim::reading
