// How does a JSON text become a tree of values, and that a text again? Strictly, and with words for
// a person when it doesn't.
//
// nlohmann::json reads the text, through its SAX interface; this folder includes it here alone.
// What it does not refuse is refused here: a key given twice, nesting beyond kDeepestNesting, texts
// above kLargestText, control characters. A byte order mark of UTF-8 at the beginning means
// nothing. What it does refuse is explained anew in json_syntax, because a
// library's own words are no help to somebody who writes a scenario.
#pragma once

#include <cstddef>
#include <fstream>
#include <string>
#include <string_view>

#include "sim/json/json_value.h"

namespace quorate::sim::reading {

inline constexpr std::size_t kLargestText = std::size_t{4} << 20;  // bytes
inline constexpr std::size_t kDeepestNesting = 16;  // lists and objects, the outermost counted

// Throws ScenarioError "name: place: cause"; the place is a line and a column for what is no JSON,
// and a JSON pointer for a key given twice and for nesting that is too deep.
JsonValue parse_json(std::string_view text, const std::string& name,
                     std::size_t largest = kLargestText);

// The same for one line of a file of such: the place is "line 7, column 3", or "line 7: " and a
// pointer. Requires line > 0.
JsonValue parse_json_line(std::string_view text, const std::string& name, std::size_t line);

// The text, as a person would write it: what fits into a line of 100 columns stands in one.
std::string json_text(const JsonValue& value);
// All in one line, without a line feed.
std::string json_line(const JsonValue& value);

// Both throw ScenarioError "path: cause".
std::ifstream open_file(const std::string& path);
// The file's bytes, or one more than may be read.
std::string bytes_of_json_file(const std::string& path, std::size_t largest = kLargestText);

}  // namespace quorate::sim::reading
