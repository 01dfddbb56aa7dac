// Generates the JSON Schema of scenarios from the tables of keys.
#include <doctest/doctest.h>

#include <limits>

#include "sim/scenario/scenario_keys.h"
#include "sim/store/check/probes.h"
#include "sim/store/tests/generated_fixture.h"
#include "sim/store/tests/store_fixture.h"

namespace schema_test {
namespace {

using namespace quorate::sim;
using namespace quorate::sim::reading;

JsonValue json(std::string_view text) { return {std::string(text)}; }
JsonValue json(std::int64_t number) { return write_value(number); }
JsonValue json(JsonObject object) { return {std::move(object)}; }
JsonValue json(const Words& words) {
  return write_value(std::vector<std::string>(words.begin(), words.end()));
}
JsonValue json(std::string_view key, const JsonValue& value) {
  return json(JsonObject{{std::string(key), value}});
}

std::string_view pattern_of(TextForm form) {
  switch (form) {
    case TextForm::any:
    case TextForm::probe: break;
    case TextForm::sentence: return R"(^ *[^ \x00-\x1f\x7f][^\x00-\x1f\x7f]*$)";
    case TextForm::node: return "^(leader|actor|follower-[1-6]|node-[1-7]|[A-Z][A-Za-z0-9]*)$";
    case TextForm::name: return "^[A-Z][A-Za-z0-9]*$";
    case TextForm::digest: return "^[0-9a-f]{16}$";
  }
  return "";
}

JsonObject of_number(Limits limits) {
  return {{"type", json("integer")}, {"minimum", json(limits.min)}, {"maximum", json(limits.max)}};
}

// JSON Schema counts characters where the reader counts bytes, so it is never the stricter one.
JsonObject of_text(const Shape& shape) {
  JsonObject schema{{"type", json("string")},
                    {"minLength", json(shape.limits.min)},
                    {"maxLength", json(shape.limits.max)}};
  if (!pattern_of(shape.form).empty()) schema.push_back({"pattern", json(pattern_of(shape.form))});
  return schema;
}

JsonObject of_probe() {
  JsonList probes;
  for (std::size_t i = 0; i < kProbes; ++i) {
    const auto probe = static_cast<ProbeId>(i);
    probes.push_back(json(
        JsonObject{{"const", json(probe_name(probe))}, {"description", json(probe_about(probe))}}));
  }
  return {{"oneOf", {probes}}};
}

class SchemaWriter {
 public:
  std::string text() {
    JsonObject schema{
        {"$schema", json("https://json-schema.org/draft/2020-12/schema")},
        {"$comment", json("Generated from sim/scenario/scenario_keys.cc; do not edit.")},
        {"title", json("A quorate scenario")}};
    for (const JsonMember& member : of(store_format().shape())) schema.push_back(member);
    schema.push_back({"$defs", json(definitions_)});
    return json_text(json(schema));
  }

 private:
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
        return shape.form == TextForm::probe ? shared("probe", of_probe()) : of_text(shape);
      case ShapeKind::flag: return {{"type", json("boolean")}};
      case ShapeKind::list:
        return {{"type", json("array")},
                {"minItems", json(shape.limits.min)},
                {"maxItems", json(shape.limits.max)},
                {"uniqueItems", {shape.items.front().kind == ShapeKind::text}},
                {"items", json(of(shape.items.front()))}};
      case ShapeKind::object: return of_object(shape);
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
    JsonObject schema{{"description", json(meaning_of(key))}};
    if (has_default(key, object)) schema.push_back({"default", key.by_default});
    for (const JsonMember& member : of(key.shape)) schema.push_back(member);
    if (object.family.empty() && key.shape.kind == ShapeKind::object)
      return shared(std::string(key.key), schema);  // variations have it once more
    if (object.family.empty() || object.family == key.key) return schema;
    return shared(std::string(object.family) + '_' + std::string(key.key), schema);
  }

  JsonObject of_object(const Shape& shape) {
    JsonObject keys;
    Words required;
    for (const KeyShape& key : shape.keys) {
      keys.push_back({std::string(key.key), json(of_key(key, shape))});
      if (key.use.need == Need::required) required.push_back(key.key);
    }
    JsonObject schema{{"type", json("object")}, {"additionalProperties", {false}}};
    if (!required.empty()) schema.push_back({"required", json(required)});
    JsonList one_of;
    for (const std::string_view key : shape.exactly_one_of)
      one_of.push_back(json("required", json(Words{key})));
    if (!one_of.empty()) schema.push_back({"oneOf", {one_of}});
    if (!shape.alone.empty()) {
      Words allowed = shape.beside;
      allowed.push_back(shape.alone);
      schema.push_back({"dependentSchemas",
                        json(shape.alone, json("propertyNames", json("enum", json(allowed))))});
    }
    schema.push_back({"properties", json(keys)});
    return schema;
  }

  // A reference to `schema` in $defs; or `schema` itself, if the name is taken by another.
  JsonObject shared(const std::string& name, const JsonObject& schema) {
    if (find(definitions_, name) == nullptr) definitions_.push_back({name, json(schema)});
    if (json_text(*find(definitions_, name)) != json_text(json(schema))) return schema;
    return {{"$ref", json("#/$defs/" + name)}};
  }

  JsonObject definitions_;
};

}  // namespace

TEST_CASE("schema: the published schema is up to date") {
  check_generated("scenarios/schema/scenario.schema.json", SchemaWriter().text());
}

}  // namespace schema_test
