#include "sim/program/system/log_pattern.h"

#include <algorithm>
#include <cctype>
#include <cstring>

#include "core/base/parse_number.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

constexpr std::string_view kAnyLoggedNumber = "0x[0-9a-fA-F]+|[0-9]+";
constexpr std::string_view kAnyLoggedEntry = ".*";
constexpr std::string_view kAnyLoggedGroup = "[[:alnum:]_.:/-]+";

// Other text in braces is plain, as in Go's "{Term:{term} Vote:2}". A single unknown word counts as
// a placeholder, so that a typo is reported.
bool is_placeholder(std::string_view in_braces) {
  if (contains_any(in_braces, {"{term", "{index", "{entry", "{group"})) return false;
  return starts_with_any(in_braces, {"term:", "index:", "entry:", "group:"}) ||
         std::ranges::all_of(in_braces, [](unsigned char c) { return std::isalpha(c) != 0; });
}

// Returns the length of the placeholder at the beginning of `text`, with its braces, or else 0.
std::size_t length_of_placeholder(std::string_view text) {
  if (text.size() < 2 || text[0] != '{' || std::isalpha(static_cast<unsigned char>(text[1])) == 0)
    return 0;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); at += text[at] == '\\' ? 2 : 1) {
    if (text[at] == '{') ++depth;
    if (text[at] == '}' && --depth == 0) return is_placeholder(text.substr(1, at - 1)) ? at + 1 : 0;
  }
  return 0;
}

// Returns the words of three letters or more. Those of placeholders count, as lines often have
// them.
std::vector<std::string> words_in_pattern(std::string_view pattern) {
  std::vector<std::string> words(1);
  for (std::size_t at = 0; at < pattern.size(); at += pattern[at] == '\\' ? 2 : 1) {
    if (std::isalpha(static_cast<unsigned char>(pattern[at])) != 0)
      words.back() += pattern[at];
    else
      words.emplace_back();
  }
  std::erase_if(words, [](const std::string& word) { return word.size() < 3; });
  return words;
}

}  // namespace

LogPattern::LogPattern(LogKind kind, std::string_view pattern)
    : kind_(kind), words_(words_in_pattern(pattern)) {
  const std::string written(pattern);
  std::string expression;
  for (std::size_t length = 0; !pattern.empty(); pattern.remove_prefix(length)) {
    length = length_of_placeholder(pattern);
    if (length > 0) {
      add_placeholder(pattern.substr(1, length - 2), expression);
    } else {
      length = pattern.size() > 1 && pattern.front() == '\\' ? 2 : 1;
      expression += pattern.substr(0, length);
    }
    if (!problem_.empty()) return;
  }
  if (const std::string why = compiled_.emplace(expression, written).problem(); !why.empty())
    problem_ = "this is not a valid regular expression: " + why;
  else if (number_.empty())
    problem_ = std::string("this needs the placeholder {") + name_of_number() + '}';
}

void LogPattern::add_placeholder(std::string_view placeholder, std::string& expression) {
  const std::string name(placeholder.substr(0, placeholder.find(':')));
  const bool has_own_expression = name.size() < placeholder.size();
  const bool is_number = name == name_of_number();
  const bool is_entry = name == "entry" && kind_ == LogKind::applied;
  if (!is_number && !is_entry && name != "group")
    problem_ = "there is no placeholder " + reading::in_quotes(name) +
               " (placeholders: " + (kind_ == LogKind::leads ? "{term}" : "{index}, {entry}") +
               ", {group})";
  else if (is_number && has_own_expression)
    problem_ = '{' + name + "} is always a number, and takes no expression";
  else if (LinePattern::ends_in_brackets(expression))
    problem_ = '{' + name + R"(} stands in a set of characters; a plain bracket is "\\[" in JSON)";

  // Otherwise ".*{term}" would leave only the last digit for the term.
  const auto follows = [&expression](const char* count) { return expression.ends_with(count); };
  const bool follows_lazy =
      (follows("*?") || follows("+?")) && !follows("\\*?") && !follows("\\+?");
  if (!is_entry && (follows("*") || follows("+") || follows_lazy)) expression += "\\b";
  Groups& groups = is_number ? number_ : is_entry ? entry_ : group_;
  groups.push_back("quorate_" + std::to_string(expression.size()));
  expression += "(?<" + groups.back() + '>';
  if (has_own_expression)
    expression += placeholder.substr(name.size() + 1);
  else
    expression += is_number ? kAnyLoggedNumber : is_entry ? kAnyLoggedEntry : kAnyLoggedGroup;
  expression += ')';
}

std::uint64_t LogPattern::nearness_of(const std::string& line) const {
  std::uint64_t letters = 0;
  for (const std::string& word : words_)
    if (::strcasestr(line.c_str(), word.c_str()) != nullptr) letters += word.size();
  return letters;
}

std::optional<LogPattern::Match> LogPattern::match(const std::string& line) const {
  if (!problem_.empty()) return {};
  const std::vector<std::optional<std::string_view>> found = compiled_->groups_in(line);
  if (found.empty()) return {};
  const auto text_of = [&](const Groups& groups) -> std::optional<std::string_view> {
    for (const std::string& name : groups)
      if (const auto& text = found[compiled_->group_named(name)]) return text;
    return {};
  };
  const std::string_view digits = text_of(number_).value_or("");
  const std::optional<std::uint64_t> number =
      digits.starts_with("0x") ? parse_number<std::uint64_t>(digits.substr(2), 16)
                               : parse_number<std::uint64_t>(digits);
  const std::optional<std::string_view> entry = text_of(entry_);
  if (!number || (!entry_.empty() && !entry)) return {};
  return Match{*found.front(), *number, entry.value_or(""), text_of(group_).value_or("")};
}

}  // namespace quorate::sim::program
