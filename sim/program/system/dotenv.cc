#include "sim/program/system/dotenv.h"

#include <algorithm>
#include <optional>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool is_in_shell_name(char one) {
  const char lower = ascii_lower(one);
  return (lower >= 'a' && lower <= 'z') || (one >= '0' && one <= '9') || one == '_';
}

bool is_in_dotenv_name(char one) { return is_in_shell_name(one) || one == '.' || one == '-'; }

std::string_view first_line_of(std::string_view text) { return text.substr(0, text.find('\n')); }

// Returns what a line has before its `=`, if that is a name.
std::optional<std::string_view> name_in(std::string_view line) {
  constexpr std::string_view kExport = "export";
  const std::size_t sign = line.find('=');
  std::string_view name = trimmed(line.substr(0, sign));
  if (starts_with_any(name, {"export ", "export\t"})) name = trimmed(name.substr(kExport.size()));
  if (sign == kNowhere || name.empty() || !std::ranges::all_of(name, is_in_dotenv_name)) return {};
  return name;
}

// Returns the position of the quote that closes the one at the start of `text`, or kNowhere. On a
// later line only a comment may follow it, or else it is the opening quote of another variable.
std::size_t closing_quote_in(std::string_view text) {
  std::size_t at = 1;
  while (at < text.size() && text[at] != text[0]) at += text[at] == '\\' && text[0] == '"' ? 2 : 1;
  if (at >= text.size()) return kNowhere;
  const std::string_view rest = trimmed(first_line_of(text.substr(at + 1)));
  return at < text.find('\n') || rest.empty() || rest.starts_with('#') ? at : kNowhere;
}

std::string without_escapes(std::string value) {
  for (std::size_t at = 0; (at = value.find('\\', at)) != kNowhere; ++at)
    value.replace(at, 2, 1, value[at + 1] == 'n' ? '\n' : value[at + 1]);
  return value;
}

// A ${NAME} or ${NAME:-DEFAULT} in a value.
struct DotenvReference {
  std::size_t begin = 0, end = 0;
  std::string_view name;
  std::string_view rest;  // between the name and the closing brace
};

std::optional<DotenvReference> next_reference(std::string_view text) {
  for (std::size_t at = 0; (at = text.find("${", at)) != kNowhere; ++at) {
    const std::size_t close = text.find('}', at);
    if (close == kNowhere) break;
    const std::string_view inner = text.substr(at + 2, close - at - 2);
    const std::size_t length = std::ranges::find_if_not(inner, is_in_shell_name) - inner.begin();
    if (length > 0) return {{at, close + 1, inner.substr(0, length), inner.substr(length)}};
  }
  return {};
}

std::string with_earlier_values(std::string_view text, const Dotenv& earlier) {
  constexpr std::size_t kLongest = 128 << 10;  // as in Linux; each line could double the size
  std::string result;
  while (const std::optional<DotenvReference> reference = next_reference(text)) {
    if (result.size() > kLongest) break;
    const auto found = earlier.find(reference->name);
    const bool is_known = found != earlier.end() && !found->second.expanded.empty() &&
                          (reference->rest.empty() || reference->rest.starts_with(":-"));
    result += text.substr(0, is_known ? reference->begin : reference->end);
    if (is_known) result += found->second.expanded;
    text.remove_prefix(reference->end);
  }
  return result += text;
}

}  // namespace

Dotenv parse_dotenv(std::string_view text) {
  Dotenv all;
  std::size_t number = 1;
  for (std::string_view rest = text; !rest.empty(); ++number) {
    const std::string_view line = first_line_of(rest);
    if (const std::optional<std::string_view> name = name_in(line)) {
      DotenvVariable variable{.value = between(line, "=", " #"), .expanded = {}, .line = number};
      const std::string_view value =
          rest.substr(std::min(line.find_first_not_of(" \t", line.find('=') + 1), line.size()));
      const std::size_t close =
          starts_with_any(value, {"\"", "'"}) ? closing_quote_in(value) : kNowhere;
      if (close != kNowhere) {
        const std::string quoted(value.substr(1, close - 1));
        variable.quote = value[0];
        variable.value = variable.quote == '"' ? without_escapes(quoted) : quoted;
        number += std::ranges::count(quoted, '\n');
        rest = value.substr(close);
      }
      variable.expanded =
          variable.quote == '\'' ? variable.value : with_earlier_values(variable.value, all);
      all[std::string(*name)] = std::move(variable);
    }
    rest.remove_prefix(std::min(first_line_of(rest).size() + 1, rest.size()));
  }
  return all;
}

TextsByName environment_from(const Dotenv& dotenv) {
  TextsByName all;
  for (const auto& [name, variable] : dotenv)
    if (std::ranges::all_of(name, is_in_shell_name)) all[name] = variable.value;
  return all;
}

std::string first_reference_in(std::string_view text) {
  const std::optional<DotenvReference> reference = next_reference(text);
  return reference ? "${" + std::string(reference->name) + '}' : "";
}

}  // namespace quorate::sim::program
