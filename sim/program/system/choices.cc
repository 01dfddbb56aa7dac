#include "sim/program/system/choices.h"

#include <algorithm>

#include "sim/harness/fault/tour.h"
#include "sim/program/system/scenario_extras.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

void check_name_of_choice(const std::string& name, const reading::Place& at) {
  const reading::Words taken{"id",     "data",    "here",      "address", "addresses",
                             "each",   "subject", "node",      "key",     "value",
                             "shared", "cmd",     "entrypoint"};
  if (name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos)
    at.complain("the name of a setting has only small letters, digits and underscores");
  if (std::ranges::contains(taken, name))
    at.complain('{' + name + "} is one of quorate's own placeholders; take another name");
}

TextsByName nth_combination(const Choices& choices, std::size_t nth) {
  TextsByName row;
  for (const auto& [name, values] : choices) {
    row[name] = values[nth % values.size()];
    nth /= values.size();
  }
  return row;
}

// For each name in turn: a value that no earlier row has, or else the one that makes the most new
// pairs with those so far, or else the one that fewest rows have together with all of those.
TextsByName most_novel_combination(const Choices& choices,
                                   const std::vector<TextsByName>& earlier) {
  const auto rows_with = [&](const TextsByName& part) {
    return std::ranges::count_if(earlier,
                                 [&](const auto& row) { return std::ranges::includes(row, part); });
  };
  TextsByName row;
  for (const auto& choice : choices) {
    const std::string& name = choice.first;
    const auto staleness = [&](const std::string& value) {
      const auto old_pairs = std::ranges::count_if(row, [&](const auto& other) {
        return rows_with({other, {name, value}}) > 0;
      });
      TextsByName with = row;
      with[name] = value;
      const auto uses = rows_with({{name, value}});
      return std::tuple(uses > 0, old_pairs, rows_with(with), uses);
    };
    row.emplace(name, std::ranges::min(choice.second, {}, staleness));
  }
  return row;
}

}  // namespace

std::string text_of_choice(const reading::JsonValue& value, const reading::Place& at) {
  if (value.text() != nullptr) return *value.text();
  const std::string text = reading::json_line(value);
  if (value.number() == nullptr && text != "true" && text != "false")
    at.complain("a value is a text, a number, true or false");
  return text;
}

Choices read_choices(const reading::JsonValue* given, const reading::Place& at) {
  Choices choices;
  if (given == nullptr) return choices;
  for (const auto& [name, list] : *given->object()) {
    check_name_of_choice(name, at.key(name));
    const reading::JsonList& items = *list.list();
    if (items.empty() || items.size() > kMostCombinations)
      at.key(name).complain("give 1 to " + std::to_string(kMostCombinations) +
                            " values: each costs a warm-up");
    std::vector<std::string>& values = choices[name];
    for (const reading::JsonValue& item : items)
      values.push_back(text_of_choice(item, at.key(name).item(values.size())));
  }
  return choices;
}

std::uint64_t count_combinations(const Choices& choices) {
  constexpr std::uint64_t kCountless = 1'000'000'000;
  std::uint64_t product = 1;
  for (const auto& [name, values] : choices)
    product = std::min(product * values.size(), kCountless);
  return product;
}

std::vector<TextsByName> combinations_of(const Choices& choices) {
  const std::uint64_t count = count_combinations(choices);
  std::vector<TextsByName> all;
  while (all.size() < std::min<std::uint64_t>(count, kMostCombinations))
    all.push_back(count <= kMostCombinations ? nth_combination(choices, all.size())
                                             : most_novel_combination(choices, all));
  return all;
}

TextsByName with_first_values(const Choices& choices, const TextsByName& chosen) {
  TextsByName all;
  for (const auto& [name, values] : choices)
    all[name] = chosen.contains(name) ? chosen.at(name) : values.front();
  return all;
}

TextsByName chosen_in(const Choices& choices, const Scenario& scenario, std::uint64_t seed) {
  if (choices.empty()) return {};
  const std::vector<TextsByName> all = combinations_of(choices);
  TextsByName chosen = all[draw_combination(Choice(seed), all.size())];
  for (const auto& [name, value] : extras_of(scenario).chosen)
    if (chosen.contains(name)) chosen[name] = value;
  return chosen;
}

std::string words_of_choice(const TextsByName& chosen) {
  constexpr std::size_t kLongestValue = 60;
  std::string words;
  for (const auto& [name, value] : chosen)
    words += (words.empty() ? "" : ", ") + name + " = " + reading::shown(value, kLongestValue);
  return words;
}

}  // namespace quorate::sim::program
