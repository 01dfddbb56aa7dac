#include "sim/program/clients/body_signs.h"

#include "sim/program/system/error_in_json.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

using reading::JsonValue;

bool matches_error(const std::string& text) {
  static const LinePattern error(kErrorInJson);
  return error.is_in(text);
}

// Such as {"errcode": 1}, {"stored": false}, or plain text. These never decide an outcome.
bool has_words_of_refusal(const std::string& text) {
  static const LinePattern words(
      R"re((err|fail)[^"]*"\s*:\s*[-1-9t]|:\s*false|(^|:\s*")[^"{]*(err|fail|not ))re");
  return words.is_in(text);
}

// Returns the member in lower case, with 1 instead of a list or an object that has any content.
std::string flattened(const reading::JsonMember& member) {
  const JsonValue& value = member.value;
  const bool has_content = (value.list() != nullptr && !value.list()->empty()) ||
                           (value.object() != nullptr && !value.object()->empty());
  return ascii_lower('"' + member.key + "\":" + (has_content ? "1" : json_line(value)) + ',');
}

std::string outermost_members(const JsonValue& value) {
  std::string all;
  if (value.object() != nullptr)
    for (const reading::JsonMember& member : *value.object()) all += flattened(member);
  return all;
}

struct WayToError {
  std::string text;  // empty: there is no error
  bool has_siblings = false;
};

WayToError way_to_error(const JsonValue& value) {
  if (const auto* const list = value.list()) {
    for (const JsonValue& element : *list)
      if (const WayToError rest = way_to_error(element); !rest.text.empty())
        return {'[' + rest.text + ']', rest.has_siblings || list->size() > 1};
  } else if (const auto* const members = value.object()) {
    for (const reading::JsonMember& member : *members)
      if (matches_error(flattened(member))) return {"{\"" + member.key + "\": ...}"};
    for (const reading::JsonMember& member : *members)
      if (const WayToError rest = way_to_error(member.value); !rest.text.empty())
        return {"{\"" + member.key + "\": " + rest.text + '}',
                rest.has_siblings || members->size() > 1};
  }
  return {};
}

// The success of a batch says only that it was accepted. Its list has the outcome of each request,
// under the key that rqlite, Elasticsearch or Microsoft Graph gives it.
bool is_in_batch(const WayToError& way) {
  return starts_with_any(ascii_lower(way.text),
                         {R"({"results": [)", R"({"items": [)", R"({"responses": [)"});
}

}  // namespace

BodySigns signs_in(const std::string& body) {
  static const LinePattern success(kSuccessInJson), failure(kFailureInJson);
  const std::string text = ascii_lower(body);
  BodySigns signs{.has_error = matches_error(text)};
  signs.is_suspect = signs.has_error || has_words_of_refusal(text);
  if (!signs.is_suspect) return signs;
  try {
    const JsonValue whole = reading::parse_json(body, "the answer");
    const std::string outermost = outermost_members(whole);
    signs.denies = failure.is_in(outermost);
    const bool claims_success = !signs.denies && success.is_in(outermost);
    const WayToError way = way_to_error(whole);
    signs.confirms = claims_success && !matches_error(outermost) && !is_in_batch(way);
    if (claims_success || (way.has_siblings && !signs.denies)) signs.partial_error = way.text;
  } catch (const ScenarioError&) {
    return signs;  // plain text has no members
  }
  return signs;
}

}  // namespace quorate::sim::program
