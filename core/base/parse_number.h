// Converts a whole string to a number.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace quorate {

// Returns nothing unless `text` is exactly one number that fits the type. `base` is optional, and
// only for integers.
template <class Number, class... Base>
std::optional<Number> parse_number(std::string_view text, Base... base) {
  Number number = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, number, base...);
  if (error != std::errc() || stopped != end) return std::nullopt;
  return number;
}

}  // namespace quorate
