// Generates sim/docs/reference/keys.md from the tables of keys, and the tables of
// sim/docs/reference/faults.md.
#include <doctest/doctest.h>

#include <list>
#include <map>

#include "sim/cli/generated_fixture.h"
#include "sim/harness/check/black_box_checker.h"
#include "sim/harness/scenario/scenario_keys.h"

namespace keys_page_test {
namespace {

using namespace quorate::sim;
using namespace quorate::sim::reading;

constexpr const char* kOpening = R"(# Scenario keys

<!-- Generated from the parsers' tables of keys; hacking.md says how. Do not edit. -->

This page lists the keys of [a scenario](../scenarios.md). Those of [the system
file](programs.md#the-system-file) and of [the cluster file](../store/cluster.md) are elsewhere.

The parentheses give a key's [kind of value](#values), unless that is a number or a
boolean, and its default. After "only" come the kinds of node that have the key: programs, replicas,
the store, or one of the store's profiles (`ack_quorum` has a fixed leader, and `replicated_log` an
elected one). The keys of a fault exist only where that fault does.

[The schema](../../../scenarios/schema/scenario.schema.json) has the limits of each value, and [the
fault model](faults.md) says what each fault does.

## Values

- A *number* is an integer.
- A *range* is a number, or `{"min": 1, "max": 4}` with both ends included; each seed draws its own
  value.
- A *delay* is a range of times, from which each message or sync draws its own value, uniformly.
  With `"distribution": "long_tail"`, most values are close to `min`, and one that is twice as far
  above `min` is half as likely.
- A *node* is `node-1`, `node-2`, ..., one of the cluster's `names`, or for a fault `leader`: the
  leader at that moment, or another node if there is none. With a fixed leader, the store has
  `leader`, `follower-1`, ....

Times are simulated. Every duration can be given in milliseconds or in microseconds, with the unit
in its key: `"by_ms": 2` is `"by_us": 2000`. This page lists one of the two keys. Where it lists
only `_ms`, the time must be a whole number of milliseconds.

Two keys also exist without a unit, and then mean **microseconds**: the network's `delay` and the
disk's `sync`. Prefer `delay_ms`, `delay_us`, `sync_ms` and `sync_us`.
)";

constexpr const char* kOpeningOfSwarmKeys = R"(
## Keys for swarms

The built-in swarms tune their search with these further keys, which a scenario of your own does not
need. [The schema](../../../scenarios/schema/scenario.schema.json) describes each.

)";

// clang-format off
constexpr std::string_view kSwarmKeys[] = {
    "active_keys", "aimed_percent", "alone", "batch_us", "bunched_percent", "burst",
    "chained_percent", "chained_to", "eager_percent", "early_error_percent", "elsewhere_percent",
    "episode", "final_cut_percent", "final_failovers", "final_restart_percent", "first_key",
    "first_lsn", "follows_tours", "gathers_percent", "gives_up_percent", "half_close_percent",
    "leader_gone_percent", "leader_percent", "limits_percent", "minority_gone_percent",
    "overdue_writes", "period_us", "pipelined_percent", "procedures", "provokes_events",
    "records_percent", "relapses", "repeats_percent", "salt", "shares", "site_percent",
    "spreads_load", "stale_percent", "step_bytes", "tests_old_leader_percent",
    "varied_lengths_percent", "victim_percent", "visit_every_ms"};
// clang-format on

// Returns "only replicas, programs", or "" if every kind of node has the key.
std::string restriction_of(const KeyShape& key) {
  const Kinds kinds = kinds_with(key);
  if (kinds.fixed_leader && kinds.elected_leader && kinds.replicas && kinds.programs) return "";
  return "only " + joined(kinds.names());
}

std::string quoted(std::string_view word) { return '`' + std::string(word) + '`'; }

std::string link_to(std::string_view section) {
  return "[" + std::string(section) + "](#" + std::string(section) + ")";
}

// "node, for_ms, (peer)", without the keys that choose the kind or the time.
std::string keys_of(const Shape& object) {
  std::string keys;
  for (const KeyShape& key : object.keys) {
    if (key.key == object.family || std::ranges::count(object.at_most_one_of, key.key) > 0)
      continue;
    const std::string word(key.key);
    if (std::ranges::count(object.exactly_one_of, key.key) > 0) {
      keys += (keys.empty() ? "" : key.key == object.exactly_one_of.front() ? ", " : " or ") + word;
      continue;
    }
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
    case ShapeKind::word: return key == "since" ? "as `did`" : "one of " + joined(shape.words);
    case ShapeKind::text: return shape.form == TextForm::node ? "node" : "string";
    case ShapeKind::list: {
      const std::string item = value_of(shape.items[0], key);
      if (shape.items[0].kind == ShapeKind::list) return "list of " + item + 's';
      return item.empty() || shape.items[0].kind == ShapeKind::word ? "list" : item + " list";
    }
    case ShapeKind::either:
      return value_of(shape.variants[0], key) + " or " + value_of(shape.variants[1], key);
    case ShapeKind::map: return "object";
    case ShapeKind::object:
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

std::string line_of(const KeyShape& key, const Shape& object) {
  std::string facts = value_of(key.shape, key.key);
  const auto add = [&facts](const std::string& fact) {
    facts += (facts.empty() ? "" : "; ") + fact;
  };
  if (key.use.need == Need::required) add("required");
  if (has_default(key, object)) add("default " + default_of(key.by_default));
  if (const std::string only = restriction_of(key); !only.empty()) add(only);
  return "- " + quoted(key.key) + (facts.empty() ? "" : " (" + facts + ')') + ": " +
         std::string(key.use.about) + '\n';
}

class PageWriter {
 public:
  std::string text() {
    add(shape_of_all_scenarios(), "The scenario");
    std::string page(kOpening);
    for (const Section& each : sections_) {
      page += "\n## " + std::string(each.title) + "\n\n";
      if (!each.kinds.empty())
        page += "Each kind takes these keys; those in parentheses are optional.\n\n" + each.kinds +
                "\nThe keys:\n\n";
      page += each.lines + each.rules;
      if (!each.as_at_top.empty()) page += "\nAs in the scenario: " + each.as_at_top + ".\n";
    }
    page += kOpeningOfSwarmKeys;
    for (const Section& each : sections_) {
      if (each.for_swarms.empty()) continue;
      const bool is_top = &each == &sections_.front();
      page += "- " + (is_top ? "At the top level" : "In " + link_to(each.title)) + ": " +
              each.for_swarms + '\n';
    }
    return page;
  }

 private:
  struct Section {
    std::string_view title;
    std::string kinds = {}, lines = {}, rules = {}, as_at_top = {}, for_swarms = {};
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
    if (shape.kind != ShapeKind::variants) return;
    for (std::size_t i = 0; i < shape.variants.size(); ++i)
      add_kind(shape.words[i], shape.variants[i], section(key));
  }

  // The meanings of the faults are in faults.md.
  void add_kind(std::string_view name, const Shape& object, Section& to) {
    const KeyShape& kind = object.keys.front();
    const std::string only = restriction_of(kind);
    to.kinds += "- " + quoted(name) + (only.empty() ? "" : " (" + only + ')') + ": " +
                keys_of(object) + (kind.key == "fault" ? "" : "; " + std::string(kind.use.about)) +
                '\n';
    add_keys(object, to);
  }

  void add_keys(const Shape& object, Section& to) {
    if (!object.at_most_one_of.empty())
      add_once(to.rules, "\nGive at most one of " + joined(object.at_most_one_of) + ".\n");
    if (!object.exactly_one_of.empty() && object.family.empty())
      add_once(to.rules, "\nGive exactly one of " + joined(object.exactly_one_of) + ".\n");
    if (!object.alone.empty())
      add_once(to.rules, "\nWith " + std::string(object.alone) + ", no other key but " +
                             joined(object.beside) + " may be given.\n");
    for (const KeyShape& key : object.keys) {
      if (key.key == object.family) continue;
      const bool is_alternative = std::ranges::count(object.exactly_one_of, key.key) > 0;
      if (is_alternative && to.lines.find("- " + quoted(key.key)) != std::string::npos) continue;
      if (!key.shape.family.empty()) {  // a kind of random fault: they differ little
        add_once(to.rules,
                 "\nAny other key is the name of a [fault](faults.md), such as `crash`. Its value "
                 "is a " +
                     link_to(key.shape.family) +
                     ",\nwhich needs `for_ms` and `by_us` if [that fault](#faults) does.\n");
        add_keys(key.shape, section(key.shape.family));
      } else if (std::ranges::count(kSwarmKeys, key.key) > 0) {
        add_name(to.for_swarms, key.key);
      } else if (sections_.front().lines.find(key.use.about) != std::string::npos) {
        add_name(to.as_at_top, key.key);
      } else {
        add_once(to.lines, line_of(key, object));
        add(key.shape, key.key);
      }
    }
  }

  std::list<Section> sections_;  // a list: references stay valid while it grows
};

}  // namespace

TEST_CASE("keys_page: the reference of all keys is up to date") {
  check_generated("sim/docs/reference/keys.md", PageWriter().text());
}

TEST_CASE("keys_page: the page of faults says which kinds of node suffer each") {
  std::map<std::string, std::string> by_kinds;
  for (const FaultRow& row : kFaultRows) {
    std::string& faults = by_kinds[joined(kinds_with(row.word, row.features).names())];
    faults += (faults.empty() ? "" : ", ") + quoted(row.word);
  }
  std::string rows;
  for (const auto& [kinds, faults] : by_kinds) rows += "| " + kinds + " | " + faults + " |\n";
  check_table("sim/docs/reference/faults.md", "| kinds of node | faults |\n|---|---|\n", rows);
}

TEST_CASE("keys_page: the page of faults lists the checks of every kind of node") {
  std::string rows;
  for (const About& check : black_box_checks())
    rows += "| " + quoted(check.name) + " | " + check.sentence + " |\n";
  check_table("sim/docs/reference/faults.md", "| check | what must be true |\n|---|---|\n", rows);
}

}  // namespace keys_page_test
