#include "sim/support/text/secrets.h"

#include <algorithm>
#include <charconv>

#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

// Anything shorter is all over a report by chance.
constexpr std::size_t kShortestSecret = 4, kShortestFragment = 6;

std::string placeholder_of(const std::string& name) { return "{secret:" + name + '}'; }

bool is_quote_or_blank(char one) {
  return std::string_view(" \t\r\n'\"\\").find(one) != std::string_view::npos;
}

// Returns the length of `secret` at the beginning of `text`, or 0 if it is not there. Quotes and
// blanks are skipped; `secret` must have none.
std::size_t length_of_secret(std::string_view text, std::string_view secret) {
  std::size_t matched = 0, at = 0;
  for (; at < text.size() && matched < secret.size(); ++at)
    if (text[at] == secret[matched])
      ++matched;
    else if (matched == 0 || !is_quote_or_blank(text[at]))
      break;
  const bool has_ended = matched == secret.size() || text.substr(at).starts_with("...");
  return has_ended && matched >= kShortestSecret ? at : 0;
}

// Returns the length of the longest beginning of `text` that is in `secret`, or 0 if it is short.
std::size_t length_of_fragment(std::string_view text, std::string_view secret) {
  std::size_t length = kShortestFragment;
  while (length <= text.size() && secret.find(text.substr(0, length)) != secret.npos) ++length;
  return length > kShortestFragment ? length - 1 : 0;
}

bool is_plain_word(std::string_view value) {
  constexpr std::size_t kLongest = 10;
  return value.size() <= kLongest &&
         (value.find_first_not_of("0123456789") == value.npos ||
          value.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == value.npos);
}

// A program takes a URL apart, and may print its password alone.
std::string password_in(const std::string& url) {
  const std::size_t scheme = url.find("://");
  if (scheme == url.npos) return {};
  const std::string server = url.substr(scheme + 3, url.find('/', scheme + 3) - scheme - 3);
  const std::size_t colon = server.find(':'), at = server.rfind('@');
  return at != server.npos && colon < at ? server.substr(colon + 1, at - colon - 1) : "";
}

std::string percent_decoded(std::string text) {
  for (std::size_t at = 0; (at = text.find('%', at)) != text.npos && at + 2 < text.size(); ++at) {
    const char* const digits = &text[at + 1];
    unsigned char byte = 0;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2)
      text.replace(at, 3, 1, static_cast<char>(byte));
  }
  return text;
}

}  // namespace

bool is_well_known(std::string_view value) {
  constexpr std::string_view kWords[] = {
      "true",     "false",    "yes",   "no",       "on",      "off",   "none",  "null",
      "enabled",  "disabled", "admin", "changeme", "example", "guest", "mysql", "pass",
      "password", "postgres", "redis", "root",     "secret",  "test",  "user"};
  return std::ranges::count(kWords, ascii_lower(value)) > 0;
}

bool reveals(std::string_view text, std::string_view hidden) {
  constexpr std::string_view kPlaceholder = "{secret:";
  std::size_t open = hidden.find(kPlaceholder);
  if (open == hidden.npos || !text.starts_with(hidden.substr(0, open))) return false;
  for (std::size_t end = open;;) {
    text.remove_prefix(end);
    hidden.remove_prefix(std::min(hidden.find('}', open), hidden.size() - 1) + 1);
    open = hidden.find(kPlaceholder);
    if (open == hidden.npos) return text.ends_with(hidden);
    end = text.find(hidden.substr(0, open));
    if (end == text.npos) return false;
    end += open;
  }
}

void Secrets::add(const std::string& name, const std::string& value) {
  declared_.insert(name);
  add_found(name, value);
}

void Secrets::add_found(const std::string& name, const std::string& value) {
  const auto [first, last] = values_.equal_range(name);
  if (std::any_of(first, last, [&value](const auto& one) { return one.second == value; })) return;
  values_.emplace(name, value);
  add_lines(value, placeholder_of(name), kShortestSecret);
  const std::string password = password_in(value);
  if (password.empty()) return;
  urls_.insert(value);
  if (is_well_known(password)) return add_ordinary(name + ".password", password);
  add_found(name + ".password", password);
  add_lines(percent_decoded(password), placeholder_of(name + ".password"), kShortestSecret);
}

void Secrets::add_ordinary(const std::string& name, const std::string& value) {
  ordinary_.emplace(name, value);
}

void Secrets::add_variable(const std::string& name, const std::string& value) {
  constexpr std::size_t kShortestValue = 8;
  variables_.emplace('$' + name, value);
  add_lines(value, '$' + name, kShortestValue);
}

// Each line counts by itself, as a message may have only one of them.
void Secrets::add_lines(const std::string& value, const std::string& placeholder,
                        std::size_t shortest) {
  for (std::string& line : split_lines(value)) {
    if (trimmed(line).size() < shortest) continue;
    std::erase_if(line, is_quote_or_blank);
    if (line.size() >= kShortestSecret) placeholders_.emplace(line, placeholder);
  }
}

std::set<std::string> Secrets::names() const {
  std::set<std::string> all;
  for (const auto& [name, value] : values_) all.insert(name);
  return all;
}

std::string Secrets::value_of(std::string_view placeholder) const {
  const std::string text(placeholder);
  if (const auto variable = variables_.find(text); variable != variables_.end())
    return variable->second;
  const std::string value = revealed_in(text);
  return value == text ? "" : value;
}

std::string Secrets::hide(std::string_view text, Source source) const {
  if (placeholders_.empty()) return std::string(text);
  const bool with_fragments = source == Source::message;
  bool is_own = source == Source::quorate;
  std::string result;
  while (!text.empty()) {
    if (text[0] == '"' && source == Source::quorate) is_own = !is_own;
    std::size_t longest = 1;
    std::string_view shown = text.substr(0, 1);
    for (const auto& [line, placeholder] : placeholders_) {
      if (!with_fragments && text[0] != line[0] && text[0] != placeholder[0]) continue;
      if ((is_own && is_plain_word(line)) || (line == "node" && text.starts_with("node-")))
        continue;
      const bool may_be_split = with_fragments && !urls_.contains(line);
      const std::size_t length = std::max({text.starts_with(placeholder) ? placeholder.size() : 0,
                                           length_of_secret(text, line),
                                           may_be_split ? length_of_fragment(text, line) : 0});
      if (length <= longest) continue;
      longest = length;
      shown = placeholder;
    }
    result += shown;
    text.remove_prefix(longest);
  }
  return result;
}

std::string Secrets::hidden_in(std::string_view text) const { return hide(text, Source::program); }

std::string Secrets::hidden_in_fragment(std::string_view text) const {
  return hide(text, Source::message);
}

std::string Secrets::hidden_in_own_words(std::string_view text) const {
  return hide(text, Source::quorate);
}

std::string Secrets::hidden_as_whole(const std::string& text) const {
  for (const auto& [name, value] : values_)
    if (text == value) return placeholder_of(name);
  return text;
}

std::string Secrets::revealed_in(std::string text) const {
  for (const auto* const all : {&values_, &ordinary_})
    for (const auto& [name, value] : *all) {
      const std::string placeholder = placeholder_of(name);
      for (std::size_t at = 0; (at = text.find(placeholder, at)) != text.npos; at += value.size())
        text.replace(at, placeholder.size(), value);
    }
  return text;
}

}  // namespace quorate::sim
