// Generates sim/docs/keys.md and sim/docs/store/keys.md from the tables of keys, and the tables of
// sim/docs/faults.md.
#include <doctest/doctest.h>

#include <list>
#include <map>

#include "sim/check/black_box_checker.h"
#include "sim/scenario/scenario_keys.h"
#include "sim/store/tests/generated_fixture.h"
#include "sim/store/tests/store_fixture.h"

namespace keys_page_test {
namespace {

using namespace quorate::sim;
using namespace quorate::sim::reading;

// A page of keys is for two kinds of node, and marks the keys that only one of them has.
struct Audience {
  std::string_view opening;
  std::string_view faults_page;
  bool Kinds::*first;
  bool Kinds::*second;
  std::string_view only_first, only_second;

  bool has(const KeyShape& key) const {
    const Kinds kinds = kinds_with(key);
    return kinds.*first || kinds.*second;
  }
};

constexpr const char* kOpeningForUsers = R"(# The keys of a scenario

<!-- Generated from sim/scenario/scenario_keys.cc; hacking.md says how. Do not edit. -->

This page lists the keys of [a scenario](scenarios.md) for programs and replicas. The store has [a
page of its own](store/keys.md), and so has [the system file](programs.md#the-system-file).

The parentheses give a key's [kind of value](scenarios.md#values), unless that is a number or a
boolean, and its default. [The schema](../../scenarios/schema/scenario.schema.json) has the limits
of each value, and [the fault model](faults.md) says what each fault does.
)";

constexpr const char* kOpeningForStore = R"(# The keys of the store's scenarios

<!-- Generated from sim/store/store_format.cc; hacking.md says how. Do not edit. -->

This page lists the keys of [a scenario](../scenarios.md) for [the built-in store](testing.md). Some
belong to only one profile: `ack_quorum` has a fixed leader, and `replicated_log` an elected one.

The parentheses give a key's [kind of value](../scenarios.md#values), unless that is a number or a
boolean, and its default. [The schema](../../../scenarios/schema/scenario.schema.json) has the
limits of each value, and [the fault model](../faults.md) says what each fault does.
)";

constexpr Audience kUsers{.opening = kOpeningForUsers,
                          .faults_page = "faults.md",
                          .first = &Kinds::replicas,
                          .second = &Kinds::programs,
                          .only_first = "only replicas",
                          .only_second = "only programs"};
constexpr Audience kStore{.opening = kOpeningForStore,
                          .faults_page = "../faults.md",
                          .first = &Kinds::fixed_leader,
                          .second = &Kinds::elected_leader,
                          .only_first = "only ack_quorum",
                          .only_second = "only replicated_log"};

std::string quoted(std::string_view word) { return '`' + std::string(word) + '`'; }

std::string link_to(std::string_view section) {
  return "[" + std::string(section) + "](#" + std::string(section) + ")";
}

// "node, for_ms, (peer)", without the keys that choose the kind or exclude each other.
std::string keys_of(const Shape& object, const Audience& audience) {
  std::string keys;
  for (const KeyShape& key : object.keys) {
    if (!audience.has(key) || key.key == object.family ||
        std::ranges::count(object.exactly_one_of, key.key) > 0)
      continue;
    const std::string word(key.key);
    keys += (keys.empty() ? "" : ", ") + (key.use.need == Need::required ? word : '(' + word + ')');
  }
  return keys;
}

std::string value_of(const Shape& shape, std::string_view key) {
  switch (shape.kind) {
    case ShapeKind::whole:
    case ShapeKind::seed:
    case ShapeKind::flag: return "";
    case ShapeKind::range: return "range";
    case ShapeKind::delay: return "delay";
    case ShapeKind::word: return "one of " + joined(shape.words);
    case ShapeKind::text: return shape.form == TextForm::node ? "node" : "text";
    case ShapeKind::list: {
      const std::string item = value_of(shape.items[0], key);
      return item.empty() || shape.items[0].kind == ShapeKind::word ? "list" : item + " list";
    }
    case ShapeKind::object:
    case ShapeKind::map:
    case ShapeKind::either:
    case ShapeKind::any:
    case ShapeKind::variants: break;
  }
  return "[object](#" + std::string(key) + ")";
}

std::string default_of(const JsonValue& value) {
  if (const JsonObject* range = value.object())
    return default_of(*find(*range, "min")) + " to " + default_of(*find(*range, "max"));
  if (const bool* flag = value.flag()) return *flag ? "true" : "false";
  return value.text() != nullptr ? *value.text() : value.number()->digits;
}

std::string line_of(const KeyShape& key, const Shape& object, const Audience& audience) {
  std::string facts = value_of(key.shape, key.key);
  const auto add = [&facts](const std::string& fact) {
    facts += (facts.empty() ? "" : "; ") + fact;
  };
  if (key.use.need == Need::required) add("required");
  if (has_default(key, object)) add("default " + default_of(key.by_default));
  if (const Kinds kinds = kinds_with(key); kinds.*audience.first != kinds.*audience.second)
    add(std::string(kinds.*audience.first ? audience.only_first : audience.only_second));
  return "- " + quoted(key.key) + (facts.empty() ? "" : " (" + facts + ')') + ": " +
         std::string(key.use.about) + '\n';
}

class PageWriter {
 public:
  explicit PageWriter(const Audience& audience) : audience_(audience) {}

  std::string text() {
    add(store_format().shape(), "The scenario");
    std::string page(audience_.opening);
    for (const Section& each : sections_) {
      page += "\n## " + std::string(each.title) + "\n\n";
      if (!each.kinds.empty())
        page += "Each kind takes these keys; those in parentheses are optional.\n\n" + each.kinds +
                "\nThe keys:\n\n";
      page += each.lines + each.rules;
      if (!each.as_at_top.empty()) page += "\nAs in the scenario: " + each.as_at_top + ".\n";
    }
    return page;
  }

 private:
  struct Section {
    std::string_view title;
    std::string kinds = {}, lines = {}, rules = {}, as_at_top = {};
  };

  // The kinds of an object share a section, and most of its lines.
  static void add_once(std::string& text, const std::string& line) {
    if (text.find(line) == std::string::npos) text += line;
  }

  static void add_name(std::string& names, std::string_view key) {
    if (names.find(quoted(key)) == std::string::npos)
      names += (names.empty() ? "" : ", ") + quoted(key);
  }

  Section& section(std::string_view title) {
    for (Section& known : sections_)
      if (known.title == title) return known;
    return sections_.emplace_back(Section{title});
  }

  void add(const Shape& shape, std::string_view key) {
    if (shape.kind == ShapeKind::list) add(shape.items.front(), key);
    if (shape.kind == ShapeKind::object) add_keys(shape, section(key));
    for (std::size_t i = 0; i < shape.variants.size(); ++i)
      add_kind(shape.words[i], shape.variants[i], section(key));
  }

  // The meanings of the faults are in faults.md.
  void add_kind(std::string_view name, const Shape& object, Section& to) {
    const KeyShape& kind = object.keys.front();
    if (!audience_.has(kind)) return;
    to.kinds += "- " + quoted(name) + ": " + keys_of(object, audience_) +
                (kind.key == "fault" ? "" : "; " + std::string(kind.use.about)) + '\n';
    add_keys(object, to);
  }

  void add_keys(const Shape& object, Section& to) {
    if (!object.exactly_one_of.empty())
      add_once(to.rules, "\nGive exactly one of " + joined(object.exactly_one_of) + ".\n");
    if (!object.alone.empty())
      add_once(to.rules, "\nWith " + std::string(object.alone) + ", no other key but " +
                             joined(object.beside) + " may be given.\n");
    for (const KeyShape& key : object.keys) {
      if (key.key == object.family || !audience_.has(key)) continue;
      if (!key.shape.family.empty()) {  // a kind of random fault: they differ little
        add_once(to.rules,
                 "\nAny other key is the name of a [fault](" + std::string(audience_.faults_page) +
                     "), such as `crash`. Its value is a " + link_to(key.shape.family) +
                     ",\nwhich needs `for_ms` and `by_us` if [that fault](#faults) does.\n");
        add_keys(key.shape, section(key.shape.family));
      } else if (sections_.front().lines.find(key.use.about) != std::string::npos) {
        add_name(to.as_at_top, key.key);
      } else {
        add_once(to.lines, line_of(key, object, audience_));
        add(key.shape, key.key);
      }
    }
  }

  const Audience& audience_;
  std::list<Section> sections_;  // a list: references stay valid while it grows
};

}  // namespace

TEST_CASE("keys_page: the reference of all keys is up to date") {
  check_generated("sim/docs/keys.md", PageWriter(kUsers).text());
  check_generated("sim/docs/store/keys.md", PageWriter(kStore).text());
}

TEST_CASE("keys_page: the page of faults says which kinds of node suffer each") {
  std::map<std::string, std::string> by_kinds;
  for (const FaultRow& row : kFaultRows) {
    std::string& faults = by_kinds[joined(kinds_with(row.word, row.features).names())];
    faults += (faults.empty() ? "" : ", ") + quoted(row.word);
  }
  std::string rows;
  for (const auto& [kinds, faults] : by_kinds) rows += "| " + kinds + " | " + faults + " |\n";
  check_table("sim/docs/faults.md", "| kinds of node | faults |\n|---|---|\n", rows);
}

TEST_CASE("keys_page: the page of faults lists the checks of every kind of node") {
  std::string rows;
  for (const About& check : black_box_checks())
    rows += "| " + quoted(check.name) + " | " + check.sentence + " |\n";
  check_table("sim/docs/faults.md", "| check | what must be true |\n|---|---|\n", rows);
}

}  // namespace keys_page_test
