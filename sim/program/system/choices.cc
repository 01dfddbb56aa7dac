#include "sim/program/system/choices.h"

#include <algorithm>

#include "sim/json/json_text.h"
#include "sim/json/wording.h"
#include "sim/program/system/scenario_extras.h"
#include "sim/world/choice.h"

namespace quorate::sim::program {

namespace {

void check_name_of_choice(const std::string& name, const reading::Place& at) {
  const reading::Words taken{"id",     "data",    "here",      "address", "addresses",
                             "each",   "subject", "node",      "key",     "value",
                             "shared", "cmd",     "entrypoint"};
  if (name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos)
    at.complain("the name of a setting has only small letters, digits and underscores");
  if (std::ranges::count(taken, name) > 0)
    at.complain('{' + name + "} is one of quorate's own placeholders; take another name");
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

std::vector<TextsByName> combinations_of(const Choices& choices) {
  std::size_t product = 1;
  for (const auto& [name, values] : choices)
    product = std::min(product * values.size(), kMostCombinations + 1);
  std::vector<TextsByName> all(std::min(product, kMostCombinations));
  for (std::size_t row = 0; row < all.size(); ++row) {
    std::size_t rest = row, column = 0;
    for (const auto& [name, values] : choices) {
      // If some must be left out, each name goes through its values, and shifts by its own step.
      const std::size_t count = values.size();
      const std::size_t nth = product == all.size() ? rest : row + row / count * column;
      all[row][name] = values[nth % count];
      rest /= count;
      ++column;
    }
  }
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
  TextsByName chosen = all[Choice(seed).below(all.size(), Purpose::program_choice, 0, 0)];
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
