#include "sim/program/output/assertion_line.h"

#include <map>

#include "core/base/bad_input.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim::program {

namespace {

using RawMembers = std::map<std::string_view, std::string_view>;

constexpr std::string_view kJsonBlanks = " \t\r";

bool take_mark(std::string_view& rest, char mark) {
  const std::size_t at = rest.find_first_not_of(kJsonBlanks);
  if (at == rest.npos || rest[at] != mark) return false;
  rest.remove_prefix(at + 1);
  return true;
}

// A key or a value, up to the mark that follows it.
std::string_view take_raw(std::string_view& rest) {
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < rest.size(); ++at) {
    const char c = rest[at];
    is_quoted = is_quoted != (c == '"');
    at += c == '\\' ? 1 : 0;
    if (is_quoted) continue;
    if (depth == 0 && (c == ',' || c == ':' || c == '}')) {
      const std::size_t first = rest.find_first_not_of(kJsonBlanks);
      const std::string_view raw = rest.substr(first, at - first);
      rest.remove_prefix(at);
      return raw.substr(0, raw.find_last_not_of(kJsonBlanks) + 1);
    }
    depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
  }
  throw BadInput("the line ends within an object");
}

std::string_view unquoted(std::string_view raw) {
  if (raw.size() < 2 || raw.front() != '"' || raw.back() != '"')
    throw BadInput("keys, assert_type and message must be texts in double quotes");
  return raw.substr(1, raw.size() - 2);
}

RawMembers take_object(std::string_view& rest) {
  if (!take_mark(rest, '{')) throw BadInput("expected an object");
  RawMembers members;
  for (; !take_mark(rest, '}'); take_mark(rest, ',')) {
    const std::string_view key = unquoted(take_raw(rest));
    if (!take_mark(rest, ':') || !members.emplace(key, take_raw(rest)).second)
      throw BadInput("each key must have one value");
  }
  std::erase_if(members, [](const auto& one) { return one.second == "null"; });
  return members;
}

std::string decoded_text(std::string_view raw) {
  std::string text(unquoted(raw));
  if (!text.contains('\\')) return text;
  try {
    return *reading::parse_json(reports::printable(raw), "").text();
  } catch (const ScenarioError&) {
    return text;  // Python writes lone surrogates
  }
}

Assertion assertion_of(RawMembers members) {
  const auto flag = [&members](const char* key) {
    const std::string_view raw = members[key];
    if (raw != "true" && raw != "false")
      throw BadInput(key + std::string(" must be true or false"));
    return raw == "true";
  };
  Assertion one{decoded_text(members["assert_type"]),
                decoded_text(members["message"]),
                {},
                members["details"],
                flag("condition"),
                flag("hit")};
  if (one.type != "always" && one.type != "sometimes" && one.type != "reachability")
    throw BadInput("assert_type must be always, sometimes or reachability");
  if (one.type == "reachability" || members.contains("must_hit")) one.must_hit = flag("must_hit");
  if (!members["location"].starts_with('{')) return one;
  RawMembers location = take_object(members["location"]);
  if (location.contains("file") && location.contains("begin_line"))
    one.place = decoded_text(location["file"]);
  if (!one.place.empty()) one.place.append(":").append(location["begin_line"]);
  return one;
}

}  // namespace

std::vector<Assertion> assertions_in(std::string_view line) {
  line = reading::without_byte_order_mark(line);
  std::vector<Assertion> all;
  while (line.find_first_not_of(kJsonBlanks) != line.npos)
    for (auto [key, value] : take_object(line))
      if (key == "antithesis_assert") all.push_back(assertion_of(take_object(value)));
  return all;
}

}  // namespace quorate::sim::program
