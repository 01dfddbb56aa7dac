#include "sim/support/json/retired.h"

#include <algorithm>
#include <string_view>

namespace quorate::sim::reading {

namespace {

struct RetiredRow {
  UsersFile file;
  std::string_view path;       // keys joined by dots; a path through a list applies to each item
  std::string_view word = {};  // if set, only this string is dropped from the key's value
};

constexpr RetiredRow kRetired[] = {
    {UsersFile::cluster, "doubt_timeout_ms"},
    {UsersFile::scenario, "cluster.doubt_timeout_ms"},
    {UsersFile::scenario, "cluster.doubt_timeout_us"},
    {UsersFile::scenario, "cluster.has_identity"},
    {UsersFile::saved_failure, "former_place"},
    {UsersFile::saved_failure, "functions"},
    {UsersFile::saved_failure, "rare"},
    {UsersFile::saved_failure, "released_place"},
    {UsersFile::system, "allow", "counts_added_requests"},
    {UsersFile::system, "allow", "long_values"},
    {UsersFile::system, "allow", "missing_env_file"},
    {UsersFile::system, "allow", "printed_failure"},
    {UsersFile::system, "allow", "vanished_failure"},
};

// `value` is a string or a list of strings. Returns whether that word was all it had.
bool drop_word(JsonValue& value, std::string_view word) {
  const auto is_word = [word](const JsonValue& one) {
    return one.text() != nullptr && *one.text() == word;
  };
  auto* const list = std::get_if<JsonList>(&value.held);
  return list == nullptr ? is_word(value) : std::erase_if(*list, is_word) > 0 && list->empty();
}

void drop_at(JsonValue& value, std::string_view path, std::string_view word) {
  if (auto* const list = std::get_if<JsonList>(&value.held))
    for (JsonValue& item : *list) drop_at(item, path, word);
  auto* const object = std::get_if<JsonObject>(&value.held);
  if (object == nullptr) return;
  const std::size_t dot = path.find('.');
  const auto member = std::ranges::find(*object, path.substr(0, dot), &JsonMember::key);
  if (member == object->end()) return;
  if (dot != std::string_view::npos)
    drop_at(member->value, path.substr(dot + 1), word);
  else if (word.empty() || drop_word(member->value, word))
    object->erase(member);
}

}  // namespace

JsonValue without_retired(UsersFile kind, JsonValue whole) {
  for (const RetiredRow& row : kRetired) {
    if (row.file != kind) continue;
    drop_at(whole, row.path, row.word);
    // A variation has the keys of its scenario.
    if (kind == UsersFile::scenario)
      drop_at(whole, std::string("variations.").append(row.path), row.word);
  }
  return whole;
}

}  // namespace quorate::sim::reading
