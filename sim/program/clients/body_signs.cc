#include "sim/program/clients/body_signs.h"

#include <algorithm>

#include "sim/harness/world/digest.h"
#include "sim/program/system/error_in_json.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

using reading::JsonMember;
using reading::JsonValue;

constexpr const char* kWordsOfRefusal = "(?:error|(?<![a-z])err|fail(?!over)|not )";
constexpr const char* kAnySetValue = R"((?!null|false|0|""|\[]|\{}))";
// A longer string is data, such as the key's previous value, and only its beginning is searched.
constexpr std::size_t kLongestMessage = 500;

struct Sign {
  std::string path, value;
  std::string pattern;  // matches this sign, and similar ones, in the text of a body
  bool may_be_id = false;
};

// Plain text is one string.
JsonValue parsed_body(const std::string& body) try {
  return reading::parse_json(body, "the answer");
} catch (const ScenarioError&) {
  return body;
}

std::string with_placeholder(std::string_view text, std::string_view echo, const char* name) {
  std::string result;
  for (std::size_t at = 0; !echo.empty() && (at = text.find(echo)) != text.npos;) {
    result.append(text.substr(0, at)).append(name);
    text.remove_prefix(at + echo.size());
  }
  return result.append(text);
}

// Returns the value as JSON, but without the contents of a list or an object, or all of long data.
std::string outline_of(const JsonValue& value) {
  if (value.text() != nullptr) return '"' + value.text()->substr(0, kLongestMessage) + '"';
  const bool has_content = (value.list() != nullptr && !value.list()->empty()) ||
                           (value.object() != nullptr && !value.object()->empty());
  return has_content ? "1" : json_line(value);
}

// Returns the first member of the outermost object that matches `pattern`, or null.
const JsonMember* outermost_member(const JsonValue& value, const LinePattern& pattern) {
  if (value.object() != nullptr)
    for (const JsonMember& member : *value.object())
      if (pattern.is_in(ascii_lower('"' + member.key + "\":" + outline_of(member.value))))
        return &member;
  return nullptr;
}

bool has_words_of_refusal(const std::string& text) {
  static const LinePattern words(std::string("(?i)") + kWordsOfRefusal);
  return words.is_in(text.substr(0, kLongestMessage));
}

// Returns whether the text is a sentence, or a name such as write_failed, ERR503 or IOError.
bool is_made_of_words(const std::string& text) {
  static const LinePattern words(
      R"(\s|^(?:(?:[A-Z]++|[A-Z]{0,5}[a-z]++(?:[A-Z][a-z]{2,}+)*+)?\d*+(?:[\W_]++|$))++$)");
  return words.is_in(text.substr(0, kLongestMessage));
}

// `before` is a pattern for the text that precedes the value.
void collect_signs(const JsonValue& value, const std::string& path, const std::string& before,
                   std::vector<Sign>& to) {
  static const LinePattern is_set(std::string("^") + kAnySetValue);
  if (value.flag() != nullptr && !*value.flag()) to.push_back({path, "false", before + "false"});
  if (value.text() != nullptr && has_words_of_refusal(*value.text()))
    to.push_back({path, outline_of(value),
                  before + (path.empty() ? "" : R"("[^"]*)") + kWordsOfRefusal,
                  !is_made_of_words(*value.text())});
  for (std::size_t nth = 0; value.list() != nullptr && nth < value.list()->size(); ++nth)
    collect_signs(
        (*value.list())[nth], path + '/' + std::to_string(nth),
        before + R"(\[\s*)" + (nth == 0 ? "" : "(?:[^,]*,){" + std::to_string(nth) + R"(}\s*)"),
        to);
  if (value.object() == nullptr) return;
  for (const auto& [key, inner] : *value.object()) {
    const std::string name =
        '"' + (key.contains('{') ? R"([^"]*)" : LinePattern::literal(key)) + R"(":\s*+)";
    if (!has_words_of_refusal(key))
      collect_signs(inner, path + '/' + key, name, to);
    else if (is_set.is_in(outline_of(inner)))
      to.push_back({path + '/' + key, json_line(inner), name + kAnySetValue});
  }
}

// With `confirmed_body` no other sign counts, so both patterns also reject the errors of the
// outermost object. They tell its members by the lack of a bracket before them.
std::string ambiguity_of(const JsonValue& whole, const std::string& body,
                         const std::vector<std::string>& signs) {
  static const LinePattern success(kSuccessInJson);
  const std::string outermost = R"(\{[^{[]*)";
  const std::string error = outermost + R"("err(or[^"]*)?":\s*+)" + kAnySetValue;
  std::string claim;
  if (const JsonMember* const member = outermost_member(whole, success)) {
    claim = '"' + member->key + R"(":\s*)" + json_line(member->value);
    claim.insert(0, LinePattern('^' + outermost + claim).is_in(body) ? outermost : ".*");
  }
  const auto unless = [&](const std::string& refusal) {
    return R"("confirmed_body": )" + json_line(JsonValue("(?i)^(?!" + refusal + ')' + claim));
  };
  return "If such a write may have failed, give the client:\n" +
         unless(error + "|.*" + join(signs, "|.*")) + "\nIf it has succeeded:\n" + unless(error);
}

}  // namespace

// The pattern begins with a quote, so the search skips over a long value at the speed of memchr().
bool has_error(const std::string& body) {
  static const LinePattern error(std::string("(?i)") + kErrorInJson);
  return error.is_in(body);
}

bool denies(const std::string& body) {
  static const LinePattern failure(kFailureInJson);
  return outermost_member(parsed_body(body), failure) != nullptr;
}

WriteSigns signs_in(std::string_view body, std::string_view key, std::string_view value,
                    std::span<const std::uint64_t> harmless) {
  static const LinePattern refusal(std::string(kErrorInJson) + '|' + kFailureInJson);
  if (body.empty()) return {};
  const std::string text = with_placeholder(with_placeholder(body, value, "{value}"), key, "{key}");
  const JsonValue whole = parsed_body(text);
  if (outermost_member(whole, refusal) != nullptr) return {.refuses = true};
  std::vector<Sign> signs;
  collect_signs(whole, "", "", signs);
  WriteSigns result;
  std::vector<std::string> patterns;
  for (const Sign& sign : signs) {
    Digest digest;
    digest.add(as_bytes(sign.path + '\0' + sign.value));
    if (std::ranges::contains(harmless, digest.value())) continue;
    result.may_be_ids = sign.may_be_id && (result.ambiguous.empty() || result.may_be_ids);
    result.ambiguous.push_back(digest.value());
    if (!std::ranges::contains(patterns, sign.pattern)) patterns.push_back(sign.pattern);
  }
  if (!patterns.empty()) result.ambiguity = ambiguity_of(whole, text, patterns);
  return result;
}

}  // namespace quorate::sim::program
