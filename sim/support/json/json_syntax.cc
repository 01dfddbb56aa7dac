#include "sim/support/json/json_syntax.h"

#include <algorithm>

#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::reading {

namespace {

constexpr std::string_view kBlanks = " \t\n\r";
// What people write words and numbers with; JSON itself needs fewer.
constexpr std::string_view kWordlike =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+-._$";

bool is_one_of(char c, std::string_view all) { return all.contains(c); }
bool ends_in_digit(std::string_view word) { return is_one_of(word.back(), "0123456789"); }
bool is_literal(std::string_view word) {
  return word == "true" || word == "false" || word == "null";
}

// Where the token begins that the parser refused.
std::size_t start_of_fault(std::string_view text, const ParserStop& stop) {
  if (contains_ignoring_case(stop.message, "unexpected string"))
    return stop.consumed - stop.token.size();
  const std::size_t last = std::min(stop.consumed - 1, text.size());
  const std::size_t start = text.substr(0, last).find_last_not_of(kWordlike) + 1;
  const std::string_view word = text.substr(start, last - start);
  const bool word_continues = last < text.size() && is_one_of(text[last], kWordlike);
  const bool is_finished = word.empty() || is_literal(word) || ends_in_digit(word);
  return word_continues || !is_finished ? start : last;
}

// For a token that is valid in itself. `before` and `found` are '\0' at the ends of the text.
std::string misplaced(char before, char found, const ParserStop& stop) {
  const std::string& closing = stop.closing;
  if (closing.empty())
    return stop.awaits_value ? "an object is expected, which begins with {"
                             : "there is more text after the end";
  if (found == '\0') return "the text ends here, but " + closing + " is missing";
  if (stop.awaits_value)
    return before == ':' ? "a value is missing after the colon"
                         : "a colon is missing after the key";
  if (!is_one_of(before, ",{[")) return "a comma or " + closing + " is missing before this";
  if (before == ',' && found == closing[0]) return "there is a comma before the closing " + closing;
  if (before == ',' && found == ',') return "there are two commas here";
  const std::string wanted = closing == "]" ? "a value" : "a key in double quotes";
  return wanted + (before == ',' ? "" : " or " + closing) + " is expected here";
}

std::string about_word(char before, std::string_view word, const ParserStop& stop) {
  if (stop.closing == "}" && is_one_of(before, "{,")) return "a key must be in double quotes";
  const bool is_number = word == stop.token && ends_in_digit(word);
  if (!is_number && is_one_of(word[0], "0123456789+-."))
    return "this is not a JSON number (no leading + or zeros, no point without digits on "
           "both sides)";
  if (contains_ignoring_case(stop.message, "number overflow")) return "this number is too large";
  if (is_number || is_literal(word) || !is_one_of(before, {"\0:[,", 4}))
    return misplaced(before, word[0], stop);
  const std::string meant(nearest(word, Words{"true", "false", "null"}));
  return meant.empty() ? "a text must be in double quotes"
                       : "this is not a JSON word; did you mean " + meant + '?';
}

}  // namespace

std::optional<TextFault> unreadable_bytes(std::string_view text, std::size_t largest) {
  if (auto fault = find_text_fault(text, largest)) return fault;
  if (text.find_first_not_of(kBlanks) == text.npos) return TextFault{0, "the text is empty"};
  for (std::size_t at = 0; at < text.size(); ++at)
    if (static_cast<unsigned char>(text[at]) < 0x20 && !is_one_of(text[at], kBlanks))
      return control_character_at(text, at);
  return std::nullopt;
}

TextFault explain_syntax(std::string_view text, const ParserStop& stop) {
  // About strings the parser's own words are good: "missing closing quote".
  if (const std::size_t from = stop.message.find("invalid string: "); from != text.npos) {
    const std::size_t last = std::min(stop.consumed - 1, text.size());
    if (text.find_first_of("\r\n", last) == last)
      return {last, "this string is not closed on its line"};
    std::string cause(stop.message.substr(from, stop.message.find("; last read") - from));
    if (cause.ends_with("backslash")) cause += R"(; a backslash itself is written as \\)";
    return {last, cause};
  }
  const std::size_t at = start_of_fault(text, stop);
  const std::string_view rest = text.substr(at);
  if (rest.starts_with('/') || rest.starts_with('#')) return {at, "JSON has no comments"};
  if (rest.starts_with("```")) return {at, "this is a Markdown fence, not JSON; remove such lines"};
  for (const char* quote : {"'", "`", "\u2018", "\u2019", "\u201C", "\u201D"})
    if (rest.starts_with(quote))
      return {at, "strings must be in plain double quotes, \"like this\""};
  const std::size_t previous = text.substr(0, at).find_last_not_of(kBlanks);
  const char before = previous == text.npos ? '\0' : text[previous];
  const std::string_view word = rest.substr(0, rest.find_first_not_of(kWordlike));
  if (!word.empty()) return {at, about_word(before, word, stop)};
  return {at, misplaced(before, rest.empty() ? '\0' : rest[0], stop)};
}

}  // namespace quorate::sim::reading
