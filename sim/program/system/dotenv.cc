#include "sim/program/system/dotenv.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool is_in_dotenv_name(char one) {
  return is_in_variable_name(one) || std::string_view(".-[]").find(one) != kNowhere ||
         static_cast<unsigned char>(one) > '\x7f';
}

std::string_view first_line_of(std::string_view text) { return text.substr(0, text.find('\n')); }

// Returns the position of the quote that closes the one at the start of `text`, or kNowhere. On a
// later line only a comment may follow it, or else it is the opening quote of another variable.
std::size_t closing_quote_in(std::string_view text, bool has_escapes) {
  std::size_t at = 1;
  while (at < text.size() && text[at] != text[0]) at += text[at] == '\\' && has_escapes ? 2 : 1;
  if (at >= text.size()) return kNowhere;
  const std::string_view rest = trimmed(first_line_of(text.substr(at + 1)));
  return at < text.find('\n') || rest.empty() || rest.starts_with('#') ? at : kNowhere;
}

// Returns what an escape gives in double quotes, as interpolated() needs it, and its length.
std::pair<std::string, std::size_t> escape_of_compose(std::string_view text) {
  constexpr std::string_view kLetters = "abfnrtv\"\\", kBytes = "\a\b\f\n\r\t\v\"\\";
  if (const std::size_t nth = kLetters.find(text[1]); nth != kNowhere) return {{kBytes[nth]}, 2};
  if (unsigned char byte = 0; text[1] == '0' && text.size() >= 5 &&
                              std::from_chars(&text[2], &text[2] + 3, byte, 8).ptr == &text[2] + 3)
    return {{static_cast<char>(byte)}, 5};
  return {text[1] == '$' ? "$$" : std::string(text.substr(0, 2)), 2};
}

std::string without_escapes(std::string value, char quote, bool is_compose) {
  for (std::size_t at = 0; (at = value.find('\\', at)) < value.size() - 1 && !value.empty();) {
    std::pair<std::string, std::size_t> escape{value.substr(at, 2), 2};
    if (quote == '"' && is_compose)
      escape = escape_of_compose(std::string_view(value).substr(at));
    else if (quote == '"' || (is_compose && value[at + 1] == quote))
      escape.first = value[at + 1] == 'n' ? '\n' : value[at + 1];
    value.replace(at, escape.second, escape.first);
    at += escape.first.size();
  }
  return value;
}

// Takes the value with which `rest` begins, up to its last line. Returns false if it is unreadable.
// Compose knows no comment directly after the sign, and none after a tab.
bool take_dotenv_value(std::string_view& rest, bool is_compose, DotenvVariable& to) {
  const std::string_view line = first_line_of(rest);
  rest.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
  const std::string_view plain = is_compose ? first_line_of(rest) : line;
  to.value = trimmed(
      plain.substr(0, std::min(plain.find(" #"), is_compose ? kNowhere : plain.find("\t#"))));
  if (!starts_with_any(rest, {"\"", "'"})) return true;
  const std::size_t close = closing_quote_in(rest, is_compose || rest[0] == '"');
  if (close == kNowhere) return false;
  to.quote = rest[0];
  to.value = without_escapes(std::string(rest.substr(1, close - 1)), to.quote, is_compose);
  rest.remove_prefix(close);
  return true;
}

}  // namespace

const DotenvVariable* Dotenv::find(std::string_view name) const {
  const auto last =
      std::ranges::find(variables.rbegin(), variables.rend(), name, &DotenvVariable::name);
  return last == variables.rend() ? nullptr : &*last;
}

TextsByName Dotenv::environment() const {
  TextsByName all;
  for (const DotenvVariable& one : variables)
    if (std::ranges::all_of(one.name, is_in_variable_name)) all[one.name] = one.value;
  return all;
}

Dotenv parse_dotenv(std::string_view text, DotenvDialect dialect, const VariableLookup& outside) {
  constexpr std::string_view kExport = "export";
  const bool is_compose = dialect == DotenvDialect::compose;
  Dotenv file;
  const auto lookup = [&](const std::string& name) {
    const std::optional<std::string> value = outside(name);
    return value || file.find(name) == nullptr ? value : file.find(name)->value;
  };
  for (std::size_t number = 1; !text.empty();) {
    const std::string_view line = first_line_of(text);
    const std::size_t sign = line.find_first_of("=:");
    std::string_view name = trimmed(line.substr(0, sign)), rest = text;
    if (starts_with_any(name, {"export ", "export\t"})) name = trimmed(name.substr(kExport.size()));
    DotenvVariable one{std::string(name), {}, number};
    bool is_read = !name.empty() && std::ranges::all_of(name, is_in_dotenv_name);
    if (is_read && sign != kNowhere) {
      is_read = take_dotenv_value(rest = text.substr(sign + 1), is_compose, one);
      if (is_compose && one.quote != '\'') {
        const Interpolated result = interpolated(one.value, lookup);
        one.value = result.value;
        one.lacks_variable = !result.unset.empty();
        is_read = is_read && !result.is_refused;
      }
      if (is_read || !is_compose) file.variables.push_back(one);
    } else if (const auto value = is_read ? outside(one.name) : std::nullopt) {
      file.variables.push_back({one.name, *value, number, '\''});
    }
    if (!is_read && !trimmed(line).empty() && !trimmed(line).starts_with('#'))
      file.unreadable[number] = line;
    rest.remove_prefix(std::min(first_line_of(rest).size() + 1, rest.size()));
    number += std::count(text.begin(), text.end() - rest.size(), '\n');
    text = rest;
  }
  return file;
}

VariableLookup lookup_with(VariableLookup outside, Dotenv file) {
  return [outside = std::move(outside), file = std::move(file)](const std::string& name) {
    const std::optional<std::string> value = outside(name);
    return value || file.find(name) == nullptr ? value : file.find(name)->value;
  };
}

}  // namespace quorate::sim::program
