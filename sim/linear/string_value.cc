#include "sim/linear/string_value.h"

#include <charconv>
#include <cstdint>
#include <optional>

namespace quorate::sim::linear {

namespace {

constexpr std::size_t kLongestString = std::size_t{1} << 20;
constexpr std::size_t kLongestInteger = 20;

// A text is an integer if printing that integer gives the text.
std::optional<std::int64_t> integer_in(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return std::to_string(number) == text ? std::optional(number) : std::nullopt;
}

}  // namespace

std::string StringValue::increment(std::string_view amount) {
  if (written.size() + appended.size() > kLongestInteger) return std::string(kNotAnInteger);
  const std::optional<std::int64_t> held = exists ? integer_in(std::string(written) + appended) : 0;
  const std::optional<std::int64_t> by = integer_in(amount);
  if (!held || !by) return std::string(kNotAnInteger);
  if (*by > 0 ? *held > INT64_MAX - *by : *held < INT64_MIN - *by) return std::string(kOverflow);
  *this = {true, {}, std::to_string(*held + *by)};
  return appended;
}

std::string StringValue::append(std::string_view suffix) {
  const std::size_t length = written.size() + appended.size() + suffix.size();
  if (length > kLongestString) return std::string(kTooLong);
  exists = true;
  appended += suffix;
  return std::to_string(length);
}

}  // namespace quorate::sim::linear
