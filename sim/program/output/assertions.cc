#include "sim/program/output/assertions.h"

#include <utility>

#include "sim/json/json_mapping.h"
#include "sim/json/json_text.h"
#include "sim/json/wording.h"

namespace quorate::sim::program {

namespace {

using reading::JsonValue;
using reading::shown;

struct Assertion {
  std::string type, message;
  std::string place;    // "main.go:17: ", or empty
  std::string details;  // JSON, or empty
  bool condition = false;
  bool is_hit = true;  // false: it is only declared
  bool must_hit = true;
};

// Nothing: the line is about something else. Throws ScenarioError.
std::optional<Assertion> parse_assertion(std::string_view line) {
  constexpr std::string_view kKey = "antithesis_assert";
  const JsonValue whole = reading::parse_json(line, "the line");
  const JsonMapping outer(whole, reading::Place("the line"));
  outer.require(whole.object() != nullptr, "this must be an object");
  if (!outer.has(kKey)) return {};
  const JsonMapping json = outer[kKey];
  Assertion one;
  json["assert_type"].text(one.type);
  json["assert_type"].require(
      one.type == "always" || one.type == "sometimes" || one.type == "reachability",
      "this must be always, sometimes or reachability");
  json["message"].text(one.message);
  json["condition"].flag(one.condition);
  json["hit"].flag(one.is_hit);
  if (one.type == "reachability" || json.has("must_hit")) json["must_hit"].flag(one.must_hit);
  if (json.has("details"))
    one.details = json_line(*find(*find(*whole.object(), kKey)->object(), "details"));
  if (json.has("location") && json["location"].has("file") && json["location"].has("begin_line")) {
    std::int64_t number = 0;
    json["location"]["file"].text(one.place);
    json["location"]["begin_line"].integer(number);
    if (!one.place.empty()) one.place = shown(one.place, 500) + ':' + std::to_string(number) + ": ";
  }
  one.message = shown(one.message, 200);
  return one;
}

}  // namespace

std::string Assertions::read(std::string_view line, const std::string& process,
                             const std::string& host) {
  constexpr std::size_t kMostProbes = 10'000;
  const auto remark = [&](const std::string& what) {
    observations[{Observation::Kind::remark, shown(process, 16) + ' ' + what}] = 1;
  };
  if (line.find_first_not_of(" \t\r") == line.npos) return {};
  std::optional<Assertion> one;
  try {
    one = parse_assertion(line);
  } catch (const ScenarioError& error) {
    remark("has written an assertion that is malformed or too long, and was ignored");
    return std::string("writes an assertion that is ignored: ") + error.what();
  }
  if (!one) return {};
  const bool is_always = one->type == "always";
  const bool is_unreachable = one->type == "reachability" && !one->must_hit;
  if (!one->is_hit || !(is_unreachable || (is_always && !one->condition))) {
    if (!one->must_hit) return {};
    const Observation name{Observation::Kind::assertion, one->message};
    if (observations.size() >= kMostProbes && !observations.contains(name)) {
      remark("has more than 10,000 different assertions; the rest are not counted");
      return {};
    }
    const bool is_met = one->is_hit && (one->condition || one->type == "reachability");
    return (observations[name] += is_met ? 1 : 0) == 1 && is_met
               ? "meets the assertion: " + one->message
               : "";
  }
  const std::string what = one->place +
                           (is_always ? "an assertion fails: " : "unreachable code is reached: ") +
                           one->message;
  const std::string details = one->details.empty() ? "" : "; details: " + shown(one->details, 500);
  if (failed_messages_.insert(one->message).second)
    failures_.push_back({kAssertionCheck,
                         "",
                         what + " (" + shown(process, 16) + " on " + host + details + ')',
                         {}});
  return what;
}

void Assertions::report(Verdict& to, Time now) {
  for (Violated& failed : std::exchange(failures_, {})) {
    failed.at = now;
    to.assertion_fails(std::move(failed));
  }
}

}  // namespace quorate::sim::program
