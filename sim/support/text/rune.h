// Decodes UTF-8, one character at a time.
#pragma once

#include <cstddef>
#include <string_view>

namespace quorate {

struct Rune {
  char32_t code = 0;      // the code point; meaningless unless `sound`
  std::size_t bytes = 1;  // how many bytes it takes; 1 when not sound
  bool sound = false;     // well-formed UTF-8: no overlong form, no surrogate
};

// The first rune of `text`. Requires a text that is not empty.
Rune first_rune(std::string_view text);

// Returns whether `code` is a bidirectional control, such as U+202E, which can reorder the rest of
// a line on the screen.
constexpr bool changes_direction(char32_t code) {
  return (code >= 0x202A && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
}

}  // namespace quorate
