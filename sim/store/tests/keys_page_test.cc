// Generates sim/docs/keys.md from the tables of keys.
#include <doctest/doctest.h>

#include <list>

#include "sim/scenario/scenario_keys.h"
#include "sim/store/tests/generated_fixture.h"
#include "sim/store/tests/store_fixture.h"

namespace keys_page_test {
namespace {

using namespace quorate::sim;
using namespace quorate::sim::reading;

constexpr const char* kOpening = R"(# All keys of a scenario

<!-- Generated from sim/scenario/scenario_keys.cc; hacking.md says how. Do not edit. -->

[Scenarios](scenarios.md#values) explains the kinds of value. A default of `-` means that the
feature is off, or not checked, unless the key is given. Where an object comes in several kinds,
each kind takes only the keys listed for it; those in parentheses are optional.
)";

std::string link_to(std::string_view section) {
  return "[" + std::string(section) + "](#" + std::string(section) + ")";
}

// "node, for_ms, (peer)", without the keys that choose the kind or exclude each other.
std::string keys_cell(const Shape& object) {
  std::string cell;
  const Words& one_of = object.exactly_one_of;
  for (const KeyShape& key : object.keys) {
    if (key.key == object.family || std::count(one_of.begin(), one_of.end(), key.key) > 0) continue;
    const std::string word(key.key);
    cell += (cell.empty() ? "" : ", ") + (key.use.need == Need::required ? word : '(' + word + ')');
  }
  return cell;
}

std::string value_cell(const Shape& shape, std::string_view key) {
  const std::string limits =
      std::to_string(shape.limits.min) + " to " + std::to_string(shape.limits.max);
  switch (shape.kind) {
    case ShapeKind::whole: return "number, " + limits;
    case ShapeKind::seed: return "number, 0 to 18446744073709551615";
    case ShapeKind::range: return "range, " + limits;
    case ShapeKind::delay: return "delay, " + limits;
    case ShapeKind::word: return "word: " + joined(shape.words);
    case ShapeKind::text:
      if (shape.form == TextForm::node) return "node";
      if (shape.form == TextForm::probe) return "[probe](probes.md)";
      if (shape.form == TextForm::digest) return "16 hexadecimal digits in lower case";
      return "text, " + limits + " bytes";
    case ShapeKind::flag: return "true or false";
    case ShapeKind::list: return "list of " + limits + ": " + value_cell(shape.items.front(), key);
    case ShapeKind::object:
    case ShapeKind::variants: break;
  }
  return shape.family.empty() ? link_to(key) : link_to(shape.family) + ": " + keys_cell(shape);
}

std::string default_cell(const JsonValue& value) {
  if (const JsonObject* range = value.object())
    return default_cell(*find(*range, "min")) + " to " + default_cell(*find(*range, "max"));
  if (const bool* flag = value.flag()) return *flag ? "true" : "false";
  return value.text() != nullptr ? *value.text() : value.number()->digits;
}

class PageWriter {
 public:
  std::string text() {
    add(store_format().shape(), "The scenario");
    std::string page = kOpening;
    for (const Section& each : sections_)
      page += "\n## " + std::string(each.title) + "\n\n" + each.opening +
              "| key | value | default | meaning |\n|---|---|---|---|\n" + each.rows;
    return page;
  }

 private:
  struct Section {
    std::string_view title;
    std::string opening = {};
    std::string rows = {};
  };

  // The kinds of an object share a section, and most of its lines.
  static void add_once(std::string& text, const std::string& line) {
    if (text.find(line) == std::string::npos) text += line;
  }

  Section& section(std::string_view title) {
    for (Section& known : sections_)
      if (known.title == title) return known;
    return sections_.emplace_back(Section{title});
  }

  void add(const Shape& shape, std::string_view key) {
    if (shape.kind == ShapeKind::list) add(shape.items.front(), key);
    if (shape.kind == ShapeKind::variants) add_kinds(shape, section(key));
    if (shape.kind == ShapeKind::object)
      add_keys(shape, section(shape.family.empty() ? key : shape.family));
  }

  void add_kinds(const Shape& shape, Section& to) {
    to.opening = "| `" + std::string(shape.by) + "` | keys | meaning |\n|---|---|---|\n";
    for (std::size_t i = 0; i < shape.words.size(); ++i)
      to.opening += "| `" + std::string(shape.words[i]) +
                    (shape.words[i] == shape.by_default ? "` (default) | " : "` | ") +
                    keys_cell(shape.variants[i]) + " | " +
                    meaning_of(shape.variants[i].keys.front()) + " |\n";
    to.opening += '\n';
    for (const Shape& variant : shape.variants) add_keys(variant, to);
  }

  void add_keys(const Shape& object, Section& to) {
    if (!object.exactly_one_of.empty())
      add_once(to.opening,
               "Each also needs exactly one of: " + joined(object.exactly_one_of) + ".\n\n");
    if (!object.alone.empty())
      add_once(to.opening, "With " + std::string(object.alone) + ", no other key but " +
                               joined(object.beside) + " may be given.\n\n");
    for (const KeyShape& key : object.keys) {
      if (key.key == object.family) continue;
      const char* without = key.use.need == Need::required ? "required" : "-";
      add_once(to.rows, "| `" + std::string(key.key) + "` | " + value_cell(key.shape, key.key) +
                            " | " +
                            (has_default(key, object) ? default_cell(key.by_default) : without) +
                            " | " + meaning_of(key) + " |\n");
      add(key.shape, key.key);
    }
  }

  std::list<Section> sections_;  // a list: references stay valid while it grows
};

}  // namespace

TEST_CASE("keys_page: the reference of all keys is up to date") {
  check_generated("sim/docs/keys.md", PageWriter().text());
}

}  // namespace keys_page_test
