#include "sim/support/text/secrets.h"

#include <algorithm>

#include "core/base/parse_number.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kShortestFragment = 6;

std::string placeholder_of(const std::string& name) { return "{secret:" + name + '}'; }

bool is_quote_or_blank(char one) { return std::string_view(" \t\r\n'\"\\").contains(one); }

// Test frameworks put such a mark where they have shortened a value: "..." or "[53 chars]".
bool starts_with_cut(std::string_view text) {
  const std::size_t after_number = std::min(text.find_first_not_of("0123456789", 1), text.size());
  return starts_with_any(text, {"...", "…", "[truncated]"}) ||
         (text.starts_with('[') && text.substr(after_number).starts_with(" chars]"));
}

bool ends_with_cut(std::string_view text) {
  return text.ends_with("...") || text.ends_with("…") || text.ends_with(" chars]");
}

// Returns the length of `secret` at the beginning of `text`, up to its end or to a cut, or 0 if it
// is not there. Quotes and blanks are skipped; `secret` must have none.
std::size_t length_of_secret(std::string_view text, std::string_view secret) {
  std::size_t matched = 0, length = 0;
  for (std::size_t at = 0; at < text.size() && matched < secret.size();) {
    if (text[at] == secret[matched])
      ++matched;
    else if (matched == 0 || !is_quote_or_blank(text[at]))
      break;
    ++at;
    if (matched >= kShortestSecret &&
        (matched == secret.size() || starts_with_cut(text.substr(at))))
      length = at;
  }
  return length;
}

// Like length_of_secret(), after a cut that may have taken the beginning of `secret`.
std::size_t length_of_rest(std::string_view text, std::string_view secret) {
  std::size_t length = 0;
  for (; !secret.empty(); secret.remove_prefix(1))
    length = std::max(length, length_of_secret(text, secret));
  return length;
}

// Returns the length of the longest beginning of `text` that is in `secret`, or 0 if it is short.
// Unless the secret may be cut there, that piece must begin and end where the secret does.
std::size_t length_of_fragment(std::string_view text, std::string_view secret, bool may_cut_start,
                               bool may_cut_end) {
  const auto is_piece = [&](std::string_view piece) {
    return may_cut_start ? secret.contains(piece) : secret.starts_with(piece);
  };
  std::size_t length = kShortestFragment;
  while (length <= text.size() && is_piece(text.substr(0, length))) ++length;
  if (--length < kShortestFragment) return 0;
  return may_cut_end || length == text.size() || secret.ends_with(text.substr(0, length)) ? length
                                                                                          : 0;
}

bool is_plain_word(std::string_view value) {
  constexpr std::size_t kLongest = 10;
  return value.size() <= kLongest &&
         (value.find_first_not_of("0123456789") == value.npos ||
          value.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == value.npos);
}

// A program takes a URL apart, and may print its password alone.
std::vector<std::string> passwords_in(const std::string& urls) {
  std::vector<std::string> all;
  for (std::size_t begin = 0; (begin = urls.find("://", begin)) != urls.npos;) {
    begin += 3;
    const std::string server = urls.substr(begin, urls.find('/', begin) - begin);
    const std::size_t colon = server.find(':'), at = server.rfind('@');
    if (at != server.npos && colon < at) all.push_back(server.substr(colon + 1, at - colon - 1));
  }
  return all;
}

std::string percent_decoded(std::string text) {
  for (std::size_t at = 0; (at = text.find('%', at)) != text.npos && at + 2 < text.size(); ++at)
    if (const auto byte = parse_number<unsigned char>(text.substr(at + 1, 2), 16))
      text.replace(at, 3, 1, static_cast<char>(*byte));
  return text;
}

}  // namespace

bool is_well_known(std::string_view value) {
  constexpr std::string_view kWords[] = {
      "true",     "false",    "yes",   "no",       "on",      "off",   "none",  "null",
      "enabled",  "disabled", "admin", "changeme", "example", "guest", "mysql", "pass",
      "password", "postgres", "redis", "root",     "secret",  "test",  "user"};
  return std::ranges::contains(kWords, ascii_lower(value));
}

void Secrets::add(const std::string& name, const std::string& value) {
  declared_.insert(name);
  add_found(name, value);
}

void Secrets::add_found(const std::string& name, const std::string& value) {
  names_.insert(name);
  add_hidden(name, placeholder_of(name), value);
}

void Secrets::add_ordinary(const std::string& name, const std::string& value) {
  values_.emplace(placeholder_of(name), value);
}

void Secrets::add_variable(const std::string& name, const std::string& value) {
  add_hidden(name, '$' + name, value);
}

// Each line counts by itself, as a message may have only one of them.
void Secrets::add_hidden(const std::string& name, const std::string& placeholder,
                         const std::string& value) {
  const std::size_t shortest = placeholder[0] == '$' ? kLongValueBytes : 0;
  const std::vector<std::string> passwords = passwords_in(value);
  const bool is_declared = declared_.contains(name.substr(0, name.rfind(".password")));
  values_.emplace(placeholder, value);
  if (value.size() >=
      std::max<std::size_t>(shortest, 1))  // a variable of its own is the better name
    if (std::string& known = names_by_value_[value]; known.empty() || known.ends_with(".password"))
      known = name;
  for (std::string& line : split_lines(value)) {
    if (trimmed(line).size() < shortest) continue;
    std::erase_if(line, is_quote_or_blank);
    if (line.size() >= kShortestSecret)
      lines_.emplace(line, Line{placeholder, is_declared && passwords.empty()});
  }
  for (const std::string& password : passwords)
    for (const std::string& form : {password, percent_decoded(password)})
      if (is_well_known(form))
        add_ordinary(name + ".password", form);
      else
        add_hidden(name + ".password", placeholder_of(name + ".password"), form);
}

std::string Secrets::value_of(std::string_view placeholder) const {
  const auto found = values_.find(placeholder);
  return found == values_.end() ? "" : found->second;
}

std::string Secrets::hide(std::string_view text, Source source,
                          const std::vector<std::string>& public_names) const {
  if (lines_.empty()) return std::string(text);
  const bool is_message = source == Source::message || source == Source::damaged_message;
  bool is_own = source == Source::quorate;
  std::string result;
  while (!text.empty()) {
    if (text[0] == '"' && source == Source::quorate) is_own = !is_own;
    std::size_t longest = 1;
    std::string_view shown = text.substr(0, 1);
    for (const std::string& name : public_names)
      if (name.size() > longest && text.starts_with(name)) shown = name, longest = name.size();
    const bool begins_label = result.empty() || result.ends_with(": ");
    const bool follows_cut = ends_with_cut(result);
    const bool tries_all = is_message || follows_cut || text[0] == '{' || text[0] == '$';
    for (auto one = tries_all ? lines_.begin() : lines_.lower_bound({text[0]});
         one != lines_.end() && (tries_all || one->first[0] == text[0]); ++one) {
      const auto& [line, how] = *one;
      if ((is_own && is_plain_word(line)) || (line == "node" && text.starts_with("node-")))
        continue;
      const bool may_cut = how.hides_each_piece || source == Source::damaged_message;
      const std::size_t length = std::max(
          {text.starts_with(how.placeholder) ? how.placeholder.size() : 0,
           follows_cut ? length_of_rest(text, line) : length_of_secret(text, line),
           is_message ? length_of_fragment(text, line, may_cut || begins_label, may_cut) : 0});
      if (length <= longest) continue;
      longest = length;
      shown = how.placeholder;
    }
    result += shown;
    text.remove_prefix(longest);
  }
  return result;
}

std::string Secrets::hidden_in(std::string_view text, std::vector<std::string> public_names) const {
  // Any other name could take the beginning of a secret, or show a whole one.
  std::erase_if(public_names, [this](const std::string& name) {
    return lines_.contains(name) || hide(name, Source::program) == name;
  });
  return hide(text, Source::program, public_names);
}

std::string Secrets::hidden_in_fragment(std::string_view text, bool is_damaged) const {
  return hide(text, is_damaged ? Source::damaged_message : Source::message);
}

std::string Secrets::hidden_in_own_words(std::string_view text) const {
  return hide(text, Source::quorate);
}

std::string Secrets::hidden_as_whole(const std::string& text) const {
  const auto found = names_by_value_.find(text);
  return found == names_by_value_.end() ? text : placeholder_of(found->second);
}

std::string Secrets::revealed_in(std::string text) const {
  for (const auto& [placeholder, value] : values_)
    for (std::size_t at = 0;
         placeholder[0] != '$' && (at = text.find(placeholder, at)) != text.npos;
         at += value.size())
      text.replace(at, placeholder.size(), value);
  return text;
}

}  // namespace quorate::sim
