#include "sim/program/preflight/node_keys.h"

#include <algorithm>
#include <optional>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

using Strings = std::vector<std::string>;

Strings parts_between(const std::string& text, char separator) {
  Strings parts(1);
  for (const char one : text)
    if (one == separator)
      parts.emplace_back();
    else
      parts.back() += one;
  return parts;
}

// For words that differ only where each has its node's number.
std::optional<std::string> form_with_id(const Strings& words, std::size_t first) {
  const std::string& model = words.front();
  if (std::ranges::any_of(words,
                          [&](const std::string& one) { return one.size() != model.size(); }))
    return {};
  std::string form;
  for (std::size_t at = 0; at < model.size(); ++at) {
    bool is_same = true, is_id = !form.ends_with('$');
    for (std::size_t nth = 0; nth < words.size(); ++nth) {
      is_same = is_same && words[nth][at] == model[at];
      is_id = is_id && words[nth].substr(at, 1) == std::to_string(first + nth);
    }
    if (!is_same && !is_id) return {};
    form += is_same ? model.substr(at, 1) : "{id}";
  }
  return form;
}

// For words that list all other nodes with commas, after the first `skipped` bytes.
std::optional<std::string> form_with_others(const Strings& words, std::size_t skipped) {
  const std::string prefix = words.front().substr(0, skipped);
  if (!words[1].starts_with(prefix)) return {};
  Strings items = parts_between(words.front().substr(skipped), ',');
  items.insert(items.begin(), parts_between(words[1].substr(skipped), ',').front());
  if (items.size() != words.size()) return {};
  for (std::size_t nth = 0; nth < words.size(); ++nth) {
    Strings others = items;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(nth));
    if (words[nth] != prefix + join(others, ",")) return {};
  }
  const std::optional<std::string> item = form_with_id(items, 1);
  if (!item) return {};
  return prefix + "{others:" + *item + '}';
}

// Returns a template with {id} and {others:...} that expands to each node's string, if one exists.
// strings[i] belongs to node `first` + i.
std::optional<std::string> common_form(const Strings& strings, std::size_t first = 1) {
  std::vector<Strings> columns(parts_between(strings.front(), ' ').size());
  for (const std::string& one : strings) {
    const Strings words = parts_between(one, ' ');
    if (words.size() != columns.size()) return {};
    for (std::size_t nth = 0; nth < words.size(); ++nth) columns[nth].push_back(words[nth]);
  }
  Strings forms;
  for (const Strings& words : columns) {
    std::optional<std::string> form = form_with_id(words, first);
    for (const std::size_t skipped : {words.front().find('=') + 1, std::size_t{0}})
      if (!form && first == 1) form = form_with_others(words, skipped);
    if (!form) return {};
    forms.push_back(*form);
  }
  return join(forms, " ");
}

}  // namespace

void set_for_nodes(reading::JsonObject& keys, const std::string& key, const Strings& values) {
  std::optional<std::string> form = common_form(values);
  std::size_t exceptions = 0;
  if (!form) {
    form = common_form({values.begin() + 1, values.end()}, 2);
    exceptions = form ? 1 : values.size();
  }
  if (form) value_for(keys, key) = *form;
  for (std::size_t nth = 0; nth < exceptions; ++nth)
    value_for(object_for(keys, "node-" + std::to_string(nth + 1)), key) = values[nth];
}

reading::JsonObject& keys_of_servers(reading::JsonObject& file) {
  const reading::JsonValue* const role = find(file, "clients_ask");
  return role == nullptr ? file : object_for(object_for(file, "roles"), *role->text());
}

reading::JsonObject& object_for(reading::JsonObject& keys, const std::string& key) {
  reading::JsonValue& value = value_for(keys, key);
  if (value.is_null()) value = reading::JsonObject();
  return std::get<reading::JsonObject>(value.held);
}

reading::JsonValue& value_for(reading::JsonObject& keys, const std::string& key) {
  const auto found = std::ranges::find(keys, key, &reading::JsonMember::key);
  if (found != keys.end()) return found->value;
  keys.push_back({key, {}});
  return keys.back().value;
}

}  // namespace quorate::sim::program
