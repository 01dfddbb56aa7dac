// Parses JSON text strictly, and writes it. Only json_text.cc includes nlohmann/json.
//
// Beyond what JSON forbids, the parser refuses a key given twice, nesting beyond kDeepestNesting
// and texts above kLargestText. It ignores a UTF-8 byte order mark.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/support/json/json_value.h"
#include "sim/support/json/text_file.h"

namespace quorate::sim::reading {

class ErrorList;

inline constexpr std::size_t kDeepestNesting = 16;  // levels, including the outermost

// Throws ScenarioError "name: place: cause". The place is a line and a column for a syntax error,
// and a JSON pointer for a key given twice and for nesting that is too deep.
JsonValue parse_json(std::string_view text, const std::string& name,
                     std::size_t largest = kLargestText);

// The same, but a key given twice is added to `errors`, and is in the result twice.
JsonValue parse_json(std::string_view text, const std::string& name, ErrorList& errors);

// The same for one line of a JSON Lines file: the place is "line 7, column 3", or "line 7: " and a
// pointer. Requires line > 0.
JsonValue parse_json_line(std::string_view text, const std::string& name, std::size_t line);

enum class JsonLayout {
  compact,   // {"a":[1,2]}
  one_line,  // {"a": [1, 2]}
  filled,    // a list or object goes on one line if that is shorter than 100 columns
  expanded,  // every item and member has its own line
};

// Serializes `value`, without a final line feed. Bytes that are not UTF-8 become U+FFFD.
std::string json_in(JsonLayout layout, const JsonValue& value);
inline std::string json_line(const JsonValue& value) {
  return json_in(JsonLayout::one_line, value);
}
// For files that people edit.
inline std::string json_text(const JsonValue& value) {
  return json_in(JsonLayout::filled, value) + '\n';
}

}  // namespace quorate::sim::reading
