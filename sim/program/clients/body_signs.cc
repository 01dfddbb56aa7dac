#include "sim/program/clients/body_signs.h"

#include "sim/program/system/error_in_json.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

using reading::JsonMember;
using reading::JsonValue;

// Such as {"errcode": 1}, {"stored": false}, or plain text. These never decide an outcome.
bool has_words_of_refusal(const std::string& text) {
  static const LinePattern words(
      R"re((err|fail)[^"]*"\s*:\s*[-1-9t]|[:[]\s*false|(^|:\s*")[^"{]*(err|fail|not ))re");
  return words.is_in(text);
}

// Returns the member in lower case, with 1 instead of a list or an object that has any content.
std::string flattened(const JsonMember& member) {
  const JsonValue& value = member.value;
  const bool has_content = (value.list() != nullptr && !value.list()->empty()) ||
                           (value.object() != nullptr && !value.object()->empty());
  return ascii_lower('"' + member.key + "\":" + (has_content ? "1" : json_line(value)) + ',');
}

// Returns the first member of the outermost object that matches `pattern`, or null.
const JsonMember* outermost_member(const JsonValue& value, const LinePattern& pattern) {
  if (value.object() != nullptr)
    for (const JsonMember& member : *value.object())
      if (pattern.is_in(flattened(member))) return &member;
  return nullptr;
}

// With `confirmed_body` no other sign counts, so both patterns also reject the errors of the
// outermost object. They tell its members by the lack of a bracket before them.
std::string ambiguity_of(const JsonValue& whole, const std::string& body) {
  static const LinePattern success(kSuccessInJson);
  const std::string error = R"("err(or[^"]*)?":\s*+(?!null|false|0|""|\[]|\{}))";
  const std::string outermost = R"(\{[^{[]*)";
  std::string claim;
  if (const JsonMember* const member = outermost_member(whole, success)) {
    claim = '"' + member->key + R"(":\s*)" + json_line(member->value);
    claim.insert(0, LinePattern('^' + outermost + claim).is_in(body) ? outermost : ".*");
  }
  const auto unless = [&](const std::string& place) {
    return R"("confirmed_body": )" + json_line(JsonValue("(?i)^(?!" + place + error + ')' + claim));
  };
  return "If such a write may have failed, give the client:\n" + unless(".*") +
         "\nIf it has succeeded:\n" + unless(outermost);
}

}  // namespace

BodySigns signs_in(const std::string& body) {
  static const LinePattern error(kErrorInJson), failure(kFailureInJson);
  const std::string text = ascii_lower(body);
  BodySigns signs{.has_error = error.is_in(text)};
  signs.is_suspect = signs.has_error || has_words_of_refusal(text);
  if (!signs.is_suspect) return signs;
  try {
    const JsonValue whole = reading::parse_json(body, "the answer");
    signs.denies = outermost_member(whole, failure) != nullptr;
    if (signs.has_error && !signs.denies && outermost_member(whole, error) == nullptr)
      signs.ambiguity = ambiguity_of(whole, body);
  } catch (const ScenarioError&) {
    return signs;  // plain text has no members
  }
  return signs;
}

}  // namespace quorate::sim::program
