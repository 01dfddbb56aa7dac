#include "sim/harness/linear/string_value.h"

#include <cstdint>
#include <optional>

#include "core/base/parse_number.h"

namespace quorate::sim::linear {

namespace {

constexpr std::size_t kLongestString = std::size_t{1} << 20;
constexpr std::size_t kLongestInteger = 20;

// A text is an integer if printing that integer gives the text.
std::optional<std::int64_t> integer_in(std::string_view text) {
  const std::int64_t number = parse_number<std::int64_t>(text).value_or(0);
  return std::to_string(number) == text ? std::optional(number) : std::nullopt;
}

}  // namespace

std::size_t StringValue::size() const {
  std::size_t bytes = sum.size();
  for (const std::string_view piece : pieces) bytes += piece.size();
  return bytes;
}

bool StringValue::equals(std::string_view text) const {
  if (!exists || text.size() != size() || !text.starts_with(sum)) return false;
  text.remove_prefix(sum.size());
  for (const std::string_view piece : pieces) {
    if (!text.starts_with(piece)) return false;
    text.remove_prefix(piece.size());
  }
  return true;
}

std::string StringValue::increment(std::string_view amount) {
  if (size() > kLongestInteger) return std::string(kNotAnInteger);
  std::string text = sum;
  for (const std::string_view piece : pieces) text += piece;
  const std::optional<std::int64_t> held = exists ? integer_in(text) : 0;
  const std::optional<std::int64_t> by = integer_in(amount);
  if (!held || !by) return std::string(kNotAnInteger);
  if (*by > 0 ? *held > INT64_MAX - *by : *held < INT64_MIN - *by) return std::string(kOverflow);
  *this = {true, std::to_string(*held + *by)};
  return sum;
}

std::string StringValue::append(std::string_view suffix) {
  const std::size_t length = size() + suffix.size();
  if (length > kLongestString) return std::string(kTooLong);
  exists = true;
  pieces.push_back(suffix);
  return std::to_string(length);
}

}  // namespace quorate::sim::linear
