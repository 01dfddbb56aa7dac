// Explains why a string is not JSON: where the first error begins, and its cause in plain words.
//
// The parser finds the error. This file adds the causes that the parser does not recognise: another
// encoding, comments, trailing commas, typographic quotes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "sim/support/json/text_file.h"

namespace quorate::sim::reading {

// Finds what find_text_fault() does, an empty text, or a control character that is not a blank.
std::optional<TextFault> unreadable_bytes(std::string_view text, std::size_t largest);

// The state of the parser when it gave up.
struct ParserStop {
  std::size_t consumed = 0;   // bytes; the text's size + 1 if it met the end
  std::string_view token;     // the bytes read since the last string or number began
  std::string_view message;   // the parser's own error message
  std::string closing;        // "]" within a list, "}" within an object, else empty
  bool awaits_value = false;  // it has just read a key, or nothing at all
};

// Requires that unreadable_bytes() finds nothing in `text`.
TextFault explain_syntax(std::string_view text, const ParserStop& stop);

}  // namespace quorate::sim::reading
