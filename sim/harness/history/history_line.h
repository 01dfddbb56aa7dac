// Parses one line of a history as an event, and validates it in isolation.
//
// history_file.cc checks the event against the earlier ones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/linear/history.h"
#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"

namespace quorate::cli {

inline constexpr const char* kOnlyRegisters =
    "only registers, list-append transactions and logs can be checked, one kind in a file";

enum class LineType { invoke, ok, fail, info };

// How a history names its registers: by a field `key`, by values [key, value], or not at all
// because there is one. In transactions and logs the keys are within the requests, and only an
// event's process, type and time are read here.
enum class Keyed { by_field, by_pair, not_at_all, within_requests };

struct HistoryLine {
  Keyed keyed = Keyed::by_field;
  std::vector<std::string_view> ignored;  // the names of unknown fields; they point into the event
  std::uint64_t process = 0;
  LineType type = LineType::invoke;
  std::optional<OperationKind> f;
  std::optional<std::string> key;    // as JSON text, as are values
  std::optional<std::string> value;  // for a cas, the new value
  std::optional<std::string> from;   // for a cas, the expected value
  std::optional<bool> swapped;
  std::optional<bool> found;
  const sim::reading::JsonValue* result = nullptr;  // points into the event
  std::optional<std::int64_t> time;
};

// Parses `event`. Returns nothing for an event of Jepsen's nemesis. `keyed` says how the earlier
// events, if any, name their registers. If `f` is omitted, a list is treated as the value of a cas.
// Throws ScenarioError.
std::optional<HistoryLine> read_history_line(const sim::reading::JsonValue& event,
                                             const sim::reading::Place& place,
                                             std::optional<Keyed> keyed);

// Returns the boolean in `field`, or nothing if it is missing or null. Throws ScenarioError for any
// other value.
std::optional<bool> flag_in(const sim::reading::JsonObject& event, std::string_view field,
                            const sim::reading::Place& place);

// Formats a mismatch as "3, here it is 4". Long strings are shortened to the part that differs.
std::string was_and_is(std::string_view was, std::string_view is);

// Returns whether `value` points to a list of two items.
bool is_pair(const sim::reading::JsonValue* value);

// Converts a value from the command line to JSON text. Accepts 0, null or nil, and "0"; any other
// word becomes a string. Throws ScenarioError, which names `option`.
std::string typed_value(const std::string& typed, const std::string& option);

// The result of an incr or append, as JSON text. Throws ScenarioError.
std::string update_result(const sim::reading::JsonValue& result, const sim::reading::Place& place);

// Returns a Place that prints as "name: line 7".
sim::reading::Place place_of_line(const std::string& name, std::size_t number);

}  // namespace quorate::cli
