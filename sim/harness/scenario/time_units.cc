#include "sim/harness/scenario/time_units.h"

#include <algorithm>

#include "sim/harness/scenario/range_json.h"
#include "sim/support/json/read_value.h"

namespace quorate::sim::reading {

namespace {

constexpr std::int64_t kUsPerMs = 1000;

// A delay without a unit in its key is in microseconds.
std::int64_t us_per_unit(std::string_view key) { return key.ends_with("_ms") ? kUsPerMs : 1; }

// Requires a value that has its shape.
void rescale(JsonValue& value, const Place& at, std::int64_t from_us, std::int64_t to_us) {
  if (auto* const list = std::get_if<JsonList>(&value.held))
    for (JsonValue& item : *list) rescale(item, at, from_us, to_us);
  if (auto* const range = std::get_if<JsonObject>(&value.held))
    for (JsonMember& end : *range) rescale(end.value, at, from_us, to_us);
  if (value.number() == nullptr) return;
  const std::int64_t us = value.number()->as_int64().value() * from_us;
  if (us % to_us != 0)
    at.complain("must be a multiple of 1000, since this time is kept in whole milliseconds");
  value = us / to_us;
}

template <class Value>
void check_as(const JsonValue& value, const Place& at, const Shape& shape) {
  Value ignored{};
  read_value(value, at, shape, ignored);
}

}  // namespace

std::string_view time_unit_of(std::string_view key) {
  for (const std::string_view unit : {"_ms", "_us"})
    if (key.ends_with(unit)) return unit;
  return {};
}

std::vector<std::string> other_spellings(const KeyShape& key, const Shape& object) {
  const std::string_view own = time_unit_of(key.key);
  const bool is_duration =
      own.empty() ? key.shape.kind == ShapeKind::delay : key.shape.kind != ShapeKind::text;
  if (!is_duration) return {};
  std::vector<std::string> others;
  for (const char* const unit : {"_ms", "_us"}) {
    std::string name = std::string(key.key.substr(0, key.key.size() - own.size())) + unit;
    if (!std::ranges::contains(object.keys, name, &KeyShape::key))
      others.push_back(std::move(name));
  }
  return others;
}

Shape shape_as_spelt(const KeyShape& key, std::string_view spelling) {
  Shape shape = key.shape;
  Limits& limits = (shape.kind == ShapeKind::list ? shape.items.front() : shape).limits;
  const std::int64_t own = us_per_unit(key.key), spelt = us_per_unit(spelling);
  limits = {(limits.min * own + spelt - 1) / spelt, limits.max * own / spelt};
  return shape;
}

JsonValue in_own_unit(const JsonValue& value, const Place& at, const KeyShape& key,
                      std::string_view spelling) {
  const Shape shape = shape_as_spelt(key, spelling);
  switch (shape.kind) {
    case ShapeKind::list: check_as<std::vector<std::int64_t>>(value, at, shape); break;
    case ShapeKind::delay: check_as<Delay>(value, at, shape); break;
    case ShapeKind::range: check_as<Range>(value, at, shape); break;
    default: check_as<std::int64_t>(value, at, shape); break;
  }
  JsonValue converted = value;
  if (!at.has_errors()) rescale(converted, at, us_per_unit(spelling), us_per_unit(key.key));
  return converted;
}

}  // namespace quorate::sim::reading
