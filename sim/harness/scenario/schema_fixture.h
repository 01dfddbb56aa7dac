// For the tests that generate a schema or a page from a table of keys. They fail while the file is
// stale, and rewrite it when QUORATE_WRITE_PAGES is set.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <limits>
#include <string>

#include "sim/harness/scenario/scenario_keys.h"
#include "sim/harness/scenario/time_units.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"

namespace quorate::sim::reading {

inline void check_generated(const std::string& file, const std::string& fresh) {
  const std::string path = QUORATE_SOURCE_ROOT "/" + file;
  if (std::getenv("QUORATE_WRITE_PAGES") != nullptr) std::ofstream(path, std::ios::binary) << fresh;
  const bool is_fresh = read_text_file(path) == fresh;
  CHECK_MESSAGE(is_fresh, file, " is stale: run this test with QUORATE_WRITE_PAGES=1");
}

// Checks that the table that begins with `head` in `file` consists of `rows`.
inline void check_table(const std::string& file, const std::string& head, const std::string& rows) {
  std::string page = read_text_file(QUORATE_SOURCE_ROOT "/" + file);
  REQUIRE(page.find(head) != std::string::npos);
  const std::size_t begin = page.find(head) + head.size();
  check_generated(file, page.replace(begin, page.find("\n\n", begin - 1) + 1 - begin, rows));
}

// Whether leaving the key out of that object is the same as writing `key.by_default`.
inline bool has_default(const KeyShape& key, const Shape& object) {
  const Words& one_of = object.exactly_one_of;
  const JsonValue& value = key.by_default;
  if (key.use.need == Need::required) return false;
  if (std::find(one_of.begin(), one_of.end(), key.key) != one_of.end()) return false;
  if (std::ranges::count(object.at_most_one_of, key.key) > 0 &&
      key.key != object.at_most_one_of.front())
    return false;
  if (value.text() != nullptr) return !value.text()->empty();
  if (key.shape.kind == ShapeKind::whole && value.number() != nullptr)
    return within(key.shape.limits, value.number()->as_int64().value());
  return value.number() != nullptr || value.flag() != nullptr || value.object() != nullptr;
}

class SchemaWriter {
 public:
  using Describe = std::string (*)(const KeyShape&);

  // `probe` is the schema for strings of TextForm::probe.
  explicit SchemaWriter(Describe describe, JsonObject probe = {})
      : describe_(describe), probe_(std::move(probe)) {}

  // For a file whose durations may be in either unit.
  SchemaWriter& with_time_units() {
    has_time_units_ = true;
    return *this;
  }

  std::string text(const Shape& whole, std::string_view title, const std::string& source) {
    JsonObject schema{{"$schema", json("https://json-schema.org/draft/2020-12/schema")},
                      {"$comment", json("Generated from " + source + "; do not edit.")},
                      {"title", json(title)}};
    for (const JsonMember& member : of(whole)) schema.push_back(member);
    schema.push_back({"$defs", json(definitions_)});
    return json_text(json(schema));
  }

 private:
  static JsonValue json(std::string_view text) { return {std::string(text)}; }
  static JsonValue json(std::int64_t number) { return write_value(number); }
  static JsonValue json(JsonObject object) { return {std::move(object)}; }
  static JsonValue json(const Words& words) {
    return write_value(std::vector<std::string>(words.begin(), words.end()));
  }
  static JsonValue json(std::string_view key, const JsonValue& value) {
    return json(JsonObject{{std::string(key), value}});
  }

  static std::string_view pattern_of(TextForm form) {
    switch (form) {
      case TextForm::any:
      case TextForm::probe: break;
      case TextForm::sentence: return R"(^ *[^ \x00-\x1f\x7f][^\x00-\x1f\x7f]*$)";
      case TextForm::node: return "^([a-z][a-z0-9_-]*|[A-Z][A-Za-z0-9]*)$";
      case TextForm::name: return "^[A-Z][A-Za-z0-9]*$";
      case TextForm::digest: return "^[0-9a-f]{16}$";
    }
    return "";
  }

  static JsonObject of_number(Limits limits) {
    return {
        {"type", json("integer")}, {"minimum", json(limits.min)}, {"maximum", json(limits.max)}};
  }

  // JSON Schema counts characters where the reader counts bytes, so it is never the stricter one.
  static JsonObject of_text(const Shape& shape) {
    if (!shape.words.empty()) return {{"enum", json(shape.words)}};
    if (shape.limits.max == kUnlimited) return {{"type", json("string")}};
    JsonObject schema{{"type", json("string")},
                      {"minLength", json(shape.limits.min)},
                      {"maxLength", json(shape.limits.max)}};
    if (!pattern_of(shape.form).empty())
      schema.push_back({"pattern", json(pattern_of(shape.form))});
    return schema;
  }

  JsonObject of(const Shape& shape) {
    switch (shape.kind) {
      case ShapeKind::whole: return of_number(shape.limits);
      case ShapeKind::seed:
        return {{"type", json("integer")},
                {"minimum", json(std::int64_t{0})},
                {"maximum", write_value(std::numeric_limits<std::uint64_t>::max())}};
      case ShapeKind::range:
      case ShapeKind::delay: return of_range(shape);
      case ShapeKind::word:
        if (shape.words.size() == 1) return {{"const", json(shape.words.front())}};
        return {{"enum", json(shape.words)}};
      case ShapeKind::text:
        return shape.form == TextForm::probe ? shared("probe", probe_) : of_text(shape);
      case ShapeKind::flag: return {{"type", json("boolean")}};
      case ShapeKind::list:
        if (shape.limits.max == kUnlimited)
          return {{"type", json("array")}, {"items", json(of(shape.items.front()))}};
        return {{"type", json("array")},
                {"minItems", json(shape.limits.min)},
                {"maxItems", json(shape.limits.max)},
                {"uniqueItems", {shape.items.front().kind == ShapeKind::text}},
                {"items", json(of(shape.items.front()))}};
      case ShapeKind::object: return of_object(shape);
      case ShapeKind::map:
        return {{"type", json("object")}, {"additionalProperties", json(of(shape.items.front()))}};
      case ShapeKind::any: return {};
      case ShapeKind::either:
      case ShapeKind::variants: break;
    }
    JsonList variants;
    for (const Shape& variant : shape.variants) variants.push_back(json(of(variant)));
    return {{"oneOf", {variants}}};
  }

  JsonObject of_range(const Shape& shape) {
    const auto [min, max] = shape.limits;
    const bool is_delay = shape.kind == ShapeKind::delay;
    JsonObject keys{{"min", json(of_number(shape.limits))}, {"max", json(of_number(shape.limits))}};
    if (is_delay) keys.push_back({"distribution", json("enum", json(words_of<Distribution>()))});
    return shared(
        (is_delay ? "delay_" : "range_") + std::to_string(min) + "_to_" + std::to_string(max),
        {{"type", json(Words{"integer", "object"})},
         {"minimum", json(min)},
         {"maximum", json(max)},
         {"additionalProperties", {false}},
         {"required", json(Words{"min", "max"})},
         {"properties", json(keys)}});
  }

  JsonObject of_key(const KeyShape& key, const Shape& object) {
    JsonObject schema{{"description", json(describe_(key))}};
    if (has_default(key, object)) schema.push_back({"default", key.by_default});
    for (const JsonMember& member : of(key.shape)) schema.push_back(member);
    // Share the definition: variations repeat each object, and node-1 has the same keys as node-2.
    if (object.family.empty() && key.shape.kind == ShapeKind::object)
      return shared(std::string(key.key.substr(0, key.key.find('-'))), schema);
    if (object.family.empty() || object.family == key.key) return schema;
    return shared(std::string(object.family) + '_' + std::string(key.key), schema);
  }

  JsonObject of_spelling(const KeyShape& key, const std::string& name, const Shape& object) {
    const std::string about = '`' + std::string(key.key) + "` in " +
                              (time_unit_of(name) == "_ms" ? "milliseconds" : "microseconds");
    return of_key({name, shape_as_spelt(key, name), {about, key.use.scope}}, object);
  }

  JsonObject of_object(const Shape& shape) {
    JsonObject keys;
    Words required;
    JsonList in_any_unit;
    for (const KeyShape& key : shape.keys) {
      keys.push_back({std::string(key.key), json(of_key(key, shape))});
      JsonList spellings{json("required", json(Words{key.key}))};
      if (has_time_units_)
        for (const std::string& name : other_spellings(key, shape)) {
          keys.push_back({name, json(of_spelling(key, name, shape))});
          spellings.push_back(json("required", json(Words{name})));
        }
      if (key.use.need != Need::required) continue;
      if (spellings.size() == 1)
        required.push_back(key.key);
      else
        in_any_unit.push_back(json("oneOf", {spellings}));
    }
    JsonObject schema{{"type", json("object")}, {"additionalProperties", {false}}};
    if (!required.empty()) schema.push_back({"required", json(required)});
    if (!in_any_unit.empty()) schema.push_back({"allOf", {in_any_unit}});
    JsonList one_of;
    for (const std::string_view key : shape.exactly_one_of)
      one_of.push_back(json("required", json(Words{key})));
    if (!one_of.empty()) schema.push_back({"oneOf", {one_of}});
    JsonObject dependent;
    for (const std::string_view key : shape.at_most_one_of) {
      JsonObject excluded;
      for (const std::string_view other : shape.at_most_one_of)
        if (other != key) excluded.push_back({std::string(other), {false}});
      const JsonObject rule{{"properties", json(excluded)}};
      dependent.push_back({std::string(key), json(shared("only_" + std::string(key), rule))});
    }
    if (!shape.alone.empty()) {
      Words allowed = shape.beside;
      allowed.push_back(shape.alone);
      dependent.push_back(
          {std::string(shape.alone), json("propertyNames", json("enum", json(allowed)))});
    }
    if (!dependent.empty()) schema.push_back({"dependentSchemas", json(dependent)});
    schema.push_back({"properties", json(keys)});
    return schema;
  }

  // A reference to `schema` in $defs; or `schema` itself, if the name is taken by another.
  JsonObject shared(const std::string& name, const JsonObject& schema) {
    if (find(definitions_, name) == nullptr) definitions_.push_back({name, json(schema)});
    if (json_text(*find(definitions_, name)) != json_text(json(schema))) return schema;
    return {{"$ref", json("#/$defs/" + name)}};
  }

  Describe describe_;
  bool has_time_units_ = false;
  JsonObject probe_, definitions_;
};

}  // namespace quorate::sim::reading
