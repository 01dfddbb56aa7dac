// Reads the events of a history in EDN, the notation of Jepsen's history.edn.
//
// Events follow each other, bare or within one vector or list, and may span lines. Each becomes the
// equivalent JSON: nil is null; keywords (without the colon), symbols and characters are strings;
// lists and vectors are lists; tags are dropped. Forms that no history needs are parsed but not
// kept: a set becomes an empty object, and a map loses keys other than strings and numbers.
#pragma once

#include <optional>
#include <string_view>

#include "sim/harness/history/input.h"
#include "sim/support/json/json_value.h"

namespace quorate::cli {

// Whether a file that begins with these bytes is EDN rather than JSON.
bool looks_like_edn(std::string_view start);

// Passes each event to `sink`, keeping only one in memory. Throws ScenarioError with line, column
// and cause.
void read_edn(Input& input, const EventSink& sink);

// Returns the next value, or nothing at the end of the input. Throws as read_edn() does.
std::optional<sim::reading::JsonValue> read_edn_value(Input& input);

}  // namespace quorate::cli
