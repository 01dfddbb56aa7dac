#include "sim/program/system/interpolation.h"

#include <algorithm>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

std::string_view variable_name_at(std::string_view text) {
  if (text.empty() || (text[0] >= '0' && text[0] <= '9')) return {};
  return {text.begin(), std::ranges::find_if_not(text, is_in_variable_name)};
}

// Returns the length of the ${...} with which `text` begins. If its braces are not balanced, the
// last one of the line closes it.
std::size_t length_with_braces(std::string_view text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  std::size_t length = 2;
  for (std::size_t at = 2, depth = 1; at < line.size() && depth > 0; ++at) {
    if (line[at] == '{') ++depth;
    if (line[at] == '}') --depth, length = at + 1;
  }
  return length;
}

void add_interpolated(std::string_view text, const VariableLookup& lookup, int depth,
                      Interpolated& to) {
  // As in Linux; each line of a file could double the size.
  constexpr std::size_t kLongest = 128 << 10;
  constexpr int kDeepest = 100;
  for (const auto& [written, name] : parts_of_interpolation(text)) {
    to.is_refused = to.is_refused || to.value.size() > kLongest || depth > kDeepest ||
                    (name.empty() && written.starts_with("${"));
    if (to.is_refused) return;
    if (name.empty()) {
      to.value += written == "$$" ? "$" : written;
      continue;
    }
    std::string_view word = std::string_view(written).substr(name.size() + 1);
    if (!word.empty()) word = word.substr(1, word.size() - 2);
    const std::optional<std::string> value = lookup(name);
    const bool is_set = value && !(word.starts_with(':') && value->empty());
    if (word.starts_with(':')) word.remove_prefix(1);
    if (word.starts_with(is_set ? '+' : '-'))
      add_interpolated(word.substr(1), lookup, depth + 1, to);
    else if (is_set)
      to.value += *value;
    else if (!word.starts_with('+'))
      to.unset = name, to.is_refused = word.starts_with('?');
  }
}

}  // namespace

bool is_in_variable_name(char one) {
  const char lower = ascii_lower(one);
  return (lower >= 'a' && lower <= 'z') || (one >= '0' && one <= '9') || one == '_';
}

std::vector<InterpolationPart> parts_of_interpolation(std::string_view text) {
  std::vector<InterpolationPart> parts;
  while (!text.empty()) {
    std::string_view name = text[0] == '$' ? variable_name_at(text.substr(1)) : "";
    std::size_t length = name.empty() ? text.find('$', 1) : name.size() + 1;
    if (text.starts_with("$$")) length = 2;
    if (text.starts_with("${")) {
      length = length_with_braces(text);
      name = variable_name_at(text.substr(2, length - 2));
      if (!starts_with_any(text.substr(2 + name.size()), {"}", "-", "+", "?", ":-", ":+", ":?"}))
        name = {};
    }
    parts.push_back({std::string(text.substr(0, length)), std::string(name)});
    text.remove_prefix(parts.back().written.size());
  }
  return parts;
}

Interpolated interpolated(std::string_view text, const VariableLookup& lookup) {
  Interpolated result;
  add_interpolated(text, lookup, 0, result);
  return result;
}

std::string with_double_dollars(std::string text) {
  for (std::size_t at = 0; (at = text.find('$', at)) != text.npos; at += 2) text.insert(at, "$");
  return text;
}

}  // namespace quorate::sim::program
