#include "sim/program/system/placeholders.h"

#include <algorithm>

namespace quorate::sim::program {

namespace {

// Stands for a value that is filled in later. No text in JSON has that byte.
std::string mark_of(std::string_view name) { return "\xff{" + std::string(name) + '}'; }

// The placeholder that `name` is, or is a misspelling of. Empty: none.
std::string_view placeholder_like(std::string_view name) {
  const reading::Words all{"id", "data", "here", "address", "addresses", "each", "subject"};
  name = name.substr(0, name.find(':'));
  const std::string_view near = reading::nearest(name, all);
  return name.size() + 1 >= near.size() && name.size() > 1 && name[0] != '"' ? near : "";
}

}  // namespace

std::string Placeholders::filled(std::string_view text, int id, const reading::Place& at) {
  std::string result;
  for (std::size_t open = 0; (open = text.find('{')) != text.npos;) {
    result += text.substr(0, open);
    text.remove_prefix(open + 1);
    std::size_t end = 0;
    for (int depth = 1; end < text.size() && depth > 0; ++end)
      depth += text[end] == '{' ? 1 : text[end] == '}' ? -1 : 0;
    const bool is_closed = text.substr(0, end).ends_with('}');
    const std::string_view name = is_closed ? text.substr(0, end - 1) : "";
    std::optional<std::string> value;
    if (name.starts_with('\\') &&
        (!placeholder_like(name.substr(1)).empty() || std::ranges::count(late, name.substr(1)) > 0))
      value = '{' + std::string(name.substr(1)) + '}';
    else if (!result.ends_with('$'))
      value = value_of(name, id, at);
    result += value.value_or("{");
    if (value) text.remove_prefix(end);
  }
  return result += text;
}

std::string Placeholders::with_folder(std::string text) const {
  return filled_late(std::move(text), "here", folder_);
}

std::optional<std::string> Placeholders::value_of(std::string_view name, int id,
                                                  const reading::Place& at) {
  const auto quoted = [](std::string_view inner) {
    return reading::in_quotes('{' + std::string(inner) + '}');
  };
  if (name == "here" || std::ranges::count(late, name) > 0) return mark_of(name);
  if (name == "id") return std::to_string(id);
  if (name == "data") return "/data";
  if (name == "address") return "127.0.1." + std::to_string(id);
  if (subject != 0 && name == "subject") return value_of("id", subject, at);
  if (subject != 0 && name == "address:subject") return value_of("address", subject, at);
  if (name == "addresses") return value_of("each:{address}", id, at);
  if (name.starts_with("address:")) {
    if (name.size() != 9 || name.back() < '1' || name.back() > '0' + nodes_)
      at.complain(quoted(name) + ": the nodes are 1 to " + std::to_string(nodes_));
    return value_of("address", name.back() - '0', at);
  }
  if (name.starts_with("each:")) {
    const reading::Words outer = late;
    std::erase(late, "id");
    std::string all;
    for (int one = 1; one <= listed; ++one)
      all += (one > 1 ? "," : "") + filled(name.substr(5), one, at);
    late = outer;
    return all;
  }
  // It may be a variable of a script, so it can't be refused.
  if (const std::string_view meant = placeholder_like(name);
      !meant.empty() && !name.starts_with(std::string(meant) + ':') && name != meant)
    near_misses.insert(quoted(name) + " is no placeholder, and stays as it is; did you mean " +
                       quoted(meant) + '?');
  return {};
}

std::string filled_late(std::string text, std::string_view name, std::string_view value) {
  const std::string mark = mark_of(name);
  for (std::size_t at = 0; (at = text.find(mark, at)) != text.npos; at += value.size())
    text.replace(at, mark.size(), value);
  return text;
}

SystemCommand filled_late(SystemCommand command, std::string_view name, std::string_view value) {
  for (auto* const texts : {&command.words, &command.environment})
    for (std::string& text : *texts) {
      if (name == "id" && text.find(mark_of(name)) != text.npos) command.is_unique = true;
      text = filled_late(text, name, value);
    }
  return command;
}

}  // namespace quorate::sim::program
