// What the author of a scenario is told about a file with guessed keys.
#include <doctest/doctest.h>

#include "sim/store/tests/store_fixture.h"
#include "sim/support/json/json_text.h"

namespace scenario_errors_test {
namespace {

using namespace quorate::sim;

Scenario read(const std::string& text) { return read_users_scenario(store_format(), text, "x"); }

std::string errors_of(const std::string& text) try {
  read(text);
  return {};
} catch (const ScenarioError& error) {
  return error.what();
}

// Calls visit() with each value in turn replaced by `wrong`.
void replace_each(reading::JsonValue& value, const reading::JsonValue& wrong,
                  const std::function<void()>& visit) {
  const reading::JsonValue kept = std::exchange(value, wrong);
  visit();
  value = kept;
  if (auto* const list = std::get_if<reading::JsonList>(&value.held))
    for (reading::JsonValue& item : *list) replace_each(item, wrong, visit);
  if (auto* const object = std::get_if<reading::JsonObject>(&value.held))
    for (reading::JsonMember& member : *object) replace_each(member.value, wrong, visit);
}

}  // namespace

TEST_CASE("scenario errors: all come at once, also those behind a wrong key") {
  CHECK(errors_of(R"({"description": "A \"lost\" ack: [}.", "followers": 4,
      "cluster": {"timeout_ms": 200},
      "workload": {"operations": [{"op": "put", "key": "k",
                                   "value": 7}]},
      "faults": [{"type": "isolate", "node": "follower4",
                  "duration_ms": 900}],
      "seed": 1,
      "seed": 2})") == R"(x has 10 errors:
x:1: /description: there is no such key; did you mean "about"?
x:1: /followers: there is no such key; did you mean "followers" inside "cluster"?
x:2: /cluster/timeout_ms: there is no such key; did you mean "write_timeout_ms"?
x:3: /workload/operations/0/op: there is no "put"; did you mean "set"?
x:4: /workload/operations/0/value: must be a text, not the number 7
x:5: /faults/0/type: there is no such key; did you mean "fault"?
x:5: /faults/0/type: there is no "isolate"; did you mean "partition"?
x:5: /faults/0/node: there is no node "follower4"; did you mean "follower-4"? )"
                       R"((nodes: leader, follower-1 .. follower-4)
x:6: /faults/0/duration_ms: fault "partition" has no such key; did you mean "for_ms"?
x:8: /seed: this key is given twice)");
}

TEST_CASE("scenario errors: only what these nodes accept is suggested") {
  CHECK(errors_of(R"({"faults": [{"fault": "kill", "at_ms": 2, "node": "leader"}]})")
            .ends_with(R"(did you mean "fault": "crash", "kills": true?)"));
  CHECK(errors_of(R"({"faults": [{"fault": "drop", "at_ms": 2, "node": "leader", "for_ms": 1}]})")
            .ends_with(R"(did you mean "black_hole"?)"));
  const std::string lists =
      errors_of(R"({"zz": 1, "cluster": {"zz": 1}, "faults": [{"fault": "zz"}]})");
  for (const char* refused : {"salt", "shares", "spares", "election", "drop", "kill_process"})
    CHECK(lists.find(refused) == std::string::npos);
  CHECK(errors_of(R"({"cluster": {"size": 5}})").ends_with(R"("followers"?)"));
  CHECK(errors_of(R"({"cluster": {"size": 5}, "profile": "replicated_log"})")
            .ends_with(R"("nodes"?)"));
}

TEST_CASE("scenario errors: one wrong value is one error") {
  reading::JsonValue json = reading::parse_json(R"({"profile": "replicated_log",
      "cluster": {"nodes": 5, "names": ["Mars"], "heartbeat_us": 9000, "peer_silence_ms": 20},
      "network": {"delay_ms": {"min": 1, "max": 2}},
      "workload": {"operations": [{"op": "get", "key": "a", "node": "Mars", "returns": "1"}]},
      "faults": [{"fault": "wake_up", "node": "node-5", "at_ms": 1, "for_ms": 5, "by_ms": 1},
                 {"fault": "crash", "node": "actor", "after": {"did": "ack", "lsn": 1}}],
      "random_faults": {"cut": {"chance_percent": 5, "after": ["ack"]}},
      "variations": [{"name": "a", "chance_percent": 5, "disk": {"sync_ms": 1}}],
      "expect": {"reached": ["sometimes_write_ok"]}})",
                                                "x");
  CHECK(errors_of(json_text(json)).empty());
  for (const char* wrong : {"null", "0.5", "[null]", "-1"})
    replace_each(json, reading::parse_json(wrong, "x"), [&json] {
      const std::string errors = errors_of(json_text(json));
      CHECK_MESSAGE(errors.starts_with("x:"), errors);
    });
}

TEST_CASE("scenario errors: a duration may have either unit, and is never rounded") {
  CHECK(read(R"({"network": {"delay_ms": {"min": 1, "max": 2}}, "disk": {"sync_us": 7},
                 "workload": {"think_ms": 3}, "recover_within_us": 4000})") ==
        read(R"({"network": {"delay": {"min": 1000, "max": 2000}}, "disk": {"sync": 7},
                 "workload": {"think_us": 3000}, "recover_within_ms": 4})"));
  CHECK(errors_of(R"({"recover_within_us": 1500})")
            .starts_with("x:1: /recover_within_us: must be a multiple of 1000"));
  CHECK(errors_of(R"({"disk": {"sync_ms": -1}})") ==
        "x:1: /disk/sync_ms: must be from 0 to 3600000, not -1");
  CHECK(errors_of(R"({"disk": {"sync_ms": 1, "sync": 1}})")
            .starts_with("x:1: /disk/sync_ms: this time is given twice"));
}

}  // namespace scenario_errors_test
