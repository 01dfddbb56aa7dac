// The key `variations`. An entry has keys of its own, and some of the scenario's.
#include <memory>

#include "sim/harness/scenario/scenario_keys.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::reading {

namespace {

const Fields<Variation>& own_keys() {
  static const Fields<Variation> table{{
      field("name", &Variation::name, text(1, 40, TextForm::sentence),
            {"its name in reports, which must be unique", Need::required}),
      field("chance_percent", &Variation::chance_percent, whole(0, 100),
            {"percentage of seeds in which it is on", Need::required}),
      field("alone", &Variation::alone, of_kind(ShapeKind::flag),
            "whether it turns all other variations off; if a seed draws several of this kind, only "
            "the first applies"),
      unused_field<Variation>("about", text(1, 500, TextForm::sentence), "what it is good for"),
  }};
  return table;
}

using SharedKeys = std::shared_ptr<const Fields<Scenario>>;

// An entry with errors changes nothing, so that the checks of the whole scenario can still be made.
void read_variation(const JsonValue& entry, const Place& at, const Shape& shape,
                    const SharedKeys& keys, Variation& variation) {
  variation.json = "{}";
  variation.apply = [](Scenario&) {};
  read_object(entry, at, own_keys(), shape, "a variation", variation);
  JsonValue given = entry;
  std::erase_if(std::get<JsonObject>(given.held),
                [](const JsonMember& member) { return member.key == "about"; });
  Scenario values;
  read_object(given, at, *keys, shape, "a variation", values);
  if (at.has_errors()) return;
  // Other keys refer to these lists, and are checked against them once.
  for (const char* object : {"cluster", "workload"})
    if (const JsonValue* part = find(*given.object(), object))
      for (const JsonMember& member : *part->object())
        if (member.value.list() != nullptr)
          at.key(object).key(member.key).complain("a variation can't change this list");
  variation.json = json_line(entry);
  variation.apply = [given, values, keys](Scenario& into) { keys->copy(given, &values, &into); };
}

}  // namespace

Fields<Scenario> with_variations(Fields<Scenario> table) {
  Shape entry = shape_of(own_keys());
  std::vector<KeyShape> all(entry.keys.begin(), entry.keys.end());
  for (const char* key : {"cluster", "network", "disk", "clock", "workload", "random_faults",
                          "recover_within_ms", "sometimes_percent", "reads_at_end"})
    for (const AnyField& known : table.fields)
      if (known.key.key == key) all.emplace_back(known.key).by_default = {};
  entry.set_keys(std::move(all));
  const Shape shape = list(entry, 0, kMostVariations);
  const auto keys = std::make_shared<const Fields<Scenario>>(table);
  table.add({{"variations", shape,
              "changes to this scenario, each of which is on in some of the seeds; they apply in "
              "order, and each replaces the keys that it gives"},
             [shape, keys](const JsonValue& value, const Place& at, Scenario& into) {
               const JsonList& entries = need_list(value, at, shape);
               for (std::size_t i = 0; i < entries.size(); ++i)
                 at.attempt([&] {
                   read_variation(entries[i], at.item(i), shape.items.front(), keys,
                                  into.variations.emplace_back());
                 });
             },
             [](const Scenario& from, bool) -> std::optional<JsonValue> {
               if (from.variations.empty()) return {};
               JsonList entries;
               for (const Variation& variation : from.variations)
                 entries.push_back(parse_json(variation.json, from.file));
               return JsonValue{std::move(entries)};
             }});
  return table;
}

}  // namespace quorate::sim::reading
